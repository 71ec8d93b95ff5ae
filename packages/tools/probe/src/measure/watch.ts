/** What the probe knows about the cluster while it runs: roles, failovers, and the samples of each address. */

import {
  expectReads,
  type Cluster,
  type QuotaGuard,
  type Server,
  type Status,
  type Target,
} from '@fourtwelve/real-cluster'
import { createLagRecord, type LagRecord } from '../samples/lag-record.ts'
import { createTracker, type Tracker, type Write } from '../samples/tracker.ts'

/**
 * Behind a load balancer, this many responses in a row must show a write. One slow standby among four is then missed in
 * only 1 of 100 samples.
 */
const CONFIRMATIONS_SHARED = 16
/** In a failover, two nodes can claim to be active. The new one counts once the old one has stopped for this long. */
const HANDOVER_MS = 500
const FAILOVERS_LISTED_MAX = 100

/** `index` compares the positions in status paths. `write` writes a key, and reads it. */
export type Method = 'index' | 'write'

export interface Watched extends Target {
  readonly tracker: Tracker
  readonly record: LagRecord
  /** The role in the last status response, or null if there is none or the last request failed. */
  role: 'active' | 'standby' | null
  servesReads: boolean
  hasServedReads: boolean
  hasPosition: boolean
  activeAnswers: number
  standbyAnswers: number
  /** Reads that lacked a write that was complete before them. */
  staleReads: number
  /** Reads that showed a write that the standby did not have. */
  forwardedReads: number
  failures: number
  lastError: string | null
}

export interface Watch {
  readonly server: Server
  readonly method: Method
  readonly nodes: readonly Watched[]
  readonly quota: QuotaGuard
  /** The time between two polls of an address, at the highest rate. */
  readonly intervalMs: number
  readonly startedAt: number
  /** The last answer of the active node. */
  active: Status | null
  activeAddress: string | null
  /** Whether the active node's position and Raft's index have ever been equal, so that they count the same entries. */
  isPositionOfRaft: boolean
  /** This becomes false at the end of the probe, while the standbys get time to show the last writes. */
  isTakingWrites: boolean
  writes: number
  failedWrites: number
  lastWriteError: string | null
  failoverCount: number
  /** The times of the first `FAILOVERS_LISTED_MAX` failovers, in milliseconds since the start. */
  readonly failovers: number[]
}

export function createWatch(
  { server, targets }: Cluster,
  quota: QuotaGuard,
  method: Method,
  rate: number,
  startedAt: number,
): Watch {
  const intervalMs = 1000 / rate
  const nodes = targets.map((target): Watched => {
    const record = createLagRecord()
    const tracker = createTracker({
      confirmations: target.isShared ? CONFIRMATIONS_SHARED : 1,
      intervalMs,
      onSample: (sample) => record.add({ ...sample, at: sample.at - startedAt }),
    })
    const unknown = { role: null, servesReads: false, hasServedReads: false, hasPosition: false, lastError: null }
    return {
      ...target,
      tracker,
      record,
      ...unknown,
      activeAnswers: 0,
      standbyAnswers: 0,
      staleReads: 0,
      forwardedReads: 0,
      failures: 0,
    }
  })
  const counts = { writes: 0, failedWrites: 0, lastWriteError: null, failoverCount: 0, failovers: [] }
  return {
    server,
    method,
    nodes,
    quota,
    intervalMs,
    startedAt,
    active: null,
    activeAddress: null,
    isPositionOfRaft: false,
    isTakingWrites: true,
    ...counts,
  }
}

export const hasReader = ({ nodes }: Watch): boolean => nodes.some(({ hasServedReads }) => hasServedReads)

export function noteFailure(node: Watched, error: string): void {
  node.failures += 1
  node.lastError = error
}

function noteReads(node: Watched, servesReads: boolean): void {
  // One answer from behind a load balancer says nothing about the other nodes there.
  if (!servesReads && node.isShared) return
  node.servesReads = servesReads
  node.hasServedReads ||= servesReads
  if (!servesReads) node.tracker.reset()
}

export function noteStatus(watch: Watch, node: Watched, status: Status): void {
  node.role = status.isActive ? 'active' : 'standby'
  watch.activeAddress = status.activeAddress
  if (status.isActive) {
    node.activeAnswers += 1
    noteReads(node, false)
    return noteActive(watch, limitToCommitted(watch, status))
  }
  node.standbyAnswers += 1
  noteReads(node, expectReads(watch.server, status))
  if (watch.method === 'write' || !node.servesReads || status.position === null) return
  node.hasPosition = true
  node.tracker.observe(status.position, status)
}

/**
 * Caps the active node's position at its commit index if both count the same entries, because lag counts from the
 * commit.
 */
function limitToCommitted(watch: Watch, status: Status): Status {
  const { position, committed } = status
  if (position === null || committed === null) return status
  watch.isPositionOfRaft ||= position === committed
  return watch.isPositionOfRaft ? { ...status, position: Math.min(position, committed) } : status
}

function noteActive(watch: Watch, status: Status): void {
  const before = watch.active
  const isNewTerm = before?.term !== status.term
  if (before !== null && status.sentAt < (isNewTerm ? before.receivedAt + HANDOVER_MS : before.sentAt)) return
  watch.active = status
  if (before !== null && isNewTerm) noteFailover(watch, status.receivedAt)
  const { position, receivedAt: latest } = status
  if (watch.method === 'write' || !watch.isTakingWrites || position === null) return
  const known = isNewTerm ? null : (before?.position ?? null)
  if (before === null || known === null) {
    // The standbys must also reach the initial position, so that a stuck standby is found in an idle cluster.
    for (const { tracker } of watch.nodes) tracker.expect({ position, earliest: latest, latest, at: null })
  } else if (position > known) {
    // Of several new entries, the one in the middle was written nearest to the middle of the time.
    const middle = Math.floor((known + 1 + position + (watch.writes % 2)) / 2)
    noteWrite(watch, { position: middle, earliest: before.sentAt, latest, at: (before.sentAt + latest) / 2 })
  }
}

/** The new active node may lack the last entries of the old one, so no standby is expected to show them. */
function noteFailover(watch: Watch, time: number): void {
  watch.failoverCount += 1
  if (watch.failovers.length < FAILOVERS_LISTED_MAX) watch.failovers.push(time - watch.startedAt)
  for (const { tracker } of watch.nodes) tracker.reset()
}

export function noteWrite(watch: Watch, write: Write): void {
  watch.writes += 1
  for (const { tracker, servesReads } of watch.nodes) if (servesReads) tracker.expect(write)
}
