/** Changes a workload to the lag that the user has chosen on the page. */

import { micros, MICROS_PER_SECOND, sumBy } from '@fourtwelve/protocol'
import { fitJobs, rateOf, thinSample, type Workload } from '@fourtwelve/comparison'
import { changeLag } from './handle-lag.ts'

/** `lag` is the new median in milliseconds. If it is undefined, the workload keeps its own lag. */
export function withLag(workload: Workload, lag: number | undefined): Workload {
  if (lag === undefined) return workload
  const { stated, ...simulated } = workload
  if (stated === undefined) return { ...workload, lag: changeLag(workload.lag, lag) }
  // `fitJobs` sizes a run for its lag, so the jobs get their original rate back and are sized again.
  const pace = (rateOf(simulated) ?? stated.rate) / stated.rate
  const clients = simulated.clients.map(({ arrival, ...client }) => ({
    ...client,
    arrival: 'per' in arrival ? { ...arrival, per: micros(Math.round(arrival.per * pace)) } : arrival,
  }))
  const jobs = sumBy(clients, ({ flowsMax }) => flowsMax ?? 0)
  const duration = micros(Math.floor((jobs / stated.rate) * MICROS_PER_SECOND))
  const fitted = fitJobs({ ...simulated, clients, duration, lag: changeLag(stated.lag, lag) })
  return workload.isThinned === true ? thinSample(fitted) : fitted
}
