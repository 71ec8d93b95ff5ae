/** The header X-Vault-Wrap-TTL (docs/vault/secrets.md#response-wrapping). */

import { clampMicros, MICROS_PER_SECOND, type Micros, type VaultRequest } from '@fourtwelve/protocol'
import { parseMicros, type Result } from '@fourtwelve/vault-sdk/formats'

/** Null when the header is absent. The error is the text of a 400. */
export function readWrapTtl({ wrapTtl }: VaultRequest): Result<Micros | null> {
  if (wrapTtl === '') return { value: null }
  const ttl = parseMicros(wrapTtl)
  const error = 'error' in ttl ? ttl.error : ttl.value < 0 ? 'requested wrap ttl cannot be negative' : null
  if (error !== null) return { error: `error parsing X-Vault-Wrap-TTL header: ${error}` }
  return 'error' in ttl ? ttl : { value: clampMicros(ttl.value) }
}

/**
 * Returns the wrap TTL of a validated request. A TTL of 0 wraps nothing, but satisfies a policy's `max_wrapping_ttl`.
 */
export function wrapTtlOf(request: VaultRequest): Micros | null {
  const ttl = readWrapTtl(request)
  return 'error' in ttl ? null : ttl.value
}

/** The TTL of the wrapping token that a request wants, in seconds; 0 for none. */
export function wrapSecondsOf(request: VaultRequest): number {
  const ttl = wrapTtlOf(request) ?? 0
  return ttl === 0 ? 0 : Math.max(1, Math.trunc(ttl / MICROS_PER_SECOND))
}
