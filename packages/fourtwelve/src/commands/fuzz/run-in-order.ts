/** Runs the seeds of a shard on threads of different speeds, and passes on their results in the order of the seeds. */

import type { SeedPlan } from '@fourtwelve/fuzzer'
import type { Shard } from '@fourtwelve/report'
import { WHOLE } from '../../shards/options.ts'

interface Work<Run> {
  /** The range of seeds, including both `from` and `to`. */
  readonly seeds: { readonly from: number; readonly to: number }
  readonly shard: Shard | null
  /** The number of this shard's seeds that an earlier run has finished. These seeds are skipped. */
  readonly done: number
  readonly jobs: number
  /**
   * The time limit in milliseconds, or null if there is none. After this time, a thread starts no seed other than its
   * first one. A seed that is still running `OVERTIME_SECONDS_MAX` later is stopped.
   */
  readonly milliseconds: number | null
  start(plan: SeedPlan, onRun: (run: Run) => void): { readonly found: Promise<unknown>; stop(): Promise<void> }
  /**
   * Receives the result of each seed in order, and decides whether to continue. `all` is the total number of seeds in
   * the shard.
   */
  onRun(run: Run, all: number): 'continue' | 'stop'
}

/**
 * How long a seed may keep running after the time limit of `--for`. The extra time also covers the start of the
 * threads, so that a very short `--for` still runs a seed.
 */
const OVERTIME_SECONDS_MAX = 5
/** This is the longest delay of `setTimeout`, about 25 days. With a longer delay, the timer fires at once. */
const TIMER_MS_MAX = 2 ** 31 - 1

export async function runInOrder<Run extends { readonly seed: number }>(work: Work<Run>): Promise<void> {
  const { seeds, done, jobs, milliseconds } = work
  const { place, of } = work.shard ?? WHOLE
  const seedAt = (nth: number): number => seeds.from + place - 1 + nth * of
  const all = Math.max(0, Math.floor((seeds.to - seedAt(0)) / of) + 1)
  const waiting = new Map<number, Run>()
  const stopping = new AbortController()
  let passed = done
  const pass = (run: Run): void => {
    waiting.delete(run.seed)
    passed += 1
    if (!stopping.signal.aborted && work.onRun(run, all) === 'stop') stopping.abort()
  }
  const onRun = (run: Run): void => {
    waiting.set(run.seed, run)
    for (let next = waiting.get(seedAt(passed)); next !== undefined; next = waiting.get(seedAt(passed))) pass(next)
  }
  const left = all - done
  const threads = Array.from({ length: Math.min(jobs, left) }, (_, nth) =>
    work.start(
      { first: seedAt(done + nth), step: of * jobs, count: Math.ceil((left - nth) / jobs), milliseconds },
      onRun,
    ),
  )
  let timer: NodeJS.Timeout | undefined
  const overtime = new Promise((resolve) => {
    const delay = (milliseconds ?? Infinity) + OVERTIME_SECONDS_MAX * 1000
    if (delay <= TIMER_MS_MAX) timer = setTimeout(resolve, delay)
  })
  try {
    const stopped = new Promise((resolve) => stopping.signal.addEventListener('abort', resolve))
    await Promise.race([Promise.all(threads.map(({ found }) => found)), stopped, overtime])
  } finally {
    clearTimeout(timer)
    await Promise.all(threads.map((thread) => thread.stop()))
  }
  // When the time limit ends the search, some results are still waiting for an earlier seed that never finished. Report
  // them too, because they may contain a failure.
  if (milliseconds !== null) for (const run of [...waiting.values()].toSorted((a, b) => a.seed - b.seed)) pass(run)
  else if (passed !== all && !stopping.signal.aborted)
    throw new Error(`a thread ended before its last seed: ${passed} of ${all} ran`)
}
