/**
 * The jwt auth method: CI jobs and other programs log in with a signed token (docs/vault/auth.md#jwt).
 * Invariant: a login needs no Vault token. Each node checks signature and claims on its own copy of keys and role.
 */

import type { CryptoPort, JsonObject, KeySource } from '@fourtwelve/protocol'
import {
  describeMalformedToken,
  goQuote,
  parseToken,
  registeredClaimsError,
  type ExpectedClaims,
  type SignedToken,
} from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  readString,
  type AuthMethod,
  type Content,
  type IssuedToken,
  type Outcome,
  type PluginContext,
  type RenewalTerms,
  type RequestPreview,
  type StorageReader,
} from '@fourtwelve/vault-sdk'
import { loginPath, mayLogInFrom } from '../login.ts'
import { renewalTermsOf } from '../roles.ts'
import { claimAt } from './claim-values.ts'
import { boundClaimsError, groupsIn, mapClaimsToMetadata } from './claims.ts'
import { JWT_CONFIG_PATH, readJwtConfig, type JwtConfig } from './config.ts'
import { checkSignature, isSignedByFetchedKey, NO_KEY, readKeySource } from './keys.ts'
import { JWT_ROLE_PATHS, JWT_ROLES, type JwtRole } from './roles.ts'

const LOGIN_FIELDS = { role: readString, jwt: readString } as const

const PATHS = [{ ...loginPath(LOGIN_FIELDS, login), keySource: findMissingKeys }, JWT_CONFIG_PATH, ...JWT_ROLE_PATHS]

export const jwt: AuthMethod = { type: 'jwt', paths: () => PATHS, renewalTerms }
/** The jwt plugin under the type `oidc`. Logins in a browser are not simulated. */
export const oidc: AuthMethod = { ...jwt, type: 'oidc' }

/** The checks are in Vault's order. */
function login(context: PluginContext): Outcome {
  const { now } = context
  const config = readJwtConfig(context)
  if (config === undefined) return errorOutcome(400, 'could not load configuration')
  const given = fieldsOf(context.data, LOGIN_FIELDS)
  const name = (given.role || config.defaultRole).toLowerCase()
  if (name === '') return errorOutcome(400, 'missing role')
  const role = JWT_ROLES.named(context, name)
  if (role === undefined) return errorOutcome(400, `role ${goQuote(name)} could not be found`)
  if (role.type === 'oidc') return errorOutcome(400, 'role with oidc role_type is not allowed')
  if (given.jwt === undefined || given.jwt === '') return errorOutcome(400, 'missing token')
  if (!mayLogInFrom(context, role.token)) return errorOutcome(403, 'permission denied')
  const token = parseToken(given.jwt)
  const malformed = (text: string): string => (HAS_THREE_PARTS.test(text) ? NO_KEY : describeMalformedToken(text))
  const unsigned =
    token === null ? malformed(given.jwt) : checkSignature(token, config.keys, readKeySource(config.remote), context)
  const invalid =
    token === null || unsigned !== null
      ? `error verifying token signature: ${unsigned}`
      : (algorithmError(token, config) ?? registeredClaimsError(token.claims, expectedBy(role, config), now))
  if (token === null || invalid !== null) return errorOutcome(400, `error validating token: ${invalid}`)
  return grant(name, role, token.claims)
}

const HAS_THREE_PARTS = /^(?:[\w-]{2,}\.){2}[\w-]*$/

/** Like Vault, a node fetches the keys again when none of those that it has fits the token. */
function findMissingKeys(request: RequestPreview, crypto: CryptoPort): KeySource | null {
  const source = readKeySource(readJwtConfig(request)?.remote ?? {})
  const text = request.body?.['jwt']
  const token = source !== null && typeof text === 'string' ? parseToken(text) : null
  return source === null || token === null || isSignedByFetchedKey(token, source, crypto) ? null : source
}

const algorithmError = ({ algorithm }: SignedToken, { algorithms }: JwtConfig): string | null =>
  algorithms.length === 0 || algorithms.includes(algorithm)
    ? null
    : 'invalid algorithm (alg) header parameter: token signed with unexpected algorithm'

const expectedBy = (role: JwtRole, { boundIssuer }: JwtConfig): ExpectedClaims => ({
  issuer: boundIssuer,
  subject: role.boundSubject,
  audiences: role.boundAudiences ?? [],
  expirationLeeway: role.expirationLeeway,
  notBeforeLeeway: role.notBeforeLeeway,
  clockSkewLeeway: role.clockSkewLeeway,
})

const UNBOUND_AUDIENCE = 'audience claim found in JWT but no audiences bound to the role'

function grant(name: string, role: JwtRole, claims: JsonObject): Outcome {
  const { aud = null } = claims
  const hasAudience = Array.isArray(aud) ? aud.length > 0 : aud !== null && aud !== ''
  if (hasAudience && (role.boundAudiences ?? []).length === 0) return errorOutcome(400, UNBOUND_AUDIENCE)
  const user = role.isUserClaimPointer ? claimAt(claims, role.userClaim) : (claims[role.userClaim] ?? undefined)
  if (user === undefined) return errorOutcome(400, `claim ${goQuote(role.userClaim)} not found in token`)
  if (typeof user !== 'string')
    return errorOutcome(400, `claim ${goQuote(role.userClaim)} could not be converted to string`)
  const metadata = mapClaimsToMetadata(claims, role)
  if ('error' in metadata) return errorOutcome(400, metadata.error)
  const groups = groupsIn(claims, role)
  if ('error' in groups) return errorOutcome(400, groups.error)
  const ofClaims = boundClaimsError(claims, role)
  if (ofClaims !== null) return errorOutcome(400, `error validating claims: ${ofClaims}`)
  if (user === '') return errorOutcome(500, 'missing name in alias')
  const meta = { ...metadata.value, role: name }
  return {
    kind: 'login',
    alias: user,
    displayName: user,
    meta,
    aliasMetadata: meta,
    parameters: role.token,
    groups: groups.value,
  }
}

function renewalTerms(storage: StorageReader, token: IssuedToken): RenewalTerms | Content {
  const name = token.meta?.['role'] ?? ''
  return renewalTermsOf(JWT_ROLES.get(storage, name), name, token)
}
