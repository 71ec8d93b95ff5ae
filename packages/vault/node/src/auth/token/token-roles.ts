/**
 * `auth/token/roles`: what tokens may be created for `create/:role_name` (docs/vault/tokens.md#token-roles).
 * Invariant: a stored role does not contradict itself.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { boundAddresses, goQuote, type Result } from '@fourtwelve/vault-sdk/formats'
import {
  batchConflict as tokenBatchConflict,
  errorOutcome,
  fieldsOf,
  normalizePolicyNames,
  readBool,
  readInt,
  readSeconds,
  readString,
  readStringList,
  type FieldValues,
} from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../../backend/context.ts'
import { namedEntries, type NamedEntries } from '../../backend/named-entries.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import type { NodeState } from '../../state/node-state.ts'
import { tokenRolePrefix } from '../../storage/keys.ts'
import { limitsOf } from '../../tokens/ttl.ts'

export interface TokenRole {
  readonly name: string
  readonly allowedPolicies: readonly string[]
  readonly allowedPoliciesGlob: readonly string[]
  readonly disallowedPolicies: readonly string[]
  readonly disallowedPoliciesGlob: readonly string[]
  /** The aliases are in lowercase and may contain `*`. The list is null if it was never set. */
  readonly allowedEntityAliases: readonly string[] | null
  readonly orphan: boolean
  readonly renewable: boolean
  /** The suffix is appended to the `path` of the role's tokens. */
  readonly pathSuffix: string
  readonly type: 'service' | 'batch' | 'default-service' | 'default-batch'
  readonly noDefaultPolicy: boolean
  /** A value of 0 allows any number of uses. */
  readonly numUses: number
  /** `period` and `explicitMaxTtl` are in seconds, and 0 means not set. */
  readonly period: number
  readonly explicitMaxTtl: number
  readonly boundCidrs: readonly string[]
  /** Fields that were given by their older names, and are still shown under them. */
  readonly older: {
    readonly period: number | null
    readonly explicitMaxTtl: number | null
    readonly boundCidrs: readonly string[] | null
  }
}

const NEW_ROLE: Omit<TokenRole, 'name'> = {
  allowedPolicies: [],
  allowedPoliciesGlob: [],
  disallowedPolicies: [],
  disallowedPoliciesGlob: [],
  allowedEntityAliases: null,
  orphan: false,
  renewable: true,
  pathSuffix: '',
  type: 'default-service',
  noDefaultPolicy: false,
  numUses: 0,
  period: 0,
  explicitMaxTtl: 0,
  boundCidrs: [],
  older: { period: null, explicitMaxTtl: null, boundCidrs: null },
}

/** The names of token roles are case-sensitive. */
const ROLES: NamedEntries<TokenRole> = namedEntries(({ namespace }) => tokenRolePrefix(namespace))

export const findTokenRole = ({ store }: NodeState, namespace: string, name: string): TokenRole | undefined =>
  store.get<TokenRole>(tokenRolePrefix(namespace) + name)

const FIELDS = {
  allowed_policies: readStringList,
  allowed_policies_glob: readStringList,
  disallowed_policies: readStringList,
  disallowed_policies_glob: readStringList,
  allowed_entity_aliases: readStringList,
  orphan: readBool,
  renewable: readBool,
  path_suffix: readString,
  token_type: readString,
  token_no_default_policy: readBool,
  token_num_uses: readInt,
  token_period: readSeconds,
  period: readSeconds,
  token_explicit_max_ttl: readSeconds,
  explicit_max_ttl: readSeconds,
  token_bound_cidrs: readStringList,
  bound_cidrs: readStringList,
} as const

export const TOKEN_ROLE_PATHS: readonly PathSpec[] = ROLES.paths({
  path: 'roles/:role_name',
  fields: FIELDS,
  show,
  write,
})

function show(role: TokenRole): JsonObject {
  const { older } = role
  return {
    allowed_entity_aliases: role.allowedEntityAliases,
    allowed_policies: role.allowedPolicies,
    allowed_policies_glob: role.allowedPoliciesGlob,
    disallowed_policies: role.disallowedPolicies,
    disallowed_policies_glob: role.disallowedPoliciesGlob,
    explicit_max_ttl: older.explicitMaxTtl ?? 0,
    name: role.name,
    orphan: role.orphan,
    path_suffix: role.pathSuffix,
    period: older.period ?? 0,
    renewable: role.renewable,
    token_explicit_max_ttl: role.explicitMaxTtl,
    token_no_default_policy: role.noDefaultPolicy,
    token_period: role.period,
    token_type: role.type,
    ...(role.boundCidrs.length > 0 ? { token_bound_cidrs: role.boundCidrs } : {}),
    ...((older.boundCidrs ?? []).length > 0 ? { bound_cidrs: older.boundCidrs } : {}),
    ...(role.numUses > 0 ? { token_num_uses: role.numUses } : {}),
  }
}

function write(context: RequestContext, name: string): Outcome {
  const { turn, mount, data } = context
  const given = fieldsOf(data, FIELDS)
  const role = changedRole(data, given, ROLES.named(context, name) ?? { ...NEW_ROLE, name })
  if ('error' in role) return errorOutcome(400, role.error)
  ROLES.store(context, name, role.value)
  return { kind: 'done', warnings: warningsOf(given, role.value, limitsOf(turn.node.config, mount).maxTtl) }
}

type Given = FieldValues<typeof FIELDS>

const PATH_SUFFIX = /\w[\w.-]+\w/

