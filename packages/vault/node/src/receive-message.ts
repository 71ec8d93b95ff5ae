/** Handles the messages from other nodes. */

import { NO_INDEX, type NodeId } from '@fourtwelve/protocol'
import { isAtUncommittedLimit, receive } from '@fourtwelve/raft'
import { wrappedErrorOutcome, type ErrorResult } from '@fourtwelve/vault-sdk'
import { receiveEventMessage } from './events/publish.ts'
import type { CallMessage, PeerMessage } from './messages/peer-message.ts'
import { callPrimary, identityCall } from './peers/call-primary.ts'
import { failCall, NO_ACTIVE_NODE, receiveReply } from './peers/calls.ts'
import { receiveEcho, receiveEchoReply } from './peers/echo.ts'
import { backOff, refusesCall } from './peers/failover.ts'
import { confirmHaConnection } from './peers/ha-connection.ts'
import { admitCall, performCall } from './peers/perform-call.ts'
import { receiveReadIndex } from './peers/read-index.ts'
import { epochOf } from './records/consistent-token.ts'
import { isSecondary } from './records/replication-role.ts'
import { failPrimaryCall, receiveFromPrimary } from './replication/after-primary.ts'
import { receiveWal } from './replication/follow-primary.ts'
import { receiveWalRequest } from './replication/ship-log.ts'
import { resolveRequest } from './request/resolve.ts'
import { handle, serve } from './request/serve.ts'
import { errorReply } from './response/reply.ts'
import { respond, respondToStandby, sendWhen } from './response/respond.ts'
import { DR_SECONDARY, effectiveRole, isSealed, UNCOMMITTED_LIMIT_REACHED } from './state/node-condition.ts'
import type { NodeState } from './state/node-state.ts'
import type { Turn } from './state/turn.ts'

export function receiveMessage(turn: Turn, from: NodeId, message: PeerMessage): void {
  switch (message.kind) {
    case 'reply':
      return receiveFromPrimary(turn, message.call, message.reply)
        ? undefined
        : receiveReply(turn, message.call, message.reply)
    case 'decline':
      if (message.isRefused === true) backOff(turn, from)
      return loseCall(turn, message.call)
    case 'wal-request':
      return receiveWalRequest(turn, from, message)
    case 'wal':
    case 'wal-snapshot':
      return receiveWal(turn, from, message)
    case 'read-index':
      return receiveReadIndex(turn, from, message)
    case 'echo':
      return receiveEcho(turn, from, message)
    case 'echo-reply':
      return receiveEchoReply(turn, message)
    case 'want-events':
    case 'events-wanted':
    case 'stop-events':
    case 'event':
      return receiveEventMessage(turn, from, message)
    case 'forward':
    case 'call':
    case 'handle':
      // A sealed node accepts no calls: the standby treats this one as lost.
      if (isSealed(turn.node))
        return void turn.effects.push({ kind: 'send', to: from, message: { kind: 'decline', call: message.call } })
      if (refusesCall(turn, from, message.call)) return
      return message.kind === 'forward'
        ? receiveForwarded(turn, from, message)
        : message.kind === 'call'
          ? receiveCall(turn, from, message)
          : receiveFromSecondary(turn, from, message)
    case 'heartbeat':
      receive(turn, from, message)
      return confirmHaConnection(turn, from, message.silentFor)
    default:
      return receive(turn, from, message)
  }
}

/** A node that is not active does not forward the request again: two nodes might forward it to each other forever. */
function receiveForwarded(turn: Turn, from: NodeId, { id, call, request }: MessageOf<'forward'>): void {
  const { node } = turn
  const forwarded = resolveRequest(turn, id, request, { kind: 'standby', node: from, call })
  if (effectiveRole(node) === 'active') serve(turn, forwarded)
  else respond(turn, forwarded, errorReply(500, NO_ACTIVE_NODE), 'commit')
}

function receiveCall(turn: Turn, from: NodeId, { id, call, what, isAdmitted = false }: MessageOf<'call'>): void {
  const { node } = turn
  turn.isAdmitted = isAdmitted
  const error = callError(node)
  if (error !== null) return refuse(turn, from, call, error)
  const first = identityCall(node, what)
  if (first === null) return respondToStandby(turn, from, call, performCall(turn, id, what))
  const caller = { kind: 'standby-call', from, call, id, what } as const
  const unsent =
    admitCall(turn, what) ?? callPrimary(turn, caller, (number) => ({ kind: 'call', call: number, id, what: first }))
  if (unsent !== null) refuse(turn, from, call, unsent)
}

/** Handles a request from a secondary. The token is not checked again, because only the secondary has stored it. */
function receiveFromSecondary(turn: Turn, from: NodeId, message: MessageOf<'handle'>): void {
  const { id, call, request, token, sudo } = message
  const error = callError(turn.node) ?? (isSecondary(turn.node) ? NOT_ACTIVE : null)
  if (error !== null) return refuse(turn, from, call, error)
  handle(turn, resolveRequest(turn, id, request, { kind: 'secondary', node: from, call }), token, sudo)
}

/** Answers a call with an error at once. The error depends on no stored data, so it waits for no commit. */
function refuse(turn: Turn, to: NodeId, call: number, result: ErrorResult): void {
  const { node } = turn
  const { lastIndex: head } = node.raft.log
  const work = { servedBy: node.id, applied: head, epoch: epochOf(node), lastWritten: NO_INDEX }
  sendWhen(turn, { kind: 'peer', to, call, reply: { result, ...work, head } }, 'nothing')
}

/** Fails a lost call, whether it went to this cluster's active node or to the primary's. */
export const loseCall = (turn: Turn, call: number): void =>
  failPrimaryCall(turn, call) ? undefined : failCall(turn, call)

function callError(node: NodeState): ErrorResult | null {
  if (effectiveRole(node) !== 'active') return NOT_ACTIVE
  if (node.condition === 'dr-secondary') return DR_SECONDARY
  return isAtUncommittedLimit(node.raft) ? UNCOMMITTED_LIMIT_REACHED : null
}

const NOT_ACTIVE = wrappedErrorOutcome(500, 'internal error')

type MessageOf<K extends CallMessage['kind']> = Extract<CallMessage, { readonly kind: K }>
