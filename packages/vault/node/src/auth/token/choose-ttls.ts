/** Chooses the TTLs of a new token from the request and the token role (Vault 1.14.8, `CalculateTTL`). */

import { MICROS_PER_SECOND, type Micros } from '@fourtwelve/protocol'
import { parseMicros, type Result } from '@fourtwelve/vault-sdk/formats'
import type { TtlLimits } from '@fourtwelve/vault-sdk'
import type { TokenEntry, TokenType } from '../../records/token-entry.ts'
import { calculateTtl, NEGATIVE_MAX_TTL } from '../../tokens/ttl.ts'
import type { CreateRequest } from './create-request.ts'
import type { TokenRole } from './token-roles.ts'

export interface Ttls {
  readonly ttl: number
  /** `explicitMaxTtl` and `period` come from the request only, because the role's values are read at each renewal. */
  readonly explicitMaxTtl: number
  readonly period: number
  readonly warnings: readonly string[]
}

interface TtlOptions {
  readonly sudo: boolean
  readonly now: Micros
  readonly limits: TtlLimits
  readonly role: TokenRole | null
}

export function chooseTtls(
  parent: TokenEntry,
  request: CreateRequest,
  type: TokenType,
  policies: readonly string[],
  { sudo, now, limits, role }: TtlOptions,
): Result<Ttls> {
  const explicitMax = secondsOf('explicit_max_ttl', parseMicros(request.explicitMaxTtl))
  if ('error' in explicitMax) return explicitMax
  const period = secondsOf('period', parseMicros(request.period))
  if ('error' in period) return period
  if (period.value > 0 && !sudo) return { error: 'root or sudo privileges required to create periodic token' }
  const ttl = wantedTtl(request)
  if ('error' in ttl) return ttl

  const ttls = (length: number, warnings: readonly string[]): Result<Ttls> => ({
    value: { ttl: length, explicitMaxTtl: explicitMax.value, period: period.value, warnings },
  })
  // A role's period and explicit maximum TTL do not apply to batch tokens.
  const ofRole = type === 'batch' ? null : role
  const max = lesser('Explicit max TTL', explicitMax.value, ofRole?.explicitMaxTtl ?? 0)
  const every = lesser('Period', period.value, ofRole?.period ?? 0)
  const before = [...max.warnings, ...every.warnings]
  if (policies.includes('root') && ttl.value === 0 && every.value === 0) {
    // An explicit maximum limits a root token, too; without one it never expires.
    return max.value === 0 && parent.ttl !== 0
      ? { error: 'expiring root tokens cannot create non-expiring root tokens' }
      : ttls(max.value, before)
  }
  const grant = calculateTtl(limits, { explicitMaxTtl: max.value, period: every.value, increment: ttl.value, now })
  if (grant.kind === 'past-max') return { error: NEGATIVE_MAX_TTL }
  return ttls(grant.ttl, [...before, ...grant.warnings])
}

/** Returns the lesser of the request's value and the role's, with a warning if both are set. 0 means not set. */
function lesser(
  what: string,
  own: number,
  ofRole: number,
): { readonly value: number; readonly warnings: readonly string[] } {
  if (own === 0 || ofRole === 0) return { value: Math.max(own, ofRole), warnings: [] }
  const value = Math.min(own, ofRole)
  const warning = `${what} specified both during creation call and in role; using the lesser value of ${value} seconds`
  return { value, warnings: [warning] }
}

function wantedTtl(request: CreateRequest): Result<number> {
  if (request.ttl !== '') return secondsOf('ttl', parseMicros(request.ttl))
  return request.lease === '' ? { value: 0 } : secondsOf('lease', parseMicros(request.lease))
}

/** Less than a second counts as one, because 0 means "not given". */
function secondsOf(field: string, length: Result<number>): Result<number> {
  if ('error' in length) return length
  if (length.value < 0) return { error: `${field} must be positive` }
  return { value: length.value === 0 ? 0 : Math.max(1, Math.trunc(length.value / MICROS_PER_SECOND)) }
}
