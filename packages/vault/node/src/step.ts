/**
 * One Vault node as a function: `step(node, event, now, crypto) -> effects`.
 *
 * Invariants:
 * - The same state, event, time and random bytes give the same effects. There is no clock, no I/O and no chance in it.
 * - Effects are in the order in which the runtime must perform them.
 */

import { micros, type CryptoPort, type Micros } from '@fourtwelve/protocol'
import {
  checkQuorum,
  connected,
  disconnected,
  emitAppend,
  isAtUncommittedLimit,
  persisted,
  release,
  tick,
} from '@fourtwelve/raft'
import type { NodeEvent } from './event.ts'
import { checkSubscriptionsIfDue, repeatWantEvents } from './events/subscriptions.ts'
import { timeOutCalls } from './peers/calls.ts'
import { echoIfDue } from './peers/echo.ts'
import { endTransitionIfDue, stepDown } from './peers/failover.ts'
import { endReadWaits } from './peers/read-index.ts'
import { loseCall, receiveMessage } from './receive-message.ts'
import { timeOutPrimaryCalls } from './replication/after-primary.ts'
import {
  askPrimaryIfDue,
  connectedToPrimary,
  disconnectedFromPrimary,
  releaseFromPrimary,
} from './replication/follow-primary.ts'
import { endWaits } from './request/await-state.ts'
import { canReleaseHeld, receiveOrHold, releaseHeld } from './request/hold.ts'
import { timeOutWaits } from './response/respond.ts'
import type { NodeState } from './state/node-state.ts'
import type { Effect, PrepareAuditFile, Turn } from './state/turn.ts'
import { nextWake } from './timers.ts'
import { continueRevocations, revokeExpired } from './tokens/revoke-tree.ts'
import { endSleepIfDue, VAULT_STATE_MACHINE } from './vault-state-machine.ts'

export function step(
  node: NodeState,
  event: NodeEvent,
  now: Micros,
  crypto: CryptoPort,
  prepareAuditFile?: PrepareAuditFile,
): readonly Effect[] {
  if (event.kind === 'clock') {
    node.clockSkew = event.skew
    // The timer was set by the old clock.
    node.wakeAt = null
  }
  const turn = beginTurn(node, now, crypto, prepareAuditFile)
  checkQuorum(turn)
  // A leader wakes only by its timer, so that the entries of its setup are not attributed to a request.
  if (event.kind === 'timer' || node.raft.role !== 'leader') endSleepIfDue(turn)
  handle(turn, event)
  if (node.stepsDown) {
    node.stepsDown = false
    stepDown(turn)
  }
  if (node.waiting.states.length > 0) endWaits(turn)
  if (node.waiting.reads.size > 0) endReadWaits(turn)
  return endTurn(turn)
}

function handle(turn: Turn, event: NodeEvent): void {
  const { node } = turn
  switch (event.kind) {
    case 'request':
      return receiveOrHold(turn, event.id, event.request)
    case 'unsubscribe':
      node.events.subscriptions.delete(event.id)
      return
    case 'message':
      return receiveMessage(turn, event.from, event.message)
    case 'persisted':
      return persisted(turn, event.through)
    case 'release':
      return release(turn, event.through)
    case 'timer':
      node.wakeAt = null
      timeOutWaits(turn)
      timeOutCalls(turn)
      timeOutPrimaryCalls(turn)
      endTransitionIfDue(turn)
      tick(turn)
      echoIfDue(turn)
      checkSubscriptionsIfDue(turn)
      askPrimaryIfDue(turn)
      return revokeExpired(turn)
    case 'continue':
      return canReleaseHeld(node) ? releaseHeld(turn) : continueRevocations(turn)
    case 'release-primary':
      return releaseFromPrimary(turn, event.through)
    case 'call-lost':
      return loseCall(turn, event.call)
    case 'connected':
      connectedToPrimary(turn, event.peer)
      connected(turn, event.peer)
      return repeatWantEvents(turn, event.peer)
    case 'disconnected':
      disconnectedFromPrimary(turn, event.peer)
      return disconnected(turn, event.peer)
    case 'clock':
      return
    case 'step-down':
      return stepDown(turn)
    case 'shipper-buffer':
      node.raft.trailingLogs = event.entries ?? node.config.replication.logshipper_buffer_length
      return
    case 'condition':
      node.condition = event.condition
  }
}

export const beginTurn = (
  node: NodeState,
  now: Micros,
  crypto: CryptoPort,
  prepareAuditFile?: PrepareAuditFile,
): Turn => ({
  node,
  raft: node.raft,
  machine: VAULT_STATE_MACHINE,
  now,
  monotonicNow: micros(now - node.clockSkew),
  crypto,
  effects: [],
  written: [],
  emitted: 0,
  emittedThrough: 0,
  requestStart: 0,
  isAdmitted: false,
  changed: [],
  isUnchanged: undefined,
  consulted: [],
  prepareAuditFile,
})

/** Emits the entries written in this turn, ahead of the effects that depend on them, and sets the timer. */
export function endTurn(turn: Turn): readonly Effect[] {
  const { node, effects } = turn
  emitAppend(turn, 0)
  // Revocations pause while too many entries are uncommitted, and resume after the next commit.
  if (canReleaseHeld(node) || (node.revocations.length > 0 && !isAtUncommittedLimit(node.raft)))
    effects.push({ kind: 'continue' })
  const deadline = nextWake(node)
  if (deadline !== null && (node.wakeAt === null || deadline < node.wakeAt)) {
    node.wakeAt = deadline
    effects.push({ kind: 'wake', at: deadline })
  }
  return effects
}
