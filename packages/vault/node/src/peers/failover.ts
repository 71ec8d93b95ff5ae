/**
 * Simulates what Vault does around an election: the teardown and the sleep of an active node that steps down, the setup
 * of the next active node, and how standbys find it (docs/vault/failover.md#failover-timeline).
 *
 * Invariants:
 * - Raft goes on during a transition, and a transition ends when the node loses its leadership.
 * - A call that arrives during a transition is refused, and never executed.
 */

import {
  micros,
  milliseconds,
  seconds,
  STEP_DOWN_PERIOD,
  walIndex,
  type Micros,
  type NodeId,
} from '@fourtwelve/protocol'
import { electsQuickly, entriesBetween, knownCommitted, termAt, transferLeadership } from '@fourtwelve/raft'
import { WAITING_MAX } from '../response/respond.ts'
import { isSealed } from '../state/node-condition.ts'
import type { NodeState } from '../state/node-state.ts'
import { writeLeaderRecord, type Turn } from '../state/turn.ts'
import { LEADER_KEY } from '../storage/keys.ts'
import { openHaConnection } from './ha-connection.ts'

/** Vault sleeps for this long before it stops its server for forwarded requests (`ListenerAcceptDeadline`). */
const DRAIN_PERIOD: Micros = milliseconds(500)
/**
 * A new active node writes four entries: Raft's first entry, the lock, its address, and feature flags. Each waits for
 * the commit of the previous one.
 */
const SETUP_ENTRIES = 4
/** The position of the setup entry that has the node's address, counted from 1. */
const ADVERTISEMENT = 3
/**
 * The time that a new active node takes to load mounts, policies and identities after its setup entries, if there are
 * few.
 */
const LOADING_TIME: Micros = milliseconds(10)
/** gRPC's first pause after a connection has failed. */
const RECONNECT_BACKOFF: Micros = seconds(1)

export function stepDown(turn: Turn): void {
  const { node, raft, monotonicNow } = turn
  if (electsQuickly(raft)) return transferLeadership(turn, STEP_DOWN_PERIOD)
  if (node.role !== 'active' || raft.voters.length === 1 || node.failover.transition?.kind === 'teardown') return
  node.failover.transition = { kind: 'teardown', endsAt: micros(monotonicNow + DRAIN_PERIOD), calls: [] }
}

/** Hands over the leadership at the end of a teardown (docs/vault/failover.md#second-step-down). */
function handOver(turn: Turn): void {
  const { node, monotonicNow } = turn
  transferLeadership(turn, STEP_DOWN_PERIOD)
  // Only Raft can elect a node that does not ask for the lock. A seal is not followed by a sleep.
  if (node.config.switches.storage === 'consul' || isSealed(node)) return
  node.failover.sleepsUntil = micros(monotonicNow + STEP_DOWN_PERIOD)
}

/**
 * Handles the election of a node that has just stepped down, and so must stay a standby until `sleepsUntil`. It writes
 * only the first entry of its term, which Raft needs to commit the earlier ones.
 */
export const leadAsStandby = (turn: Turn): void => writeLeader(turn, false)

/**
 * Returns the monotonic time at which the Raft leader ends its current wait: to become active, to stop being active, or
 * to sleep after a step-down. Returns null if the node is no leader, or is not waiting.
 */
export const nextFailoverStep = ({ failover, raft }: NodeState): Micros | null =>
  raft.role === 'leader' ? (failover.transition?.endsAt ?? failover.sleepsUntil) : null

/** Begins the setup of a new active node, and writes the first setup entry that its term lacks. */
export function beginSetup(turn: Turn): void {
  const { node, raft, monotonicNow } = turn
  node.failover.advertised = node.id
  node.failover.haConnection = null
  if (electsQuickly(raft)) return writeLeader(turn, true)
  const endsAt = micros(monotonicNow + node.config.max_request_duration)
  const written = raft.log.lastIndex < raft.firstIndexOfTerm ? 0 : 1
  node.failover.transition = { kind: 'setup', endsAt, written, awaited: raft.log.committed }
  continueSetup(turn)
}

