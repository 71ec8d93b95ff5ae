/**
 * Decides whether a node is idle, and leaves out the routine of an idle node, so that a simulation can skip idle time.
 *
 * Invariant: a skipped timer keeps its phase, so whatever is not skipped happens at the same time as without skipping.
 */

import { micros, type Micros, type WalIndex } from '@fourtwelve/protocol'
import { entriesBetween, isSteady, type KeyChange } from '@fourtwelve/raft'
import { canaryInterval, ECHO_INTERVAL, nextEcho } from './peers/echo.ts'
import { isSecondary, replicationRole } from './records/replication-role.ts'
import { ASK_INTERVAL } from './replication/follow-primary.ts'
import { isShipped } from './replication/ship-log.ts'
import type { NodeState } from './state/node-state.ts'
import { CANARY_KEY, PRIMARY_POSITION_KEY } from './storage/keys.ts'

/**
 * Returns whether the node has applied all writes other than canaries, and has only its routine to do until
 * `nextWork`. The answer counts only if no message, flush or request is in progress, and if all nodes give it. The
 * clock of an idle node shows its monotonic time.
 */
export function isIdle(node: NodeState, now: Micros): boolean {
  const { raft, failover, events } = node
  if (node.condition !== 'normal' || node.clockSkew !== 0 || !isSteady(raft, now)) return false
  if (failover.transition !== null || failover.held.length > 0) return false
  if (node.revocations.length > 0 || events.subscriptions.size > 0) return false
  if (raft.role === 'leader') return node.role === 'active' && isReplicationIdle(node)
  // With Consul storage, a standby applies an entry before its index is released.
  return hasOnlyCanariesAfter(node, raft.log.released < raft.log.applied ? raft.log.released : raft.log.applied)
}

function isReplicationIdle(node: NodeState): boolean {
  const { others, secondaries, primaryFeed: feed } = node
  if (others.length === 0) return true
  if (isSecondary(node))
    return feed.active !== null && feed.waiting.every((each) => each.kind === 'entry' && each.changes.every(isCanary))
  if (replicationRole(node)?.mode !== 'primary') return true
  return (
    secondaries.size === others.length &&
    [...secondaries].every(
      ([id, secondary]) => isShipped(node, id, secondary) && hasOnlyCanariesAfter(node, secondary.receivedIndex),
    )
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

/**
 * Makes an idle active node skip its canaries and its polls of the primary, except for the last ones that are due by
 * `until`. The skipped polls count as answered, so that neither cluster takes the other for silent.
 */
export function skipCanaries(node: NodeState, until: Micros): void {
  const { echo, primaryFeed: feed, secondaries } = node
  if (node.role !== 'active') return
  if (nextEcho(node) !== null) echo.dueAt = findLastDue(echo.dueAt, canaryInterval(node), until)
  const lastPollAt = micros(until - ASK_INTERVAL)
  for (const [id, secondary] of secondaries)
    if (secondary.askedAt < lastPollAt) secondaries.set(id, { ...secondary, askedAt: lastPollAt })
  if (!isSecondary(node)) return
  feed.askAt = findLastDue(feed.askAt, ASK_INTERVAL, until)
  if (feed.heardAt < lastPollAt) feed.heardAt = lastPollAt
}

/** Returns the last time up to `until` at which a periodic timer is due, or `next` if that is later. */
const findLastDue = (next: Micros, interval: Micros, until: Micros): Micros =>
  micros(next + Math.max(0, Math.floor((until - next) / interval)) * interval)
