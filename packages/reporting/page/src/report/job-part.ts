/** Splits a long job into parts, because a timeline of thousands of requests is unreadable and slow to draw. */

import { requestsOf, type RecordedJob, type Recording } from '../recording/recording.ts'

const STEPS_MAX = 100

export interface JobPart {
  readonly job: RecordedJob
  /** A caption such as `101 to 200 of 3000 steps`, or null if the part is the whole job. */
  readonly text: string | null
  /** The start times of the previous and the next part, or null where there is no such part. */
  readonly earlier: number | null
  readonly later: number | null
}

/** Returns the index of the first step of the part that contains `time`. */
export function partStartAt(recording: Recording, job: RecordedJob, time: number): number {
  if (job.operations.length <= STEPS_MAX) return 0
  const requests = requestsOf(recording, job)
  const current = requests.findLast(({ began }) => began <= time) ?? requests[0]
  return Math.floor(job.operations.indexOf(current?.operation ?? 0) / STEPS_MAX) * STEPS_MAX
}

export function partFrom(recording: Recording, job: RecordedJob, from: number): JobPart {
  const { operations } = job
  const count = operations.length
  if (count <= STEPS_MAX) return { job, text: null, earlier: null, later: null }
  const requests = requestsOf(recording, job)
  const to = Math.min(count, from + STEPS_MAX)
  const beginOf = (nth: number): number | null =>
    requests.find(({ operation }) => operation === operations[nth])?.began ?? null
  const own = { ...job, operations: operations.slice(from, to) }
  const times = requestsOf(recording, own)
  return {
    job: {
      ...own,
      began: times[0]?.began ?? job.began,
      ended: Math.max(...times.map((one) => one.ended ?? one.began)),
    },
    text: `${from + 1} to ${to} of ${count} steps`,
    earlier: beginOf(from - STEPS_MAX),
    later: beginOf(to),
  }
}