/** The checks are in Vault's order. */
function changedRole(data: JsonObject, given: Given, before: TokenRole): Result<TokenRole> {
  const pathSuffix = given.path_suffix ?? before.pathSuffix
  if (pathSuffix !== '' && !PATH_SUFFIX.test(pathSuffix))
    return { error: String.raw`given role path suffix contains invalid characters; must match \w[\w-.]+\w` }
  if (pathSuffix.includes('..'))
    return { error: 'error registering path suffix: path cannot contain parent references' }
  if (data['token_type'] === null) return { error: "Invalid 'token_type' value: null" }
  const cidrs =
    given.token_bound_cidrs === undefined ? { value: before.boundCidrs } : boundAddresses(given.token_bound_cidrs)
  if ('error' in cidrs) return { error: `error parsing role fields: ${cidrs.error}` }
  const numUses = given.token_num_uses ?? before.numUses
  if (numUses < 0) return { error: "error parsing role fields: 'token_num_uses' cannot be negative" }
  // A new type is checked below, with the whole role.
  const ofBatch =
    given.token_type === undefined && before.type.endsWith('batch')
      ? tokenBatchConflict({ period: given.token_period ?? before.period, numUses })
      : null
  if (ofBatch !== null) return { error: `error parsing role fields: ${ofBatch}` }
  const type = given.token_type ?? before.type
  if (!isType(type)) return { error: `invalid 'token_type' value ${goQuote(type)}` }
  const olderCidrs =
    given.bound_cidrs === undefined || given.token_bound_cidrs !== undefined
      ? { value: undefined }
      : boundAddresses(given.bound_cidrs)
  if ('error' in olderCidrs) return { error: `error parsing bound_cidrs: ${olderCidrs.error}` }
  const { older } = before
  const period = upgraded(data, 'token_period', given.period, older.period, given.token_period ?? before.period)
  const max = given.token_explicit_max_ttl ?? before.explicitMaxTtl
  const explicitMaxTtl = upgraded(data, 'token_explicit_max_ttl', given.explicit_max_ttl, older.explicitMaxTtl, max)
  const boundCidrs = upgraded(data, 'token_bound_cidrs', olderCidrs.value, older.boundCidrs, cidrs.value)
  const aliases = given.allowed_entity_aliases
  const role: TokenRole = {
    name: before.name,
    allowedPolicies: policiesOf(given.allowed_policies) ?? before.allowedPolicies,
    allowedPoliciesGlob: policiesOf(given.allowed_policies_glob) ?? before.allowedPoliciesGlob,
    disallowedPolicies: uniqueNames(given.disallowed_policies) ?? before.disallowedPolicies,
    disallowedPoliciesGlob: uniqueNames(given.disallowed_policies_glob) ?? before.disallowedPoliciesGlob,
    allowedEntityAliases: uniqueNames(aliases) ?? before.allowedEntityAliases,
    orphan: given.orphan ?? before.orphan,
    renewable: given.renewable ?? before.renewable,
    pathSuffix,
    type,
    noDefaultPolicy: given.token_no_default_policy ?? before.noDefaultPolicy,
    numUses,
    period: period.current,
    explicitMaxTtl: explicitMaxTtl.current,
    boundCidrs: boundCidrs.current,
    older: { period: period.older, explicitMaxTtl: explicitMaxTtl.older, boundCidrs: boundCidrs.older },
  }
  const conflict = role.type === 'batch' ? batchConflict(role) : null
  return conflict === null
    ? { value: role }
    : { error: `'token_type' cannot be 'batch' when role is set to generate ${conflict}` }
}

const isType = (text: string): text is TokenRole['type'] =>
  ['service', 'batch', 'default-service', 'default-batch'].includes(text)

/**
 * Chooses between a field and its deprecated name, such as `token_period` and `period`. Unlike in the roles of auth
 * methods, the deprecated name applies, and is shown again, whenever the request has only that name.
 */
function upgraded<T>(data: JsonObject, newer: string, given: T | undefined, older: T | null, current: T) {
  const isNew = data[newer] !== undefined && data[newer] !== null
  if (isNew) return { older: null, current }
  return given === undefined ? { older, current } : { older: given, current: given }
}

const policiesOf = (names: readonly string[] | undefined): readonly string[] | undefined =>
  names === undefined ? undefined : normalizePolicyNames(names, false)

const uniqueNames = (names: readonly string[] | undefined): readonly string[] | undefined =>
  names === undefined
    ? undefined
    : [...new Set(names.map((name) => name.toLowerCase()).filter((name) => name !== ''))].sort()

function batchConflict({ orphan, period, renewable, explicitMaxTtl }: TokenRole): string | null {
  if (!orphan) return 'non-orphan tokens'
  if (period !== 0) return 'periodic tokens'
  if (renewable) return 'renewable tokens'
  return explicitMaxTtl === 0 ? null : 'tokens with an explicit max TTL'
}

function warningsOf(given: Given, role: TokenRole, maxTtl: number): readonly string[] {
  const both = (['period', 'bound_cidrs', 'explicit_max_ttl'] as const)
    .filter((name) => given[name] !== undefined && given[`token_${name}`] !== undefined)
    .map((name) => `Both 'token_${name}' and deprecated '${name}' value supplied, ignoring the deprecated value`)
  // Unless the request has the newer name, Vault looks only at the value of the older one.
  const explicitMaxTtl = given.token_explicit_max_ttl ?? role.older.explicitMaxTtl ?? 0
  if (explicitMaxTtl <= maxTtl) return both
  const tooLong = `Given explicit max TTL of ${explicitMaxTtl} is greater than system/mount allowed value of ${maxTtl} seconds`
  return [
    ...both,
    `${tooLong}; until this is fixed attempting to create tokens against this role will result in an error`,
  ]
}
