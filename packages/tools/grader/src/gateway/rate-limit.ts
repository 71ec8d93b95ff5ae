/** Makes a server return 429 by creating a real rate limit quota on it and using the quota up. */

import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import { fieldOf } from './exchanges.ts'

interface QuotaAccess {
  /** Sends a request with a root token. Each call claims a new client address, so that no rate limit blocks it. */
  readonly administer: (method: 'GET' | 'PUT' | 'DELETE', path: string, body?: JsonObject) => Promise<JsonValue>
  /** Sends a request without a token from the graded client's address, to use up its quota. Returns the status. */
  readonly knock: () => Promise<number>
}

const QUOTAS = 'sys/quotas/rate-limit'
const QUOTA = `${QUOTAS}/fourtwelve-grade`
/**
 * The maximum number of requests that are sent to use up the quota. Two are enough, unless the machine stalls between
 * them.
 */
const KNOCKS_MAX = 10

export async function setRateLimit(isReached: boolean, { administer, knock }: QuotaAccess): Promise<void> {
  if (!isReached) {
    await administer('DELETE', QUOTA)
    return
  }
  // Delete all existing quotas first. Another quota could take precedence over ours, and creating ours again restarts
  // its block interval.
  const names = fieldOf(fieldOf(await administer('GET', `${QUOTAS}?list=true`), 'data'), 'keys')
  for (const name of Array.isArray(names) ? names : []) await administer('DELETE', `${QUOTAS}/${String(name)}`)
  await administer('PUT', QUOTA, { rate: 1, interval: '1s', block_interval: '3s' })
  for (let knocks = 0; knocks < KNOCKS_MAX; knocks++) if ((await knock()) === 429) return
}
