/**
 * The roles of an AppRole mount: who may log in, and which token a login gives (BEHAVIOR.md#approle).
 * Invariant: names are in lower case, and no two roles have the same role id.
 */

import { randomUuid, type JsonObject } from '@fourtwelve/protocol'
import { cidrError, goDuration } from '@fourtwelve/vault-formats'
import type { Mount } from '../../mounts/mount.ts'
import { below, namedEntries, type NamedEntries } from '../../mounts/named-paths.ts'
import type { PathSpec } from '../../mounts/path-spec.ts'
import { put, type RequestContext } from '../../request/context.ts'
import {
  fieldsOf,
  readBool,
  readInt,
  readSeconds,
  readString,
  readStringList,
  type FieldTable,
} from '../../request/fields.ts'
import { errorOutcome, wrappedErrorOutcome, type Outcome } from '../../request/outcome.ts'
import { mountPrefix } from '../../storage/keys.ts'
import { canRevoke, createCleanupJob, TOO_MANY_REVOCATIONS } from '../../tokens/revoke-job.ts'
import { startJob } from '../../tokens/revoke-tree.ts'
import { limitsOf } from '../../tokens/ttl.ts'
import {
  NO_PARAMETERS,
  parameterFields,
  readParameters,
  shownParameters,
  type NamedParameters,
} from '../older-names.ts'

export interface Role extends NamedParameters {
  /** What a client logs in with, in addition to a secret id. */
  readonly roleId: string
  /** Random: the secret ids of a deleted role are not those of a new one with its name. */
  readonly key: string
  readonly bindSecretId: boolean
  /** Null when it was never given. */
  readonly secretIdBoundCidrs: readonly string[] | null
  /** Of new secret ids; 0 for no limit. */
  readonly secretIdNumUses: number
  /** Seconds; 0 for no limit. */
  readonly secretIdTtl: number
  readonly localSecretIds: boolean
}

export const ROLES: NamedEntries<Role> = namedEntries(below('role/'))

/** Stored at `roleIdKey`. */
interface RoleName {
  readonly name: string
}

const roleIdKey = ({ turn, mount }: RequestContext, roleId: string): string =>
  `${mountPrefix(mount)}role_id/${turn.crypto.saltedId(roleId)}`

export const nameOfRoleId = (context: RequestContext, roleId: string): string | undefined =>
  context.turn.node.store.get<RoleName>(roleIdKey(context, roleId))?.name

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

const OLDER_NAMES = ['policies', 'period'] as const

export const ROLE_PATHS: readonly PathSpec[] = ROLES.paths({
  path: 'role/:role_name',
  fields: { ...FIELDS, ...parameterFields(OLDER_NAMES) },
  show,
  write,
  remove,
})

function show(role: Role): JsonObject {
  return {
    ...shownParameters(role),
    bind_secret_id: role.bindSecretId,
    local_secret_ids: role.localSecretIds,
    secret_id_bound_cidrs: role.secretIdBoundCidrs,
    secret_id_num_uses: role.secretIdNumUses,
    secret_id_ttl: role.secretIdTtl,
  }
}

/** The checks are in Vault's order. */
function write(context: RequestContext, name: string): Outcome {
  const { turn, data, mount } = context
  const before = ROLES.named(context, name)
  const given = fieldsOf(data, FIELDS)
  const read = readParameters(data, OLDER_NAMES, before ?? NO_PARAMETERS, true)
  if ('error' in read) return errorOutcome(400, read.error)
  const { named } = read.value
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
    roleId: given.role_id ?? before?.roleId ?? randomUuid(turn.crypto),
    key: before?.key ?? randomUuid(turn.crypto),
    bindSecretId: given.bind_secret_id ?? before?.bindSecretId ?? true,
    secretIdBoundCidrs: cidrs,
    secretIdNumUses: given.secret_id_num_uses ?? before?.secretIdNumUses ?? 0,
    secretIdTtl: given.secret_id_ttl ?? before?.secretIdTtl ?? 0,
    localSecretIds: before?.localSecretIds ?? given.local_secret_ids ?? false,
  })
  const isTruncated = named.token.maxTtl > limitsOf(turn.node.config, mount).maxTtl
  const warnings = [...read.value.warnings, ...(isTruncated ? [TRUNCATED] : [])]
  // With a response for the warnings, Vault takes the error for the client's.
  if (error?.kind === 'error' && warnings.length > 0) return { ...error, status: 400 }
  return error ?? { kind: 'done', warnings }
}

const TRUNCATED =
  "token_max_ttl is greater than the backend mount's maximum TTL value; issued tokens' max TTL value will be truncated"

/** `shown`: the period in the text, which is not always the one that is too long. Both in seconds. */
export function periodError({ turn, mount }: RequestContext, period: number, shown: number): string | null {
  const { maxTtl } = limitsOf(turn.node.config, mount)
  if (period <= maxTtl) return null
  return `period of "${goDuration(shown)}" is greater than the backend's maximum lease TTL of "${goDuration(maxTtl)}"`
}

/** Writes a role, and the index of its role id if that is new. Returns why it cannot be written, or null. */
export function storeRole(context: RequestContext, name: string, before: Role | undefined, role: Role): Outcome | null {
  const isBound = (role.secretIdBoundCidrs ?? []).length > 0 || role.token.boundCidrs.length > 0
  if (!role.bindSecretId && !isBound)
    return wrappedErrorOutcome(500, 'at least one constraint should be enabled on the role')
  const owner = nameOfRoleId(context, role.roleId)
  if (owner !== undefined && owner !== name) return wrappedErrorOutcome(500, 'role_id already in use')
  const isNew = before?.roleId !== role.roleId
  if (isNew && before !== undefined) put(context, roleIdKey(context, before.roleId), null)
  ROLES.store(context, name, role)
  if (isNew) put(context, roleIdKey(context, role.roleId), { name } satisfies RoleName)
  return null
}

/** Below it: the secret ids of a role, by their salted form. */
export const secretIdPrefix = (mount: Mount, { key, localSecretIds }: Role): string =>
  `${mountPrefix(mount)}secret_id${localSecretIds ? '_local' : ''}/${key}/`

/** The response comes when all secret ids of the role are deleted. Their accessors are left to the next tidy. */
function remove(context: RequestContext, name: string): Outcome {
  const { turn, request, mount } = context
  const role = ROLES.named(context, name)
  if (role === undefined) return { kind: 'done' }
  if (!canRevoke(turn.node)) return TOO_MANY_REVOCATIONS
  put(context, roleIdKey(context, role.roleId), null)
  ROLES.store(context, name, null)
  startJob(turn, createCleanupJob([secretIdPrefix(mount, role)], [].values(), request))
  return { kind: 'later' }
}
