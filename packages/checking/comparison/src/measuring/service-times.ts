/** Estimates the CPU time that the steps of a job cost a cluster. The method is in bench/src/costs/README.md. */

import type { DialectName } from '@fourtwelve/protocol'
import { findScaledLogin, getCores, hasOwnServiceTimes, SERVICE_TIMES, type Scenario } from '@fourtwelve/scenario'
import type { JobStep } from './job-steps.ts'

/**
 * The work of a cluster besides the requests of a single server. Each cost is a ratio of CPU times from the same
 * measurement, so that the speed of the machine cancels out.
 */
export interface ClusterCosts {
  /** The reads that a standby could answer in the time in which it forwards one request. */
  readonly forward: number
  /** The active node's extra work for a request that was forwarded, in reads. */
  readonly receive: number
  /** A node's work to refuse a request because the node is behind, in reads. */
  readonly refuse: number
  /** A standby's work to store and apply a write or a new token, in writes. */
  readonly applyWrite: number
  readonly applyToken: number
  /** The active node's work to delete a service token that has expired or was revoked, in writes. */
  readonly endToken: number
  /** A standby's work to store and apply the end of a service token, in writes. */
  readonly applyTokenEnd: number
}

/** A test derives these figures from what `npm run bench:cluster-times` and `bench:token-end` have stored. */
export const CLUSTER_COSTS: Readonly<Record<DialectName, ClusterCosts>> = {
  vault: {
    forward: 0.62,
    receive: 0.37,
    refuse: 0.13,
    applyWrite: 0.27,
    applyToken: 0.55,
    endToken: 1.11,
    applyTokenEnd: 0.56,
  },
  openbao: {
    forward: 0.49,
    receive: 0.33,
    refuse: 0.13,
    applyWrite: 0.22,
    applyToken: 0.47,
    endToken: 0.97,
    applyTokenEnd: 0.64,
  },
}

/** Returns the time in microseconds for which a step of a job keeps all cores of a single server busy. */
export function findServiceTime(step: JobStep, scenario: Scenario): number {
  const kind = step.kind === 'read' ? 'read' : 'write'
  if (hasOwnServiceTimes(scenario)) return scenario.serviceTime[step.kind === 'login' ? 'login' : kind]
  const cores = getCores(scenario)
  if (step.kind !== 'login') return SERVICE_TIMES[kind] / cores
  const type = findScaledLogin(scenario.serviceTime, cores) ?? step.role?.type ?? 'approle'
  const times = step.isBatch ? SERVICE_TIMES.batchLogin : SERVICE_TIMES.login
  return times[type === 'userpass' || type === 'approle' ? type : 'jwt'] / cores
}
