/**
 * An active node and its standbys, driven step by step: a test decides when messages arrive, disks flush and lags pass,
 * so it can look at any state between two steps.
 *
 * A `RaftChecker` watches all effects. Messages of one lane arrive in order. There are no elections unless the test
 * sets `election_timeout`.
 */

import {
  DEFAULT_SERVER_CONFIG,
  micros,
  milliseconds,
  MICROS_PER_SECOND,
  nodeId,
  seconds,
  term,
  vaultRequest,
  walIndex,
  type ClusterId,
  type CryptoPort,
  type JsonObject,
  type Method,
  type Micros,
  type NodeId,
  type ReplicationStanza,
  type ServedReply,
  type ServerConfig,
  type Switches,
  type VaultRequest,
  type WalIndex,
} from '@fourtwelve/protocol'
import {
  committedState,
  bootstrapCluster,
  bootstrapNode,
  laneOf,
  recoverNode,
  step,
  type Effect,
  type NodeEvent,
  type NodeOptions,
  type NodeState,
  type PeerMessage,
} from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { RaftChecker } from '../../raft/test/raft-checker.ts'
import { createTestCrypto } from './test-crypto.ts'
import { TestDisk } from './test-disk.ts'

export const BEGINS_AT: Micros = micros(1_767_225_600 * MICROS_PER_SECOND)
/** Rounds of messages and flushes, or of timers at one time, before a test fails. */
const ROUNDS_MAX = 10_000
/** Longer than any test. */
const CALM: Micros = seconds(1_000_000)
/** `live` delivers messages after each of these. */
const LIVE_SLICE: Micros = milliseconds(100)
/** `elect` fails after this. */
const ELECTED_WITHIN: Micros = seconds(120)

export interface Applied {
  readonly node: NodeId
  readonly from: WalIndex
  readonly through: WalIndex
  readonly chain: number
}

export interface GroupOptions {
  readonly standbys?: number
  readonly config?: ServerConfig
  /** Served before the nodes start, by default with the root token. */
  readonly given?: readonly VaultRequest[]
}

/** Vault's defaults with these changes, and no elections. A failover is quick, so that it needs no time to pass. */
export const withConfig = (
  switches: Partial<Switches>,
  replication: Partial<ReplicationStanza> = {},
  rest: Partial<ServerConfig> = {},
): ServerConfig => ({
  ...DEFAULT_SERVER_CONFIG,
  election_timeout: CALM,
  ...rest,
  switches: { ...DEFAULT_SERVER_CONFIG.switches, failover: 'quick', ...switches },
  replication: { ...DEFAULT_SERVER_CONFIG.replication, ...replication },
})

export const post = (path: string, value: JsonObject): VaultRequest =>
  vaultRequest('POST', path, { body: { kind: 'json', value } })

interface Member {
  state: NodeState
  readonly disk: TestDisk
  /** In real time, whatever the node's clock. */
  wakeAt: Micros | null
  mustContinue: boolean
  /** The last announced commit, whose replication lag may not have passed. */
  known: WalIndex
  isDead: boolean
  /** How far its clock is ahead. */
  skew: Micros
}

export class NodeGroup {
  readonly crypto: CryptoPort = createTestCrypto()
  readonly rootToken: string
  /** Every node starts with the log up to here. */
  readonly founded: WalIndex
  readonly given: readonly ServedReply[]
  readonly ids: readonly NodeId[]
  /** The lines of the audit logs of all nodes, in order. */
  readonly auditLines: string[] = []
  /** What all nodes have sent to their subscribers, in order. */
  readonly notices: Extract<Effect, { readonly kind: 'notify' }>[] = []
  /** Everything that was applied, in order. */
  readonly applied: Applied[] = []
  /** The commits that the active node announced, in order. */
  readonly committed: WalIndex[] = []
  /** The indexes of the responding node when it sent each response. */
  readonly leftAt = new Map<number, { readonly localIndex: WalIndex; readonly committed: WalIndex }>()
  /** The nodes that became active, in order. */
  readonly leads: NodeId[] = []
  /** What all nodes together have sent to each other and written to their disks. */
  readonly work = { messages: 0, diskWrites: 0 }
  readonly #checker: RaftChecker
  readonly #options: Omit<NodeOptions, 'id'>
  readonly #members = new Map<NodeId, Member>()
  readonly #wires = new Map<string, PeerMessage[]>()
  readonly #cuts = new Set<string>()
  readonly #responses = new Map<number, ServedReply | null>()
  /** Requests without a response, and the node of each. */
  readonly #pendingOn = new Map<number, number>()
  #now: Micros = BEGINS_AT
  #requests = 0

