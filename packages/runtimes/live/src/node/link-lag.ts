/**
 * The replication lag of a link to this node or its cluster: an apply gate, and the timer for what is due next.
 */

import { createLinkGate, type ActiveFaults, type ApplyGate, type LinkGate } from '@fourtwelve/runtime-contract'
import { micros, type ClusterName, type LinkId, type Micros, type NodeId, type WalIndex } from '@fourtwelve/protocol'
import type { NodeSetup } from '../setup/node-setup.ts'
import { timerMs, type Clock } from '../machine/wall-clock.ts'

export interface LinkLag {
  /** Starts to follow the log of a new active node or of the primary cluster, after the index `applied`. */
  follow(from: NodeId | ClusterName, applied: WalIndex): void
  /** Records that all entries up to `through` were committed at `commitTime`. */
  learn(through: WalIndex, commitTime: Micros): void
  /** Notifies the gate that an append message has arrived. */
  appended(): void
  /** Calls `change` on the gate if `link` is the link that is currently followed. */
  changeGate(link: LinkId, change: (gate: ApplyGate, now: Micros) => void): void
  follows(link: LinkId): boolean
  /** Adds a delay to the lag of every entry. */
  slow(by: Micros): void
  /** Returns the current lag, including all delays. */
  findLag(): Micros
  /** Reports the entries that are due now, and sets the timer for the next. */
  poll(): void
  /** Forgets the entries that wait, and stops following the log until the next call of `follow`. */
  stop(): void
}

export interface LinkLagOptions extends Pick<NodeSetup, 'lag' | 'seed' | 'startedAt'> {
  /** The end of the link: this node, or its cluster. */
  readonly to: NodeId | ClusterName
  readonly faults: ActiveFaults
  readonly clock: Clock
  /** Is called when all entries up to `through` may be applied, possibly more than once with the same index. */
  readonly due: (through: WalIndex) => void
}

export function createLinkLag({ to, lag, faults, seed, startedAt, due, ...options }: LinkLagOptions): LinkLag {
  // The lag of a link depends on the time since the start.
  const clock = (): Micros => micros(options.clock() - startedAt)
  let gate: LinkGate | null = null
  let timer: NodeJS.Timeout | null = null

  function poll(): void {
    if (gate === null) return
    const now = clock()
    const through = gate.due(now)
    const next = gate.next()
    if (timer !== null) clearTimeout(timer)
    timer = next === null ? null : setTimeout(poll, timerMs(micros(next - now)))
    due(through)
  }

  return {
    follow(from, applied) {
      gate ??= createLinkGate(lag, seed, faults)
      gate.follow(`${from}->${to}`, applied, clock())
      poll()
    },
    learn(through, commitTime) {
      gate?.learn(through, micros(commitTime - startedAt), clock())
      poll()
    },
    appended() {
      gate?.appended(clock())
      poll()
    },
    changeGate(link, change) {
      if (gate?.follows(link) !== true) return
      change(gate, clock())
      poll()
    },
    follows: (link) => gate?.follows(link) === true,
    findLag: () => gate?.findLag(micros(Math.max(0, clock()))) ?? micros(0),
    slow(by) {
      gate?.slow(by)
      poll()
    },
    poll,
    stop() {
      gate = null
      if (timer !== null) clearTimeout(timer)
    },
  }
}
