/**
 * The roles of a jwt mount: which claims a token must have, and what a login gives (docs/vault/auth.md#jwt).
 * Invariant: a role of type `jwt` is bound to something.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { goDuration, goQuote, goText } from '@fourtwelve/vault-sdk/formats'
import {
  entriesBelow,
  errorOutcome,
  fieldsOf,
  readBool,
  readMap,
  readPairs,
  readSeconds,
  readSignedSeconds,
  readString,
  readStringList,
  withoutEffect,
  type Content,
  type Entries,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import { NO_PARAMETERS, type NamedParameters } from '../older-names.ts'
import { rolePaths, type RoleWrite } from '../roles.ts'
import { listOf } from './claim-values.ts'
import { NO_BROWSER } from './no-browser.ts'

export interface JwtRole extends NamedParameters {
  readonly type: 'jwt' | 'oidc'
  /** This field and the next three are null until they are set. */
  readonly boundAudiences: readonly string[] | null
  readonly boundClaims: JsonObject | null
  /** Maps the name of a claim to a key in the token's metadata. */
  readonly claimMappings: Readonly<Record<string, string>> | null
  readonly redirectUris: readonly string[] | null
  readonly boundSubject: string
  readonly boundClaimsType: 'string' | 'glob'
  readonly userClaim: string
  /** Whether `userClaim` may be a path such as `/user/name`. */
  readonly isUserClaimPointer: boolean
  readonly groupsClaim: string
  /** The leeways are in seconds. 0 selects the default, and a negative value means no leeway. */
  readonly expirationLeeway: number
  readonly notBeforeLeeway: number
  readonly clockSkewLeeway: number
  /** Settings for logins in a browser, as they are shown. */
  readonly browser: JsonObject
}

const NEW_ROLE: JwtRole = {
  type: 'oidc',
  boundAudiences: null,
  boundClaims: null,
  claimMappings: null,
  redirectUris: null,
  boundSubject: '',
  boundClaimsType: 'string',
  userClaim: '',
  isUserClaimPointer: false,
  groupsClaim: '',
  expirationLeeway: 0,
  notBeforeLeeway: 0,
  clockSkewLeeway: 0,
  browser: { max_age: 0, oidc_scopes: null, verbose_oidc_logging: false },
  ...NO_PARAMETERS,
}

const FIELDS = {
  role_type: readString,
  bound_audiences: readStringList,
  bound_claims: readMap,
  claim_mappings: readPairs,
  allowed_redirect_uris: withoutEffect(readStringList, NO_BROWSER),
  bound_subject: readString,
  bound_claims_type: readString,
  user_claim: readString,
  user_claim_json_pointer: readBool,
  groups_claim: readString,
  expiration_leeway: readSignedSeconds,
  not_before_leeway: readSignedSeconds,
  clock_skew_leeway: readSignedSeconds,
  max_age: withoutEffect(readSeconds, NO_BROWSER),
  oidc_scopes: withoutEffect(readStringList, NO_BROWSER),
  verbose_oidc_logging: withoutEffect(readBool, NO_BROWSER),
} as const

export const JWT_ROLES: Entries<JwtRole> = entriesBelow('role/')

export const JWT_ROLE_PATHS: readonly PathSpec[] = rolePaths(JWT_ROLES, {
  path: 'role/:name',
  fields: FIELDS,
  checkFirst: checkType,
  truncated:
    "token max ttl is greater than the system or backend mount's maximum TTL value; issued tokens' max TTL value will be truncated",
  show,
  write,
})

function show(role: JwtRole): JsonObject {
  return {
    allowed_redirect_uris: role.redirectUris,
    bound_audiences: role.boundAudiences,
    bound_claims: role.boundClaims,
    bound_claims_type: role.boundClaimsType,
    bound_subject: role.boundSubject,
    claim_mappings: role.claimMappings,
    clock_skew_leeway: role.clockSkewLeeway,
    expiration_leeway: role.expirationLeeway,
    groups_claim: role.groupsClaim,
    not_before_leeway: role.notBeforeLeeway,
    role_type: role.type,
    user_claim: role.userClaim,
    user_claim_json_pointer: role.isUserClaimPointer,
    ...role.browser,
  }
}

function checkType({ data }: PluginContext): Content | null {
  const { role_type: type = '' } = fieldsOf(data, FIELDS)
  return ['', 'jwt', 'oidc'].includes(type) ? null : errorOutcome(400, `invalid 'role_type': ${type}`)
}

