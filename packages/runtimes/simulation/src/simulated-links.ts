/**
 * Simulates the links between all nodes. Each direction has three independent lanes: log, calls and leadership.
 *
 * A link is up while both nodes run and it is not cut. Both ends are notified of changes, except that a one-way cut
 * goes unnoticed until it is healed. Both ends then reconnect, because they have lost messages.
 */

import { linkId, nodeLinkEnds, type LinkId, type Micros, type NodeId } from '@fourtwelve/protocol'
import { laneOf, type PeerMessage } from '@fourtwelve/vault-node'
import { messageDetail } from './fingerprint.ts'
import type { PeerLink } from './peer-link.ts'

type Lane = ReturnType<typeof laneOf>
type Lanes = Readonly<Record<Lane, PeerLink>>

export interface LinkDeps {
  readonly nodes: readonly NodeId[]
  readonly lane: (from: NodeId, to: NodeId, lane: Lane) => PeerLink
  readonly runs: (node: NodeId) => boolean
  readonly receive: (to: NodeId, from: NodeId, message: PeerMessage) => void
  /** Notifies the node `end` that its link to `other` has gone up or down. */
  readonly onChange: (end: NodeId, other: NodeId, isUp: boolean) => void
  /** Notifies `node` that one of its forwarded requests or RPCs has failed. */
  readonly loseCall: (node: NodeId, call: number) => void
  /** The fault that affects forwarding from this node. */
  readonly forwarding: (node: NodeId) => { readonly delay: Micros; readonly fails: boolean }
}

export interface SimulatedLinks {
  send(from: NodeId, to: NodeId, message: PeerMessage): void
  cut(link: LinkId, oneWay: boolean): void
  heal(link: LinkId): void
  /** Updates the links of a node after it was killed or restarted. */
  refresh(node: NodeId): void
  /** Loses all messages and heals all cuts between these nodes, without notifications. */
  reset(members: readonly NodeId[]): void
}

const LANES: readonly Lane[] = ['log', 'calls', 'leadership']

export function createSimulatedLinks(deps: LinkDeps): SimulatedLinks {
  const { nodes, runs } = deps
  const lanes = new Map<LinkId, Lanes>()
  /**
   * Indexes the lanes by sender and receiver, because building and hashing a link's name costs more than sending a
   * message.
   */
  const lanesFrom = new Map<NodeId, ReadonlyMap<NodeId, Lanes>>()
  for (const from of nodes) {
    const lanesTo = new Map<NodeId, Lanes>()
    for (const to of nodes) {
      if (from === to) continue
      const [log, calls, leadership] = LANES.map((lane) => deps.lane(from, to, lane))
      if (log !== undefined && calls !== undefined && leadership !== undefined)
        lanesTo.set(to, { log, calls, leadership })
    }
    lanesFrom.set(from, lanesTo)
    for (const [to, ofLink] of lanesTo) lanes.set(linkId(from, to), ofLink)
  }
  /** The links that are cut in both directions. Each is stored under both names, such as `n0->n1` and `n1->n0`. */
  const cuts = new Set<LinkId>()
  const oneWayCuts = new Set<LinkId>()
  /** The links that were last reported to their nodes as down. */
  const down = new Set<LinkId>()

  const forLanes = (link: LinkId, apply: (lane: PeerLink) => void): void => {
    const ofLink = lanes.get(link)
    if (ofLink !== undefined) for (const lane of LANES) apply(ofLink[lane])
  }

  const update = (a: NodeId, b: NodeId): void => {
    const [there, back] = [linkId(a, b), linkId(b, a)]
    const isUp = runs(a) && runs(b) && !cuts.has(there)
    for (const way of [there, back]) {
      if (isUp && !oneWayCuts.has(way)) forLanes(way, (lane) => lane.heal())
      else forLanes(way, (lane) => lane.cut())
    }
    if (isUp === !down.has(there)) return
    for (const way of [there, back]) {
      if (isUp) down.delete(way)
      else down.add(way)
    }
    notify(a, b, isUp)
  }

  const notify = (a: NodeId, b: NodeId, isUp: boolean): void => {
    // Node `a`, which for a cut is usually the active node, is notified first when the link goes down, and last when it
    // comes up.
    const ends = [
      [a, b],
      [b, a],
    ] as const
    for (const [end, other] of isUp ? ends.toReversed() : ends) if (runs(end)) deps.onChange(end, other, isUp)
  }

  return {
    send(from, to, message) {
      const isCall = message.kind === 'forward' || message.kind === 'handle' || message.kind === 'call'
      const { delay, fails } = isCall ? deps.forwarding(from) : NO_FAULT
      if (isCall && fails) return deps.loseCall(from, message.call)
      const lane = lanesFrom.get(from)?.get(to)?.[laneOf(message)]
      lane?.send(messageDetail(message), () => deps.receive(to, from, message), delay)
    },
    cut(link, oneWay) {
      const [from, to] = nodeLinkEnds(link)
      if (oneWay) {
        oneWayCuts.add(link)
        return forLanes(link, (lane) => lane.cut())
      }
      for (const way of [link, linkId(to, from)]) cuts.add(way)
      update(from, to)
    },
    heal(link) {
      const [from, to] = nodeLinkEnds(link)
      const wasOneWay = [link, linkId(to, from)].some((way) => oneWayCuts.has(way))
      for (const way of [link, linkId(to, from)]) {
        cuts.delete(way)
        oneWayCuts.delete(way)
      }
      update(from, to)
      if (!wasOneWay || !runs(from) || !runs(to)) return
      for (const way of [link, linkId(to, from)])
        forLanes(way, (lane) => {
          lane.cut()
          lane.heal()
        })
      notify(from, to, false)
      notify(from, to, true)
    },
    refresh(node) {
      for (const other of nodes) if (other !== node) update(node, other)
    },
    reset(members) {
      for (const link of lanes.keys()) {
        if (!nodeLinkEnds(link).every((end) => members.includes(end))) continue
        for (const changed of [cuts, oneWayCuts, down]) changed.delete(link)
        forLanes(link, (lane) => {
          lane.cut()
          lane.heal()
        })
      }
    },
  }
}

const NO_FAULT = { delay: 0, fails: false } as const
