/**
 * Turns a history into operations on registers, for linearizability checkers that do not know Vault, such as Porcupine.
 *
 * A register is a secret of KV version 2, and its value is the current version: 0 if the secret does not exist. A write
 * creates the next version, and deleting all versions writes 0.
 *
 * | outcome of a request (`outcome.ts`) | operation |
 * |---|---|
 * | ok | a read or a write, from the call to the reply. A read starts with its first attempt |
 * | failed | none |
 * | a write that is committed or unknown | a write without an end, unless the log shows that it was not carried out |
 */

import type { CallRecord, EntryFact, EntryRecord, HistoryRecord, Micros, ReplyRecord } from '@fourtwelve/protocol'
import { outcomeOf } from './facts/outcome.ts'
import { PrimaryView } from './facts/primary-view.ts'
import { CHANGES_ROLE } from './clusters/replication.ts'
import { LruMap } from './memory/lru-map.ts'
import { RunFacts } from './facts/run-facts.ts'
import { RemovedSecrets } from './calls/secrets.ts'

/**
 * Positions count the first cluster's records, from 1. Unlike times, they are unique, so only concurrent operations
 * overlap.
 */
export interface RegisterOperation {
  readonly kind: 'read' | 'write'
  /** The path of the secret's data. */
  readonly key: string
  readonly client: string
  /**
   * The number of the client's operation. Each attempt of a write is a separate register operation with the same
   * number.
   */
  readonly op: number
  /** The version that was read or written, or null for a write whose version is unknown. */
  readonly value: number | null
  /** The position of the call. */
  readonly call: number
  /** The position of the reply. Null for a write that may happen at any time after its call. */
  readonly return: number | null
  readonly called: Micros
  readonly returned: Micros | null
}

export interface RegisterSummary {
  readonly operations: number
  /** The number of writes that have no `return`. */
  readonly open: number
  readonly through: RegisterEnd
}

/**
 * Why the list of operations ends: the history has ended, a backup was restored, a mount may have been removed, or
 * another cluster may have become the primary.
 */
export type RegisterEnd = 'end' | 'restore' | 'mounts' | 'promotion'

/** The maximum number of writes whose outcome is pending. Beyond that, the oldest is emitted without a `return`. */
const WRITES_MAX = 65_536
const READS_MAX = 65_536

const SECRET = /^([^/]+)\/(data|metadata)\/(.+)$/

type Action = 'read' | 'write' | 'delete'

/**
 * The requests that are register operations. `DELETE data` is not one, because it hides the current version but keeps
 * its number.
 */
const ACTIONS: Readonly<Record<string, Action>> = {
  'GET data': 'read',
  'POST data': 'write',
  'PUT data': 'write',
  'PATCH data': 'write',
  'DELETE metadata': 'delete',
}

interface Moment {
  readonly position: number
  readonly t: Micros
}

interface OpenOperation {
  readonly key: string
  readonly action: Action
  readonly call: CallRecord
  readonly start: Moment
}

interface OpenWrite extends OpenOperation {
  /** The index of the write's log entry. It is null if there is none, and Infinity if the log was renumbered since. */
  index: number | null
  /** The version that the write created, or null until its entry is committed. */
  version: number | null
}

export class RegisterHistory {
  readonly #emit: (operation: RegisterOperation) => void
  readonly #view = new PrimaryView()
  readonly #facts = new RunFacts()
  readonly #removed = new RemovedSecrets()
  readonly #reads = new LruMap<number, OpenOperation>(READS_MAX)
  /** When each read was first attempted, by the number of the client's operation. */
  readonly #firstAttempts = new LruMap<number, Moment>(READS_MAX)
  readonly #writes = new Map<number, OpenWrite>()
  #position = 0
  #operations = 0
  #open = 0
  #highestCall = 0
  /** Whether entries name requests by the number of their call. Live nodes have their own numbers. */
  #entriesNameCalls = true
  #through: RegisterEnd | null = null

  constructor(emit: (operation: RegisterOperation) => void) {
    this.#emit = emit
    this.#facts.ledger.listen((fact, entry) => this.#commit(fact, entry))
  }

