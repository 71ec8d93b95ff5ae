/**
 * The replication canary, and the echoes that report its age: what operators see of a standby's lag and clock
 * (docs/vault/system.md#canary).
 *
 * The active node writes its clock to storage again and again. A standby compares the last one that it has applied with
 * its own clock. It sends the result with every echo to the active node, which replies with its clock.
 *
 * Invariant: without the canary there are no echoes, so that an idle cluster does nothing.
 */

import { micros, MICROS_PER_MS, seconds, type Micros, type NodeId } from '@fourtwelve/protocol'
import { isAtUncommittedLimit } from '@fourtwelve/raft'
import { NO_GAUGES, type Gauges } from '../messages/gauges.ts'
import type { CallMessage } from '../messages/peer-message.ts'
import { NO_REQUEST } from '../messages/resolved-request.ts'
import { isSecondary } from '../records/replication-role.ts'
import { isActiveAndNormal } from '../state/node-condition.ts'
import type { NodeState } from '../state/node-state.ts'
import { write, type Turn } from '../state/turn.ts'
import { CANARY_KEY } from '../storage/keys.ts'

/** Vault's interval between two echoes. */
export const ECHO_INTERVAL: Micros = seconds(5)

/** The interval between two canaries; 0 for none. */
export const canaryInterval = ({ config }: NodeState): Micros =>
  config.switches.edition === 'community'
    ? micros(0)
    : seconds(config.replication.replication_canary_write_interval_seconds)

/** When the next canary or echo is due, in monotonic time; null for never. */
export const nextEcho = (node: NodeState): Micros | null => (canaryInterval(node) === 0 ? null : node.echo.dueAt)

/** Writes a canary, or sends an echo, if it is due. */
export function echoIfDue(turn: Turn): void {
  const { node, monotonicNow, now } = turn
  const interval = canaryInterval(node)
  if (interval === 0 || monotonicNow < node.echo.dueAt) return
  const isActive = node.role === 'active'
  node.echo.dueAt = micros(monotonicNow + (isActive ? interval : ECHO_INTERVAL))
  if (!isActive) return sendEcho(turn)
  // A secondary writes no canary, because it replicates the canary of its primary.
  if (
    isActiveAndNormal(node) &&
    node.failover.transition === null &&
    !isSecondary(node) &&
    !isAtUncommittedLimit(node.raft)
  )
    write(turn, NO_REQUEST, CANARY_KEY, { time: now })
}

/** Makes the next echo or canary due at once. Call this when the node finds a new leader or becomes the leader. */
export function restartEchoes({ echo }: NodeState): void {
  echo.dueAt = micros(0)
  echo.standbys.clear()
}

function sendEcho({ node, now, monotonicNow, effects }: Turn): void {
  const { active, raft } = node
  if (active === null || raft.peers.get(active)?.isConnected !== true) return
  const message: CallMessage = { kind: 'echo', sentAt: monotonicNow, gauges: gaugesOf(node, now) }
  effects.push({ kind: 'send', to: active, message })
}

export function receiveEcho(turn: Turn, from: NodeId, { sentAt, gauges }: MessageOf<'echo'>): void {
  const { node, now, effects } = turn
  if (node.role !== 'active') return
  node.echo.standbys.set(from, { gauges, at: now })
  effects.push({ kind: 'send', to: from, message: { kind: 'echo-reply', sentAt, clock: now } })
}

/** As in Vault, the time that the reply took is not subtracted from the skew. */
export function receiveEchoReply({ node, now, monotonicNow }: Turn, { sentAt, clock }: MessageOf<'echo-reply'>): void {
  node.echo.duration = micros(monotonicNow - sentAt)
  node.echo.skew = micros(clock - now)
}

type MessageOf<K extends CallMessage['kind']> = Extract<CallMessage, { readonly kind: K }>

/** Returns this node's gauges. They are 0 on the active node of a primary, and before the first canary and echo. */
export function gaugesOf(node: NodeState, now: Micros): Gauges {
  if ((node.role === 'active' && !isSecondary(node)) || canaryInterval(node) === 0) return NO_GAUGES
  const canary = node.role !== 'standby' ? node.store.get<{ readonly time: Micros }>(CANARY_KEY) : undefined
  return {
    echo_duration_ms: wholeMs(node.echo.duration),
    clock_skew_ms: wholeMs(node.echo.skew),
    replication_primary_canary_age_ms: canary === undefined ? 0 : wholeMs(now - canary.time),
  }
}

const wholeMs = (time: number): number => Math.trunc(time / MICROS_PER_MS)