  constructor({ standbys = 1, config = withConfig({}), given = [] }: GroupOptions = {}) {
    const { crypto } = this
    this.ids = Array.from({ length: standbys + 1 }, (_, ordinal) => nodeId(ordinal))
    const active = nodeId(0)
    const founding = {
      cluster: 'test-cluster' as ClusterId,
      clusterName: 'test',
      catalog: CATALOG,
      term: term(1),
      config,
    }
    this.#options = { ...founding, nodes: this.ids, active }
    const founded = bootstrapCluster(founding, null, given, BEGINS_AT, crypto)
    this.rootToken = founded.rootToken
    this.given = founded.replies
    this.founded = founded.entries.at(-1)?.index ?? walIndex(0)
    for (const id of this.ids) {
      const state = bootstrapNode({ ...founding, id, nodes: this.ids, active }, founded.entries, BEGINS_AT, crypto)
      const fresh = {
        wakeAt: null,
        mustContinue: false,
        known: state.raft.log.lastIndex,
        isDead: false,
        skew: micros(0),
      }
      this.#members.set(id, { state, disk: new TestDisk(committedState(state.raft, state.store.entries())), ...fresh })
    }
    this.#checker = new RaftChecker(this.founded, this.node(0).raft.log.chain, founding.term, this.ids, active)
    // They request their timers, and the active node announces itself.
    for (const ordinal of this.ids.keys()) this.happen(ordinal, { kind: 'timer' })
    this.settle()
  }

  get now(): Micros {
    return this.#now
  }

  /** Throws if there is none. If there are two, the one that was elected later. */
  get active(): NodeState {
    const ordinal = this.activeOrdinal
    if (ordinal === null) throw new Error('no node is active')
    return this.node(ordinal)
  }

  get activeOrdinal(): number | null {
    const { leader } = this.#checker
    return leader === null ? null : this.ids.indexOf(leader)
  }

  /** The highest index that any node has committed. */
  get committedThrough(): number {
    return this.#checker.committedThrough
  }

  node(ordinal: number): NodeState {
    return this.#member(nodeId(ordinal)).state
  }

  disk(ordinal: number): TestDisk {
    return this.#member(nodeId(ordinal)).disk
  }

  /** The digest of the whole log up to a committed index. Throws if the index is not committed. */
  chainAt(index: WalIndex): number {
    return this.#checker.chainAt(index)
  }

  /** The entries that a node has appended and not yet persisted, up to `through`. */
  unflushed(ordinal: number): WalIndex {
    return this.disk(ordinal).appended
  }

  isCut(a: number, b: number): boolean {
    return this.#cuts.has(`${a} ${b}`)
  }

  // ---- clients

  /** Sends a request, and returns its id for `responseTo`. */
  begin(ordinal: number, request: VaultRequest): number {
    const id = ++this.#requests
    if (this.isDead(ordinal)) throw new Error(`n${ordinal} is stopped and accepts no request`)
    this.#responses.set(id, null)
    this.#pendingOn.set(id, ordinal)
    this.#checker.requested(id, nodeId(ordinal))
    this.happen(ordinal, { kind: 'request', id, request })
    return id
  }

  /** Null if there is no response yet. */
  responseTo(id: number): ServedReply | null {
    return this.#responses.get(id) ?? null
  }

  /** Sends a request, and delivers and flushes until there is a response. No lag and no time passes. */
  send(ordinal: number, request: VaultRequest): ServedReply {
    const id = this.begin(ordinal, request)
    this.settle()
    const response = this.responseTo(id)
    if (response === null)
      throw new Error(`${request.method} ${request.path} has no response yet: it waits for something`)
    return response
  }

  /** A request, by default with the root token; null for none. */
  ask(
    ordinal: number,
    method: Method,
    path: string,
    given: Partial<VaultRequest> & { readonly json?: JsonObject } = {},
  ): ServedReply {
    return this.send(ordinal, this.request(method, path, given))
  }

