/**
 * Remembers the programs that `simulate` could not force to end, because one may hold a lock that makes a later run
 * fail.
 */

interface UnfinishedRun {
  /** The place at which `simulate` was called. */
  readonly caller: string
  /** The reason why the run failed, or null if it was aborted. */
  readonly problem: string | null
}

const REMEMBERED_RUNS_MAX = 3
let runs: readonly UnfinishedRun[] = []

/**
 * Remembers a run whose program did not end. The first frame in the stack of `call` must be the caller of `simulate`.
 */
export function noteUnfinishedRun(call: Error, problem: string | null): void {
  const caller = /^\s*at (.+)$/m.exec(call.stack ?? '')?.[1] ?? 'an unknown place'
  const others = runs.filter((run) => run.caller !== caller || run.problem !== problem)
  runs = [...others, { caller, problem }].slice(-REMEMBERED_RUNS_MAX)
}

/**
 * Describes the earlier runs whose programs did not end. Runs with the same `problem` are left out, because a property
 * repeats its failure while it shrinks the conditions.
 */
export const describeUnfinishedRuns = (problem: string): readonly string[] => [
  ...new Set(
    runs
      .filter((run) => run.problem !== problem)
      .map(
        (run) =>
          `An earlier simulation at ${run.caller} ${run.problem === null ? 'was aborted' : 'failed'}, and its program did not end. If that program holds a lock or a queue that this one needs, limit its retries and waits.`,
      ),
  ),
]
