/** Defines the retry policies of the libraries whose waits double or stay the same. */

import { milliseconds, seconds, type Micros } from '@fourtwelve/protocol'
import type { ClientPolicy, Retries, RetryPolicy } from './client-policy.ts'

type ExponentialRetry = Extract<RetryPolicy, { kind: 'exponential' }>

const retryWithDoubling = (max: number, base: Micros, cap: Micros): ExponentialRetry => ({
  kind: 'exponential',
  statuses: [412],
  retryServerErrors: false,
  max,
  base,
  factor: 2,
  cap,
})

/** Models urllib3's `Retry`, whose parameters have the same names and the same default for `backoff_max`. */
export const retryLikeUrllib3 = (
  total: number,
  backoffFactor: Micros,
  backoffMax: Micros = seconds(120),
): ExponentialRetry => ({
  ...retryWithDoubling(total, backoffFactor, backoffMax),
  skipsFirstWait: true,
})

/**
 * Returns the retry policy of vault-ruby's `with_retries`. The upper bound of a wait starts at 50 ms and doubles up to
 * 2 s. Each wait is random, between half of that bound and the bound, and at least 50 ms.
 */
export const retryLikeRuby = (attempts: number): Retries => ({
  ...retryWithDoubling(attempts, milliseconds(50), seconds(2)),
  jitter: { min: 0.5, max: 1 },
})

/**
 * A policy that retries only 412s, with short waits: from 50 ms doubling up to 1 s, as DefaultBackoff in
 * go-retryablehttp does, for about 36.5 s in total. Short waits pay off because most standbys catch up within a
 * fraction of a second. Any method is safe to retry, because a node returns 412 before it executes the request.
 */
export const FAST_RETRY: RetryPolicy = retryWithDoubling(40, milliseconds(50), seconds(1))

/**
 * Models `withRetries(5, 1000)` in vault-java-driver, which repeats a call five times, 1 s apart. The model has only
 * the retries that both 6.2.1 and 7.0.0 make for every call (docs/reference/clients.md#java-retries). The driver
 * follows no redirect.
 */
export const JAVA_RETRIES: Pick<ClientPolicy, 'followRedirects'> & { readonly retry: Retries } = {
  retry: {
    kind: 'exponential',
    statuses: [412, 500, 501, 502, 503, 504, 'lost'],
    retryServerErrors: false,
    max: 5,
    base: seconds(1),
    factor: 1,
    cap: null,
  },
  followRedirects: 0,
}
