/**
 * Tracks the faults that are currently in effect in a cluster.
 *
 * Invariant: a target has at most one fault of each kind, so a later fault replaces an earlier one. Killing or
 * restarting a node ends the faults of its process.
 */

import {
  clusterOf,
  isBehind,
  ONLY_CLUSTER,
  type ClusterName,
  type FaultRecord,
  type LinkId,
  type Micros,
  type NodeId,
  type ServedReply,
} from '@fourtwelve/protocol'
import { FAULT_NAMES, faultSpec, type FaultName } from './fault-catalog.ts'
import { faultTarget, hasNoEffect, type Fault, type FaultOf } from './fault.ts'

/** Maps a fault's name to the lasting fault that it begins or ends. Both `hold` and `release` map to `hold`. */
const LASTING: ReadonlyMap<FaultName, FaultName> = new Map(
  FAULT_NAMES.flatMap((name) => {
    const { endedBy } = faultSpec(name)
    return endedBy === null ? [] : [[endedBy, name] as const, [name, name] as const]
  }),
)

export class ActiveFaults {
  readonly #faults = new Map<string, Fault>()
  /** The cluster that starts again when a DR secondary is promoted, or a backup is restored. */
  readonly #first: ClusterName
  #hasBackup = false
  /** How many requests were rejected under each hold that counts them. */
  readonly #rejections = new WeakMap<Fault, number>()

  constructor(nodes: readonly NodeId[]) {
    this.#first = nodes[0] === undefined ? ONLY_CLUSTER : clusterOf(nodes[0])
  }

  get hasBackup(): boolean {
    return this.#hasBackup
  }

  add(fault: Fault): void {
    if (fault.kind === 'backup') this.#hasBackup = true
    if (fault.kind === 'promote' || (fault.kind === 'restore' && this.#hasBackup))
      this.#endOnNodes((node) => clusterOf(node) === this.#first)
    if (fault.kind === 'kill' || fault.kind === 'restart') this.#endOnNodes((node) => node === fault.node)
    const kind = LASTING.get(fault.kind)
    if (kind === undefined) return
    const key = keyOf(kind, faultTarget(fault))
    this.#faults.delete(key)
    this.#rejections.delete(fault)
    if (kind === fault.kind && !hasNoEffect(fault)) this.#faults.set(key, fault)
  }

  /**
   * Counts a node's 412 toward each hold that has a `rejections` limit and is on a link that the node replicates from.
   * Removes the holds that reach their limit, and returns their links.
   */
  countRejection(isFollowed: (link: LinkId) => boolean): readonly LinkId[] {
    return this.all().flatMap((fault) => {
      if (fault.kind !== 'hold' || fault.rejections === null || !isFollowed(fault.link)) return []
      const count = (this.#rejections.get(fault) ?? 0) + 1
      this.#rejections.set(fault, count)
      if (count < fault.rejections) return []
      this.remove(fault)
      return [fault.link]
    })
  }

  /** Removes a fault whose end `add` cannot recognize, such as a `lag` that was set back to the configured lag. */
  remove(fault: Fault): void {
    this.#faults.delete(keyOf(fault.kind, faultTarget(fault)))
  }

  /** Ends the faults that do not survive a restart of these nodes: `kill`, and the faults of a process. */
  #endOnNodes(isStarted: (node: NodeId) => boolean): void {
    for (const [key, fault] of this.#faults) {
      const isOfProcess = fault.kind === 'kill' || faultSpec(fault.kind).target === 'process'
      if (isOfProcess && 'node' in fault && isStarted(fault.node)) this.#faults.delete(key)
    }
  }

  get<N extends FaultName>(kind: N, target: NodeId | LinkId): FaultOf<N> | undefined {
    // The cast is safe because the key contains the kind.
    return this.#faults.get(keyOf(kind, target)) as FaultOf<N> | undefined
  }

  /** Returns whether this very fault object is still in effect. */
  has(fault: Fault): boolean {
    return this.#faults.get(keyOf(fault.kind, faultTarget(fault))) === fault
  }

  /** Returns whether `fault` would end an active fault of another kind, as `release` ends `hold`. */
  isEndedBy(fault: Fault): boolean {
    const kind = LASTING.get(fault.kind)
    return kind !== undefined && kind !== fault.kind && this.#faults.has(keyOf(kind, faultTarget(fault)))
  }

  /** Returns the active faults in the order in which they began. */
  all(): readonly Fault[] {
    return [...this.#faults.values()]
  }
}

/**
 * Returns whether the node rejected the request because of its own lag, instead of relaying another node's rejection.
 */
export const isOwnRejection = ({ reply, served }: ServedReply): boolean =>
  isBehind(reply) && served.servedBy === served.node

/** Creates the history record for a hold that ends because it has reached its `rejections` limit. */
export const releaseRecord = (t: Micros, link: LinkId): FaultRecord => ({
  kind: 'fault',
  t,
  fault: 'release',
  target: link,
  note: 'after its last rejection',
})

/** A cut has the same key for `n0->n1` and `n1->n0`, because `heal` restores both directions. */
const keyOf = (kind: FaultName, target: string): string =>
  `${kind} ${kind === 'cut' ? target.split('->').toSorted().join(' ') : target}`
