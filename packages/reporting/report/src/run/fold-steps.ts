/** Folds the rows of a table of steps that repeat, so that a `repeat` takes a few lines. */

import { count } from '@fourtwelve/text'

/** A series of up to this many rows is recognized when it repeats. */
const PERIOD_MAX = 20
/** Rows that occur less often in a row stay, because the line that replaces them would save too little. */
const OCCURRENCES_MIN = 3

export interface Fold<Step> {
  /** The number of rows, ending with the one that has the fold, that were repeated. */
  readonly rows: number
  /** How many further times those rows occurred. */
  readonly times: number
  /** The last step that is not shown. */
  readonly last: Step
}

export type Folded<Step> = Step & { readonly fold?: Fold<Step> }

/** Two steps are equal if `describe` returns the same JSON for them. */
export function foldSteps<Step>(steps: readonly Step[], describe: (step: Step) => unknown): readonly Folded<Step>[] {
  const keys = steps.map((step) => JSON.stringify(describe(step)))
  const folded: Folded<Step>[] = []
  for (let at = 0; at < steps.length;) {
    const { rows, times } = findRepeat(keys, at)
    const [shown, last] = [steps.slice(at, at + rows), steps[at + rows * (times + 1) - 1]]
    for (const [nth, step] of shown.entries())
      folded.push({
        ...step,
        ...(times > 0 && nth === rows - 1 && last !== undefined && { fold: { rows, times, last } }),
      })
    at += rows * (times + 1)
  }
  return folded
}

/** Finds the series that starts at `from` and whose repeats cover the most rows. */
function findRepeat(keys: readonly string[], from: number): { readonly rows: number; readonly times: number } {
  let best = { rows: 1, times: 0 }
  for (let rows = 1; rows <= PERIOD_MAX; rows += 1) {
    let equal = 0
    while (from + rows + equal < keys.length && keys[from + rows + equal] === keys[from + equal]) equal += 1
    const times = Math.floor(equal / rows)
    if (times + 1 >= OCCURRENCES_MIN && rows * times > best.rows * best.times) best = { rows, times }
  }
  return best
}

export const describeFold = ({ rows, times }: Fold<unknown>): string =>
  `… ${rows === 1 ? 'the same' : `the last ${rows} steps`} ${count(times, 'more time')}`
