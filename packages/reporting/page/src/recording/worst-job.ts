/**
 * Ranks job outcomes to choose the job that a page shows first. Failed jobs come first, and then jobs that read stale
 * data.
 */

import type { JobOutcome } from '@fourtwelve/scenario'
import type { RecordedJob, Recording } from './recording.ts'

export const SEVERITY: Readonly<Record<JobOutcome, number>> = {
  right: 0,
  'old-value': 1,
  'missed-hand-over': 2,
  failed: 3,
}

export const isWrong = ({ outcome }: Pick<RecordedJob, 'outcome'>): boolean => outcome !== 'right'

/**
 * Returns whether the recording still has the job's requests, or at least its last ones. A long run keeps only the
 * requests in the time range `kept`.
 */
export const isKept = ({ kept }: Pick<Recording, 'kept'>, { ended }: RecordedJob): boolean =>
  kept === undefined || (ended >= kept.from && ended <= kept.to)

/**
 * Returns the jobs with the worst outcome among those whose requests were recorded, preferring jobs that were recorded
 * completely. The result is empty if none of them failed or read stale data.
 */
export function listWorstJobs(recording: Pick<Recording, 'jobs' | 'kept'>): readonly RecordedJob[] {
  const wrong = recording.jobs.filter((job) => isWrong(job) && isKept(recording, job))
  const worst = wrong.reduce((most, { outcome }) => Math.max(most, SEVERITY[outcome]), 0)
  const found = wrong.filter(({ outcome }) => SEVERITY[outcome] === worst)
  const whole = found.filter(({ began }) => began >= (recording.kept?.from ?? 0))
  return whole.length > 0 ? whole : found
}
