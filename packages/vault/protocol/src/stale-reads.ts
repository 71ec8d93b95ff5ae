/**
 * Defines and detects stale reads (docs/reference/glossary.md#stale-read). A read is stale if the node that served it
 * had not applied a write that was acknowledged before the read began, and that write changed a key or a listing that
 * the read used.
 */

import { DIGEST_START, mixText } from './digest.ts'
import type { CallRecord, ReplyRecord } from './history.ts'
import { isSuccessStatus, type ServeInfo } from './vault-reply.ts'
import { clusterOf, epoch, NO_INDEX } from './wal.ts'

/**
 * How a request has accessed the storage: on which node, at which index, and which keys. The request is a write if
 * `lastWritten` is above 0, and otherwise a read.
 */
export type StorageAccess = Pick<
  ServeInfo,
  'servedBy' | 'applied' | 'epoch' | 'lastWritten' | 'keys' | 'primaryApplied'
>

/** The maximum number of accessed storage keys that a response reports, so that its debug header stays short. */
export const ACCESSED_KEYS_MAX = 64

/**
 * Returns a numeric hash of a storage key. The listing of a folder is represented by the folder's key, which ends in
 * `/`.
 */
export const digestKey = (key: string): number => mixText(DIGEST_START, key)

/** Returns the digest that a revocation reports among its keys. `token` is the digest of the token's key. */
export const digestRevocation = (token: number, sparesChildren: boolean): number =>
  mixText(token, sparesChildren ? 'revoked alone' : 'revoked')

/**
 * Returns whether the read (the first argument) used a key that the write (the second) changed, whether or not the
 * read's node had applied the write.
 */
export const sharesKey = ({ keys: consulted = [] }: StorageAccess, { keys: changed = [] }: StorageAccess): boolean =>
  consulted.some((key) => changed.includes(key))

/**
 * Returns whether `read` is stale because its node lacked `write`. The caller must check that the write was
 * acknowledged before the read began.
 */
export const missesWrite = (read: StorageAccess, write: StorageAccess): boolean =>
  read.lastWritten === NO_INDEX && lacksIndex(read, write) && sharesKey(read, write)

/**
 * Returns whether the read's node had not yet applied the write. Indexes are comparable only within one log, so a read
 * in another cluster is judged by how much of the primary's log it had applied. Different epochs are not compared,
 * because a promotion restarts the log.
 */
const lacksIndex = (read: StorageAccess, write: StorageAccess): boolean =>
  clusterOf(read.servedBy) === clusterOf(write.servedBy)
    ? read.epoch === write.epoch && read.applied < write.lastWritten
    : (read.primaryApplied ?? Infinity) < write.lastWritten

/**
 * Extracts the storage access from a request's records in a history. If a 2xx or 404 has no storage keys, as in
 * histories before format 5, the request's path is used as its only key.
 */
export function readAccess({ node, path }: Pick<CallRecord, 'node' | 'path'>, reply: ReplyRecord): StorageAccess {
  const { servedBy = node, applied, lastWritten = NO_INDEX, status } = reply
  const isAnswered = applied !== undefined && (status === 404 || isSuccessStatus(status))
  return {
    ...reply,
    servedBy,
    applied: applied ?? NO_INDEX,
    epoch: reply.epoch ?? epoch(0),
    lastWritten,
    keys: reply.keys ?? (isAnswered ? [digestKey(path)] : []),
  }
}

interface AcknowledgedWrite {
  readonly access: StorageAccess
  readonly at: number
}

/**
 * The number of keys in each of the two generations that `StaleReads` remembers. When the newer generation is full, the
 * older one, with the keys that were written longest ago, is dropped.
 */
const KEYS_MAX = 200_000
/**
 * The number of most recent writes that are remembered for each key. Older ones can be dropped, because a node that
 * lacks an older write also lacks the newer ones.
 */
const WRITES_OF_KEY_MAX = 32

/** Remembers the most recent acknowledged writes of all clients, and decides which reads are stale. */
export class StaleReads {
  #newer = new Map<number, AcknowledgedWrite[]>()
  #older = new Map<number, AcknowledgedWrite[]>()

  /**
   * Records a response, and returns whether it was a stale read. Call this for every response, in the order of their
   * arrival.
   */
  add(access: StorageAccess, status: number, began: number, ended: number): boolean {
    const { keys = [], lastWritten } = access
    if (lastWritten === NO_INDEX) return status < 500 && this.listMissed(access, began).length > 0
    if (isSuccessStatus(status)) this.#acknowledge({ access, at: ended }, keys)
    return false
  }

  /**
   * Returns the remembered writes that the read missed although they were acknowledged before `began`. The writes to
   * each key are listed in the order in which they were acknowledged.
   */
  listMissed(read: StorageAccess, began: number): readonly StorageAccess[] {
    const missed: StorageAccess[] = []
    for (const key of read.keys ?? [])
      for (const { access, at } of this.#find(key)) if (at <= began && missesWrite(read, access)) missed.push(access)
    return missed
  }

  /** Forgets all writes. Call this when the log's indexes start over, as after a promotion or a restore. */
  clear(): void {
    this.#newer.clear()
    this.#older.clear()
  }

  #find(key: number): AcknowledgedWrite[] {
    return this.#newer.get(key) ?? this.#older.get(key) ?? []
  }

  #acknowledge(write: AcknowledgedWrite, keys: readonly number[]): void {
    if (this.#newer.size >= KEYS_MAX) [this.#older, this.#newer] = [this.#newer, new Map()]
    for (const key of keys) {
      const writes = this.#find(key)
      if (writes.push(write) > WRITES_OF_KEY_MAX) writes.shift()
      this.#newer.set(key, writes)
    }
  }
}
