/**
 * The secret ids of a role, with what limits each of them (BEHAVIOR.md#secret-ids).
 *
 * Invariants:
 * - Only the salted form of a secret id is stored.
 * - Its accessor is written before it and deleted before it, so a secret id without one is being deleted.
 */

import { micros, MICROS_PER_SECOND, randomUuid, type JsonObject, type Micros } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-formats'
import type { Mount } from '../../mounts/mount.ts'
import { put, type RequestContext } from '../../request/context.ts'
import { mountPrefix } from '../../storage/keys.ts'
import { secretIdPrefix, type Role } from './roles.ts'

export interface SecretId {
  readonly accessor: string
  /** Uses left; 0 for no limit. */
  readonly numUses: number
  /** Seconds; 0 for no limit. */
  readonly ttl: number
  readonly creationTime: Micros
  /** Null never expires. */
  readonly expirationTime: Micros | null
  readonly lastUpdatedTime: Micros
  readonly metadata: Readonly<Record<string, string>>
  /** Where a client may log in from with it; empty for everywhere. */
  readonly cidrList: readonly string[]
  /** Of its tokens, in place of the role's. */
  readonly tokenBoundCidrs: readonly string[]
}

/** Stored below the accessor's salted form. */
export interface SecretIdAccessor {
  /** The secret id, salted. */
  readonly saltedId: string
}

export interface FoundSecretId {
  readonly saltedId: string
  readonly secretId: SecretId
}

export const saltSecretId = ({ turn }: RequestContext, role: Role, secretId: string): string =>
  turn.crypto.saltedId(`secret-id:${role.key}:${secretId}`)

const accessorPrefix = (mount: Mount, isLocal: boolean): string =>
  `${mountPrefix(mount)}accessor${isLocal ? '_local' : ''}/`

const accessorKey = ({ turn, mount }: RequestContext, role: Role, accessor: string): string =>
  accessorPrefix(mount, role.localSecretIds) + turn.crypto.saltedId(accessor)

/** Undefined if it is unknown here, or has expired by this node's clock. */
export function findSecretId(context: RequestContext, role: Role, saltedId: string): SecretId | undefined {
  const { turn, mount } = context
  const found = turn.node.store.get<SecretId>(secretIdPrefix(mount, role) + saltedId)
  return found === undefined || isExpired(found, turn.now) ? undefined : found
}

const isExpired = ({ expirationTime }: SecretId, now: Micros): boolean =>
  expirationTime !== null && expirationTime <= now

export const findAccessor = (context: RequestContext, role: Role, accessor: string): SecretIdAccessor | undefined =>
  context.turn.node.store.get<SecretIdAccessor>(accessorKey(context, role, accessor))

export const accessorsOf = (context: RequestContext, role: Role): readonly string[] => {
  const { store } = context.turn.node
  const prefix = secretIdPrefix(context.mount, role)
  return store.list(prefix).flatMap((saltedId) => store.get<SecretId>(prefix + saltedId)?.accessor ?? [])
}

/** `maxTtl`: of the mount, in seconds. */
export function createSecretId(
  context: RequestContext,
  role: Role,
  saltedId: string,
  given: Pick<SecretId, 'numUses' | 'ttl' | 'metadata' | 'cidrList' | 'tokenBoundCidrs'>,
  maxTtl: number,
): SecretId {
  const { turn, mount } = context
  deleteExpired(context, role)
  const lifetime = Math.min(given.ttl, maxTtl) * MICROS_PER_SECOND
  const accessor = randomUuid(turn.crypto)
  const created: SecretId = {
    ...given,
    accessor,
    creationTime: turn.now,
    expirationTime: lifetime === 0 ? null : micros(turn.now + lifetime),
    lastUpdatedTime: turn.now,
  }
  put(context, accessorKey(context, role, accessor), { saltedId } satisfies SecretIdAccessor)
  put(context, secretIdPrefix(mount, role) + saltedId, created)
  return created
}

export function deleteSecretId(context: RequestContext, role: Role, { saltedId, secretId }: FoundSecretId): void {
  put(context, accessorKey(context, role, secretId.accessor), null)
  put(context, secretIdPrefix(context.mount, role) + saltedId, null)
}

/** Counts a login with a secret id that has a limited number of uses. */
export function useSecretId(context: RequestContext, role: Role, found: FoundSecretId): void {
  const { saltedId, secretId } = found
  if (secretId.numUses === 1) return deleteSecretId(context, role, found)
  const used: SecretId = { ...secretId, numUses: secretId.numUses - 1, lastUpdatedTime: context.turn.now }
  put(context, secretIdPrefix(context.mount, role) + saltedId, used)
}

/** Secret ids that are looked at when a new one is created: enough to delete more than are created. */
const CHECKED_PER_CREATION = 4

/** The oldest ones, as far as the order of the store tells. Vault deletes expired ones every minute. */
function deleteExpired(context: RequestContext, role: Role): void {
  const { turn, mount } = context
  const prefix = secretIdPrefix(mount, role)
  for (const saltedId of turn.node.store.listSome(prefix, CHECKED_PER_CREATION)) {
    const secretId = turn.node.store.get<SecretId>(prefix + saltedId)
    if (secretId !== undefined && isExpired(secretId, turn.now)) deleteSecretId(context, role, { saltedId, secretId })
  }
}

const NEVER = '0001-01-01T00:00:00Z'

export const shownSecretId = (secretId: SecretId): JsonObject => ({
  cidr_list: secretId.cidrList,
  creation_time: rfc3339Nano(secretId.creationTime),
  expiration_time: secretId.expirationTime === null ? NEVER : rfc3339Nano(secretId.expirationTime),
  last_updated_time: rfc3339Nano(secretId.lastUpdatedTime),
  metadata: secretId.metadata,
  secret_id_accessor: secretId.accessor,
  secret_id_num_uses: secretId.numUses,
  secret_id_ttl: secretId.ttl,
  token_bound_cidrs: secretId.tokenBoundCidrs,
})
