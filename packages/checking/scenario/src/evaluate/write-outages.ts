/**
 * Measures write outages: times in which no client could write.
 * Only the active node writes. A write that hangs or fails on a standby shows an outage only while there is no active
 * node, or when the active node has the write and cannot commit it. Otherwise other clients can write. A 400, 403 or
 * 404 neither starts nor ends an outage.
 */

import {
  isReadMethod,
  isSuccessStatus,
  micros,
  type CallRecord,
  type CommitRecord,
  type EntryRecord,
  type HistoryRecord,
  type Micros,
  type NodeId,
  type ReplyRecord,
  type WalIndex,
} from '@fourtwelve/protocol'
import { isOutageThat } from '@fourtwelve/runtime-contract'

/** A leader writes this key until it has become active, and never afterward. */
const LEADER_KEY = 'core/leader'

interface OpenWrite {
  readonly node: NodeId
  /** The time from which this pending write is evidence that no client can write. */
  readonly since: Micros
}

export class WriteOutages {
  /** Whether any client has tried to write. A run without writes cannot measure an outage. */
  hasWrites = false
  #active: NodeId | null
  /** The writes in flight that indicate an outage until one succeeds, by attempt id, earliest first. */
  readonly #blocked = new Map<number, OpenWrite>()
  /** Other writes in flight, with the standby that they were sent to. */
  readonly #onStandby = new Map<number, NodeId>()
  /** Writes in flight that the active node has appended and not committed. */
  #appended: { readonly id: number; readonly index: WalIndex }[] = []
  /** Whether writes may hang on nodes that lost the active node and are not connected to the next one. */
  #hasStranded = false
  /** The earliest `since` among the writes in `#blocked` that have failed since the last successful write. */
  #failed: Micros | null = null
  /** When a write first failed on a standby since the last election. The winner may not have been active by then. */
  #failedOnStandby: Micros | null = null
  /** When a write last succeeded. */
  #succeeded: Micros = micros(0)
  /** When a write was last sent or ended. */
  #last: Micros = micros(0)
  #longest: Micros = micros(0)

  constructor(active: NodeId | null) {
    this.#active = active
  }

  observe(record: HistoryRecord): void {
    switch (record.kind) {
      case 'call':
        return this.#call(record)
      case 'entry':
        return this.#entry(record)
      case 'commit':
        return this.#commit(record)
      case 'reply':
        return this.#reply(record)
      case 'lead':
        this.#active = record.node
        this.#failedOnStandby = null
        this.#hasStranded = true
        return
      case 'resign':
        return record.node === this.#active ? this.#loseActive(record.t) : undefined
      case 'fault':
        return record.target === this.#active && isOutageThat('stopsNode', record.fault)
          ? this.#loseActive(record.t)
          : undefined
      case 'renumber':
        return this.#loseActive(record.t)
      case 'run':
      case 'apply':
      case 'recover':
      case 'final-state':
    }
  }

  /** Returns the length of the longest outage. One that has not ended counts until the last write was sent or ended. */
  longest(): Micros {
    return micros(Math.max(this.#longest, this.#lengthUntil(this.#last)))
  }

  #call({ id, t, node, method }: CallRecord): void {
    if (isReadMethod(method)) return
    this.hasWrites = true
    this.#last = t
    if (this.#active === null || this.#active === node) this.#blocked.set(id, { node, since: t })
    else this.#onStandby.set(id, node)
  }

  /**
   * Notes that the active node has appended a write. From now on, that write counts toward an outage until it is
   * committed.
   */
  #entry({ t, node, request, index, key }: EntryRecord): void {
    this.#active = node
    if (key === LEADER_KEY) this.#failed ??= this.#failedOnStandby
    const id = Number(request)
    const standby = this.#onStandby.get(id)
    if (standby !== undefined) {
      this.#onStandby.delete(id)
      this.#blocked.set(id, { node: standby, since: t })
    }
    if (this.#blocked.has(id)) this.#appended.push({ id, index })
  }

  /**
   * A write counts as successful at its commit instead of its response, because a standby delays the response until it
   * has applied the write.
   */
  #commit({ t, index }: CommitRecord): void {
    const committed = this.#appended.filter((write) => write.index <= index)
    if (committed.length === 0) return
    this.#appended = this.#appended.slice(committed.length)
    this.#succeed(t)
    for (const { id } of committed) this.#blocked.delete(id)
  }

  #reply({ id, t, status }: ReplyRecord): void {
    const write = this.#blocked.get(id)
    if (write === undefined && !this.#onStandby.delete(id)) return
    this.#last = t
    if (isSuccessStatus(status)) this.#succeed(t)
    else if (write === undefined && isFailure(status)) this.#failedOnStandby ??= t
    else if (write !== undefined && isFailure(status) && (this.#failed === null || write.since < this.#failed))
      this.#failed = write.since
    this.#blocked.delete(id)
  }

  #succeed(t: Micros): void {
    this.#longest = micros(Math.max(this.#longest, this.#lengthUntil(t)))
    this.#succeeded = t
    this.#failed = null
    if (!this.#hasStranded) return
    this.#hasStranded = false
    for (const [id, { node }] of this.#blocked) {
      if (node === this.#active) continue
      this.#blocked.delete(id)
      this.#onStandby.set(id, node)
    }
  }

  /** Notes that there is no active node, so the pending writes on standbys now count toward an outage, too. */
  #loseActive(t: Micros): void {
    this.#active = null
    this.#appended = []
    this.#hasStranded = true
    for (const [id, node] of this.#onStandby) this.#blocked.set(id, { node, since: t })
    this.#onStandby.clear()
  }

  /** Returns how long the current outage has lasted at `t`, or 0 if there is none. */
  #lengthUntil(t: Micros): number {
    const [inFlight] = this.#blocked.values()
    const since = Math.min(this.#failed ?? t, inFlight?.since ?? t)
    return t - Math.max(since, this.#succeeded)
  }
}

/** The status 0 means that there was no response. */
const isFailure = (status: number): boolean =>
  status === 0 || status === 307 || status === 412 || status === 429 || status >= 500
