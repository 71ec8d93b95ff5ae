/** Warns if a program sends more requests than `anyConditions` injects faults into. */

import type { PlannedFault } from './conditions.ts'

/** All conditions of one arbitrary share this object, so that a property warns once. */
export interface Reach {
  readonly requests: number
  hasWarned: boolean
}

/** Conditions are plain JSON, but their list of faults keeps its identity when they are spread into options. */
export const REACHES: WeakMap<readonly PlannedFault[], Reach> = new WeakMap()

/** Counts only in runs without faults, and without retries, which say nothing about the length of a program. */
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
    `simulate: the program sends ${count} requests, but faults are injected only into the first ${reach.requests}. Pass requests: ${count} to anyConditions.`,
  )
}
