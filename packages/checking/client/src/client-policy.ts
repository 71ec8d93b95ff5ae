/** What a client does about a standby that lags, as plain data. `prepare`, `decide` and `remember` act on it. */

import { micros, type Method, type Micros } from '@fourtwelve/protocol'

export interface ClientPolicy {
  readonly retry: RetryPolicy
  /** Requests that the client never retries, whatever `retry` says. `policyFor` applies these exceptions. */
  readonly neverRetries?: {
    /** The methods that are never retried. For example, hvac's urllib3 retries only idempotent methods by default. */
    readonly methods?: readonly Method[]
    /**
     * If set, a 412 is not retried when the request had an index, as in Vault Agent with `when_inconsistent = "fail"`.
     */
    readonly unmetIndex?: true
  }
  readonly index: IndexPolicy
  readonly forward: ForwardPolicy
  /** The values of `X-Vault-Inconsistent`. OpenBao's clients send them with every request, even without an index. */
  readonly inconsistent?: readonly string[]
  /**
   * OpenBao accepts only one X-Vault-Index. If this is set, the client sends the higher of the request's index and the
   * remembered one. Otherwise, it sends the request's.
   */
  readonly sendsHigherIndex?: true
  /**
   * The maximum number of redirects that a call follows, with the same method and body. With 0, the caller gets the
   * redirect. A standby redirects when it cannot reach its active node.
   */
  readonly followRedirects: number
  /**
   * The time limit for the whole call, including all attempts and the waits between them
   * (docs/reference/clients.md#go-client-timeout).
   */
  readonly timeout: Micros
}

/** A timeout of 0 means no limit, because the Go client sets a deadline only if `Timeout > 0`. */
export const NO_TIMEOUT: Micros = micros(0)

export type RetryPolicy = { readonly kind: 'none' } | Retries

export type Retries = RetriedErrors & Backoff

/** How long a client waits before each retry. */
export type Backoff = (LinearBackoff | ExponentialBackoff | ListedBackoff) & {
  /** If this rule is omitted, the client ignores the header Retry-After. */
  readonly retryAfter?: RetryAfterRule
  /** A longer wait is shortened to this time, even if Retry-After asks for it. */
  readonly waitLimit?: Micros
}

/**
 * The n-th wait is n times a random time between `minWait` and `maxWait`, as in go-retryablehttp's
 * LinearJitterBackoff.
 */
interface LinearBackoff {
  readonly kind: 'linear-jitter'
  readonly minWait: Micros
  /** If `maxWait` is below `minWait`, every wait is a multiple of `minWait`, as in go-retryablehttp. */
  readonly maxWait: Micros
}

/** The n-th wait is the n-th of `waits`. Further retries repeat the last wait. */
interface ListedBackoff {
  readonly kind: 'listed'
  readonly waits: readonly Micros[]
}

/** The n-th wait is `base` times `factor` to the power of n - 1, but at most `cap`, and at least `base`. */
interface ExponentialBackoff {
  readonly kind: 'exponential'
  readonly base: Micros
  readonly factor: number
  readonly cap: Micros | null
  /** If this is true, the client makes its first retry at once, as urllib3 does. */
  readonly skipsFirstWait?: boolean
  /** The client waits a random share of the computed time, within this range. */
  readonly jitter?: { readonly min: number; readonly max: number }
}

interface RetriedErrors {
  /** The maximum number of retries, so 2 means three attempts. */
  readonly max: number
  /** Statuses to retry after, in addition to server errors. `lost` is an attempt without a response. */
  readonly statuses: readonly (number | 'lost')[]
  /** Retry after 429, after 500 and above except 501, and without a response: the default of go-retryablehttp. */
  readonly retryServerErrors: boolean
  /** Further statuses to retry after if the response has the header Retry-After. */
  readonly statusesIfAsked?: readonly (number | 'lost')[]
}

/**
 * What a client does with Retry-After (docs/reference/clients.md#retry-after). `go`: after a 429 or a 503, it waits
 * that long. `urllib3`: it waits that long before any retry, unless that is 0.
 */
type RetryAfterRule = 'go' | 'urllib3'

/** A wait for a random time between `min` and `max`. */
export interface Wait {
  readonly min: Micros
  readonly max: Micros
}

/** What a client does with the X-Vault-Index of a response. */
export type IndexPolicy =
  | { readonly kind: 'forget' }
  /**
   * The client sends every remembered index with every request, to read its own writes
   * (docs/reference/clients.md#go-client-read-your-writes).
   */
  | {
      readonly kind: 'remember'
      readonly merge: MergeRule
      /**
       * `all`: one memory for all sessions of a client, as in a Vault Proxy that they share.
       * `session-in-cluster`: a session has a separate memory for each cluster that it calls.
       */
      readonly sharedBy: 'session' | 'session-in-cluster' | 'all'
    }

/**
 * How a client merges a new index into its memory. `go` merges like the Go client, which can lose a requirement, and
 * `lossless` loses none of a cluster that it remembers. `highest-local` keeps the value with the highest local index.
 * `last` keeps the value that arrived last, as OpenBao's Go client does.
 */
export type MergeRule = 'go' | 'lossless' | 'highest-local' | 'last'

/**
 * Which header asks a standby to forward. Both need `allow_forwarding_via_header` on the server, which otherwise
 * returns 400 (docs/vault/requests.md#forwarding-headers).
 */
type ForwardPolicy =
  | 'never'
  | 'conditional' // X-Vault-Inconsistent: forward-active-node, on every request with an index
  | 'always' // X-Vault-Forward: active-node
