/** Why jobs failed: a fault that lasted, or the lag. A reader can change how long or how large it was. */

import { createLagControl, type LagControl } from '../lag/lag-control.ts'
import { firstProblem, isRefused, type Recording } from '../recording/recording.ts'
import { lastingFaults, type LastingFault } from './lasting-faults.ts'
import { clientJobs, type RecordingWithSteps } from './run-data.ts'

/** A time of the scenario that can be changed: the lag, or how long a fault lasts. */
export interface Handle extends LagControl {
  /** The value in the original run, in milliseconds. */
  readonly initial: number
}

export const createHandle = (initial: number): Handle => ({ ...createLagControl(initial), initial })

/**
 * Returns the lasting fault during which the most problems began, if any, unless more began outside all such faults.
 */
export function findFault(recording: RecordingWithSteps): LastingFault | null {
  const problems = problemTimes(recording)
  const isDuring =
    ({ began, ended }: LastingFault) =>
    (time: number): boolean =>
      time >= began && time <= ended
  const faults = lastingFaults(recording)
  const others = problems.filter((time) => !faults.some((fault) => isDuring(fault)(time))).length
  const counts = faults.map((fault) => problems.filter(isDuring(fault)).length)
  const most = Math.max(...counts)
  return most >= others ? (faults[counts.indexOf(most)] ?? null) : null
}

/** Returns the time of each unsuccessful job's first problem. Without jobs, returns the times of refused requests. */
function problemTimes(recording: RecordingWithSteps & Recording): readonly number[] {
  const jobs = clientJobs(recording)
  return jobs.length === 0
    ? recording.requests.filter(isRefused).map(({ began }) => began)
    : jobs.flatMap((job) => (job.outcome === 'right' ? [] : [firstProblem(recording, job)]))
}
