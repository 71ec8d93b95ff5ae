/**
 * Decides whether nodes are idle, and leaves out the routine of idle nodes, so that a simulation can skip idle time.
 *
 * Invariant: a skipped timer keeps its phase, so whatever is not skipped happens at the same time as without skipping.
 */

import { micros, walIndex, type Micros, type WalIndex } from '@fourtwelve/protocol'
import { entriesBetween, isSteady, type KeyChange } from '@fourtwelve/raft'
import { canaryInterval, ECHO_INTERVAL, nextEcho } from './peers/echo.ts'
import { replicationRole } from './records/replication-role.ts'
import { ASK_INTERVAL, nextRequestToPrimary } from './replication/follow-primary.ts'
import { isShipped } from './replication/ship-log.ts'
import type { NodeState } from './state/node-state.ts'
import { CANARY_KEY, PRIMARY_POSITION_KEY } from './storage/keys.ts'

/**
 * Returns whether the nodes of all clusters have applied all writes other than canaries, and have only their routine to
 * do until `nextWork`. No message, flush or request may be in progress. An idle node's clock shows its monotonic time.
 */
export const areIdle = (nodes: readonly NodeState[], now: Micros): boolean =>
  nodes.every((node) => isIdle(node, now) && (!isCopying(node) || isReplicationIdle(node, findPrimary(node, nodes))))

function isIdle(node: NodeState, now: Micros): boolean {
  const { raft, failover, events } = node
  if (node.condition !== 'normal' || node.clockSkew !== 0 || !isSteady(raft, now)) return false
  if (failover.transition !== null || failover.held.length > 0) return false
  if (node.revocations.length > 0 || events.subscriptions.size > 0) return false
  if (raft.role === 'leader') return node.role === 'active'
  // With Consul storage, a standby applies an entry before its index is released.
  return hasOnlyCanariesAfter(node, walIndex(Math.min(raft.log.released, raft.log.applied)))
}

const isCopying = (node: NodeState): boolean => nextRequestToPrimary(node) !== null

const findPrimary = ({ primaryFeed }: NodeState, nodes: readonly NodeState[]): NodeState | undefined =>
  nodes.find(({ id }) => id === primaryFeed.active)

/** Returns whether the primary answers a secondary's polls, and only canaries are left for the secondary to copy. */
function isReplicationIdle({ id, primaryFeed }: NodeState, primary: NodeState | undefined): boolean {
  const secondary = primary?.secondaries.get(id)
  if (primary === undefined || secondary === undefined || replicationRole(primary)?.mode !== 'primary') return false
  return (
    isShipped(primary, id, secondary) &&
    hasOnlyCanariesAfter(primary, secondary.receivedIndex) &&
    primaryFeed.waiting.every((each) => each.kind === 'entry' && each.changes.every(isCanary))
  )
}

const hasOnlyCanariesAfter = ({ raft: { log } }: NodeState, index: WalIndex): boolean =>
  entriesBetween(log, index, log.lastIndex)?.every(({ changes }) => changes.every(isCanary)) ?? false

/** A secondary stores its position in the primary's log together with each canary that it copies. */
const isCanary = ({ key }: KeyChange): boolean => key === CANARY_KEY || key === PRIMARY_POSITION_KEY

/**
 * Makes an idle standby skip its echoes, except for the last one that is due by `until`. Returns the time of its next
 * echo, or null if the node sends none.
 */
export function skipEchoes(node: NodeState, until: Micros): Micros | null {
  if (node.role === 'active' || nextEcho(node) === null) return null
  node.echo.dueAt = findLastDue(node.echo.dueAt, ECHO_INTERVAL, until)
  return node.echo.dueAt
}

export const writesCanaries = (node: NodeState): boolean => node.role === 'active' && nextEcho(node) !== null

/**
 * Makes an idle active node skip its canaries, except for the last one that is due by `until`. Returns whether it has
 * skipped any.
 */
export function skipCanaries(node: NodeState, until: Micros): boolean {
  if (!writesCanaries(node)) return false
  const next = node.echo.dueAt
  node.echo.dueAt = findLastDue(next, canaryInterval(node), until)
  return node.echo.dueAt > next
}

/**
 * Makes idle secondaries skip their polls of the primary, except for the last one that is due by `until`. The skipped
 * polls count as answered, so that neither cluster takes the other for silent.
 */
export function skipPolls(nodes: readonly NodeState[], until: Micros): void {
  for (const node of nodes.filter(isCopying)) {
    const { id, primaryFeed: feed } = node
    const askAt = findLastDue(feed.askAt, ASK_INTERVAL, until)
    const secondaries = findPrimary(node, nodes)?.secondaries
    const secondary = secondaries?.get(id)
    if (askAt === feed.askAt || secondary === undefined) continue
    feed.askAt = askAt
    feed.heardAt = micros(askAt - ASK_INTERVAL)
    secondaries?.set(id, { ...secondary, askedAt: feed.heardAt })
  }
}

/** Returns the last time up to `until` at which a periodic timer is due, or `next` if that is later. */
const findLastDue = (next: Micros, interval: Micros, until: Micros): Micros =>
  micros(next + Math.max(0, Math.floor((until - next) / interval)) * interval)
