/**
 * The primary: its active node sends the log to the active node of each secondary.
 *
 * Invariants:
 * - Only what is committed is sent, in order, and nothing that stays in this cluster or is hidden from the secondary.
 * - A secondary that needs entries which are gone, or has copied another log, gets a snapshot.
 * - At most as many entries are on their way as the secondary has room for.
 */

import {
  clusterOf,
  micros,
  seconds,
  walIndex,
  type ClusterName,
  type Micros,
  type NodeId,
  type Term,
} from '@fourtwelve/protocol'
import { committedState, entriesBetween } from '@fourtwelve/raft'
import type { ReplicationMessage } from '../messages/peer-message.ts'
import { replicationRole } from '../records/replication-role.ts'
import type { Secondary } from '../state/feeds.ts'
import { isActiveAndNormal } from '../state/node-condition.ts'
import type { NodeState } from '../state/node-state.ts'
import { readRunningTime, type Turn } from '../state/turn.ts'
import { LOG_START_KEY } from '../storage/keys.ts'
import { changesFor, pathsFilterOf } from './paths-filter.ts'

/** The primary stops sending to a secondary that has not polled for this long. Secondaries poll once a second. */
const SILENT_MAX: Micros = seconds(5)

export const isConnected = ({ askedAt }: Secondary, turn: Turn): boolean =>
  readRunningTime(turn) - askedAt <= SILENT_MAX

/**
 * Identifies the log that a secondary copies. The name changes after a DR promotion, a restore or a change of the paths
 * filter. The secondary then starts from a snapshot, because its index means nothing in another log.
 */
export function logName(node: NodeState, secondary: ClusterName): string {
  const filter = pathsFilterOf(node, secondary)
  const hidden = filter === null ? '' : ` ${filter.mode} ${filter.paths.join(' ')}`
  const start = node.store.get<{ readonly term: Term }>(LOG_START_KEY)?.term ?? 0
  return `${node.cluster} ${start}${hidden}`
}

/** Returns whether a secondary follows the current log, and has been sent all of it that is committed. */
export const isShipped = (node: NodeState, id: NodeId, { log, sentIndex }: Secondary): boolean =>
  sentIndex === node.raft.log.committed && log === logName(node, clusterOf(id))

export function receiveWalRequest(turn: Turn, from: NodeId, { log, received, room }: MessageOf<'wal-request'>): void {
  const { node } = turn
  if (!isActiveAndNormal(node) || replicationRole(node)?.mode !== 'primary') return
  const limit = walIndex(received + room)
  const askedAt = readRunningTime(turn)
  const secondary: Secondary = { log, receivedIndex: received, sentIndex: received, limit, askedAt }
  for (const id of node.secondaries.keys()) if (clusterOf(id) === clusterOf(from)) node.secondaries.delete(id)
  node.secondaries.set(from, secondary)
  ship(turn, from, secondary, true)
}

/** Sends newly committed entries to the connected secondaries. */
export function shipLog(turn: Turn): void {
  for (const [to, secondary] of turn.node.secondaries)
    if (isConnected(secondary, turn)) ship(turn, to, secondary, false)
}

/**
 * Sends committed entries to a secondary. `answers` means that the secondary has polled, and gets a reply even if
 * nothing is new.
 */
function ship(turn: Turn, to: NodeId, secondary: Secondary, answers: boolean): void {
  const { node, monotonicNow, effects } = turn
  const { log: wal } = node.raft
  const name = clusterOf(to)
  const log = logName(node, name)
  const { sentIndex, limit } = secondary
  const through = walIndex(Math.min(wal.committed, limit))
  if (through <= sentIndex && secondary.log === log && !answers) return
  const isSameLog = secondary.log === log && sentIndex <= wal.lastIndex
  const entries = isSameLog ? entriesBetween(wal, sentIndex, walIndex(Math.max(through, sentIndex))) : null
  if (entries === null) {
    if (answers) sendSnapshot(turn, to, log)
    return
  }
  const isForIt = changesFor(node, name)
  secondary.sentIndex = walIndex(Math.max(through, sentIndex))
  const shipped = entries
    .map(({ index, time, changes }) => ({
      index,
      // The clock of a former active node may have been ahead, and the lag must not wait for it.
      at: micros(Math.min(time - node.clockSkew, monotonicNow)),
      // Check the scope in the entry too, because the store no longer knows whether a deleted mount was local.
      changes: changes.filter((change) => change.scope === 'replicated' && isForIt(change)),
    }))
    // The last entry is sent even without changes, so that the secondary's position advances.
    .filter(({ index, changes }) => changes.length > 0 || index === through)
  effects.push({ kind: 'send', to, message: { kind: 'wal', log, after: sentIndex, entries: shipped } })
}

/** A snapshot is sent only in reply to a poll, so that a slow secondary does not get one after every commit. */
function sendSnapshot(turn: Turn, to: NodeId, log: string): void {
  const { node, monotonicNow, effects } = turn
  const { index, values } = replicatedState(node, clusterOf(to))
  const message = { kind: 'wal-snapshot', cluster: node.cluster, log, index, at: monotonicNow, values } as const
  effects.push({ kind: 'send', to, message })
}

/** Everything that a secondary has when it has copied the log up to `index`. */
export function replicatedState(
  node: NodeState,
  secondary: ClusterName,
): Pick<MessageOf<'wal-snapshot'>, 'index' | 'values'> {
  const { index, values } = committedState(node.raft, node.store.entries())
  const isForIt = changesFor(node, secondary)
  return { index, values: values.filter(([key, value]) => isForIt({ key, value })) }
}

type MessageOf<K extends ReplicationMessage['kind']> = Extract<ReplicationMessage, { readonly kind: K }>
