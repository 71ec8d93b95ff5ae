/** The two times in a job that decide whether the lag hits it. All are in milliseconds. */

import { listTraits, type Step } from './job.ts'

/** Each is Infinity if the job has no such step, or the log does not tell. */
export interface Delays {
  /** From a new token to its first use. */
  readonly firstUse: number
  /** The shortest time from a write to the read of it. */
  readonly readBack: number
}

const sumPauses = (steps: readonly Step[], from: number, to: number): number =>
  steps.slice(from + 1, to + 1).reduce((sum, { pause }) => sum + pause, 0)

export function measureDelays(steps: readonly Step[]): Delays {
  const first = listTraits(steps).includes('uses-token') ? (steps[1]?.pause ?? NaN) : NaN
  const readBacks = steps.map(({ readsBack }, at) => (readsBack === null ? Infinity : sumPauses(steps, readsBack, at)))
  return { firstUse: Number.isNaN(first) ? Infinity : first, readBack: Math.min(...readBacks) }
}

/** Shortens pauses, so that the steps are exposed to the lag as much as the jobs that they stand for. */
export function shortenDelays<Own extends Step>(steps: readonly Own[], { firstUse, readBack }: Delays): readonly Own[] {
  const shortened = steps.map((step, at) => (at === 1 && step.pause > firstUse ? { ...step, pause: firstUse } : step))
  const own = measureDelays(shortened).readBack
  if (own === Infinity || own <= readBack) return shortened
  const read = shortened.findIndex(
    ({ readsBack }, at) => readsBack !== null && sumPauses(shortened, readsBack, at) === own,
  )
  const write = shortened[read]?.readsBack ?? read
  return shortened.map((step, at) =>
    at > write && at <= read ? { ...step, pause: (step.pause * readBack) / own } : step,
  )
}