  request(
    method: Method,
    path: string,
    given: Partial<VaultRequest> & { readonly json?: JsonObject } = {},
  ): VaultRequest {
    const { json, ...rest } = given
    const body = json === undefined ? {} : { body: { kind: 'json', value: json } as const }
    return vaultRequest(method, path, { token: this.rootToken, ...body, ...rest })
  }

  // ---- disks, links, lag, time

  /** Persists what a node has appended, up to `through`. */
  flush(ordinal: number, through: WalIndex = this.unflushed(ordinal)): void {
    const durable = this.disk(ordinal).flush(through)
    if (durable !== null) this.happen(ordinal, { kind: 'persisted', through: durable })
  }

  /** Writes a checkpoint of the committed state, if all of it is persisted. */
  checkpoint(ordinal: number): void {
    const { state, disk, isDead } = this.#member(nodeId(ordinal))
    if (!isDead && state.raft.log.pendingSnapshot === null)
      disk.checkpoint(committedState(state.raft, state.store.entries()))
  }

  /** Crashes a node. Its links break, and requests that wait for it fail. */
  kill(ordinal: number): void {
    const id = nodeId(ordinal)
    const member = this.#member(id)
    if (member.isDead) return
    Object.assign(member, { isDead: true, wakeAt: null, mustContinue: false })
    this.#checker.stopped(id)
    for (const [request, on] of this.#pendingOn) if (on === ordinal) this.#pendingOn.delete(request)
    for (let other = 0; other < this.ids.length; other++) {
      if (other === ordinal) continue
      this.#breakLink(ordinal, other)
      this.happen(other, { kind: 'disconnected', peer: id })
    }
  }

  isDead(ordinal: number): boolean {
    return this.#member(nodeId(ordinal)).isDead
  }

  /**
   * Restarts a node from its disk, and crashes it before if it runs. Its links are broken until they are healed.
   * It has not persisted its last `forgotten` commits. Its clock is correct again.
   */
  restart(ordinal: number, forgotten: number = 0): void {
    this.kill(ordinal)
    // A restart takes time.
    this.pass(milliseconds(1))
    const id = nodeId(ordinal)
    const member = this.#member(id)
    const { committed, matched, persisted } = member.state.raft.log
    const recovered = member.disk.lose(walIndex(Math.min(committed, matched, persisted) - forgotten))
    member.state = recoverNode({ ...this.#options, id }, recovered, this.#now, this.crypto)
    const { applied, chain } = member.state.raft.log
    Object.assign(member, { isDead: false, known: applied, skew: micros(0) })
    this.#checker.recovered(id, recovered.index, [...recovered.entries], applied, chain)
    this.applied.push({ node: id, from: applied, through: applied, chain })
    this.happen(ordinal, { kind: 'timer' })
  }

  /** Sets how far a node's clock is ahead from now on. */
  setClock(ordinal: number, skew: Micros): void {
    this.#member(nodeId(ordinal)).skew = skew
    this.happen(ordinal, { kind: 'clock', skew })
  }

  /** Whether a request can still get a response: not if its node was restarted. */
  isAwaited(request: number): boolean {
    return this.#pendingOn.has(request)
  }

  /** Messages in transit, without heartbeats and their responses. */
  underWay(from: number, to: number): readonly PeerMessage[] {
    return this.#wire(from, to).filter(({ kind }) => kind !== 'heartbeat' && kind !== 'heartbeat-response')
  }

  /**
   * Delivers the next messages of a link, by default all in transit. Returns their number. A node that does not
   * know of the link yet receives nothing.
   */
  deliver(from: number, to: number, count: number = this.#wire(from, to).length): number {
    return this.#arrive(from, to, this.#wire(from, to).splice(0, count))
  }

  /** Delivers the next messages of one lane. Messages on other lanes may arrive later. */
  deliverLane(from: number, to: number, lane: ReturnType<typeof laneOf>, count: number): number {
    const wire = this.#wire(from, to)
    const messages = wire.filter((message) => laneOf(message) === lane).slice(0, count)
    for (const message of messages) wire.splice(wire.indexOf(message), 1)
    return this.#arrive(from, to, messages)
  }

  #arrive(from: number, to: number, messages: readonly PeerMessage[]): number {
    for (const message of messages) {
      if (!this.#cuts.has(`${to} ${from}`)) this.happen(to, { kind: 'message', from: nodeId(from), message })
    }
    return messages.length
  }

  /** The replication lag passes for everything up to `through`, or for all commits that the standby knows. */
  apply(ordinal: number, through?: WalIndex): void {
    this.happen(ordinal, { kind: 'release', through: through ?? this.#member(nodeId(ordinal)).known })
  }

  cut(a: number, b: number): void {
    this.#breakLink(a, b)
    this.happen(a, { kind: 'disconnected', peer: nodeId(b) })
    this.happen(b, { kind: 'disconnected', peer: nodeId(a) })
  }

  heal(a: number, b: number): void {
    if (this.isDead(a) || this.isDead(b)) throw new Error(`n${a} or n${b} is stopped: restart it first`)
    this.#cuts.delete(`${a} ${b}`)
    this.#cuts.delete(`${b} ${a}`)
    this.healEnd(a, b)
    this.healEnd(b, a)
  }

  /** Reports to one end that the link is healed; the other end may not know yet. */
  healEnd(end: number, other: number): void {
    this.#cuts.delete(`${end} ${other}`)
    this.happen(end, { kind: 'connected', peer: nodeId(other) })
  }

  /** Flushes and delivers until nothing is in transit. No lag and no time passes. */
  settle(): void {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      let busy = false
      for (const [id, member] of this.#members) {
        const ordinal = this.ids.indexOf(id)
        if (member.mustContinue) {
          member.mustContinue = false
          this.happen(ordinal, { kind: 'continue' })
          busy = true
        }
        if (member.isDead) continue
        if (member.disk.appended > member.state.raft.log.persisted) {
          this.flush(ordinal)
          busy = true
        }
        for (let to = 0; to < this.ids.length; to++) if (to !== ordinal && this.deliver(ordinal, to) > 0) busy = true
      }
      if (!busy) return
    }
    throw new Error(`the cluster is not quiet after ${ROUNDS_MAX} rounds: messages cause each other without end`)
  }

  /** Settles, and applies all commits that the standbys know. */
  catchUp(): void {
    this.settle()
    for (const ordinal of this.ids.keys()) this.apply(ordinal)
    this.settle()
  }

  /** Lets time pass while messages arrive and disks flush, with short lags. */
  live(time: Micros): void {
    for (let left: number = time; left > 0; left -= LIVE_SLICE) {
      this.pass(micros(Math.min(left, LIVE_SLICE)))
      this.catchUp()
    }
  }

  /** Lets time pass until there is an active node that has committed its whole log. Returns its number. */
  elect(): number {
    for (let waited = 0; waited < ELECTED_WITHIN; waited += LIVE_SLICE) {
      this.live(LIVE_SLICE)
      const { activeOrdinal } = this
      if (activeOrdinal !== null && this.active.raft.log.committed === this.active.raft.log.lastIndex)
        return activeOrdinal
    }
    throw new Error(`no node was elected within ${ELECTED_WITHIN} microseconds`)
  }

  /** Lets time pass, without delivering messages. Timers fire in order. */
  pass(time: Micros): void {
    const until = this.#now + time
    for (let rounds = 0; ; rounds++) {
      let next: Micros | null = null
      for (const { wakeAt } of this.#members.values()) {
        if (wakeAt !== null && wakeAt <= until && (next === null || wakeAt < next)) next = wakeAt
      }
      if (next === null) break
      // Only timers of the same time are counted.
      if (next > this.#now) rounds = 0
      else if (rounds > ROUNDS_MAX) throw new Error('a timer fires again and again at the same time')
      this.#now = micros(Math.max(this.#now, next))
      for (const [ordinal, id] of this.ids.entries()) {
        const member = this.#member(id)
        if (member.wakeAt === null || member.wakeAt > this.#now) continue
        member.wakeAt = null
        this.happen(ordinal, { kind: 'timer' })
      }
    }
    this.#now = micros(until)
  }

  /** Sends an event to a node, and performs its effects. Returns them. A crashed node has none. */
  happen(ordinal: number, event: NodeEvent): readonly Effect[] {
    const member = this.#member(nodeId(ordinal))
    if (member.isDead) return []
    const before = member.state.role
    const effects = step(member.state, event, this.#clock(member), this.crypto)
    const isStandby = before !== 'active' && !effects.some(({ kind }) => kind === 'lead')
    for (const effect of effects) this.#perform(ordinal, member, effect, isStandby)
    return effects
  }

  #clock({ skew }: Member): Micros {
    return micros(this.#now + skew)
  }

  #perform(ordinal: number, member: Member, effect: Effect, isStandby: boolean): void {
    const { disk, state } = member
    const { id } = state
    if (effect.kind === 'send') this.work.messages += 1
    if (['append', 'install', 'truncate', 'hard-state'].includes(effect.kind)) this.work.diskWrites += 1
    switch (effect.kind) {
      case 'reply': {
        if (this.#responses.get(effect.id) !== null)
          throw new Error(`request ${effect.id} has two responses, or was never sent`)
        this.#responses.set(effect.id, effect.response)
        this.#pendingOn.delete(effect.id)
        this.leftAt.set(effect.id, { localIndex: state.localIndex, committed: state.raft.log.committed })
        const { reply, served } = effect.response
        return this.#checker.responded(effect.id, reply.status, served)
      }
      case 'append':
        disk.append(effect.entries)
        return effect.origin === 'written'
          ? this.#checker.wrote(id, effect.entries)
          : this.#checker.received(id, effect.entries)
      case 'install':
        disk.install(effect.snapshot)
        return this.#checker.installed(id, effect.snapshot)
      case 'truncate':
        disk.truncate(effect.after)
        return this.#checker.truncated(id, effect.after)
      case 'hard-state':
        return disk.vote(effect.hardState)
      case 'lead':
        this.leads.push(id)
        return this.#checker.led(id, effect.term)
      case 'resign':
        member.known = walIndex(Math.min(member.known, effect.index))
        return this.#checker.resigned(id, effect.index, effect.chain)
      case 'send': {
        const to = this.ids.indexOf(effect.to)
        if (!this.#cuts.has(`${ordinal} ${to}`)) this.#wire(ordinal, to).push(effect.message)
        return
      }
      case 'committed':
        this.committed.push(effect.through)
        return this.#checker.committed(id, effect.through)
      case 'audit':
        return void this.auditLines.push(effect.line)
      case 'notify':
        return void this.notices.push(effect)
      case 'adopt':
      case 'follow':
      case 'primary-log':
        return
      case 'commit-known':
        member.known = walIndex(Math.max(member.known, effect.through))
        return
      case 'applied':
        this.applied.push({ node: id, from: effect.from, through: effect.through, chain: effect.chain })
        if (isStandby) this.#checker.applied(id, effect.through, effect.chain)
        return
      case 'wake':
        member.wakeAt = micros(effect.at - member.skew)
        return
      case 'continue':
        member.mustContinue = true
    }
  }

  #breakLink(a: number, b: number): void {
    this.#cuts.add(`${a} ${b}`).add(`${b} ${a}`)
    this.#wire(a, b).length = 0
    this.#wire(b, a).length = 0
  }

  #member(id: NodeId): Member {
    const member = this.#members.get(id)
    if (member === undefined) throw new Error(`unknown node ${id}`)
    return member
  }

  #wire(from: number, to: number): PeerMessage[] {
    const key = `${from} ${to}`
    let wire = this.#wires.get(key)
    if (wire === undefined) this.#wires.set(key, (wire = []))
    return wire
  }
}

/** The token in a response. Throws if there is none. */
export function tokenIn({ reply }: ServedReply): string {
  const auth = reply.body?.['auth']
  const token =
    typeof auth === 'object' && auth !== null && !Array.isArray(auth) ? (auth as JsonObject)['client_token'] : undefined
  if (typeof token !== 'string') throw new Error(`no token in ${JSON.stringify(reply)}`)
  return token
}

/** The errors of a response. */
export const errorsIn = ({ reply }: ServedReply): unknown => reply.body?.['errors']

/** The data of a response. */
export const dataIn = ({ reply }: ServedReply): JsonObject => {
  const data = reply.body?.['data']
  if (typeof data !== 'object' || data === null || Array.isArray(data))
    throw new Error(`no data in ${JSON.stringify(reply)}`)
  return data as JsonObject
}

/** Requests that create a user `ann` with password `pw` and these parameters. */
export const givenUser = (parameters: JsonObject = {}): readonly VaultRequest[] => [
  post('sys/auth/userpass', { type: 'userpass' }),
  post('auth/userpass/users/ann', { password: 'pw', ...parameters }),
]

export const login = (password = 'pw', given: Partial<VaultRequest> = {}): VaultRequest =>
  vaultRequest('POST', 'auth/userpass/login/ann', { body: { kind: 'json', value: { password } }, ...given })
