/** Warns if a program sends more requests than `anyConditions` injects faults into. */

import type { PlannedFault } from './conditions.ts'

/**
 * How many of a program's first requests can get a fault, and whether the warning about later requests was printed. All
 * conditions from one `anyConditions` call share this object, so that a property test warns only once.
 */
export interface Reach {
  readonly requests: number
  hasWarned: boolean
}

/**
 * Maps the `faults` array of generated conditions to the request limit of their arbitrary. The array is the key because
 * conditions must stay plain JSON, and the array keeps its identity when they are spread into the options of
 * `simulate`.
 */
export const REACHES: WeakMap<readonly PlannedFault[], Reach> = new WeakMap()

/**
 * Warns once if the program sends more requests than `anyConditions` can inject faults into. To measure the program's
 * normal length, it looks only at runs without faults, and does not count stale reads, 412s or 429s.
 */
export function warnBeyondReach(
  faults: readonly PlannedFault[] | undefined,
  requests: readonly { readonly status: number | null; readonly stale: boolean }[],
): void {
  const reach = faults?.length === 0 ? REACHES.get(faults) : undefined
  if (reach === undefined || reach.hasWarned) return
  const count = requests.filter(({ status, stale }) => !stale && status !== 412 && status !== 429).length
  if (count <= reach.requests) return
  reach.hasWarned = true
  process.emitWarning(
    `simulate: the program sends ${count} requests, but faults are injected only into the first ${reach.requests}. Pass requests: 'all' to anyConditions.`,
  )
}
