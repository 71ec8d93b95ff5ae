/**
 * A plan is a small run as plain data: a cluster, and the requests and faults with their times. `simulate-plan.ts` runs it
 * in the simulation, `test/live` on a live cluster.
 */

import type { Distribution, LagModel } from '@fourtwelve/runtime-contract'
import {
  DEFAULT_SERVER_CONFIG,
  micros,
  milliseconds,
  seconds,
  vaultRequest,
  type JsonObject,
  type ReplicationStanza,
  type ServerConfig,
  type Switches,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { POLICY, type REQUESTS } from './request-kinds.ts'

export interface Plan {
  readonly seed: number
  readonly standbys: number
  readonly switches?: Partial<Switches>
  readonly replication?: Partial<ReplicationStanza>
  /** Milliseconds. */
  readonly electionTimeout?: number
  /** The index epoch at the start. */
  readonly epoch?: number
  /** Seconds. */
  readonly maxRequestDuration?: number
  readonly lag?: LagModel
  readonly client?: Distribution
  readonly delivery?: Distribution
  readonly forward?: Distribution
  readonly flush?: Distribution
  readonly cost?: number
  readonly actions: readonly Action[]
}

export type Action = RequestAction | LinkFault | NodeFault

/**
 * A request. `token` and `index` select from those that earlier replies returned, the newest first. `token` 0 is the
 * root token.
 */
export interface RequestAction {
  readonly at: number
  readonly node: number
  readonly request: keyof typeof REQUESTS
  readonly token?: number
  readonly index?: number | 'bad'
  readonly header?: 'forward' | 'inconsistent'
  /** Sessions above 1 remember X-Vault-Index and send it. */
  readonly session?: number
}

/** A fault of the link between the active node and a standby. */
export interface LinkFault {
  readonly at: number
  readonly link: number
  /** `holdAfter`: the standby can stop with half of a request applied. */
  readonly fault: 'release' | 'cut' | 'heal' | { readonly lag: number } | { readonly holdAfter: number }
}

/** A fault of a node or of the whole cluster. */
export interface NodeFault {
  readonly at: number
  readonly target: number
  readonly nodeFault:
    | 'kill'
    | 'kill-unflushed'
    | 'restart'
    | 'pause'
    | 'resume'
    | 'step-down'
    | 'promote'
    | 'backup'
    | 'restore'
}

export const constant = (value: number): Distribution => ({ dist: 'constant', value: micros(value) })
export const sampled = (distribution: Distribution): LagModel => ({
  kind: 'sampled',
  distribution,
  changesEvery: milliseconds(20),
  spikes: null,
})
export const lagOf = (ms: number): LagModel => sampled(constant(ms * 1_000))

const post = (path: string, value: JsonObject): VaultRequest =>
  vaultRequest('POST', path, { body: { kind: 'json', value } })

export const GIVEN: readonly VaultRequest[] = [
  post('sys/policies/acl/app', { policy: POLICY }),
  post('sys/auth/userpass', { type: 'userpass' }),
  post('auth/userpass/users/ann', { password: 'pw', token_policies: ['app'], token_ttl: '1h' }),
  post('auth/userpass/users/bob', { password: 'pw', token_policies: ['app'], token_type: 'batch', token_ttl: '1h' }),
]

export const configOf = (plan: Plan): ServerConfig => {
  const { switches = {}, replication = {}, maxRequestDuration, electionTimeout, epoch } = plan
  return {
    ...DEFAULT_SERVER_CONFIG,
    ...(electionTimeout === undefined ? {} : { election_timeout: milliseconds(electionTimeout) }),
    ...(epoch === undefined ? {} : { epoch }),
    ...(maxRequestDuration === undefined ? {} : { max_request_duration: seconds(maxRequestDuration) }),
    switches: { ...DEFAULT_SERVER_CONFIG.switches, ...switches },
    replication: { ...DEFAULT_SERVER_CONFIG.replication, ...replication },
  }
}
