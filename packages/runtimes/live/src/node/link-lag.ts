/**
 * The replication lag of a link to this node or its cluster: an apply gate, and the timer for what is due next.
 */

import { createLinkGate, type ActiveFaults, type ApplyGate, type LinkGate } from '@fourtwelve/runtime-contract'
import { micros, type ClusterName, type LinkId, type Micros, type NodeId, type WalIndex } from '@fourtwelve/protocol'
import type { NodeSetup } from '../setup/node-setup.ts'
import { readLagStart, timerMs, type Clock } from '../machine/wall-clock.ts'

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

export interface LinkLagOptions extends Pick<NodeSetup, 'lag' | 'seed' | 'sharedClock'> {
  /** The end of the link: this node, or its cluster. */
  readonly to: NodeId | ClusterName
  readonly faults: ActiveFaults
  readonly clock: Clock
  /** Is called when all entries up to `through` may be applied, possibly more than once with the same index. */
  readonly due: (through: WalIndex) => void
}

export function createLinkLag({ to, lag, faults, seed, sharedClock, due, ...options }: LinkLagOptions): LinkLag {
  let startedAt = readLagStart(sharedClock)
  let gate: LinkGate | null = null
  let link: LinkId | null = null
  let timer: NodeJS.Timeout | null = null

  /** Returns the time since the lag started. When it starts again, the node catches up, as in a new simulation. */
  function clock(): Micros {
    const start = readLagStart(sharedClock)
    if (start !== startedAt && link !== null) {
      gate?.catchUp()
      gate?.follow(link, gate.due(micros(0)), micros(0))
    }
    startedAt = start
    return micros(options.clock() - start)
  }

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
      link = `${from}->${to}`
      gate.follow(link, applied, clock())
      poll()
    },
    learn(through, commitTime) {
      const now = clock()
      gate?.learn(through, micros(commitTime - startedAt), now)
      poll()
    },
    appended() {
      gate?.appended(clock())
      poll()
    },
    changeGate(changed, change) {
      if (gate?.follows(changed) !== true) return
      change(gate, clock())
      poll()
    },
    follows: (other) => gate?.follows(other) === true,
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
