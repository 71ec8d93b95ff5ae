/**
 * Provides the CPU time that a real server spends on one request. The method is in
 * bench/src/costs/README.md#service-times-of-vault.
 */

import { micros, type Micros } from '@fourtwelve/protocol'
import type { Scenario, ServiceTimes } from './scenario.ts'

type LoginTimes = Readonly<Record<'userpass' | 'approle' | 'jwt', Micros>>

interface MeasuredTimes {
  readonly read: Micros
  readonly write: Micros
  readonly login: LoginTimes
  readonly batchLogin: LoginTimes
}

/** These times were measured on a single server of Vault 1.19.0. */
export const SERVICE_TIMES: MeasuredTimes = {
  read: micros(1400),
  write: micros(3600),
  login: { userpass: micros(87_000), approle: micros(3600), jwt: micros(4300) },
  batchLogin: { userpass: micros(85_000), approle: micros(750), jwt: micros(710) },
}

export const DEFAULT_CORES = 2

export const getCores = ({ situation }: Scenario): number => situation?.cores ?? DEFAULT_CORES

const MACHINE_LOGINS = ['approle', 'jwt'] as const
type MachineLogin = (typeof MACHINE_LOGINS)[number]

/**
 * Divides the measured times by the number of cores, because a simulated node has only one queue. All logins take the
 * time of the auth method `login`.
 */
export function scaleServiceTimes(login: MachineLogin, cores: number = DEFAULT_CORES): ServiceTimes {
  const scale = (time: number): Micros => micros(Math.round(time / cores))
  return {
    read: scale(SERVICE_TIMES.read),
    write: scale(SERVICE_TIMES.write),
    login: scale(SERVICE_TIMES.login[login]),
  }
}

/** Returns the auth method for which `scaleServiceTimes` returns these times, as in a built-in workload. */
export const findScaledLogin = (times: ServiceTimes, cores: number): MachineLogin | undefined =>
  MACHINE_LOGINS.find((method) => {
    const { read, write, login } = scaleServiceTimes(method, cores)
    return read === times.read && write === times.write && login === times.login
  })

/** Scales the times of a built-in or imported workload to the user's cores, so that jobs queue as on those servers. */
export function fitToCores(scenario: Scenario): Scenario {
  const login = findScaledLogin(scenario.serviceTime, DEFAULT_CORES)
  return login === undefined ? scenario : { ...scenario, serviceTime: scaleServiceTimes(login, getCores(scenario)) }
}

/** Returns whether the user has replaced the measured times. */
export function hasOwnServiceTimes(scenario: Scenario): boolean {
  const { read, write, login } = scenario.serviceTime
  return read + write + login > 0 && findScaledLogin(scenario.serviceTime, getCores(scenario)) === undefined
}
