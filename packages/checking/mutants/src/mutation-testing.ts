/**
 * Runs random scenarios with each mutant until its invariant is violated, and also with the unmodified node. Each
 * mutant has its own thread, so that mutants cannot affect each other.
 */

import {
  addTotals,
  NO_TOTALS,
  type FuzzFinding,
  type FuzzTask,
  type FuzzTotals,
  type SeedRun,
} from '@fourtwelve/fuzzer'
import type { Mutant } from './definition/mutant.ts'

export interface MutantRun {
  /** The mutant is null for the baseline, which runs the unmodified node. */
  readonly mutant: Mutant | null
  /** A violation of the mutant's invariant, or of any invariant for the baseline. It is null if none was found. */
  readonly finding: FuzzFinding | null
  readonly totals: FuzzTotals
}

export interface MutationTestOptions {
  readonly seed: number
  /** The maximum number of seeds to try for each mutant. */
  readonly seeds: number
  readonly baselineSeeds: number
  /** The maximum number of threads that run at the same time. */
  readonly jobs: number
  readonly shrinks: boolean
  readonly onProgress: (progress: MutationTestProgress) => void
  /**
   * Runs a task in a thread that loads the task's mutant before the node. Resolves with the violation that ended the
   * task, or null.
   */
  readonly runTask: RunTask
}

type RunTask = (task: FuzzTask, onRun: (run: SeedRun) => void) => Promise<FuzzFinding | null>

export interface MutationTestProgress {
  /** The number of mutants that are finished. `of` is their total. */
  readonly mutants: number
  readonly of: number
  readonly baselineSeeds: number
}

export interface MutationTestResult {
  readonly baseline: MutantRun
  readonly mutants: readonly MutantRun[]
}

/** This many seeds take about five seconds, which outweighs the half second that a thread needs to start. */
const BASELINE_SEEDS_PER_THREAD = 125

/** Results are in the order of `mutants`. Rejects when a thread fails. */
export async function testMutants(
  mutants: readonly Mutant[],
  options: MutationTestOptions,
): Promise<MutationTestResult> {
  const { seed, seeds, baselineSeeds, jobs, onProgress, shrinks, runTask } = options
  const parts = Math.ceil(baselineSeeds / BASELINE_SEEDS_PER_THREAD)
  const common = { milliseconds: null, shrinks }
  const tasks: readonly FuzzTask[] = [
    ...Array.from({ length: parts }, (_, part): FuzzTask => ({
      ...common,
      mutant: null,
      first: seed + part,
      step: parts,
      count: Math.ceil((baselineSeeds - part) / parts),
      endsAt: 'any',
    })),
    ...mutants.map(({ name, caughtBy, dialect = 'vault', liveness }): FuzzTask => ({
      ...common,
      mutant: name,
      dialect,
      liveness,
      first: seed,
      step: 1,
      count: seeds,
      endsAt: { invariant: caughtBy },
    })),
  ]
  const results: TaskResult[] = []
  // Unlike an array's iterator, a generator ends when one of its loops throws, so no task starts after a failure.
  const queue = (function* (): Generator<[number, FuzzTask]> {
    yield* tasks.entries()
  })()
  let progress: MutationTestProgress = { mutants: 0, of: mutants.length, baselineSeeds: 0 }
  const work = async (): Promise<void> => {
    for (const [at, task] of queue) {
      const isBaseline = task.mutant === null
      let totals = NO_TOTALS
      const finding = await runTask(task, (run) => {
        totals = addTotals(totals, run.totals)
        if (isBaseline) progress = { ...progress, baselineSeeds: progress.baselineSeeds + 1 }
        onProgress(progress)
      })
      results[at] = { finding, totals }
      if (!isBaseline) progress = { ...progress, mutants: progress.mutants + 1 }
      onProgress(progress)
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))
  return {
    baseline: { mutant: null, ...merge(results.slice(0, parts)) },
    mutants: mutants.map((mutant, at) => ({ mutant, ...merge(results.slice(parts + at, parts + at + 1)) })),
  }
}

type TaskResult = Pick<MutantRun, 'finding' | 'totals'>

/**
 * Sums the totals, and keeps the finding with the lowest seed, so that the result does not depend on the threads'
 * timing.
 */
const merge = (results: readonly TaskResult[]): TaskResult => ({
  finding: results.flatMap(({ finding }) => finding ?? []).toSorted((a, b) => a.seed - b.seed)[0] ?? null,
  totals: results.reduce((sum, { totals }) => addTotals(sum, totals), NO_TOTALS),
})
