/**
 * Resumes a secondary's request after the primary has answered and its writes have been replicated back
 * (docs/vault/replication.md#wait-warning).
 *
 * Invariant: every call ends once, at its deadline at the latest.
 */

import { micros, NO_INDEX, type VaultReply } from '@fourtwelve/protocol'
import { errorOutcome, type ErrorResult } from '@fourtwelve/vault-sdk'
import type { ActiveResult } from '../messages/active-call.ts'
import type { PeerReply } from '../messages/peer-message.ts'
import type { RequestId, ResolvedRequest } from '../messages/resolved-request.ts'
import { PRIMARY_UNREACHABLE } from '../peers/call-primary.ts'
import { complete, finishCall } from '../peers/calls.ts'
import { performCall } from '../peers/perform-call.ts'
import { epochOf } from '../records/consistent-token.ts'
import { primaryIndex } from '../records/replication-role.ts'
import { withIndex } from '../response/reply.ts'
import { respond, respondToStandby, respondWith } from '../response/respond.ts'
import type { PrimaryCaller } from '../state/pending.ts'
import { beginRequest, type Turn } from '../state/turn.ts'

/** Handles a reply from the primary. Returns false if `call` is not a pending call to the primary. */
export function receiveFromPrimary(turn: Turn, call: number, reply: PeerReply): boolean {
  const { node, now } = turn
  const { primaryCalls, copies } = node.waiting
  const pending = primaryCalls.get(call)
  if (pending === undefined) return false
  primaryCalls.delete(call)
  const { caller } = pending
  const longest = node.config.replication.best_effort_wal_wait_duration
  if (reply.lastWritten <= primaryIndex(node)) proceed(turn, caller, reply, false)
  else if (longest <= 0) proceed(turn, caller, reply, true)
  else copies.push({ caller, reply, deadline: micros(now + longest) })
  return true
}

/** Resumes the requests whose writes on the primary have now been copied to this cluster. */
export function continueCopied(turn: Turn): void {
  const { copies } = turn.node.waiting
  const index = primaryIndex(turn.node)
  const ready = copies.toArray().filter(({ reply }) => reply.lastWritten <= index)
  if (ready.length === 0) return
  copies.retain(({ reply }) => reply.lastWritten > index)
  for (const { caller, reply } of ready) proceed(turn, caller, reply, false)
}

export function timeOutPrimaryCalls(turn: Turn): void {
  const { primaryCalls, copies } = turn.node.waiting
  for (let next = copies.peek(); next !== undefined && next.deadline <= turn.now; next = copies.peek()) {
    copies.take()
    proceed(turn, next.caller, next.reply, true)
  }
  for (const [call, { caller, deadline }] of primaryCalls) {
    if (deadline > turn.now) return
    primaryCalls.delete(call)
    fail(turn, caller, errorOutcome(500, 'context deadline exceeded'))
  }
}

/** Fails a pending call to the primary. Returns false if `call` is not such a call. */
export function failPrimaryCall(turn: Turn, call: number): boolean {
  const pending = turn.node.waiting.primaryCalls.get(call)
  if (pending === undefined) return false
  turn.node.waiting.primaryCalls.delete(call)
  fail(turn, pending.caller, PRIMARY_UNREACHABLE)
  return true
}

/**
 * Ends all waits for the primary's writes, because this node is no longer active. The next active node will copy those
 * writes.
 */
export function abandonCopies(turn: Turn): void {
  const { copies } = turn.node.waiting
  for (let next = copies.take(); next !== undefined; next = copies.take())
    if (next.caller.kind === 'request') proceed(turn, next.caller, next.reply, true)
    else fail(turn, next.caller, PRIMARY_UNREACHABLE)
}

export function failPrimaryCalls(turn: Turn): void {
  const lost = [...turn.node.waiting.primaryCalls.values()]
  turn.node.waiting.primaryCalls.clear()
  for (const { caller } of lost) fail(turn, caller, PRIMARY_UNREACHABLE)
}

/**
 * Continues a request with the primary's reply. `isLate` means that the primary's writes have not been copied here yet.
 */
function proceed(turn: Turn, caller: PrimaryCaller, reply: PeerReply, isLate: boolean): void {
  // The entries that were copied earlier in this turn must not count as writes of the request.
  beginRequest(turn)
  // This cluster's overload protection admitted the request before the primary was called.
  turn.isAdmitted = true
  const { result } = reply
  if (caller.kind === 'request') return answer(turn, caller.request, reply, isLate)
  if (result.kind === 'error') return fail(turn, caller, result)
  if (result.kind !== 'entity') throw new Error(`${reply.servedBy} replied to a login with ${result.kind}`)
  const { entityId } = result
  const { what } = caller
  const perform = (id: RequestId): ActiveResult => {
    if (what.kind === 'create-token') return performCall(turn, id, { ...what, entityId })
    if (what.kind !== 'register-login') return result
    return performCall(turn, id, { ...what, draft: { ...what.draft, entityId } })
  }
  if (caller.kind === 'login') finishCall(turn, caller.request, caller.next, perform(caller.request.id))
  else respondToStandby(turn, caller.from, caller.call, perform(caller.id))
}

function answer(turn: Turn, request: ResolvedRequest, reply: PeerReply, isLate: boolean): void {
  const { result, servedBy, applied, epoch, lastWritten, keys, isUnchanged } = reply
  const handled = { ...request, primary: { servedBy, applied, epoch, lastWritten, keys, isUnchanged, isLate } }
  if (result.kind === 'outcome') complete(turn, handled, result.outcome)
  else if (result.kind === 'error') respondWith(turn, handled, result)
  else if (result.kind === 'reply') respond(turn, handled, withOwnIndex(turn, handled, result.reply), 'commit')
  else throw new Error(`${servedBy} replied to ${request.http.path} with ${result.kind}`)
}

/**
 * Replaces the primary's X-Vault-Index with one for this cluster. The primary builds the whole reply if a request takes
 * it several turns.
 */
const withOwnIndex = (turn: Turn, request: ResolvedRequest, reply: VaultReply): VaultReply =>
  reply.index === null ? reply : withIndex(turn, request, { ...reply, index: null }, NO_INDEX)

function fail(turn: Turn, caller: PrimaryCaller, error: ErrorResult): void {
  beginRequest(turn)
  switch (caller.kind) {
    case 'request': {
      // The request is reported as forwarded, because the primary may have executed it.
      const { id: servedBy, localIndex: applied } = turn.node
      const primary = { servedBy, applied, epoch: epochOf(turn.node), lastWritten: NO_INDEX, isLate: false }
      return respondWith(turn, { ...caller.request, primary }, error)
    }
    case 'login':
      return respondWith(turn, caller.request, error)
    case 'standby-call':
      return respondToStandby(turn, caller.from, caller.call, error)
  }
}
