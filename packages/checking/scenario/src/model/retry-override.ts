/** Puts the values of a client's `retry` into the formula of its preset. */

import { CLIENT_PRESETS, type ClientPolicy, type RetryPolicy } from '@fourtwelve/client'
import { DIALECTS, micros, type Dialect } from '@fourtwelve/protocol'
import type { RetryOverride } from './scenario.ts'

type LinearRetry = Extract<RetryPolicy, { readonly kind: 'linear-jitter' }>
type ExponentialRetry = Extract<RetryPolicy, { readonly kind: 'exponential' }>

export const statesRetry = ({ max, min, maxWait }: RetryOverride): boolean =>
  max !== null || min !== null || maxWait !== null

/**
 * Applies a client's `retry` overrides to its preset. Without `max`, a preset that never retries stays as it is. No
 * wait exceeds `maxWait`, even if `min` does.
 */
export function withRetry(
  policy: ClientPolicy,
  override: RetryOverride,
  dialect: Dialect = DIALECTS.vault,
): ClientPolicy {
  if (!statesRetry(override)) return policy
  if (policy.retry.kind === 'none' && override.max === null) return policy
  const own = policy.retry.kind === 'none' ? retryWhenBehind(dialect) : policy.retry
  const retry = own.kind === 'exponential' ? changeExponential(own, override) : changeLinear(own, override)
  return { ...policy, retry: { ...retry, max: override.max ?? own.max } }
}

function changeExponential(own: ExponentialRetry, { min, maxWait }: RetryOverride): ExponentialRetry {
  return {
    ...own,
    base: micros(Math.min(min ?? own.base, maxWait ?? Infinity)),
    cap: maxWait ?? own.cap,
    ...(min === null ? {} : { skipsFirstWait: false }),
  }
}

function changeLinear(own: LinearRetry, { min, maxWait }: RetryOverride): LinearRetry {
  const minWait = min ?? own.minWait
  return {
    ...own,
    minWait,
    maxWait: maxWait ?? micros(Math.max(minWait, own.maxWait)),
    ...(maxWait === null ? {} : { waitLimit: maxWait }),
  }
}

/**
 * Returns a retry policy that has the Go client's waits, but retries only the status of a lagging node (412, or
 * OpenBao's 429).
 */
function retryWhenBehind({ behind }: Dialect): LinearRetry {
  const { retry } = CLIENT_PRESETS.go
  if (retry.kind !== 'linear-jitter') throw new Error('the preset `go` must retry')
  return { ...retry, statuses: [behind.status], retryServerErrors: false }
}
