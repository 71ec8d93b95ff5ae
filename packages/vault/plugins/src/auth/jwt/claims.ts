/** The claims of a token, and whether they are as a role wants them (docs/vault/auth.md#jwt). */

import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import { goQuote, goText, matchesGlob, type Result } from '@fourtwelve/vault-sdk/formats'
import { claimAt, listOf } from './claim-values.ts'
import type { JwtRole } from './roles.ts'

/** Null if the claims have the values that a role asks for. */
export function boundClaimsError(claims: JsonObject, { boundClaims, boundClaimsType }: JwtRole): string | null {
  for (const [name, bound] of Object.entries(boundClaims ?? {})) {
    const claim = claimAt(claims, name)
    if (claim === undefined) return `claim ${goQuote(name)} is missing`
    const actual = listOf(claim)
    if (actual === null) return `received claim is not a string, bool, int or list: ${goText(claim)}`
    const expected = listOf(bound)
    if (expected === null) return `bound claim is not a string, bool, int or list: ${goText(bound)}`
    const matches = boundClaimsType === 'glob' ? matchesSomeGlob(expected, actual) : isOneOf(expected, actual, claim)
    if (!matches) return `claim ${goQuote(name)} does not match any associated bound claim values`
  }
  return null
}

const textsIn = (list: readonly JsonValue[]): readonly string[] => list.filter((item) => typeof item === 'string')

const matchesSomeGlob = (globs: readonly JsonValue[], actual: readonly JsonValue[]): boolean =>
  textsIn(actual).some((text) => matchesGlob(textsIn(globs), text))

/**
 * Like Vault, truncates a numeric claim to an integer before comparing it, and never matches a number in a list claim.
 */
function isOneOf(expected: readonly JsonValue[], actual: readonly JsonValue[], claim: JsonValue): boolean {
  if (typeof claim === 'number') return expected.includes(Math.trunc(claim))
  return actual.some((item) => typeof item !== 'number' && expected.includes(item))
}

export function mapClaimsToMetadata(claims: JsonObject, { claimMappings }: JwtRole): Result<Record<string, string>> {
  // The metadata is collected in a Map, because an object would drop the name `__proto__`.
  const metadata = new Map<string, string>()
  for (const [source, target] of Object.entries(claimMappings ?? {})) {
    const value = claimAt(claims, source)
    if (value === undefined) continue
    if (typeof value !== 'string') return { error: `error converting claim '${source}' to string` }
    metadata.set(target, value)
  }
  return { value: Object.fromEntries(metadata) }
}

/** Names of the external groups of a user; none if the role does not say where they are. */
export function groupsIn(claims: JsonObject, { groupsClaim }: JwtRole): Result<readonly string[]> {
  if (groupsClaim === '') return { value: [] }
  const claim = claimAt(claims, groupsClaim)
  if (claim === undefined) return { error: `failed to fetch groups: ${goQuote(groupsClaim)} claim not found in token` }
  const groups = listOf(claim)
  if (groups === null) return { error: `${goQuote(groupsClaim)} claim could not be converted to string list` }
  const other = groups.find((group) => typeof group !== 'string')
  if (other !== undefined) return { error: `value ${goText(other)} in groups claim could not be parsed as string` }
  return { value: textsIn(groups).filter((group) => group !== '') }
}
