/** Decides whether a job that reads back what it wrote gets an older value. */

import {
  clusterOf,
  isJsonObject,
  type ClusterName,
  type EntryRecord,
  type JsonValue,
  type ServedReply,
  type ServeInfo,
  type VaultRequest,
  type WalIndex,
} from '@fourtwelve/protocol'
import { valueAt } from '../requests/request.ts'

export interface Exchange extends ServedReply {
  readonly request: VaultRequest
}

/** `same-value`: the node lacked the write, but the write had not changed what the job read. */
export type ReadBack = 'fresh' | 'same-value' | 'old'

/** A node that is more copies behind its cluster than this counts as lacking every write of the primary. */
const COPIES_MAX = 100_000

export class OwnWrites {
  /** For each secondary, where its own log has reached which index of the primary's log. */
  readonly #copies = new Map<ClusterName, { readonly index: WalIndex; readonly primaryIndex: WalIndex }[]>()
  readonly #sharesStorage: boolean

  /** With Consul, all nodes of a cluster read the same storage, whatever their own index is. */
  constructor(sharesStorage: boolean) {
    this.#sharesStorage = sharesStorage
  }

  observe({ node, index, primaryIndex }: EntryRecord): void {
    if (primaryIndex === undefined) return
    const copies = this.#copies.get(clusterOf(node)) ?? []
    this.#copies.set(clusterOf(node), copies)
    if (copies.push({ index, primaryIndex }) > 2 * COPIES_MAX) copies.splice(0, COPIES_MAX)
  }

  /** Both exchanges have the same path. */
  judge(write: Exchange, read: Exchange): ReadBack {
    const written = valueAt(write.reply.body, ['data', 'version'])
    const version = valueAt(read.reply.body, ['data', 'metadata', 'version'])
    if (typeof written === 'number' && typeof version === 'number')
      return version >= written || Number(read.request.query['version']) === version ? 'fresh' : 'old'
    // Without versions, another value can also be the newer write of another job. Only the log tells which it is.
    if (this.#hasWrite(read.served, write.served)) return 'fresh'
    return showsWrite(read, write.request) ? 'same-value' : 'old'
  }

  #hasWrite(read: ServeInfo, { servedBy, lastWritten }: ServeInfo): boolean {
    const cluster = clusterOf(read.servedBy)
    const visible = this.#sharesStorage ? Infinity : read.applied
    if (cluster === clusterOf(servedBy)) return visible >= lastWritten
    return (this.#copies.get(cluster)?.findLast(({ index }) => index <= visible)?.primaryIndex ?? 0) >= lastWritten
  }
}

function showsWrite({ reply }: Exchange, { method, body }: VaultRequest): boolean {
  if (method === 'DELETE') return reply.status === 404
  return body.kind === 'json' && contains(reply.body?.['data'], body.value)
}

const contains = (whole: JsonValue | undefined, part: JsonValue): boolean =>
  isJsonObject(whole) && isJsonObject(part)
    ? Object.entries(part).every(([key, value]) => contains(whole[key], value))
    : JSON.stringify(whole) === JSON.stringify(part)
