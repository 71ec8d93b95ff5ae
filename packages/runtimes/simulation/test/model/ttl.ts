/** Predicts the TTL of a token, in whole seconds (Vault 1.14.8, `CalculateTTL`). */

import { MICROS_PER_SECOND, type JsonValue, type ServerConfig } from '@fourtwelve/protocol'
import type { StoredLease, StoredToken } from './replayed-state.ts'

export interface TtlRequest {
  /** The requested TTL; 0 for none. */
  readonly ttl: number
  /** The TTL if none is requested; 0 for the default of the system. */
  readonly defaultTtl: number
  readonly period: number
  readonly explicitMax: number
  /** The maximum of the auth method; 0 for none. */
  readonly methodMax: number
  /** Seconds since the lease was issued. */
  readonly age: number
}

/** Null if the maximum is reached. */
export function grantedTtl(config: ServerConfig, request: TtlRequest): number | null {
  const max = Math.min(
    ...[config.max_lease_ttl / MICROS_PER_SECOND, request.methodMax, request.explicitMax].filter((limit) => limit > 0),
  )
  // The maximum limits each period of a periodic token, and the whole life of any other.
  const left =
    request.period === 0 ? max - request.age : request.explicitMax === 0 ? max : request.explicitMax - request.age
  if (left <= 0) return null
  const wanted = request.period || request.ttl || request.defaultTtl || config.default_lease_ttl / MICROS_PER_SECOND
  return Math.min(wanted, max, left)
}

const UNITS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600 }

/** Parses `90s` or `1h`; 0 for an absent value. */
export function secondsOf(text: JsonValue | undefined): number {
  const [, digits = '0', unit = 's'] = /^(\d+)([smh])$/.exec(typeof text === 'string' ? text : '0s') ?? []
  return Number(digits) * (UNITS[unit] ?? Number.NaN)
}

export const wholeSeconds = (t: number): number => Math.floor(t / MICROS_PER_SECOND)

/** The expiry of a token: of its lease, or for a batch token in itself. Null: never. */
export const endOf = (token: StoredToken, lease: StoredLease | null): number | null =>
  lease === null
    ? token.type === 'batch'
      ? token.creationTime + token.ttl * MICROS_PER_SECOND
      : null
    : lease.expireTime

/** RFC 3339 with microseconds, without trailing zeros. */
export function timeText(t: number): string {
  const fraction = String(t % MICROS_PER_SECOND)
    .padStart(6, '0')
    .replace(/0+$/, '')
  const date = new Date(wholeSeconds(t) * 1_000).toISOString().slice(0, 19)
  return `${date}${fraction === '' ? '' : `.${fraction}`}Z`
}
