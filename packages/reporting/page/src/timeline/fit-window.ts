/**
 * Chooses the time range that the timeline of a job shows, so that a lag of 2 ms is as visible as a lag of 20 s. All
 * times are in milliseconds.
 */

import { findPercentile } from '@fourtwelve/protocol'
import { appliedTime, listMissedWrites, type RecordedJob, type Recording } from '../recording/recording.ts'

const ENTRIES_MEASURED = 50

/**
 * Returns the median time in milliseconds that a sample of the log entries took to reach the slowest node, or the
 * scenario's `stated` lag if that is longer. Both are needed, because a recorded history states no lag, and a run can
 * end before any entry has arrived.
 */
export function measureLag(recording: Recording, stated: number): number {
  const { written, firstIndex, nodes } = recording
  const stride = Math.ceil(written.length / ENTRIES_MEASURED)
  const lags = written.flatMap((time, at) =>
    at % stride === 0
      ? [Math.max(0, ...nodes.map((node) => (appliedTime(recording, node, firstIndex + at) ?? time) - time))]
      : [],
  )
  return Math.max(stated, findPercentile(Float64Array.from(lags).sort(), 50) ?? 0)
}

/**
 * Returns the time at which the job's timeline begins: the start of the job, or the start of an earlier write that the
 * job missed.
 */
export const findBegin = (recording: Recording, job: RecordedJob): number =>
  Math.min(job.began, ...listMissedWrites(recording, job).map(({ began }) => began))

/**
 * Returns whether a run without faults ended before the job's writes could reach the standbys. The timeline then uses
 * the lag to draw when they would have arrived.
 */
export const endsTooEarly = ({ ended, faults }: Recording, job: RecordedJob | undefined, lag: number): boolean =>
  job !== undefined && faults.length === 0 && job.began + lag > ended

const LENGTH_MIN = 20
/**
 * The preferred length of a timeline, as a multiple of the lag. At this length, the lines that show replication from
 * node to node are steep enough to follow.
 */
const LAGS_SHOWN = 4

export const fitLag = (lag: number, usual: number): number =>
  Math.max(LENGTH_MIN, Math.min(usual, LAGS_SHOWN * lag), 1.1 * lag)

export interface JobWindow {
  readonly begin: number
  readonly length: number
}

/**
 * From this lag on, in milliseconds, the timeline does not zoom in, so that a longer lag also looks longer. It keeps
 * its default length, unless the lag or the job needs more time than that.
 */
const USUAL_LAG_MIN = 500
const ROUND_LENGTHS: readonly number[] = [1, 1.5, 2, 3, 5, 7, 10]

/**
 * Returns the time range for the timeline of a job. Its length is `usual` if that suits the job and the lag, and
 * otherwise a round number that fits both.
 */
export function fitJob(recording: Recording, job: RecordedJob, lag: number, usual: number): JobWindow {
  const begin = findBegin(recording, job)
  const needed = Math.max(fitLag(lag, usual), 1.15 * (job.ended - begin))
  if (lag >= USUAL_LAG_MIN && lag <= usual && job.ended - begin <= usual) return { begin, length: usual }
  const unit = 10 ** Math.floor(Math.log10(needed))
  return { begin, length: unit * (ROUND_LENGTHS.find((one) => one * unit >= needed) ?? 10) }
}
