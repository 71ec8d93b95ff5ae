/**
 * A primary and a secondary cluster, each with an active node and a standby. Messages, flushes and lags take no time,
 * except where a test holds them back.
 */

import {
  clusterName,
  micros,
  nodeId,
  seconds,
  term,
  vaultRequest,
  type ClusterId,
  type ClusterName,
  type JsonObject,
  type Method,
  type Micros,
  type NodeId,
  type ServedReply,
  type ServerConfig,
  type VaultRequest,
  type WalIndex,
} from '@fourtwelve/protocol'
import {
  bootstrapCluster,
  bootstrapNode,
  bootstrapSecondary,
  committedState,
  renumberLog,
  step,
  type Effect,
  type NodeEvent,
  type NodeState,
  type OtherCluster,
} from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { BEGINS_AT, withConfig } from '../node-group.ts'
import { createTestCrypto } from '../test-crypto.ts'

const EAST: ClusterName = clusterName('east')
const WEST: ClusterName = clusterName('west')

export interface Ask extends Partial<Pick<VaultRequest, 'query' | 'isWebSocket' | 'wrapTtl'>> {
  readonly body?: JsonObject
  readonly token?: string | null
  readonly index?: readonly string[]
}

/** Steps until a test fails. */
const STEPS_MAX = 100_000

export class TwoClusters {
  readonly crypto = createTestCrypto()
  readonly rootToken: string
  readonly #nodes = new Map<NodeId, NodeState>()
  readonly #wakes = new Map<NodeId, Micros>()
  readonly notices: Extract<Effect, { readonly kind: 'notify' }>[] = []
  readonly #replies = new Map<number, ServedReply>()
  #queue: { readonly to: NodeId; readonly event: NodeEvent }[] = []
  /** What the primary has sent, and the lag between the clusters still hides. */
  #known: { readonly to: NodeId; readonly through: WalIndex } | null = null
  #isHeld = false
  #isCut = false
  #now = BEGINS_AT
  #nextRequest = 1

  constructor(given: readonly VaultRequest[] = [], config: ServerConfig = withConfig({})) {
    const clusters: readonly OtherCluster[] = [EAST, WEST].map((name) => ({
      name,
      nodes: [nodeId(0, name), nodeId(1, name)],
    }))
    const othersOf = (own: ClusterName): readonly OtherCluster[] => clusters.filter(({ name }) => name !== own)
    const optionsOf = (name: ClusterName) => ({
      cluster: `${name}-id` as ClusterId,
      clusterName: name,
      catalog: CATALOG,
      term: term(1),
      config,
      others: othersOf(name),
    })
    const east = bootstrapCluster(optionsOf(EAST), null, given, BEGINS_AT, this.crypto)
    const source = { primary: EAST, cluster: 'east-id' as ClusterId, entries: east.entries, secondary: WEST }
    const west = bootstrapSecondary(optionsOf(WEST), source, east.rootToken, BEGINS_AT, this.crypto)
    this.rootToken = east.rootToken
    for (const { name, nodes } of clusters) {
      const { entries } = name === EAST ? east : west
      for (const id of nodes) {
        const options = { ...optionsOf(name), id, nodes, active: nodeId(0, name) }
        this.#nodes.set(id, bootstrapNode(options, entries, BEGINS_AT, this.crypto))
        this.#queue.push({ to: id, event: { kind: 'continue' } })
      }
    }
    this.run()
  }

  node(id: string): NodeState {
    const node = this.#nodes.get(id as NodeId)
    if (node === undefined) throw new Error(`unknown node ${id}`)
    return node
  }

  /** Sends a request and returns its response; null if there is none yet. */
  ask(id: string, method: Method, path: string, ask: Ask = {}): ServedReply {
    const request = this.send(id, method, path, ask)
    const reply = this.reply(request)
    if (reply === null) throw new Error(`${id} does not respond to ${method} ${path}`)
    return reply
  }

  send(id: string, method: Method, path: string, ask: Ask = {}): number {
    const request = this.enqueue(id, method, path, ask)
    this.run()
    return request
  }