function write(context: PluginContext, { name, before = NEW_ROLE, named, warnings }: RoleWrite<JwtRole>): Outcome {
  const given = fieldsOf(context.data, FIELDS)
  const boundClaimsType = given.bound_claims_type ?? 'string'
  if (boundClaimsType !== 'string' && boundClaimsType !== 'glob')
    return errorOutcome(400, `invalid 'bound_claims_type': ${boundClaimsType}`)
  const role: JwtRole = {
    ...named,
    type: given.role_type === 'jwt' ? 'jwt' : 'oidc',
    boundAudiences: given.bound_audiences ?? before.boundAudiences,
    boundClaims: given.bound_claims ?? before.boundClaims,
    claimMappings: given.claim_mappings ?? before.claimMappings,
    redirectUris: given.allowed_redirect_uris ?? before.redirectUris,
    boundSubject: given.bound_subject ?? before.boundSubject,
    boundClaimsType,
    userClaim: given.user_claim ?? before.userClaim,
    isUserClaimPointer: given.user_claim_json_pointer ?? before.isUserClaimPointer,
    groupsClaim: given.groups_claim ?? before.groupsClaim,
    expirationLeeway: given.expiration_leeway ?? before.expirationLeeway,
    notBeforeLeeway: given.not_before_leeway ?? before.notBeforeLeeway,
    clockSkewLeeway: given.clock_skew_leeway ?? before.clockSkewLeeway,
    browser: {
      max_age: given.max_age ?? before.browser['max_age'] ?? 0,
      oidc_scopes: given.oidc_scopes ?? before.browser['oidc_scopes'] ?? null,
      verbose_oidc_logging: given.verbose_oidc_logging ?? before.browser['verbose_oidc_logging'] ?? false,
    },
  }
  const { maxTtl } = context.limits
  const error = roleError(role, given.bound_claims ?? {}, maxTtl)
  if (error !== null) return errorOutcome(400, error)
  JWT_ROLES.store(context, name, role)
  if (role.browser['verbose_oidc_logging'] === true) return { kind: 'done', warnings: [...warnings, VERBOSE] }
  // Omit an empty list of warnings, because the node would add its warnings about unknown fields to it.
  return warnings.length === 0 ? { kind: 'done' } : { kind: 'done', warnings }
}

const VERBOSE =
  'verbose_oidc_logging has been enabled for this role. This is not recommended in production since sensitive information may be present in OIDC responses.'

/** The first reason in Vault's order why a role is invalid; null if it is valid. */
function roleError(role: JwtRole, givenClaims: JsonObject, mountMax: number): string | null {
  const { period, ttl, maxTtl } = role.token
  if (period > mountMax)
    return `'period' of '"${goDuration(period)}"' is greater than the backend's maximum lease TTL of '"${goDuration(mountMax)}"'`
  const ofClaims =
    boundClaimsError(givenClaims, role.boundClaimsType) ?? mappingError(Object.values(role.claimMappings ?? {}))
  if (ofClaims !== null) return ofClaims
  if (role.userClaim === '') return 'a user claim must be defined on the role'
  if (role.type === 'oidc' && (role.redirectUris ?? []).length === 0)
    return "'allowed_redirect_uris' must be set if 'role_type' is 'oidc' or unspecified."
  if (role.type === 'jwt' && !isBound(role))
    return 'must have at least one bound constraint when creating/updating a role'
  return maxTtl > 0 && ttl > maxTtl ? 'ttl should not be greater than max ttl' : null
}

const isBound = ({ boundAudiences, token, boundSubject, boundClaims }: JwtRole): boolean =>
  (boundAudiences ?? []).length + token.boundCidrs.length + boundSubject.length > 0 ||
  Object.keys(boundClaims ?? {}).length > 0

/** With globs, only texts can be compared. Vault does not look at the claims that the role had before. */
function boundClaimsError(given: JsonObject, type: JwtRole['boundClaimsType']): string | null {
  if (type === 'string') return null
  for (const value of Object.values(given)) {
    const list = listOf(value)
    if (list === null) return `claim is not a string or list: ${goText(value)}`
    const other = list.find((item) => typeof item !== 'string')
    if (other !== undefined) return `claim is not a string: ${goText(other)}`
  }
  return null
}

/** Every login stores the name of its role under this metadata key. */
const RESERVED = 'role'

function mappingError(targets: readonly string[]): string | null {
  if (targets.includes(RESERVED))
    return `metadata key ${goQuote(RESERVED)} is reserved and may not be a mapping destination`
  const twice = targets.find((target, at) => targets.indexOf(target) !== at)
  return twice === undefined ? null : `multiple keys are mapped to metadata key ${goQuote(twice)}`
}