/**
 * Writes the next setup entry of a new active node once the previous one is committed. Call this after every commit.
 */
export function continueSetup(turn: Turn): void {
  const { transition: setup } = turn.node.failover
  const { log } = turn.raft
  if (setup?.kind !== 'setup' || setup.awaited === null || log.committed < setup.awaited) return
  if (setup.written === SETUP_ENTRIES) {
    setup.awaited = null
    setup.endsAt = micros(turn.monotonicNow + LOADING_TIME)
    return
  }
  setup.written += 1
  writeLeader(turn, setup.written >= ADVERTISEMENT)
  setup.awaited = log.lastIndex
}

function writeLeader(turn: Turn, hasAddress: boolean): void {
  const leader = { node: turn.node.id, term: turn.raft.term }
  writeLeaderRecord(turn, hasAddress ? leader : { ...leader, isLockOnly: true })
}

/** Ends a setup or teardown whose `endsAt` has come. */
export function endTransitionIfDue(turn: Turn): void {
  const { node, monotonicNow } = turn
  const { transition } = node.failover
  if (transition === null || monotonicNow < transition.endsAt) return
  if (transition.kind === 'teardown') return handOver(turn)
  // The setup can time out before the address is written.
  if (transition.written < ADVERTISEMENT) writeLeader(turn, true)
  node.failover.transition = null
}

/** Cancels a setup or teardown because the node has lost its leadership, and refuses the calls that it has held. */
export function abandonTransition(turn: Turn): void {
  const { failover } = turn.node
  if (failover.transition?.kind === 'teardown')
    for (const { from, call } of failover.transition.calls) refuse(turn, from, call)
  failover.transition = null
}

/**
 * Returns whether a failover makes this node refuse the call. If so, sends the refusal, or queues it until a teardown
 * ends.
 */
export function refusesCall(turn: Turn, from: NodeId, call: number): boolean {
  const {
    role,
    config,
    failover: { transition },
  } = turn.node
  if (config.switches.failover === 'quick' || (role === 'active' && transition === null)) return false
  if (transition?.kind === 'teardown' && transition.calls.length < WAITING_MAX) transition.calls.push({ from, call })
  else refuse(turn, from, call)
  return true
}

const refuse = ({ effects }: Turn, to: NodeId, call: number): void =>
  void effects.push({ kind: 'send', to, message: { kind: 'decline', call, isRefused: true } })

/** Pauses calls to the active node for `RECONNECT_BACKOFF` after it has refused one. */
export function backOff({ node: { failover }, monotonicNow }: Turn, by: NodeId): void {
  if (by === failover.advertised) failover.reconnectsAt = micros(monotonicNow + RECONNECT_BACKOFF)
}

/** The node that a call can be sent to now; null for none. */
export function reachableActive({ node, raft, monotonicNow }: Turn): NodeId | null {
  const { active, config, failover } = node
  if (active === null || raft.peers.get(active)?.isConnected !== true) return null
  if (config.switches.failover === 'quick') return active
  return active === failover.advertised && monotonicNow >= failover.reconnectsAt ? active : null
}

/**
 * Updates which node a standby reports as active. It keeps the former active node, if it knew one, until the address of
 * the new one is committed.
 */
export function findActive(turn: Turn): void {
  const { node } = turn
  const { active, failover } = node
  if (active === null || active === failover.advertised || !(failover.advertised === null || hasAddress(node))) return
  failover.advertised = active
  failover.reconnectsAt = micros(0)
  openHaConnection(turn)
}

/**
 * Returns whether the leader has committed its address, and not only its lock. The replication lag does not delay this.
 */
function hasAddress({ raft: { log, term } }: NodeState): boolean {
  const last = knownCommitted(log)
  if (termAt(log, last) !== term) return false
  const change = entriesBetween(log, walIndex(last - 1), last)?.[0]?.changes[0]
  return change?.key !== LEADER_KEY || change.value === null || !('isLockOnly' in change.value)
}
