/**
 * Vault's one function for the TTL of a token or lease that is created or renewed (Vault 1.14.8, `CalculateTTL`).
 *
 * Invariant: a granted TTL ends within the maximum TTL, counted from the time of issue. For a periodic token, only an
 * explicit maximum limits the total lifetime.
 */

import {
  clampMicros,
  MICROS_PER_SECOND,
  formatDuration,
  wholeSeconds,
  type Micros,
  type ServerConfig,
} from '@fourtwelve/protocol'
import type { TtlLimits } from '@fourtwelve/vault-sdk'
import type { Mount } from '../mounts/mount.ts'

/** The TTLs, the increment and the period are in seconds, and 0 means that one is not set. */
export interface TtlRequest {
  /** The TTL that the client asks for. */
  readonly increment?: number
  /** The TTL that the backend sets, or that was last granted. */
  readonly backendTtl?: number
  readonly backendMaxTtl?: number
  readonly explicitMaxTtl?: number
  readonly period?: number
  /** When the token or lease was issued. The default is `now`. */
  readonly issueTime?: Micros
  readonly now: Micros
}

export type TtlGrant =
  | { readonly kind: 'granted'; readonly ttl: number; readonly warnings: readonly string[] }
  /** The maximum TTL has passed. Vault answers a token's renewal with a 500, `past the max TTL, cannot renew`. */
  | { readonly kind: 'past-max' }

/**
 * The error if a new token or lease is already past its maximum TTL, which happens only if the mount's maximum is
 * negative.
 */
export const NEGATIVE_MAX_TTL = 'max TTL must be greater than zero'

export function calculateTtl(limits: TtlLimits, wish: TtlRequest): TtlGrant {
  const { increment = 0, backendTtl = 0, backendMaxTtl = 0, explicitMaxTtl = 0, period = 0 } = wish
  const { now, issueTime = now } = wish
  const max = lesser(lesser(limits.maxTtl, backendMaxTtl), explicitMaxTtl)
  const age = wholeSeconds(now) - wholeSeconds(issueTime)
  if (period > 0) {
    const capped = cap('period', period, max)
    const end = explicitMaxTtl > 0 ? explicitMaxTtl : Number.POSITIVE_INFINITY
    return withinEnd(capped.ttl, end - age, capped.warnings)
  }
  return withinEnd(increment || backendTtl || limits.defaultTtl, max - age, [])
}

/** Returns a mount's TTL limits. The server's limits apply where the mount sets none, or if `mount` is null. */
export function limitsOf(config: ServerConfig, mount: Mount | null): TtlLimits {
  const own = (value: number | undefined, system: Micros): number =>
    value === undefined || value === 0 ? wholeSeconds(system) : value
  return {
    defaultTtl: own(mount?.defaultLeaseTtl, config.default_lease_ttl),
    maxTtl: own(mount?.maxLeaseTtl, config.max_lease_ttl),
  }
}

/** Go's text of a duration without its zero components: `30m`, `768h`, `1h5s`. */
export const shortDuration = (length: number): string => formatDuration(clampMicros(length * MICROS_PER_SECOND))

function withinEnd(ttl: number, left: number, before: readonly string[]): TtlGrant {
  if (left <= 0) return { kind: 'past-max' }
  const capped = cap('TTL', ttl, left)
  return { kind: 'granted', ttl: capped.ttl, warnings: [...before, ...capped.warnings] }
}

function cap(
  what: 'period' | 'TTL',
  ttl: number,
  max: number,
): { readonly ttl: number; readonly warnings: readonly string[] } {
  if (ttl <= max) return { ttl, warnings: [] }
  const warning = `${what} of "${shortDuration(ttl)}" exceeded the effective max_ttl of "${shortDuration(max)}"; ${what} value is capped accordingly`
  return { ttl: max, warnings: [warning] }
}

const lesser = (max: number, other: number): number => (other > 0 && other < max ? other : max)
