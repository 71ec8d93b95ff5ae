/**
 * The secondary: its active node copies the log of the primary into its own.
 *
 * It asks all nodes of the primary once a second, and the active one answers, so that replication resumes after a lost
 * message or a failover on either side. What arrives waits until the replication lag between the clusters has passed.
 *
 * Invariants:
 * - Entries are copied in order. The position is written with the last of them, so a node that has applied a position
 *   has everything up to it.
 * - At most ENTRIES_WAITING_MAX entries wait.
 */

import {
  clusterOf,
  micros,
  NO_INDEX,
  seconds,
  walIndex,
  type Micros,
  type NodeId,
  type StoredValue,
  type WalIndex,
} from '@fourtwelve/protocol'
import { isAtUncommittedLimit, type KeyChange } from '@fourtwelve/raft'
import type { ReplicationMessage } from '../messages/peer-message.ts'
import { primaryPosition, replicationRole, scopeOfChange, type PrimaryPosition } from '../records/replication-role.ts'
import { createPrimaryFeed, type Received, type Values } from '../state/feeds.ts'
import { isActiveAndNormal } from '../state/node-condition.ts'
import type { NodeState } from '../state/node-state.ts'
import { readRunningTime, writeCopy, type Turn } from '../state/turn.ts'
import { PRIMARY_POSITION_KEY } from '../storage/keys.ts'
import { abandonCopies, continueCopied, failPrimaryCalls } from './after-primary.ts'

export const ASK_INTERVAL: Micros = seconds(1)
/** After this long without an answer, a secondary assumes that the primary has no active node. */
const SILENT_MAX: Micros = seconds(4)
/**
 * The maximum number of the primary's entries that wait to be copied, including those that are not replicated to this
 * cluster.
 */
const ENTRIES_WAITING_MAX = 16_384
/** The maximum number of copied keys in one log entry, so that the entry is small enough to send to the standbys. */
export const KEYS_PER_ENTRY = 512

/** The nodes of the primary that this node copies from; none if it copies nothing. */
function primaryNodes(node: NodeState): readonly NodeId[] {
  const role = replicationRole(node)
  if (role?.mode !== 'secondary' || !isActiveAndNormal(node)) return []
  return node.others.find(({ name }) => name === role.primary)?.nodes ?? []
}

/** Assumes that the primary's first node is active, as it is when all clusters start together. */
export function expectPrimary(node: NodeState, now: Micros): void {
  const heardAt = micros(now - node.raft.postponedBy)
  node.primaryFeed = { ...createPrimaryFeed(), active: primaryNodes(node)[0] ?? null, heardAt }
}

/** When `askPrimaryIfDue` is due, in monotonic time; null for never. */
export const nextRequestToPrimary = (node: NodeState): Micros | null =>
  node.others.length > 0 && primaryNodes(node).length > 0 ? node.primaryFeed.askAt : null

export function askPrimaryIfDue(turn: Turn): void {
  const { node, monotonicNow } = turn
  const { primaryFeed: feed } = node
  if (node.others.length === 0 || monotonicNow < feed.askAt) return
  const nodes = primaryNodes(node)
  if (nodes.length === 0) return
  if (feed.active !== null && readRunningTime(turn) - feed.heardAt > SILENT_MAX) losePrimary(turn)
  ask(turn, nodes)
}

function ask({ node, monotonicNow, effects }: Turn, nodes: readonly NodeId[]): void {
  const { primaryFeed: feed } = node
  feed.askAt = micros(monotonicNow + ASK_INTERVAL)
  const { log, index: received } = feed.received ?? primaryPosition(node) ?? { log: '', index: NO_INDEX }
  // Count from the first waiting entry, because the stored position may refer to an earlier log.
  const [first] = feed.waiting
  const room = ENTRIES_WAITING_MAX - (first === undefined ? 0 : received - first.index + 1)
  for (const to of nodes) effects.push({ kind: 'send', to, message: { kind: 'wal-request', log, received, room } })
}

function losePrimary(turn: Turn): void {
  turn.node.primaryFeed.active = null
  failPrimaryCalls(turn)
}

/** Polls the primary at once after a reconnection, so that writes do not keep failing until the next poll. */
export function connectedToPrimary({ node }: Turn, peer: NodeId): void {
  if (clusterOf(peer) !== clusterOf(node.id)) node.primaryFeed.askAt = micros(0)
}

export function disconnectedFromPrimary(turn: Turn, peer: NodeId): void {
  if (turn.node.primaryFeed.active === peer) losePrimary(turn)
}

/** Resets the replication from the primary when this node becomes active or stops being active. */
export function restartFeed(turn: Turn): void {
  if (turn.node.others.length === 0) return
  losePrimary(turn)
  abandonCopies(turn)
  turn.node.primaryFeed = createPrimaryFeed()
}

