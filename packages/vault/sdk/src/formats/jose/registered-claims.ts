/** Issuer, subject, audience and times of a token (RFC 7519), checked as Vault's library does, with its texts. */

import { MICROS_PER_SECOND, type JsonObject, type JsonValue, type Micros } from '@fourtwelve/protocol'

export interface ExpectedClaims {
  /** An empty issuer or subject accepts any value. */
  readonly issuer: string
  readonly subject: string
  /** The token must have one of these audiences, unless the list is empty. */
  readonly audiences: readonly string[]
  /** The leeways are in seconds. 0 selects the default, and a negative value means no leeway. */
  readonly expirationLeeway: number
  readonly notBeforeLeeway: number
  readonly clockSkewLeeway: number
  /** Accepts a token that has none of `iat`, `nbf` and `exp`. */
  readonly needsNoTime?: true
}

export const ANY_CLAIMS: ExpectedClaims = {
  issuer: '',
  subject: '',
  audiences: [],
  expirationLeeway: 0,
  notBeforeLeeway: 0,
  clockSkewLeeway: 0,
}

/** Null if the claims are as expected. */
export const registeredClaimsError = (claims: JsonObject, expected: ExpectedClaims, now: Micros): string | null =>
  typeError(claims) ?? bindingError(claims, expected) ?? timeError(claims, expected, now)

const TEXTS = ['iss', 'sub', 'jti']

function typeError(claims: JsonObject): string | null {
  const name = TEXTS.find((one) => typeof (claims[one] ?? '') !== 'string')
  if (name === undefined) return null
  return `json: cannot unmarshal ${kindOf(claims[name] ?? null)} into Go struct field Claims.${name} of type string`
}

const kindOf = (value: JsonValue): string =>
  Array.isArray(value) ? 'array' : typeof value === 'boolean' ? 'bool' : typeof value

function bindingError(claims: JsonObject, { issuer, subject, audiences }: ExpectedClaims): string | null {
  if (issuer !== '' && claims['iss'] !== issuer) return 'invalid issuer (iss) claim'
  if (subject !== '' && claims['sub'] !== subject) return 'invalid subject (sub) claim'
  const { aud } = claims
  const isExpected = audiences.some((one) => (Array.isArray(aud) ? aud.includes(one) : aud === one))
  if (audiences.length === 0 || isExpected) return null
  return 'invalid audience (aud) claim: audience claim does not match any expected audience'
}

/** Both defaults are in seconds. */
const DEFAULT_LEEWAY = 150
const DEFAULT_SKEW = 60

const leewayOf = (given: number, byDefault: number): number => (given === 0 ? byDefault : Math.max(0, given))

/** A missing `exp` or `nbf` is derived from the other times. */
function timeError(claims: JsonObject, expected: ExpectedClaims, now: Micros): string | null {
  const timeAt = (name: string): number => Number(claims[name] ?? 0)
  const [issued, notBefore, expires] = [timeAt('iat'), timeAt('nbf'), timeAt('exp')]
  if (issued === 0 && notBefore === 0 && expires === 0)
    return expected.needsNoTime === true
      ? null
      : 'no issued at (iat), not before (nbf), or expiration time (exp) claims in token'
  const end = expires || Math.max(issued, notBefore) + leewayOf(expected.expirationLeeway, DEFAULT_LEEWAY)
  const start = notBefore || issued || end - leewayOf(expected.notBeforeLeeway, DEFAULT_LEEWAY)
  const skew = leewayOf(expected.clockSkewLeeway, DEFAULT_SKEW)
  const seconds = now / MICROS_PER_SECOND
  if (seconds + skew < start) return 'invalid not before (nbf) claim: token not yet valid'
  if (seconds - skew > end) return 'invalid expiration time (exp) claim: token is expired'
  return seconds + skew < issued ? 'invalid issued at (iat) claim: token issued in the future' : null
}
