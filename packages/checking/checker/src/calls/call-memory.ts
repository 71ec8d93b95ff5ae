/**
 * Tracks the open calls of a history, and stores what each invariant remembers about a call, a session, or a secret
 * within a session.
 *
 * Several invariants examine the same call in turn. Its path, session and secret are therefore looked up once, and each
 * invariant reads its own value through a `Slot`.
 */

import type { CallRecord } from '@fourtwelve/protocol'
import { LruMap } from '../memory/lru-map.ts'
import { isSecretPath, RemovedSecrets } from './secrets.ts'
import { OpenCalls } from './open-calls.ts'
import { checksOf, checksOfPath, PREFLIGHT, type PathChecks } from './path-checks.ts'

const PATHS_MAX = 16_384
const SESSIONS_MAX = 16_384
/** The maximum number of remembered pairs of a session and a secret. When it is reached, all pairs are forgotten. */
const KNOWN_SECRETS_MAX = 65_536

/** The values that the invariants remember about one call, session or secret. Each `Slot` has its own position. */
type Slots = unknown[]

interface KnownPath {
  readonly path: string
  readonly checks: PathChecks
  /** Whether this is the `data/` path of a KV version 2 secret. */
  readonly isSecret: boolean
  /** Whether the secret may have been deleted, so that its versions start again. */
  isRemoved: boolean
}

interface KnownSession {
  readonly slots: Slots
  /** What the invariants remember about each secret that this session has used. */
  readonly secrets: Map<KnownPath, Slots>
}

interface KnownCall {
  readonly call: CallRecord
  readonly path: KnownPath
  readonly session: KnownSession
  slots: Slots | null
}

export class CallMemory {
  readonly #open = new OpenCalls<KnownCall>()
  readonly #removed = new RemovedSecrets()
  readonly #paths = new KnownPaths(this.#removed)
  readonly #sessions = new KnownSessions()
  readonly #ofCall = new SlotTable()
  readonly #ofSession = new SlotTable()
  readonly #ofSecret = new SlotTable()
  #current: KnownCall | null = null

  /** Creates a slot that holds one value for each open call. All slots must be created before the first record. */
  ofCall<Value>(): Slot<Value> {
    return this.#ofCall.add()
  }

  /** Creates a slot that holds one value for each session. */
  ofSession<Value>(): Slot<Value> {
    return this.#ofSession.add()
  }

  /** Creates a slot that holds one value for each secret in each session. It stays empty for calls to other paths. */
  ofSecret<Value>(): Slot<Value> {
    return this.#ofSecret.add()
  }

  /** Registers a request that was just sent, and makes it the current call. */
  open(call: CallRecord): void {
    const known = { call, path: this.#paths.observe(call), session: this.#sessions.find(call.session), slots: null }
    this.#open.add(known)
    this.#turnTo(known)
  }

  /**
   * Closes the call that a reply answers, makes it the current call, and returns it. Returns undefined if it is
   * unknown.
   */
  close(id: number): CallRecord | undefined {
    const known = this.#open.take(id)
    if (known === undefined) return undefined
    this.#turnTo(known)
    return known.call
  }

  find(id: number): CallRecord | undefined {
    return this.#open.find(id)?.call
  }

  /**
   * Forgets the open calls and the sessions' secrets after the log was renumbered, because their indexes refer to the
   * old log.
   */
  forgetOpen(): void {
    this.#open.clear()
    this.#sessions.forgetSecrets()
  }

  checksOf(call: CallRecord): PathChecks {
    if (this.#current?.call !== call) return checksOf(call)
    return call.method === 'OPTIONS' ? PREFLIGHT : this.#current.path.checks
  }

  /** Whether the versions of the current call's secret may have started again. */
  get mayHaveStartedAgain(): boolean {
    return this.#current?.path.isRemoved !== false || this.#removed.mayHaveMoved || this.#removed.mayBeLost
  }

  /** Whether a path may now lead to a different secret, for example because a mount was moved or removed. */
  get mayHaveMoved(): boolean {
    return this.#removed.mayHaveMoved
  }

  /**
   * Notes that any secret in this secondary may go back to an older version, because the primary's log was renumbered.
   */
  loseSecrets(): void {
    this.#removed.loseAny()
  }

  #turnTo(known: KnownCall): void {
    const { path, session } = known
    this.#current = known
    this.#ofSession.turnTo(session.slots)
    this.#ofCall.turnTo(known.slots, this.#addCallSlots)
    if (path.isSecret) this.#ofSecret.turnTo(session.secrets.get(path) ?? null, this.#addSecretSlots)
    else this.#ofSecret.turnTo(null)
  }

  readonly #addCallSlots = (): Slots => {
    const slots: Slots = []
    if (this.#current !== null) this.#current.slots = slots
    return slots
  }

  readonly #addSecretSlots = (): Slots =>
    this.#current === null ? [] : this.#sessions.addSecret(this.#current.session, this.#current.path)
}

/** What invariants remember of the current call, session or secret. */
class SlotTable {
  #invariants = 0
  #current: Slots | null = null
  #create: (() => Slots) | null = null

