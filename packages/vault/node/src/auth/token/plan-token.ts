/**
 * What `auth/token/create` decides before it creates a token: Vault's checks, in their order
 * (docs/vault/tokens.md#token-create).
 * Invariant: nothing is written, and the first error ends it.
 */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import { matchesGlob, parseMicros, type Result } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome, type ErrorResult, type TtlLimits } from '@fourtwelve/vault-sdk'
import { REVOCATION_PENDING, type NewToken, type TokenEntry, type TokenType } from '../../records/token-entry.ts'
import { choosePolicies } from './choose-policies.ts'
import { chooseTtls, type Ttls } from './choose-ttls.ts'
import { createRequestOf, type CreateRequest } from './create-request.ts'
import type { TokenRole } from './token-roles.ts'

export interface CreateOptions {
  /** Path of the token's namespace; the parent may belong to one above it. */
  readonly namespace: string
  /** The whole path of the request, with which the token's `path` begins. */
  readonly path: string
  /** True for `create-orphan`, which creates an orphan regardless of `no_parent`. */
  readonly orphan: boolean
  /** Whether the parent has sudo on the path, as a root token always does. */
  readonly sudo: boolean
  readonly now: Micros
  readonly limits: TtlLimits
  readonly policyExists: (name: string) => boolean
  readonly idTaken: (id: string) => boolean
  /** The role in `create/:role_name`, or null on the other paths. */
  readonly role: TokenRole | null
}

type TokenPlan = Planned | ErrorResult

interface Planned {
  readonly kind: 'planned'
  /** The token has its parent's entity, or none if it is an orphan. `alias` overrides that entity. */
  readonly token: NewToken
  /** The request's `entity_alias`, whose entity the token gets, or null if the request has none. */
  readonly alias: string | null
  readonly warnings: readonly string[]
}

export function planToken(parent: TokenEntry, data: JsonObject, options: CreateOptions): TokenPlan {
  const plan = planInOrder(parent, data, options)
  return 'error' in plan ? errorOutcome(400, plan.error) : plan.value
}

function planInOrder(parent: TokenEntry, data: JsonObject, options: CreateOptions): Result<Planned> {
  const ofParent = parentError(parent)
  if (ofParent !== null) return { error: ofParent }
  const request = createRequestOf(data)
  const type = chooseType(request, options.role)
  if ('error' in type) return type
  if (options.namespace !== parent.namespace && !options.sudo)
    return { error: 'root or sudo privileges required to directly generate a token in a child namespace' }
  const ofRequest = requestError(request, options)
  if (ofRequest !== null) return { error: ofRequest }
  const policies = choosePolicies(parent, request, type.value, options)
  if ('error' in policies) return policies
  if (request.noParent && options.role === null && !options.sudo) {
    return { error: 'root or sudo privileges required to create orphan token' }
  }
  const ttls = chooseTtls(parent, request, type.value, policies.value, options)
  if ('error' in ttls) return ttls
  const ofId = type.value === 'service' && request.id !== '' ? idError(request.id, options) : null
  if (ofId !== null) return { error: ofId }
  return { value: assemble(parent, request, type.value, policies.value, ttls.value, options) }
}

function assemble(
  parent: TokenEntry,
  request: CreateRequest,
  type: TokenType,
  policies: readonly string[],
  { ttl, explicitMaxTtl, period, warnings }: Ttls,
  options: CreateOptions,
): Planned {
  const { role } = options
  const orphan = role === null ? options.orphan || request.noParent : role.orphan
  const boundCidrs = role?.boundCidrs ?? (orphan ? [] : parent.boundCidrs)
  const token: NewToken = {
    type,
    namespace: options.namespace,
    customId: type === 'service' && request.id !== '' ? request.id : null,
    parent: orphan ? '' : parent.saltedId,
    policies,
    path: role === null || role.pathSuffix === '' ? options.path : `${options.path}/${role.pathSuffix}`,
    meta: request.meta,
    displayName: displayNameOf(request),
    numUses: lesserOf(request.numUses, role?.numUses ?? 0),
    ttl,
    maxTtl: 0,
    explicitMaxTtl,
    period,
    // A token that never expires rejects renewals.
    renewable: type === 'service' && request.renewable && role?.renewable !== false && ttl !== 0,
    leased: type === 'service',
    entityId: orphan ? '' : parent.entityId,
    boundCidrs: ttl === 0 ? [] : boundCidrs,
    role: role?.name ?? '',
  }
  const ofId = request.id === '' ? [] : [CUSTOM_ID_WARNING]
  const ofPolicies = policies
    .filter((name) => !options.policyExists(name))
    .map((name) => `Policy "${name}" does not exist`)
  const alias = request.entityAlias === '' ? null : request.entityAlias
  return { kind: 'planned', token, alias, warnings: [...warnings, ...ofId, ...ofPolicies] }
}

