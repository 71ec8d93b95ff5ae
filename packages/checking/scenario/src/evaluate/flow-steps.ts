/** Records what each request of a flow did in a run, so that nobody has to guess it from the request's path. */

import { clusterOf, getOrCreate, isBehind, type ClusterName, type NodeId } from '@fourtwelve/protocol'
import type { MissedLimit } from './check-reply.ts'
import type { Exchange } from './judge-read.ts'

/** Counts the attempts for which one node did each kind of work. */
export interface NodeWork {
  /** The node handled the attempt from start to end. */
  handled: number
  /** The node refused the attempt because it was behind, or redirected it. */
  refused: number
  /** The node handled the attempt up to its first write, which it left to an active node. */
  begun: number
  /** The node forwarded the attempt, or a part of it. */
  forwarded: number
  /** The node received the attempt, or a part of it, from another node. */
  received: number
  /** The node stored only the token or the lease, for a standby that did the rest. */
  stored: number
  /** The node committed a write, which each of its standbys has to apply. */
  committed: number
}

const NO_WORK: NodeWork = { handled: 0, refused: 0, begun: 0, forwarded: 0, received: 0, stored: 0, committed: 0 }
const REDIRECT = 307

export interface FlowStep {
  /**
   * The first successful attempt, or null if there was none. A later attempt that writes replaces one that did not, if
   * lag may be the reason, as when a standby has accepted a deletion without writing.
   */
  example: Exchange | null
  /** Holds the first attempt that did not succeed, such as one with an expected 404, or null if there was none. */
  rejection: Exchange | null
  /** The work of whichever node was active in each cluster. */
  readonly onActive: Map<ClusterName, NodeWork>
  /** The work of each node while it was a standby. */
  readonly onStandby: Map<NodeId, NodeWork>
  /** The number of attempts that were stale reads. */
  stale: number
  /** The number of stale reads that lacked a write which their job depends on. */
  missed: number
  /** The status of the first attempt that `missed` counts, or null if there was none. */
  missedStatus: number | null
  /** The number of responses with each status, without the refusals of a node that is behind. */
  readonly statuses: Map<number, number>
  /** The slowest live operation that missed its `within`, with the number of such operations, or null if none did. */
  missedLimit: (MissedLimit & { readonly times: number }) | null
}

function findWork<Key>(works: Map<Key, NodeWork>, key: Key): NodeWork {
  return getOrCreate(works, key, () => ({ ...NO_WORK }))
}

function recordWork(step: FlowStep, { reply, served }: Exchange): void {
  const { node, isActive = false, servedBy, forwarded, lastWritten } = served
  // The node that served a forwarded request was active, because requests are forwarded to no other node.
  const workOf = (one: NodeId): NodeWork =>
    isActive || one !== node ? findWork(step.onActive, clusterOf(one)) : findWork(step.onStandby, one)
  const active = findWork(step.onActive, clusterOf(servedBy))
  if (lastWritten > 0) active.committed += 1
  if (forwarded !== null) workOf(node).forwarded += 1
  if (forwarded === 'rpc' || forwarded === 'write') workOf(node).begun += 1
  if (forwarded === 'rpc' || servedBy !== node) active.received += 1
  if (forwarded === 'rpc') active.stored += 1
  else if (isBehind(reply) || reply.status === REDIRECT) workOf(servedBy).refused += 1
  else workOf(servedBy).handled += 1
}

export class FlowSteps {
  readonly #steps = new Map<string, FlowStep[]>()

  record(client: string, position: number, exchange: Exchange): void {
    const step = this.find(client, position)
    const { status } = exchange.reply
    const isFirstWrite = step.missed > 0 && exchange.served.lastWritten > 0 && step.example?.served.lastWritten === 0
    if (status >= 300) step.rejection ??= exchange
    else if (step.example === null || isFirstWrite) step.example = exchange
    if (!isBehind(exchange.reply)) step.statuses.set(status, (step.statuses.get(status) ?? 0) + 1)
    recordWork(step, exchange)
  }

  recordStale(client: string, position: number, status: number, isMissed: boolean): void {
    const step = this.find(client, position)
    step.stale += 1
    if (!isMissed) return
    step.missed += 1
    step.missedStatus ??= status
  }

  recordMissedLimit(client: string, position: number, missed: MissedLimit): void {
    const step = this.find(client, position)
    const known = step.missedLimit ?? { ...missed, times: 0 }
    step.missedLimit = { ...(missed.took > known.took ? missed : known), times: known.times + 1 }
  }

  find(client: string, position: number): FlowStep {
    const steps = getOrCreate(this.#steps, client, () => [])
    return (steps[position] ??= {
      example: null,
      rejection: null,
      onActive: new Map(),
      onStandby: new Map(),
      stale: 0,
      missed: 0,
      missedStatus: null,
      statuses: new Map(),
      missedLimit: null,
    })
  }
}
