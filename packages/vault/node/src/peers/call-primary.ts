/**
 * What the active node of a secondary leaves to its primary: requests that write what is replicated, and the entities
 * of new users. `after-primary.ts` continues them.
 */

import { micros } from '@fourtwelve/protocol'
import { errorOutcome, wrappedErrorOutcome, type ErrorResult } from '@fourtwelve/vault-sdk'
import type { ActiveCall, LoginIdentity } from '../messages/active-call.ts'
import type { CallMessage } from '../messages/peer-message.ts'
import { findCurrentEntityId } from '../records/entity.ts'
import { isSecondary } from '../records/replication-role.ts'
import { WAITING_MAX } from '../response/respond.ts'
import type { NodeState } from '../state/node-state.ts'
import type { PrimaryCaller } from '../state/pending.ts'
import type { Turn } from '../state/turn.ts'

/** Vault's text for a failed RPC. */
export const PRIMARY_UNREACHABLE: ErrorResult = wrappedErrorOutcome(500, 'internal error')

/** Sends a call to the primary's active node. Returns an error if the call cannot be sent, and otherwise null. */
export function callPrimary(
  { node, now, effects }: Turn,
  caller: PrimaryCaller,
  messageOf: (call: number) => CallMessage,
): ErrorResult | null {
  const { waiting, primaryFeed, config } = node
  if (primaryFeed.active === null) return PRIMARY_UNREACHABLE
  if (waiting.primaryCalls.size + waiting.copies.length >= WAITING_MAX)
    return errorOutcome(503, 'too many requests wait for the primary cluster')
  const call = waiting.nextCall++
  waiting.primaryCalls.set(call, { caller, deadline: micros(now + config.max_request_duration) })
  effects.push({ kind: 'send', to: primaryFeed.active, message: messageOf(call) })
  return null
}

/**
 * Returns the `ensure-entity` call that a secondary must send to its primary before it performs `call`, because the
 * entity is new or its alias or groups may have changed. Returns null if no such call is needed.
 */
export function identityCall(node: NodeState, call: ActiveCall): ActiveCall | null {
  const identity = isSecondary(node) ? identityOf(call) : null
  if (identity === null) return null
  const { alias, metadata, groups } = identity
  return groups === null && findCurrentEntityId(node, alias, metadata) !== null
    ? null
    : { kind: 'ensure-entity', alias, metadata, groups }
}

/** Returns the identity for which a call may have to store an entity, if any. */
function identityOf(call: ActiveCall): LoginIdentity | null {
  switch (call.kind) {
    case 'register-login':
      return call.draft
    case 'ensure-entity':
      return call
    case 'create-token':
      return call.alias === null ? null : { alias: call.alias, metadata: null, groups: null }
    case 'wrap-response':
    case 'issue-secret':
    case 'lock-user':
      return null
  }
}
