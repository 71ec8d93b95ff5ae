/**
 * The roles of an AppRole mount: who may log in, and which token a login gives (docs/vault/auth.md#approle).
 * Invariant: names are in lower case, and no two roles have the same role id.
 */

import { randomUuid, type JsonObject } from '@fourtwelve/protocol'
import { cidrError, goDuration } from '@fourtwelve/vault-sdk/formats'
import {
  entriesBelow,
  errorOutcome,
  fieldsOf,
  readBool,
  readInt,
  readSeconds,
  readString,
  readStringList,
  wrappedErrorOutcome,
  type Entries,
  type FieldTable,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type StorageKey,
} from '@fourtwelve/vault-sdk'
import type { NamedParameters } from '../older-names.ts'
import { rolePaths, type RoleWrite } from '../roles.ts'

export interface Role extends NamedParameters {
  /** What a client logs in with, in addition to a secret id. */
  readonly roleId: string
  /**
   * A random value in the storage keys of the role's secret ids, so that a new role with the same name does not inherit
   * them.
   */
  readonly key: string
  readonly bindSecretId: boolean
  readonly secretIdBoundCidrs: readonly string[] | null
  /** The use limit of new secret ids, or 0 for none. */
  readonly secretIdNumUses: number
  /** The TTL of new secret ids in seconds, or 0 for no limit. */
  readonly secretIdTtl: number
  readonly localSecretIds: boolean
}

export const APPROLE_ROLES: Entries<Role> = entriesBelow('role/')

/** Stored at `roleIdKey`. */
interface RoleName {
  readonly name: string
}

const roleIdKey = (context: PluginContext, roleId: string): StorageKey<RoleName> =>
  `role_id/${context.crypto.saltedId(roleId)}`

export const nameOfRoleId = (context: PluginContext, roleId: string): string | undefined =>
  context.storage.get(roleIdKey(context, roleId))?.name

export const NAME_FIELD: FieldTable = { role_name: readString }

const FIELDS = {
  local_secret_ids: readBool,
  role_id: readString,
  bind_secret_id: readBool,
  secret_id_bound_cidrs: readStringList,
  bound_cidr_list: readStringList,
  secret_id_num_uses: readInt,
  secret_id_ttl: readSeconds,
} as const

export const APPROLE_ROLE_PATHS: readonly PathSpec[] = rolePaths(APPROLE_ROLES, {
  path: 'role/:role_name',
  fields: FIELDS,
  olderNames: ['policies', 'period'],
  takesMountTypes: true,
  truncated:
    "token_max_ttl is greater than the backend mount's maximum TTL value; issued tokens' max TTL value will be truncated",
  show,
  write,
  remove,
})

function show(role: Role): JsonObject {
  return {
    bind_secret_id: role.bindSecretId,
    local_secret_ids: role.localSecretIds,
    secret_id_bound_cidrs: role.secretIdBoundCidrs,
    secret_id_num_uses: role.secretIdNumUses,
    secret_id_ttl: role.secretIdTtl,
  }
}

/** The checks are in Vault's order. */
function write(context: PluginContext, { name, before, named, warnings }: RoleWrite<Role>): Outcome {
  const given = fieldsOf(context.data, FIELDS)
  if (before !== undefined && given.local_secret_ids !== undefined)
    return errorOutcome(400, 'local_secret_ids can only be modified during role creation')
  if (given.role_id === '') return errorOutcome(400, 'invalid role_id supplied, or failed to generate a role_id')
  const cidrs = given.secret_id_bound_cidrs ?? given.bound_cidr_list ?? before?.secretIdBoundCidrs ?? null
  const wrongCidr = cidrError(cidrs ?? [])
  if (wrongCidr !== null) return wrappedErrorOutcome(500, `failed to validate CIDR blocks: ${wrongCidr}`)
  if ((given.secret_id_num_uses ?? 0) < 0) return errorOutcome(400, 'secret_id_num_uses cannot be negative')
  const olderPeriod = named.older.includes('period') ? named.token.period : 0
  const tooLong = periodError(context, olderPeriod, olderPeriod)
  if (tooLong !== null) return errorOutcome(400, tooLong)
  const error = storeRole(context, name, before, {
    ...named,
    roleId: given.role_id ?? before?.roleId ?? randomUuid(context.crypto),
    key: before?.key ?? randomUuid(context.crypto),
    bindSecretId: given.bind_secret_id ?? before?.bindSecretId ?? true,
    secretIdBoundCidrs: cidrs,
    secretIdNumUses: given.secret_id_num_uses ?? before?.secretIdNumUses ?? 0,
    secretIdTtl: given.secret_id_ttl ?? before?.secretIdTtl ?? 0,
    localSecretIds: before?.localSecretIds ?? given.local_secret_ids ?? false,
  })
  // If there are also warnings, Vault reports the error as a 400 instead of a 500.
  if (error?.kind === 'error' && warnings.length > 0) return { ...error, status: 400 }
  return error ?? { kind: 'done', warnings }
}

/**
 * Returns an error if `period` exceeds the mount's maximum TTL. The message quotes `shown`, which can differ. Both are
 * in seconds.
 */
export function periodError(context: PluginContext, period: number, shown: number): string | null {
  const { maxTtl } = context.limits
  if (period <= maxTtl) return null
  return `period of "${goDuration(shown)}" is greater than the backend's maximum lease TTL of "${goDuration(maxTtl)}"`
}

/** Writes a role, and the index of its role id if that is new. Returns why it cannot be written, or null. */
export function storeRole(context: PluginContext, name: string, before: Role | undefined, role: Role): Outcome | null {
  const isBound = (role.secretIdBoundCidrs ?? []).length > 0 || role.token.boundCidrs.length > 0
  if (!role.bindSecretId && !isBound)
    return wrappedErrorOutcome(500, 'at least one constraint should be enabled on the role')
  const owner = nameOfRoleId(context, role.roleId)
  if (owner !== undefined && owner !== name) return wrappedErrorOutcome(500, 'role_id already in use')
  const isNew = before?.roleId !== role.roleId
  if (isNew && before !== undefined) context.storage.put(roleIdKey(context, before.roleId), null)
  APPROLE_ROLES.store(context, name, role)
  if (isNew) context.storage.put(roleIdKey(context, role.roleId), { name })
  return null
}

/** The names below this prefix are the salted secret ids of a role. */
export const secretIdPrefix = ({ key, localSecretIds }: Role): string =>
  `secret_id${localSecretIds ? '_local' : ''}/${key}/`

/** The response comes when all secret ids of the role are deleted. Their accessors are left to the next tidy. */
function remove(context: PluginContext, name: string): Outcome {
  const role = APPROLE_ROLES.named(context, name)
  if (role === undefined) return { kind: 'done' }
  return {
    kind: 'delete',
    keys: [roleIdKey(context, role.roleId), APPROLE_ROLES.key(name)],
    prefix: secretIdPrefix(role),
  }
}
