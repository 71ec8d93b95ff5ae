/**
 * Checks batch tokens, which are not in storage (docs/vault/tokens.md#batch-tokens):
 * - Creating one writes no token. It may write the user's entity, and count a use of the parent.
 * - Renewing or revoking one fails, and so does creating a child.
 * - An orphan works everywhere until it expires. Any other stops working when its parent is revoked.
 */

import { MICROS_PER_SECOND, type CallRecord, type ReplyRecord } from '@fourtwelve/protocol'
import { isRead, isSuccess } from '../facts/outcome.ts'
import { provesTokenAccepted, provesTokenRejected, whyUnclear } from '../calls/reply-evidence.ts'
import {
  counterexample,
  entryWritten,
  nameToken,
  served,
  tokenCreated,
  tokenRevoked,
} from '../checking/counterexample.ts'
import type { CheckResult, Invariant } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import type { TokenOrigin } from '../tokens/origins.ts'

export const BATCH_TOKEN_NOT_STORED: Invariant = {
  name: 'batch-token-not-stored',
  statement: 'Creating a batch token stores nothing, and the token works on every node until it or its parent ends.',
  start: (facts) => ({
    replyKinds: ['creates-token', 'token-without-index'],
    reply(call, reply) {
      if (reply.token?.type === 'batch') return checkCreation(call, reply, facts)
      if (call.token.type !== 'batch') return 'not-applicable'
      if (NEEDS_STORED_TOKEN.test(call.path) && !isRead(call)) return checkRefusal(call, reply)
      const origin = facts.tokens.of(call.token)
      if (!facts.checksToken(call)) return facts.whyTokenIsUnchecked(call)
      if (origin === undefined) return 'token-unknown'
      return origin.reply.grant?.orphan === true
        ? checkOrphan(origin, call, reply, facts)
        : checkChild(origin, call, reply, facts)
    },
  }),
}

const NEEDS_STORED_TOKEN = /^(?:auth\/token\/(?:renew-self|revoke-self|create|create-orphan)|cubbyhole\/.+)$/

function checkCreation(call: CallRecord, reply: ReplyRecord, facts: RunFacts): CheckResult {
  const write = facts.writeOf(call, reply)
  if (write === undefined) return facts.ledger.committed > 0 ? 'ok' : 'log-unknown'
  if (write.tokens === 0) return 'ok'
  const stored = entryWritten(write.tokenEntry ?? write.last, `stored token ${write.token}`)
  return () =>
    counterexample([stored, served(call, reply, 'created a batch token for')], 'Expected nothing to be stored.')
}

function checkRefusal(call: CallRecord, reply: ReplyRecord): CheckResult {
  if (!isSuccess(reply)) return reply.status === 0 ? 'no-response' : 'ok'
  const allowed = served(call, reply, undefined, ` with ${nameToken(call.token)}`)
  return () => counterexample([allowed], 'Expected an error, because a batch token is not stored.')
}

function checkOrphan(origin: TokenOrigin, call: CallRecord, reply: ReplyRecord, facts: RunFacts): CheckResult {
  const ttl = origin.reply.grant?.ttl ?? 0
  // Allow one second less, because a TTL counts from the creation time rounded down to a whole second.
  const validUntil = origin.call.t + ttl - MICROS_PER_SECOND
  if (call.tampered === true) return 'not-applicable'
  if (ttl === 0 || reply.t >= validUntil) return 'token-may-have-changed'
  if (!facts.clocksAgree) return 'clock-skewed'
  if (!provesTokenRejected(reply)) return provesTokenAccepted(reply) ? 'ok' : whyUnclear(reply)
  return () =>
    counterexample(
      [tokenCreated(origin), served(call, reply, `rejected ${nameToken(call.token)} for`)],
      `Expected every node to accept it for ${ttl / MICROS_PER_SECOND} s.`,
    )
}

function checkChild(origin: TokenOrigin, call: CallRecord, reply: ReplyRecord, { ledger }: RunFacts): CheckResult {
  const { applied } = reply
  const parent = origin.parent === null ? undefined : ledger.token(origin.parent)
  if (!provesTokenAccepted(reply)) return provesTokenRejected(reply) ? 'token-may-have-changed' : whyUnclear(reply)
  if (parent === undefined) return 'token-unknown'
  if (applied === undefined) return 'state-unknown'
  if (!ledger.knows(applied)) return 'log-unknown'
  if (!parent.isRevokedAt(applied)) return 'ok'
  const accepted = served(call, reply, `accepted ${nameToken(call.token)} for`, `, after applying index ${applied}`)
  return () =>
    counterexample(
      [tokenCreated(origin), tokenRevoked(parent), accepted],
      'Expected 403, because its parent was revoked.',
    )
}
