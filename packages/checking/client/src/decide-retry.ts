/**
 * What a client does after an attempt: return the response, follow a redirect, retry after a wait, or time out.
 * Invariant: a call has at most one attempt more than retries, for the first node and for each redirect.
 */

import { micros, seconds, type Micros, type NodeId, type VaultRequest } from '@fourtwelve/protocol'
import { computeWait, limitWait } from './backoff.ts'
import { NO_TIMEOUT, type ClientPolicy, type RetryPolicy } from './client-policy.ts'

export interface Attempt {
  /** The attempt's number, from 1. As in the Go client, it starts again after a redirect. */
  readonly number: number
  /** The time since the call's first attempt began. */
  readonly elapsed: Micros
  /** `lost`: no response, and the request may have been executed. */
  readonly status: number | 'lost'
  /** The header Retry-After of the response, as it was sent. */
  readonly retryAfter?: string | undefined
  /** The target of a 301, 302 or 307, and how many redirects this call has followed before. */
  readonly redirect?: { readonly to: NodeId; readonly followed: number }
}

export type Decision =
  /** Return the response to the caller, or a connection error if there is none. */
  | { readonly kind: 'done' }
  /** Send the request to this node now, and send any retries there, too. */
  | { readonly kind: 'redirect'; readonly to: NodeId }
  | { readonly kind: 'retry'; readonly after: Micros }
  /**
   * The call fails at its deadline, after this time. The caller gets `context deadline exceeded` and never learns that
   * the last response was a 412: the Go client has discarded it.
   */
  | { readonly kind: 'timed-out'; readonly after: Micros }

const DONE: Decision = { kind: 'done' }

/**
 * Decides in the order of `Do` in go-retryablehttp (docs/reference/clients.md#go-client-retry): deadline, redirect,
 * final response, retries used up, wait. @param unit a random number for this attempt, at least 0 and below 1.
 */
export function decide(policy: ClientPolicy, attempt: Attempt, unit: number): Decision {
  if (!Number.isInteger(attempt.number) || attempt.number < 1) {
    throw new Error(`invalid attempt ${attempt.number}: count the attempts of a call from 1`)
  }
  if (!(unit >= 0 && unit < 1)) {
    throw new Error(`invalid random number ${unit}: it must be at least 0 and below 1`)
  }
  const left = timeLeft(policy, attempt.elapsed)
  if (left === 0) return { kind: 'timed-out', after: left }
  const { redirect } = attempt
  if (redirect !== undefined && redirect.followed < policy.followRedirects) return { kind: 'redirect', to: redirect.to }
  const wait = retryWait(policy.retry, attempt, unit)
  if (wait === null) return DONE
  // A retry exactly at the deadline could not get a response.
  return left !== null && wait >= left ? { kind: 'timed-out', after: left } : { kind: 'retry', after: wait }
}

/**
 * The time until the deadline of a call, `elapsed` after its start; null without a deadline. When it has passed, the
 * caller must abandon the attempt, as the Go client cancels its request. What arrives at the deadline or later is lost.
 */
export function timeLeft(policy: ClientPolicy, elapsed: Micros): Micros | null {
  if (policy.timeout === NO_TIMEOUT) return null
  return micros(Math.max(0, policy.timeout - elapsed))
}

/** Returns the wait before the next attempt, or null if the client does not retry. */
function retryWait(retry: RetryPolicy, { number, status, retryAfter }: Attempt, unit: number): Micros | null {
  if (retry.kind === 'none') return null
  const asked = readRetryAfter(retryAfter)
  const isThrottled = status === 429 || status === 503
  const isRetried =
    retry.statuses.includes(status) ||
    (retry.retryServerErrors && isServerError(status)) ||
    (asked !== null && retry.statusesIfAsked?.includes(status) === true)
  const own = isRetried && number <= retry.max ? computeWait(retry, number, unit) : null
  if (own === null || asked === null) return own
  const obeys = retry.retryAfter === 'go' ? isThrottled : retry.retryAfter === 'urllib3' && asked > 0
  return obeys ? limitWait(retry, asked) : own
}

/** Vault sends whole seconds, never a date. */
const readRetryAfter = (header: string | undefined): Micros | null =>
  header !== undefined && /^\d{1,9}$/.test(header) ? seconds(Number(header)) : null

/** Returns the client's policy for one request, without the retries that `neverRetries` rules out for that request. */
export function policyFor(
  policy: ClientPolicy,
  { method, index }: Pick<VaultRequest, 'method' | 'index'>,
): ClientPolicy {
  const { retry, neverRetries } = policy
  if (retry.kind === 'none' || neverRetries === undefined) return policy
  if (neverRetries.methods?.includes(method) === true) return { ...policy, retry: { kind: 'none' } }
  if (neverRetries.unmetIndex !== true || index.length === 0) return policy
  return { ...policy, retry: { ...retry, statuses: retry.statuses.filter((status) => status !== 412) } }
}

/**
 * Returns whether go-retryablehttp's baseRetryPolicy retries this status. It also retries writes, so a write without a
 * response can be executed twice. The statuses 472 and 473 of `sys/health` are not retried.
 */
function isServerError(status: number | 'lost'): boolean {
  return status === 'lost' || status === 429 || (status >= 500 && status !== 501)
}
