/**
 * Chooses which time range of a long run a report keeps. A recording cannot hold the whole run, so it keeps the range
 * with the most severe problem.
 */

import type { Recording } from './recording.ts'
import { listWorstJobs, SEVERITY } from './worst-job.ts'

/** The fields of a recording that cover only a limited time range if the run is long. */
export type RecordedPeriod = Pick<Recording, 'firstIndex' | 'written' | 'applied' | 'requests' | 'kept'>

/**
 * The severities of a stale read and of an error response that harmed no job. Both are lower than the severity of any
 * job that failed or read a stale value.
 */
const [STALE_READ, ERROR] = [0.1, 0.2]

/**
 * Returns the severity of the worst problem in this time range of the recording, from 0 for no problem up to the
 * severity of a failed job.
 */
export function ratePart(part: RecordedPeriod, jobs: Recording['jobs']): number {
  const [job] = listWorstJobs({ ...part, jobs })
  if (job !== undefined) return SEVERITY[job.outcome]
  if (part.requests.some(({ ended, status }) => ended !== null && (status < 200 || status >= 400))) return ERROR
  return part.requests.some(({ missed }) => missed !== undefined) ? STALE_READ : 0
}

/**
 * Returns a copy of the recorded time range with its own `written` and `applied` lists, because the recorder keeps
 * modifying the originals.
 */
export const copyPart = (part: RecordedPeriod): RecordedPeriod => ({
  ...part,
  written: [...part.written],
  applied: Object.fromEntries(Object.entries(part.applied).map(([node, list = []]) => [node, [...list]])),
})
