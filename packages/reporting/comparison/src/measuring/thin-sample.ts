/** Limits a sample to the jobs that its precision needs, however high the user's rate is. */

import { micros, MICROS_PER_SECOND } from '@fourtwelve/protocol'
import { findStalls } from './fit-jobs.ts'
import type { Workload } from '../workloads/workload.ts'

/** With this many jobs, the 95% confidence interval of a share is at most 5 points to each side. */
const SAMPLE_JOBS = 400
/** A sample that is only a little too large is not worth changing. */
const FACTOR_MIN = 1.1
/** On a node that is busier than this, jobs wait for each other, and a lower rate would hide that. */
const BUSY_WITHOUT_QUEUE = 0.5

/**
 * Reduces a built-in workload with a changing lag to about `jobs` jobs in the same time, so that they still cover the
 * whole range of lags. A user's file is returned unchanged, because its jobs may affect each other. So is a workload
 * with stalls or a busy node.
 */
export function thinSample(workload: Workload, jobs: number = SAMPLE_JOBS): Workload {
  const { clients, stated, lag, isBuiltIn } = workload
  if (isBuiltIn !== true || stated === undefined || findStalls(lag) !== null) return workload
  const factor = clients.reduce((sum, { flowsMax }) => sum + (flowsMax ?? 0), 0) / jobs
  if (factor < FACTOR_MIN || mayQueue(workload, stated.rate)) return workload
  return {
    ...workload,
    isThinned: true,
    clients: clients.map((client) => {
      const { arrival, flowsMax } = client
      if (!('per' in arrival) || flowsMax === null) return client
      const per = micros(Math.round(arrival.per * factor))
      return { ...client, arrival: { ...arrival, per }, flowsMax: Math.max(1, Math.round(flowsMax / factor)) }
    }),
  }
}

/** Returns whether jobs might wait for each other if one node got all their requests. */
function mayQueue({ clients, serviceTime: { read, write, login } }: Workload, rate: number): boolean {
  const jobTimes = clients.map(({ flow }) =>
    flow.reduce((sum, { method }) => sum + (method === 'GET' ? read : Math.max(write, login)), 0),
  )
  return (rate * Math.max(...jobTimes)) / MICROS_PER_SECOND > BUSY_WITHOUT_QUEUE
}
