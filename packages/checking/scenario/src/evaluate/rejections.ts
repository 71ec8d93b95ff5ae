/** Counts why Vault has rejected the requests of each client, other than for lag. */

import { getOrCreate, isBehind, type ServedReply } from '@fourtwelve/protocol'
import { rejectionReason } from './check-reply.ts'

/** Attempts that were rejected for the same reason. */
export interface Rejection {
  readonly status: number
  readonly reason: string
  count: number
}

/**
 * The maximum number of distinct rejection reasons for each client. Some reasons contain ids, so there can be any
 * number.
 */
const REASONS_MAX = 100

export class Rejections {
  /** The rejections by client, and then by status and reason. */
  readonly #clients = new Map<string, Map<string, Rejection>>()
  #unsupported = new Set<string>()

  add(client: string, { reply, served }: ServedReply): void {
    if (served.unsupported !== undefined) this.#unsupported.add(served.unsupported)
    const { status } = reply
    if (status < 400 || isBehind(reply)) return
    const reason = rejectionReason(reply, served)
    const key = `${status} ${reason}`
    const rejections = getOrCreate(this.#clients, client, () => new Map())
    const known = rejections.get(key)
    if (known !== undefined) known.count += 1
    else if (rejections.size < REASONS_MAX) rejections.set(key, { status, reason, count: 1 })
  }

  list(client: string): readonly Rejection[] {
    return [...(this.#clients.get(client)?.values() ?? [])].toSorted((a, b) => b.count - a.count)
  }

  listUnsupported(): readonly string[] {
    return [...this.#unsupported].sort()
  }

  rewriteTexts(rewrite: (text: string) => string): void {
    for (const rejections of this.#clients.values())
      for (const [key, one] of rejections) rejections.set(key, { ...one, reason: rewrite(one.reason) })
    this.#unsupported = new Set([...this.#unsupported].map(rewrite))
  }
}
