/**
 * Decides whether a request follows a write of its own program. Such a program can send the X-Vault-Index of that
 * write, and then cannot miss the write on a standby.
 */

import { NO_TOKEN } from '../log/digest.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { RecentWrites } from './recent-writes.ts'

/** Vault ends a request after this many milliseconds by default (`max_request_duration`). */
const REQUEST_TIME_MAX = 90_000

/** Whether two requests have the same token, address and User-Agent. */
export const haveSameSender = (a: LoggedRequest, b: LoggedRequest): boolean =>
  a.token !== NO_TOKEN && a.token === b.token && a.origin === b.origin

export const nameSender = ({ token, origin }: LoggedRequest): string => `${token} ${origin}`

/**
 * Vault returns no index for the revocation of a token (docs/vault/replication.md#x-vault-index-on-responses), and the
 * revocation of a lease may end after its response.
 */
export const returnsIndex = ({ operation: { engine, key } }: LoggedRequest): boolean =>
  !((engine === 'token' || engine === 'system') && /^(?:leases\/)?revoke/.test(key))

export class Senders {
  /** The senders with overlapping requests. Each of these may be several processes, which do not share an index. */
  readonly #overlapping = new Set<string>()

  /** `rows` must be sorted by time. */
  constructor(log: RequestLog, rows: Uint32Array) {
    const latest = new RecentWrites(REQUEST_TIME_MAX)
    for (const row of rows) {
      const request = log.at(row)
      const sender = nameSender(request)
      if (latest.find([sender], ({ ended }) => request.began < ended) !== undefined) this.#overlapping.add(sender)
      latest.add([sender], request)
    }
  }

  /** Whether one program sent both requests, and got an index for the write. */
  isOwnWrite(write: LoggedRequest, request: LoggedRequest): boolean {
    return haveSameSender(write, request) && returnsIndex(write) && !this.#overlapping.has(nameSender(request))
  }
}
