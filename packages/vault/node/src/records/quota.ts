/** Rate limit quotas, and how much of them is used. */

import type { Micros } from '@fourtwelve/protocol'

/** Stored at `QUOTA_PREFIX + name`. */
export interface RateLimitQuota {
  readonly name: string
  /**
   * What the quota applies to. An empty path means all requests, and one that ends in `/` is a namespace or a mount.
   * Any other is a path within a mount, and may end in `*`.
   */
  readonly path: string
  /** The number of requests that are allowed in each interval. */
  readonly rate: number
  /** The length of an interval in seconds. */
  readonly interval: number
  /** Seconds that a client is blocked after it has exceeded the rate; 0 for not at all. */
  readonly blockInterval: number
  /** Whether the quota also applies to child namespaces. */
  readonly inheritable: boolean
}

/** Stored at QUOTA_CONFIG_KEY, with the names of the API. */
export interface QuotaConfig {
  readonly absolute_rate_limit_exempt_paths: readonly string[] | null
  readonly enable_rate_limit_audit_logging: boolean
  readonly enable_rate_limit_response_headers: boolean
  readonly rate_limit_exempt_paths: readonly string[]
}

export const DEFAULT_QUOTA_CONFIG: QuotaConfig = {
  absolute_rate_limit_exempt_paths: null,
  enable_rate_limit_audit_logging: false,
  enable_rate_limit_response_headers: false,
  rate_limit_exempt_paths: [
    'sys/generate-recovery-token/attempt',
    'sys/generate-recovery-token/update',
    'sys/generate-root/attempt',
    'sys/generate-root/update',
    'sys/health',
    'sys/seal-status',
    'sys/unseal',
  ],
}

/** The usage for each pair of quota and client address, oldest first. */
export type RateLimits = Map<string, Usage>

export interface Usage {
  /** When the quota is replaced, counting starts again. */
  readonly quota: RateLimitQuota
  /** The time of the first request, from which intervals are counted. */
  readonly since: Micros
  interval: number
  remaining: number
  blockedUntil: number
}
