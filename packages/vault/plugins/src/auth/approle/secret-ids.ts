/**
 * The secret ids of a role, with what limits each of them (docs/vault/auth.md#secret-ids).
 *
 * Invariants:
 * - Only the salted form of a secret id is stored.
 * - Its accessor is written before it, so a secret id without an accessor is being deleted.
 */

import { clampMicros, MICROS_PER_SECOND, randomUuid, type JsonObject, type Micros } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import type { PluginContext, StorageKey } from '@fourtwelve/vault-sdk'
import { secretIdPrefix, type Role } from './roles.ts'

export interface SecretId {
  readonly accessor: string
  /** Uses left; 0 for no limit. */
  readonly numUses: number
  /** The requested TTL in seconds, or 0 for no limit. The mount's maximum TTL can make `expirationTime` earlier. */
  readonly ttl: number
  readonly creationTime: Micros
  /** This is null if the secret id never expires. */
  readonly expirationTime: Micros | null
  readonly lastUpdatedTime: Micros
  readonly metadata: Readonly<Record<string, string>>
  /** The CIDR blocks from which a client may log in with this secret id. An empty list adds no restriction. */
  readonly cidrList: readonly string[]
  /** If this list is not empty, tokens from this secret id are bound to it instead of to the role's blocks. */
  readonly tokenBoundCidrs: readonly string[]
}

/** Maps an accessor to its salted secret id. It is stored under the salted accessor. */
export interface SecretIdAccessor {
  readonly saltedId: string
}

export interface FoundSecretId {
  readonly saltedId: string
  readonly secretId: SecretId
}

export const saltSecretId = (context: PluginContext, role: Role, secretId: string): string =>
  context.crypto.saltedId(`secret-id:${role.key}:${secretId}`)

const secretIdKey = (role: Role, saltedId: string): StorageKey<SecretId> => secretIdPrefix(role) + saltedId

const accessorPrefix = (isLocal: boolean): string => `accessor${isLocal ? '_local' : ''}/`

const accessorKey = (context: PluginContext, role: Role, accessor: string): StorageKey<SecretIdAccessor> =>
  accessorPrefix(role.localSecretIds) + context.crypto.saltedId(accessor)

/** Returns undefined if this node does not have the secret id, or if it has expired by this node's clock. */
export function findSecretId(context: PluginContext, role: Role, saltedId: string): SecretId | undefined {
  const found = context.storage.get(secretIdKey(role, saltedId))
  return found === undefined || isExpired(found, context.now) ? undefined : found
}

const isExpired = ({ expirationTime }: SecretId, now: Micros): boolean =>
  expirationTime !== null && expirationTime <= now

export const findAccessor = (context: PluginContext, role: Role, accessor: string): SecretIdAccessor | undefined =>
  context.storage.get(accessorKey(context, role, accessor))

export const accessorsOf = (context: PluginContext, role: Role): readonly string[] => {
  return context.storage
    .list(secretIdPrefix(role))
    .flatMap((saltedId) => context.storage.get(secretIdKey(role, saltedId))?.accessor ?? [])
}

/** `maxTtl` is the mount's maximum TTL in seconds. */
export function createSecretId(
  context: PluginContext,
  role: Role,
  saltedId: string,
  given: Pick<SecretId, 'numUses' | 'ttl' | 'metadata' | 'cidrList' | 'tokenBoundCidrs'>,
  maxTtl: number,
): SecretId {
  deleteExpired(context, role)
  const lifetime = Math.min(given.ttl, maxTtl) * MICROS_PER_SECOND
  const accessor = randomUuid(context.crypto)
  const created: SecretId = {
    ...given,
    accessor,
    creationTime: context.now,
    expirationTime: lifetime === 0 ? null : clampMicros(context.now + lifetime),
    lastUpdatedTime: context.now,
  }
  context.storage.put(accessorKey(context, role, accessor), { saltedId })
  context.storage.put(secretIdKey(role, saltedId), created)
  return created
}

export function deleteSecretId(context: PluginContext, role: Role, { saltedId, secretId }: FoundSecretId): void {
  context.storage.put(accessorKey(context, role, secretId.accessor), null)
  context.storage.put(secretIdKey(role, saltedId), null)
}

/** Counts a login with a secret id that has a limited number of uses. */
export function useSecretId(context: PluginContext, role: Role, found: FoundSecretId): void {
  const { saltedId, secretId } = found
  if (secretId.numUses === 1) return deleteSecretId(context, role, found)
  const used: SecretId = { ...secretId, numUses: secretId.numUses - 1, lastUpdatedTime: context.now }
  context.storage.put(secretIdKey(role, saltedId), used)
}

/** Up to this many secret ids are checked for expiry whenever one is created, so that deletion can outpace creation. */
const CHECKED_PER_CREATION = 4

/**
 * Checks the first few secret ids in storage order, normally the oldest, and deletes expired ones. Vault instead cleans
 * up every minute.
 */
function deleteExpired(context: PluginContext, role: Role): void {
  for (const saltedId of context.storage.list(secretIdPrefix(role), CHECKED_PER_CREATION)) {
    const secretId = context.storage.get(secretIdKey(role, saltedId))
    if (secretId !== undefined && isExpired(secretId, context.now))
      deleteSecretId(context, role, { saltedId, secretId })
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
