/**
 * Enforces rate limits: each node counts for itself, by quota and client address (docs/vault/system.md#rate-limits).
 * Invariant: the most specific quota alone decides. Without quotas, a request costs one look at an empty list.
 */

import { MICROS_PER_SECOND, type Micros, type VaultRequest } from '@fourtwelve/protocol'
import { pathWithin } from '../mounts/mount.ts'
import { namespaceOver } from '../namespaces/namespace.ts'
import type { QuotaConfig, RateLimitQuota, RateLimits, Usage } from '../records/quota.ts'
import { settingsOf } from '../records/settings.ts'
import { isSealed } from '../state/node-condition.ts'
import type { Turn } from '../state/turn.ts'

/** A node counts for at most this many pairs of quota and client, and forgets the oldest pair to make room. */
const CLIENTS_MAX = 10_000

export interface RateLimit {
  readonly isAllowed: boolean
  /** The rate limit headers of the response, or null unless `enable_rate_limit_response_headers` is set. */
  readonly headers: Readonly<Record<string, string>> | null
}

/** Counts a request toward its quota. Returns null if no quota applies. */
export function checkRateLimit(
  { node, monotonicNow: now }: Turn,
  { path, remoteAddress }: VaultRequest,
): RateLimit | null {
  const { quotas, quotaConfig } = settingsOf(node)
  if (quotas.length === 0 || isSealed(node)) return null
  const namespace = namespaceOver(node, path)
  if (isExempt(quotaConfig, namespace, path)) return null
  const reaching = quotas.filter((one) => one.inheritable || namespaceOver(node, one.path) === namespace)
  const quota = quotaFor(reaching, path)
  if (quota === null) return null
  const usage = usageOf(node.rateLimits, quota, remoteAddress, now)
  const { isAllowed, headers } = take(usage, now)
  return { isAllowed, headers: quotaConfig.enable_rate_limit_response_headers ? headers : null }
}

/** An exempt path is relative to the request's namespace, whereas an absolute exempt path includes the namespace. */
const isExempt = (config: QuotaConfig, namespace: string, path: string): boolean =>
  config.rate_limit_exempt_paths.some((start) => pathWithin(namespace, path).startsWith(start)) ||
  (config.absolute_rate_limit_exempt_paths ?? []).some((start) => path.startsWith(start))

function quotaFor(quotas: readonly RateLimitQuota[], path: string): RateLimitQuota | null {
  let best: RateLimitQuota | null = null
  let bestRank = -1
  for (const quota of quotas) {
    const rank = rankOf(quota.path, path.replace(/\/$/, ''))
    if (rank > bestRank) [best, bestRank] = [quota, rank]
  }
  return best
}

/**
 * Ranks how specifically a quota's path matches: an exact path ranks highest, then a path that ends in `*`, then a
 * mount or a namespace. Returns -1 if the quota does not apply.
 */
function rankOf(limited: string, path: string): number {
  if (limited.endsWith('*')) return path.startsWith(limited.slice(0, -1)) ? PATTERN_RANK + limited.length : -1
  if (limited === '' || limited.endsWith('/')) return `${path}/`.startsWith(limited) ? limited.length : -1
  return limited === path ? Infinity : -1
}

/** This rank exceeds the length of any path, so that a pattern outranks every mount and namespace. */
const PATTERN_RANK = 1e9

function usageOf(limits: RateLimits, quota: RateLimitQuota, client: string, now: Micros): Usage {
  const key = `${quota.name} ${client}`
  const known = limits.get(key)
  if (known?.quota === quota) return known
  const usage: Usage = { quota, since: now, interval: 0, remaining: requestsIn(quota), blockedUntil: 0 }
  limits.delete(key)
  const [oldest] = limits.keys()
  if (limits.size >= CLIENTS_MAX && oldest !== undefined) limits.delete(oldest)
  limits.set(key, usage)
  return usage
}

const requestsIn = ({ rate }: RateLimitQuota): number => Math.max(1, Math.round(rate))

function take(usage: Usage, now: Micros): { readonly isAllowed: boolean; readonly headers: Record<string, string> } {
  const { quota, since } = usage
  if (now < usage.blockedUntil)
    return { isAllowed: false, headers: { 'Retry-After': secondsUntil(usage.blockedUntil, now) } }
  const length = quota.interval * MICROS_PER_SECOND
  const interval = Math.floor((now - since) / length)
  if (interval > usage.interval) {
    usage.interval = interval
    usage.remaining = requestsIn(quota)
  }
  const isAllowed = usage.remaining > 0
  if (isAllowed) usage.remaining -= 1
  else if (quota.blockInterval > 0) usage.blockedUntil = now + quota.blockInterval * MICROS_PER_SECOND
  const reset = secondsUntil(since + (interval + 1) * length, now)
  const retryAfter = usage.blockedUntil > now ? secondsUntil(usage.blockedUntil, now) : reset
  const headers = {
    'X-Ratelimit-Limit': String(requestsIn(quota)),
    'X-Ratelimit-Remaining': String(usage.remaining),
    'X-Ratelimit-Reset': reset,
  }
  return { isAllowed, headers: isAllowed ? headers : { 'Retry-After': retryAfter, ...headers } }
}

/** Vault rounds the seconds in these headers down. */
const secondsUntil = (time: number, now: Micros): string => String(Math.floor((time - now) / MICROS_PER_SECOND))