  /** Takes the next record of the history. Of several clusters, only the first has registers. */
  observe(original: HistoryRecord): void {
    const record = this.#view.of(original)
    if (this.#through !== null || record === null) return
    this.#position++
    if (record.kind === 'renumber') {
      if (record.reason === 'restore') return this.#endAt('restore')
      for (const write of this.#writes.values()) if (write.index !== null) write.index = Infinity
    }
    if (record.kind === 'call') {
      if (CHANGES_ROLE.test(record.path)) return this.#endAt('promotion')
      if (record.path.startsWith('sys/')) this.#removed.observe(record)
      if (this.#removed.mayHaveMoved) return this.#endAt('mounts')
      this.#start(record)
    }
    if (record.kind === 'entry') this.#append(record)
    this.#facts.observe(record)
    if (record.kind === 'reply') this.#finish(record)
  }

  /** Emits the open writes that may have been carried out. */
  end(): RegisterSummary {
    if (this.#through === null) this.#endAt('end')
    return { operations: this.#operations, open: this.#open, through: this.#through ?? 'end' }
  }

  #start(call: CallRecord): void {
    this.#highestCall = Math.max(this.#highestCall, call.id)
    const [, mount, kind, secret] = SECRET.exec(call.path) ?? []
    const action = ACTIONS[`${call.method} ${kind}`]
    if (action === undefined) return
    const key = `${mount}/data/${secret}`
    const start = { position: this.#position, t: call.t }
    if (action === 'read') {
      const first = this.#firstAttempts.get(call.op) ?? start
      this.#firstAttempts.set(call.op, first)
      this.#reads.set(call.id, { key, action, call, start: first })
      return
    }
    const [oldest] = this.#writes.size >= WRITES_MAX ? this.#writes.values() : []
    if (oldest !== undefined) {
      this.#writes.delete(oldest.call.id)
      this.#emitOpen(oldest)
    }
    this.#writes.set(call.id, { key, action, call, start, index: null, version: null })
  }

  #append(entry: EntryRecord): void {
    const request = Number(entry.request)
    if (request > this.#highestCall) this.#entriesNameCalls = false
    const write = this.#writes.get(request)
    if (write !== undefined && entry.facts?.some(isAboutSecret) === true) write.index = entry.index
  }

  #commit(fact: EntryFact, { request }: EntryRecord): void {
    const write = isAboutSecret(fact) ? this.#writes.get(Number(request)) : undefined
    if (write !== undefined) write.version = fact.what === 'secret' ? fact.version : 0
  }

  #finish(reply: ReplyRecord): void {
    const operation = this.#writes.get(reply.id) ?? this.#reads.get(reply.id)
    if (operation === undefined) return
    const outcome = outcomeOf(operation.call, reply, this.#facts)
    // Keep the write open, because the log may later show its outcome and version.
    if (outcome === 'unknown' || outcome === 'committed') return
    this.#writes.delete(reply.id)
    if (outcome === 'failed') return
    const version = operation.action === 'delete' ? 0 : (reply.version ?? null)
    // Skip a read of a specific version, and a write to KV version 1, because neither shows the current version.
    if (version === null && (operation.action === 'read' || reply.status === 204)) return
    this.#emitOperation(operation, version, { position: this.#position, t: reply.t })
  }

  #endAt(through: RegisterEnd): void {
    this.#through = through
    for (const write of this.#writes.values()) {
      if (write.version !== null || !this.#isLost(write)) this.#emitOpen(write)
    }
    this.#writes.clear()
  }

  /**
   * Returns whether an open write is known to have had no effect. That requires the whole committed log, in which the
   * write either has no entry, or another entry has taken its index.
   */
  #isLost({ index }: OpenWrite): boolean {
    const { ledger } = this.#facts
    if (!this.#entriesNameCalls || ledger.committed === 0 || !ledger.knows(ledger.committed)) return false
    return index === null || ledger.knows(index)
  }

  #emitOpen(write: OpenWrite): void {
    this.#open++
    this.#emitOperation(write, write.action === 'delete' ? 0 : write.version, null)
  }

  #emitOperation({ key, action, call, start }: OpenOperation, value: number | null, end: Moment | null): void {
    this.#operations++
    this.#emit({
      kind: action === 'read' ? 'read' : 'write',
      key,
      client: call.session,
      op: call.op,
      value,
      call: start.position,
      return: end?.position ?? null,
      called: start.t,
      returned: end?.t ?? null,
    })
  }
}

const isAboutSecret = ({ what }: EntryFact): boolean => what === 'secret' || what === 'secret-deleted'