  /** As `send`, but the nodes do nothing before the next call. */
  enqueue(id: string, method: Method, path: string, { body, token = this.rootToken, ...rest }: Ask = {}): number {
    const request = this.#nextRequest++
    const options = { token, ...rest, ...(body === undefined ? {} : { body: { kind: 'json', value: body } as const }) }
    const event = { kind: 'request', id: request, request: vaultRequest(method, path, options) } as const
    this.#queue.push({ to: id as NodeId, event })
    return request
  }

  reply(request: number): ServedReply | null {
    return this.#replies.get(request) ?? null
  }

  /** The secondary gets what its primary writes, and does not apply it. */
  hold(): void {
    this.#isHeld = true
  }

  release(): void {
    this.#isHeld = false
    this.#releaseKnown()
    this.run()
  }

  /** Sends any other event to a node. */
  happen(id: string, event: NodeEvent): void {
    this.#queue.push({ to: id as NodeId, event })
    this.run()
  }

  /** Nothing passes between the clusters. */
  cut(): void {
    this.#isCut = true
  }

  heal(): void {
    this.#isCut = false
  }

  /** Restarts a cluster with a new log, as after a restore that keeps the epoch. */
  renumber(name: 'east' | 'west'): void {
    const own = name === 'east' ? EAST : WEST
    const { raft, store, config, others } = this.node(nodeId(0, own))
    const options = {
      cluster: `${name}-id` as ClusterId,
      clusterName: name,
      catalog: CATALOG,
      config,
      others,
      term: term(raft.term + 1),
    }
    const { values } = committedState(raft, store.entries())
    const entries = renumberLog(options, values, null, this.#now, this.crypto)
    const nodes = [nodeId(0, own), nodeId(1, own)]
    for (const id of nodes) {
      const state = bootstrapNode({ ...options, id, nodes, active: nodeId(0, own) }, entries, this.#now, this.crypto)
      this.#nodes.set(id, state)
      this.#wakes.delete(id)
      this.#queue.push({ to: id, event: { kind: 'continue' } })
    }
    this.run()
  }

  wait(time: Micros): void {
    const end = micros(this.#now + time)
    for (;;) {
      const [next] = [...this.#wakes].toSorted(([, a], [, b]) => a - b)
      if (next === undefined || next[1] > end) break
      const [id, at] = next
      this.#wakes.delete(id)
      this.#now = micros(Math.max(this.#now, at))
      this.#queue.push({ to: id, event: { kind: 'timer' } })
      this.run()
    }
    this.#now = end
  }

  run(): void {
    for (let steps = 0; this.#queue.length > 0; steps++) {
      if (steps > STEPS_MAX) throw new Error('the clusters never come to rest')
      const [first, ...rest] = this.#queue
      if (first === undefined) return
      this.#queue = rest
      for (const effect of step(this.node(first.to), first.event, this.#now, this.crypto))
        this.#perform(first.to, effect)
    }
  }

  #releaseKnown(): void {
    if (this.#known === null || this.#isHeld) return
    const { to, through } = this.#known
    this.#known = null
    this.#queue.push({ to, event: { kind: 'release-primary', through } })
  }

  #perform(id: NodeId, effect: Effect): void {
    const tell = (event: NodeEvent): void => void this.#queue.push({ to: id, event })
    switch (effect.kind) {
      case 'append':
        return tell({ kind: 'persisted', through: effect.entries.at(-1)?.index ?? this.node(id).raft.log.lastIndex })
      case 'install':
        return tell({ kind: 'persisted', through: effect.snapshot.index })
      case 'send': {
        const isInside = effect.to.split('/')[0] === id.split('/')[0]
        if (!isInside && this.#isCut) return
        return void this.#queue.push({ to: effect.to, event: { kind: 'message', from: id, message: effect.message } })
      }
      case 'commit-known':
        return tell({ kind: 'release', through: effect.through })
      case 'primary-log': {
        const last = effect.commits.at(-1)
        if (last !== undefined) this.#known = { to: id, through: last.through }
        return this.#releaseKnown()
      }
      case 'reply':
        return void this.#replies.set(effect.id, effect.response)
      case 'notify':
        return void this.notices.push(effect)
      case 'wake':
        return void this.#wakes.set(id, effect.at)
      case 'continue':
        return tell({ kind: 'continue' })
      default:
    }
  }
}

export const SECOND: Micros = seconds(1)
