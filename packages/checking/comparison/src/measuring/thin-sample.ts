/** Limits a sample to the jobs that its precision needs, however high the user's rate is. */

import { MICROS_PER_SECOND, sumBy } from '@fourtwelve/protocol'
import { CHANGING_LAG_TIME, findStalls, measureRound, spreadJobs } from './fit-jobs.ts'
import { getStatedLag, rateOf, type Workload } from '../workloads/workload.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'

/** With this many jobs, the 95% confidence interval of a share is at most 5 points to each side. */
const SAMPLE_JOBS = 400
/**
 * Where the load can decide, the shortlist rules out few mitigations, and about three times as many are simulated. Each
 * then gets this many jobs, with an interval of at most 7 points.
 */
const BUSY_SAMPLE_JOBS = 200
/** The load can change a verdict if the requests alone would keep a single node busier than this share. */
const BUSY_MIN = 0.5
/** A sample that is only a little too large is not worth changing. */
const FACTOR_MIN = 1.1
/**
 * A changing lag gets this multiple of its highest value to take all its values. In a longer run, the jobs would be too
 * far apart to overlap within the lag, as the user's jobs do. That matters to jobs that share an index.
 */
const LAGS_IN_RUN = 50

/**
 * Reduces a built-in workload to about `jobs` jobs. They keep their rate, unless a changing lag needs a longer run. The
 * model of load always uses the stated rate, so it still finds a node that is full. A user's file is returned
 * unchanged, because its jobs may affect each other. So is a workload with stalls, or with a duration from the user.
 */
export function thinSample(workload: Workload, jobs: number = chooseJobs(workload)): Workload {
  const { clients, lag, isBuiltIn } = workload
  const rate = rateOf(workload)
  if (isBuiltIn !== true || rate === null || findStalls(lag) !== null) return workload
  const counted = clients.filter(({ flowsMax }) => flowsMax !== null)
  // The readers of a hand-over have no number of jobs of their own.
  const share = (rateOf({ clients: counted }) ?? 1) / (rateOf({ clients }) ?? 1)
  const planned = sumBy(counted, ({ flowsMax }) => flowsMax ?? 0) / share
  if (planned < FACTOR_MIN * jobs) return workload
  const forLag = measureRound(lag) === 0 ? 0 : Math.min(CHANGING_LAG_TIME, LAGS_IN_RUN * findWorstLag(workload))
  const time = Math.max(forLag, Math.ceil((jobs / rate) * MICROS_PER_SECOND))
  return { ...spreadJobs({ ...workload, lag: getStatedLag(workload) }, { jobs, rate, time }), isThinned: true }
}

function chooseJobs(workload: Workload): number {
  const { read, write, login } = workload.serviceTime
  const jobTimes = workload.clients.map(({ flow }) =>
    sumBy(flow, ({ method }) => (method === 'GET' ? read : Math.max(write, login))),
  )
  const busy = ((rateOf(workload) ?? 0) * Math.max(...jobTimes)) / MICROS_PER_SECOND
  return busy > BUSY_MIN ? BUSY_SAMPLE_JOBS : SAMPLE_JOBS
}
