/**
 * The replication lag of a link to this node or its cluster: an apply gate, and the timer for what is due next.
 */

import { createApplyGate, lagOfLink, linkSeed, type ActiveFaults, type ApplyGate } from '@fourtwelve/runtime-contract'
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
  /** Stops following the log until the next call of `follow`. */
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
  let followed: { readonly link: LinkId; readonly gate: ApplyGate } | null = null
  let applyDelay = 0
  /** The time last passed to the gate. It must not go back when `applyDelay` increases. */
  let gateTime = 0
  let timer: NodeJS.Timeout | null = null

  function createGate(link: LinkId, applied: WalIndex): ApplyGate {
    const created = createApplyGate(faults.get('lag', link)?.lag ?? lagOfLink(lag, link), linkSeed(seed, link), applied)
    if (faults.get('hold', link) !== undefined) created.hold()
    created.delay(faults.get('spike', link)?.add ?? micros(0))
    return created
  }

  function poll(): void {
    if (followed === null) return
    const { gate } = followed
    const now = clock()
    gateTime = Math.max(gateTime, now - applyDelay)
    due(gate.due(micros(gateTime)))
    const next = gate.next()
    if (timer !== null) clearTimeout(timer)
    timer = next === null ? null : setTimeout(poll, timerMs(micros(next + applyDelay - now)))
  }

  return {
    follow(from, applied) {
      const link: LinkId = `${from}->${to}`
      followed = { link, gate: createGate(link, applied) }
      poll()
    },
    learn(through, commitTime) {
      followed?.gate.learn(through, micros(commitTime - startedAt), clock())
      poll()
    },
    appended() {
      followed?.gate.appended(clock())
      poll()
    },
    changeGate(link, change) {
      if (followed?.link !== link) return
      change(followed.gate, clock())
      poll()
    },
    follows: (link) => followed?.link === link,
    findLag: () => micros((followed?.gate.findLag(micros(Math.max(0, clock()))) ?? 0) + applyDelay),
    slow(by) {
      applyDelay = by
      poll()
    },
    poll,
    stop() {
      followed = null
      if (timer !== null) clearTimeout(timer)
    },
  }
}