export function receiveWal(turn: Turn, from: NodeId, message: FromPrimary): void {
  const { node, effects } = turn
  const { primaryFeed: feed } = node
  if (!primaryNodes(node).includes(from)) return
  // The former active node may never answer, for example when it is paused.
  if (feed.active !== null && feed.active !== from) losePrimary(turn)
  feed.active = from
  feed.heardAt = readRunningTime(turn)
  const news = newsIn(node, message)
  const last = news.at(-1)
  if (last === undefined) return
  const before = message.kind === 'wal-snapshot' ? null : (feed.received ?? primaryPosition(node))
  const cluster = message.kind === 'wal-snapshot' ? message.cluster : before?.cluster
  if (cluster === undefined) throw new Error(`${node.id} has copied nothing of ${message.log} yet`)
  const startsAt = feed.received === null || before === null ? (before?.index ?? NO_INDEX) : null
  if (before === null) {
    // After a snapshot, the primary sends further entries only when it is asked.
    feed.askAt = micros(0)
    feed.waiting = []
    feed.released = NO_INDEX
  }
  feed.waiting = [...feed.waiting, ...news]
  feed.received = { cluster, log: message.log, index: last.index }
  const commits = news.map(({ index: through, at }) => ({ through, at }))
  effects.push({ kind: 'primary-log', from: clusterOf(from), startsAt, commits })
}

/**
 * Returns the new entries or snapshot in a message. Entries after a gap are dropped, and the next poll requests them
 * again.
 */
function newsIn(node: NodeState, message: FromPrimary): readonly Received[] {
  const { log } = message
  const before = node.primaryFeed.received ?? primaryPosition(node)
  if (message.kind === 'wal-snapshot') {
    const { index, at, values } = message
    return before?.log === log && before.index >= index ? [] : [{ kind: 'snapshot', index, at, values }]
  }
  if (before?.log !== log || message.after > before.index) return []
  return message.entries.filter(({ index }) => index > before.index).map((entry) => ({ kind: 'entry', ...entry }))
}

/** Copies the primary's entries up to `through`, because the lag between the clusters has passed for them. */
export function releaseFromPrimary(turn: Turn, through: WalIndex): void {
  const { primaryFeed: feed } = turn.node
  feed.released = walIndex(Math.max(feed.released, through))
  copyReleased(turn)
}

/**
 * Writes the primary's entries whose lag has passed to this cluster's log. Also call this when a commit makes room in
 * the log.
 */
export function copyReleased(turn: Turn): void {
  const { node } = turn
  const { primaryFeed: feed } = node
  const count = feed.waiting.findLastIndex(({ index }) => index <= feed.released) + 1
  if (count === 0 || primaryNodes(node).length === 0 || isAtUncommittedLimit(node.raft)) return
  const due = feed.waiting.slice(0, count)
  feed.waiting = feed.waiting.slice(count)
  write(turn, due)
  continueCopied(turn)
}

function write(turn: Turn, due: readonly Received[]): void {
  const { node } = turn
  const { received } = node.primaryFeed
  const last = due.at(-1)
  if (last === undefined || received === null) return
  const changes = new Map<string, StoredValue | null>()
  for (const one of due) {
    if (one.kind === 'snapshot') for (const { key, value } of differences(node, one.values)) changes.set(key, value)
    else for (const { key, value } of one.changes) changes.set(key, value)
  }
  const all = Array.from(changes, ([key, value]): KeyChange => ({ key, value }))
  while (all.length > KEYS_PER_ENTRY) writeCopy(turn, all.splice(0, KEYS_PER_ENTRY))
  const position: PrimaryPosition = { cluster: received.cluster, log: received.log, index: last.index }
  writeCopy(turn, [...all, { key: PRIMARY_POSITION_KEY, value: position }])
}

/** Returns the changes that make this node's replicated data equal to a snapshot. */
function differences(node: NodeState, values: Values): readonly KeyChange[] {
  const wanted = new Map(values)
  const changes: KeyChange[] = []
  for (const [key, value] of node.store.entries())
    if (!wanted.has(key) && scopeOfChange(node, { key, value }) === 'replicated') changes.push({ key, value: null })
  for (const [key, value] of wanted) if (!isEqual(node.store.get(key), value)) changes.push({ key, value })
  return changes
}

/** Values with their fields in another order count as different, and are written again. */
const isEqual = (a: StoredValue | undefined, b: StoredValue): boolean =>
  a === b || (a !== undefined && JSON.stringify(a) === JSON.stringify(b))

type FromPrimary = Extract<ReplicationMessage, { readonly kind: 'wal' | 'wal-snapshot' }>
