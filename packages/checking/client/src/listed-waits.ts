/** Defines the retry policies that are given as an explicit list of waits, one for each retry. */

import { milliseconds } from '@fourtwelve/protocol'
import type { RetryPolicy, Wait } from './client-policy.ts'

export const wait = (min: number, max: number = min): Wait => ({ min: milliseconds(min), max: milliseconds(max) })

/**
 * Returns the retry policy of vault-ruby's `with_retries`. The upper bound of a wait starts at 50 ms and doubles up to
 * 2 s. Each wait is random, between half of that bound and the bound, and at least 50 ms.
 */
export const retryLikeRuby = (attempts: number): RetryPolicy => ({
  kind: 'listed',
  statuses: [412],
  retryServerErrors: false,
  waits: Array.from({ length: attempts }, (_, at) => Math.min(50 * 2 ** at, 2000)).map((longest) =>
    wait(Math.max(50, longest / 2), longest),
  ),
})

export const LATER_FAST_WAITS: readonly Wait[] = Array.from({ length: 39 }, (_, at) =>
  wait(Math.min(100 * 2 ** at, 1000)),
)

/**
 * A policy that retries only 412s, with short waits: from 50 ms doubling up to 1 s, as DefaultBackoff in
 * go-retryablehttp does, for about 36.5 s in total. Short waits pay off because most standbys catch up within a
 * fraction of a second. Any method is safe to retry, because a node returns 412 before it executes the request.
 */
export const FAST_RETRY: RetryPolicy = {
  kind: 'listed',
  statuses: [412],
  retryServerErrors: false,
  waits: [wait(50), ...LATER_FAST_WAITS],
}

/**
 * The retry policy of `withRetries(5, 1000)` in vault-java-driver: five retries, 1 s apart. The driver does not retry a
 * 429 (docs/reference/clients.md#pitfalls).
 */
export const JAVA_RETRY: RetryPolicy = {
  kind: 'listed',
  statuses: [412, 500, 502, 503, 'lost'],
  retryServerErrors: false,
  waits: Array.from({ length: 5 }, () => wait(1000)),
}
