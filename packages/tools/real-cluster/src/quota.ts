/**
 * Keeps a probe below the rate limit quotas of a cluster (docs/vault/system.md#rate-limits). The user's clients may
 * share the probe's source address, and with `block_interval` one request too many locks them all out.
 *
 * Invariant: after a quota has refused a request, nothing more is sent to any address. Deletions of the probe's key
 * bypass this guard.
 */

import { isBehind, type JsonObject } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import { setTimeout as sleep } from 'node:timers/promises'
import { describeReply, NOT_SENT, type Endpoint, type Failure, type Reply, type Request } from './endpoint.ts'

/**
 * The default requests per second to an address whose rate limit quota is unknown. Without a token, the quota cannot be
 * learned before it is exceeded.
 */
export const CAUTIOUS_RATE = 5
/** The share of a rate limit quota that is left unused for the cluster's other clients. */
export const QUOTA_SHARE_KEPT = 0.5
/**
 * The longest pause between two requests, in milliseconds, that the probe accepts to stay within a quota. If a quota
 * requires a longer pause, the probe stops.
 */
const QUOTA_PAUSE_MS_MAX = 10_000
const AFTER_REFUSAL_MS = 2_000

/** Describes the rate limit quota that made the probe stop early. The fields appear in the probe's JSON output. */
export interface QuotaStop {
  readonly address: string
  /**
   * The error with which the quota refused a request, or null if the probe stopped before that because the quota was
   * nearly used up.
   */
  readonly error: string | null
  readonly retry_after_s: number | null
}

export interface QuotaGuard {
  readonly endpoints: readonly Endpoint[]
  readStop(): QuotaStop | null
  /** Whether the probe has sent requests more slowly than its rate, because response headers showed a quota. */
  hasSlowed(): boolean
}

/**
 * Whether a rate limit refused a request, either Vault's own or a gateway's. Two other responses with status 429 do not
 * count: a standby's `sys/health`, and that of an OpenBao standby that is behind.
 */
export const isQuotaRefusal = (reply: Reply | Failure): boolean =>
  'status' in reply &&
  reply.status === 429 &&
  !('initialized' in reply.body) &&
  !isBehind({ status: reply.status, body: reply.body as JsonObject })

const readRetryAfter = ({ retryAfter }: Reply): number | null =>
  /^\d{1,9}$/.test(retryAfter ?? '') ? Number(retryAfter) : null

/**
 * Returns the milliseconds to wait after a quota has refused a request, which is at least AFTER_REFUSAL_MS. It adds one
 * second to `Retry-After`, because the server rounds that value down.
 */
export const measureQuotaWait = (refusal: Reply): number =>
  Math.max(AFTER_REFUSAL_MS, ((readRetryAfter(refusal) ?? 0) + 1) * 1000)

export const toQuotaStop = (address: string, refusal: Reply): QuotaStop => ({
  address,
  error: describeReply(refusal),
  retry_after_s: readRetryAfter(refusal),
})

export function describeQuotaStop({ address, error, retry_after_s: wait }: QuotaStop): string {
  if (error === null) return `a rate limit quota of ${address} was nearly used up`
  const block =
    wait === null
      ? 'If the quota has a block_interval, other clients with your source address are refused for that long'
      : `Other clients with your source address may be refused for ${count(wait + 1, 'second')}`
  return `a quota of ${address} refused a request (${error}). ${block}`
}

export function guardQuotas(unguarded: readonly Endpoint[]): QuotaGuard {
  let stop: QuotaStop | null = null
  let hasSlowed = false

  function guard(endpoint: Endpoint): Endpoint {
    const { address } = endpoint
    /**
     * Maps each path to the earliest time at which it may be requested again, in milliseconds from `performance.now()`.
     * Paths are tracked separately, because each may have its own quota.
     */
    const nextAt = new Map<string, number>()

    function note(path: string, reply: Reply): void {
      if (isQuotaRefusal(reply)) stop ??= toQuotaStop(address, reply)
      if (reply.quota === null) return
      const { limit, remaining, resetSeconds } = reply.quota
      const pauseMs = ((resetSeconds + 1) * 1000) / Math.max(1, remaining - QUOTA_SHARE_KEPT * limit)
      if (pauseMs > QUOTA_PAUSE_MS_MAX) stop ??= { address, error: null, retry_after_s: resetSeconds }
      hasSlowed ||= pauseMs > 1000 / endpoint.readRate()
      nextAt.set(path, reply.receivedAt + pauseMs)
    }

    async function send(request: Request): Promise<Reply | Failure> {
      const { method, path, signal } = request
      if (method === 'DELETE') return endpoint.send(request)
      if (stop !== null) return { error: NOT_SENT }
      const wait = (nextAt.get(path) ?? 0) - performance.now()
      if (wait > 0) await sleep(wait, undefined, { signal }).catch(() => undefined)
      const reply = await endpoint.send({ ...request, isObsolete: () => stop !== null })
      if ('status' in reply) note(path, reply)
      return reply
    }
    return { ...endpoint, send }
  }

  return { endpoints: unguarded.map(guard), readStop: () => stop, hasSlowed: () => hasSlowed }
}