  add<Value>(): Slot<Value> {
    return new Slot<Value>(this, this.#invariants++)
  }

  /**
   * Switches to the values of another call, session or secret. If it has none yet, the first `set` calls `create`. If
   * both arguments are null, `set` has no effect.
   */
  turnTo(current: Slots | null, create: (() => Slots) | null = null): void {
    this.#current = current
    this.#create = create
  }

  get(at: number): unknown {
    return this.#current?.[at]
  }

  set(at: number, value: unknown): void {
    this.#current ??= this.#create?.() ?? null
    if (this.#current !== null) this.#current[at] = value
  }
}

/** A value that one invariant remembers of the current call, session or secret. */
export class Slot<Value> {
  readonly #table: SlotTable
  readonly #at: number

  constructor(table: SlotTable, at: number) {
    this.#table = table
    this.#at = at
  }

  get(): Value | undefined {
    return this.#table.get(this.#at) as Value | undefined
  }

  set(value: Value): void {
    this.#table.set(this.#at, value)
  }
}

/** Classifies request paths, and caches the result for each path. */
class KnownPaths {
  readonly #removed: RemovedSecrets
  readonly #paths = new LruMap<string, KnownPath>(PATHS_MAX)
  #last: KnownPath | null = null

  constructor(removed: RemovedSecrets) {
    this.#removed = removed
  }

  observe(call: CallRecord): KnownPath {
    const known = this.#find(call.path)
    if (!known.isSecret) {
      const removed = this.#removed.observe(call)
      if (removed !== null) this.#find(removed).isRemoved = true
    }
    return known
  }

  #find(path: string): KnownPath {
    if (this.#last?.path === path) return this.#last
    let known = this.#paths.get(path)
    if (known === undefined) {
      const isRemoved = this.#removed.has(path)
      known = { path, checks: checksOfPath(path), isSecret: isSecretPath({ path }), isRemoved }
      this.#paths.set(path, known)
    }
    this.#last = known
    return known
  }
}

class KnownSessions {
  readonly #sessions = new LruMap<string, KnownSession>(SESSIONS_MAX)
  /** The sessions that remember secrets, including those that `#sessions` has already evicted. */
  #withSecrets = new Set<KnownSession>()
  #secrets = 0

  find(name: string): KnownSession {
    let known = this.#sessions.get(name)
    if (known === undefined) {
      known = { slots: [], secrets: new Map() }
      this.#sessions.set(name, known)
    }
    return known
  }

  addSecret(session: KnownSession, path: KnownPath): Slots {
    if (this.#secrets >= KNOWN_SECRETS_MAX) this.forgetSecrets()
    const slots: Slots = []
    session.secrets.set(path, slots)
    this.#withSecrets.add(session)
    this.#secrets++
    return slots
  }

  forgetSecrets(): void {
    for (const { secrets } of this.#withSecrets) secrets.clear()
    this.#withSecrets = new Set()
    this.#secrets = 0
  }
}
