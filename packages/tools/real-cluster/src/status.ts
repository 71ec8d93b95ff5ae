/** What a node says about itself without a token. */

import { DIALECTS, isVersionAtLeast } from '@fourtwelve/protocol'
import { truncate } from '@fourtwelve/text'
import { describeReply, type Endpoint, type Failure, type Timed } from './endpoint.ts'
import { isQuotaRefusal } from './quota.ts'

export type Product = 'vault' | 'openbao'

/** Without this header, an OpenBao standby with `consistency_missing_header_forward` lets the active node answer. */
export const OWN_ANSWER = { 'X-Vault-Inconsistent': 'fail' } as const

const HEALTH = 'sys/health?standbyok=true&perfstandbyok=true'
const HA_UNHEALTHY = 474
const TEXT_LENGTH_MAX = 200

export interface Server {
  readonly product: Product
  readonly version: string
  readonly isEnterprise: boolean
  /** The cluster's ID, or null if the server reports none, as while it is sealed. */
  readonly clusterId: string | null
}

export interface Status extends Timed {
  readonly isActive: boolean
  readonly isPerformanceStandby: boolean
  /** The address of the active node, as the cluster knows it. */
  readonly activeAddress: string | null
  /** The active node's address and `active_time`. A change of this text shows an election. */
  readonly term: string
  /** The node's WAL index on Vault Enterprise, or else its applied Raft index. It is null if the node reports none. */
  readonly position: number | null
  /** The index that Raft has committed. */
  readonly committed: number | null
}

export interface Target {
  readonly endpoint: Endpoint
  /** Whether the address may be a load balancer's, so that each answer may be from another node. */
  readonly isShared: boolean
  /** This is false if `sys/leader` is blocked at the address. The role is then read from `sys/health`. */
  readonly hasLeaderPath: boolean
}

export interface StatusFailure extends Failure {
  readonly isRateLimited?: boolean
}

const readText = (value: unknown): string | null =>
  typeof value === 'string' && value !== '' ? truncate(value, TEXT_LENGTH_MAX) : null

export async function readServer(endpoint: Endpoint, signal: AbortSignal): Promise<Server | Failure> {
  const reply = await endpoint.send({ method: 'GET', path: HEALTH, headers: OWN_ANSWER, signal })
  if ('error' in reply) return reply
  const { body, status } = reply
  if (isQuotaRefusal(reply)) return { error: `a quota refuses sys/health (${describeReply(reply)})` }
  // The version is empty if the listener has `redact_version`.
  const version = readText(body['version']) ?? ''
  if (typeof body['initialized'] !== 'boolean' || typeof body['sealed'] !== 'boolean') {
    const hint = status === 400 && endpoint.address.startsWith('http:') ? ': try https://' : ''
    return { error: `sys/health does not answer like a Vault (${describeReply(reply)})${hint}` }
  }
  return {
    // OpenBao began at 2.0, and lacks the field `enterprise`, which Vault has had since before its own 2.0.
    product: !('enterprise' in body) && isVersionAtLeast(version, 2) ? 'openbao' : 'vault',
    version,
    isEnterprise: body['enterprise'] === true || /\+(?:ent|prem|pro)/.test(version),
    clusterId: readText(body['cluster_id']),
  }
}

/** Asks whether a standby has lost its connection to the active node. Only Vault 1.19 and later report that. */
export async function checkCutOff({ endpoint }: Target, server: Server, signal: AbortSignal): Promise<boolean> {
  if (server.product !== 'vault') return false
  const reply = await endpoint.send({ method: 'GET', path: HEALTH, headers: OWN_ANSWER, signal })
  return 'status' in reply && reply.status === HA_UNHEALTHY
}

export async function readStatus(target: Target, server: Server, signal: AbortSignal): Promise<Status | StatusFailure> {
  const { endpoint, isShared, hasLeaderPath } = target
  const path = hasLeaderPath ? 'sys/leader' : HEALTH
  const reply = await endpoint.send({ method: 'GET', path, headers: OWN_ANSWER, isNewConnection: isShared, signal })
  if ('error' in reply) return reply
  const { body, status, sentAt, receivedAt } = reply
  if (status !== 200 || !(hasLeaderPath ? 'ha_enabled' in body : 'standby' in body))
    return { error: describeReply(reply), isRateLimited: isQuotaRefusal(reply) }
  const isActive = hasLeaderPath ? body['is_self'] === true || body['ha_enabled'] === false : body['standby'] === false
  const activeAddress = readText(body['leader_address'])
  const position = body[namePosition(server, isActive)]
  return {
    isActive,
    isPerformanceStandby: body['performance_standby'] === true,
    activeAddress,
    term: `${activeAddress ?? endpoint.address} ${readText(body['active_time'])}`,
    position: typeof position === 'number' && position > 0 ? position : null,
    committed: typeof body['raft_committed_index'] === 'number' ? body['raft_committed_index'] : null,
    sentAt,
    receivedAt,
  }
}

/**
 * Returns the field of `sys/leader` that has a node's log position. We only infer that a performance standby serves the
 * state at its WAL position: docs/vault/system.md#leader.
 */
function namePosition({ isEnterprise }: Server, isActive: boolean): string {
  if (!isEnterprise) return 'raft_applied_index'
  return isActive ? 'last_wal' : 'performance_standby_last_remote_wal'
}

/**
 * Whether a standby is expected to serve reads. OpenBao's do since 2.5. No status endpoint shows whether that is
 * disabled, so only `probe --write` can find out.
 */
export const expectReads = (server: Server, status: Status): boolean =>
  server.product === 'openbao' ? isVersionAtLeast(server.version, 2, 5) : status.isPerformanceStandby

export const nameServer = ({ product, version }: Pick<Server, 'product' | 'version'>): string =>
  `${DIALECTS[product].product} ${version}`.trimEnd()