/** Returns the lower of two limits, where 0 means unlimited. */
const lesserOf = (a: number, b: number): number => (a === 0 ? b : b === 0 ? a : Math.min(a, b))

const CUSTOM_ID_WARNING =
  'Supplying a custom ID for the token uses the weaker SHA1 hashing instead of the more secure SHA2-256 HMAC for token obfuscation. SHA1 hashed tokens on the wire leads to less secure lookups.'

function parentError(parent: TokenEntry): string | null {
  // This request was the parent's last use, so Vault misses the parent when it looks it up again.
  if (parent.numUses === REVOCATION_PENDING) return 'parent token lookup failed: no parent found'
  if (parent.type === 'batch') return 'batch tokens cannot create more tokens'
  // A child token would evade the parent's limit on uses.
  if (parent.numUses > 0) return 'restricted use token cannot generate child tokens'
  return null
}

function chooseType(request: CreateRequest, role: TokenRole | null): Result<TokenType> {
  const type = typeByRole(request.type, role)
  if (type === '' || type === 'service') return { value: 'service' }
  if (type !== 'batch') return { error: "invalid 'token_type' value" }
  const error = batchError(request)
  return error === null ? { value: 'batch' } : { error }
}

/** Rejects the fields that a batch token cannot have. Vault checks only the first one that is set. */
function batchError({ explicitMaxTtl, numUses, period }: CreateRequest): string | null {
  if (explicitMaxTtl !== '') return lengthError('explicit_max_ttl', explicitMaxTtl)
  return numUses === 0 ? lengthError('period', period) : 'batch tokens cannot have "num_uses" set'
}

/** A role's `token_type` either forces a type, or is a default that the request can override. */
function typeByRole(requested: string, role: TokenRole | null): string {
  if (role?.type === 'service' || role?.type === 'batch') return role.type
  return requested === '' && role?.type === 'default-batch' ? 'batch' : requested
}

function lengthError(field: string, text: string): string | null {
  const length = parseMicros(text)
  if ('error' in length) return `"${field}" value could not be parsed`
  return length.value === 0 ? null : `batch tokens cannot have "${field}" set`
}

function requestError(request: CreateRequest, options: CreateOptions): string | null {
  if (request.numUses < 0) return 'number of uses cannot be negative'
  const ofAlias = request.entityAlias === '' ? null : aliasError(request.entityAlias.toLowerCase(), options.role)
  if (ofAlias !== null) return ofAlias
  if (request.id !== '' && !options.sudo) return 'root or sudo privileges required to specify token id'
  if (request.id !== '' && options.namespace !== '')
    return 'token IDs can only be manually specified in the root namespace'
  return null
}

function aliasError(alias: string, role: TokenRole | null): string | null {
  if (role === null) return "'entity_alias' is only allowed in combination with token role"
  const allowed = role.allowedEntityAliases ?? []
  return allowed.includes(alias) || matchesGlob(allowed, alias) ? null : "invalid 'entity_alias' value"
}

/** Validates a custom token id. Vault does this last, when it stores the token. */
function idError(id: string, options: CreateOptions): string | null {
  if (id.startsWith('hvs.')) return "custom token ID cannot have the 'hvs.' prefix"
  if (id.startsWith('s.')) return "custom token ID cannot have the 's.' prefix"
  if (id.includes('.')) return "custom token ID cannot have a '.' in the value"
  return options.idTaken(id) ? DUPLICATE_ID : null
}

export const DUPLICATE_ID = 'cannot create a token with a duplicate ID'

function displayNameOf(request: CreateRequest): string {
  if (request.displayName === '') return 'token'
  return `token-${request.displayName}`.replaceAll(/[^a-zA-Z0-9-]/gu, '-').replace(/-$/, '')
}
