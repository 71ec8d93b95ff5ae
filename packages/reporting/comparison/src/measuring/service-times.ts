/**
 * The CPU time that a real server spends on one request. The method is in
 * docs/reference/performance.md#service-times-of-vault.
 */

import { micros, type DialectName, type Micros } from '@fourtwelve/protocol'
import type { Scenario, ServiceTimes } from '@fourtwelve/scenario'
import type { JobStep } from './job-steps.ts'

type LoginTimes = Readonly<Record<'userpass' | 'approle' | 'jwt', Micros>>

interface MeasuredTimes {
  readonly read: Micros
  readonly write: Micros
  readonly login: LoginTimes
  readonly batchLogin: LoginTimes
}

/** These times are those of a single server of Vault 1.19.0. */
export const SERVICE_TIMES: MeasuredTimes = {
  read: micros(1400),
  write: micros(3600),
  login: { userpass: micros(87_000), approle: micros(3600), jwt: micros(4300) },
  batchLogin: { userpass: micros(85_000), approle: micros(750), jwt: micros(710) },
}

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

export const DEFAULT_CORES = 2

export const getCores = ({ situation }: Scenario): number => situation?.cores ?? DEFAULT_CORES

const MACHINE_LOGINS = ['approle', 'jwt'] as const
type MachineLogin = (typeof MACHINE_LOGINS)[number]

/** Returns the measured times as a simulated node takes them: it has one queue, and one time for all logins. */
export function scaleServiceTimes(login: MachineLogin, cores: number = DEFAULT_CORES): ServiceTimes {
  const scale = (time: number): Micros => micros(Math.round(time / cores))
  return {
    read: scale(SERVICE_TIMES.read),
    write: scale(SERVICE_TIMES.write),
    login: scale(SERVICE_TIMES.login[login]),
  }
}

/** Returns the auth method for which `scaleServiceTimes` returns these times, as in a built-in workload. */
const findScaledLogin = (times: ServiceTimes, cores: number): MachineLogin | undefined =>
  MACHINE_LOGINS.find((method) => {
    const { read, write, login } = scaleServiceTimes(method, cores)
    return read === times.read && write === times.write && login === times.login
  })

/** Scales the times of a built-in workload to the user's cores, so that jobs queue as they would on those servers. */
export function fitToCores<Written extends Scenario>(scenario: Written): Written {
  const login = findScaledLogin(scenario.serviceTime, DEFAULT_CORES)
  return login === undefined ? scenario : { ...scenario, serviceTime: scaleServiceTimes(login, getCores(scenario)) }
}

/** Returns whether the user has replaced the measured times. */
export function hasOwnServiceTimes(scenario: Scenario): boolean {
  const { read, write, login } = scenario.serviceTime
  return read + write + login > 0 && findScaledLogin(scenario.serviceTime, getCores(scenario)) === undefined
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
