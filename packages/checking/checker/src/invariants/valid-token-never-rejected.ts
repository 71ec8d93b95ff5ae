/**
 * Checks requests with a service token whose creation is in the history.
 *
 * - If servers report their state: a node that has the token must accept it, and a node that lacks it must see that
 *   from the token's index.
 * - Otherwise: the token must be accepted until the end of its TTL, if no request may have renewed or revoked it or a
 *   parent.
 *
 * Each node uses its own clock and its own copy of the lease, so a standby that lacks a renewal may reject a token
 * early.
 */

import { clampMicros, MICROS_PER_SECOND, type CallRecord, type Micros, type ReplyRecord } from '@fourtwelve/protocol'
import { mayRejectValidToken, provesTokenRejected, whyUnclear } from '../calls/reply-evidence.ts'
import { counterexample, formatTime, nameToken, served, tokenCreated } from '../checking/counterexample.ts'
import type { CheckResult, Invariant, Violation } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import { ExpiryChanges } from '../facts/expiry-changes.ts'
import type { TokenLifecycle } from '../tokens/lifecycle.ts'
import type { TokenOrigin } from '../tokens/origins.ts'

export const VALID_TOKEN_NEVER_REJECTED: Invariant = {
  name: 'valid-token-never-rejected',
  statement: 'A valid token is never rejected as unknown: a node that does not have it yet returns 412 or forwards.',
  start(facts) {
    const changes = new ExpiryChanges()
    let isStateKnown = false
    return {
      call(call) {
        if (!isStateKnown) changes.observe(call)
      },
      reply(call, reply) {
        const { token, tampered } = call
        isStateKnown ||= reply.applied !== undefined
        if (tampered === true || (token.type !== 'service' && token.type !== 'short')) return 'not-applicable'
        if (reply.status === 0 || mayRejectValidToken(reply)) return whyUnclear(reply)
        if (!facts.checksToken(call)) return facts.whyTokenIsUnchecked(call)
        const origin = facts.tokens.of(token)
        if (origin === undefined) return facts.whyTokenIsUnknown(token)
        return origin.salted === null
          ? checkByTtl(origin, call, reply, facts, changes)
          : checkByState(origin, call, reply, facts)
      },
    }
  },
}

function checkByState(origin: TokenOrigin, call: CallRecord, reply: ReplyRecord, facts: RunFacts): CheckResult {
  const { epoch } = reply
  // A standby that calls the active node has accepted the token. The active node checks it again, with its newer state.
  const applied = reply.forwarded === 'rpc' && provesTokenRejected(reply) ? facts.ledger.committed : reply.applied
  const { token } = call
  const { switches } = facts
  const inLog = facts.tokens.lifecycleOf(token)
  if (inLog === undefined) return facts.whyTokenIsUnknown(token)
  if (applied === undefined || epoch === undefined) return 'state-unknown'
  if (!facts.ledger.knows(applied)) return 'log-unknown'
  if (!facts.clocksAgree) return 'clock-skewed'
  const { revokedBy, completeAt } = inLog
  if (inLog.isRevokedAt(applied)) return 'not-applicable'
  if (switches.storage !== 'raft' && revokedBy !== null) return 'reads-ahead'
  const isOld = token.type === 'service' && token.epoch < epoch - 1
  if (isOld && switches.second_promotion === 'loses-tokens') return 'switched-off'
  if (completeAt <= applied) {
    const lease = inLog.leaseAt(applied)
    if (lease === undefined ? inLog.hasLease : hasExpired(lease.ends, reply)) return 'token-may-have-changed'
    if (!provesTokenRejected(reply)) return 'ok'
    if (hasExpiredAncestor(inLog, applied, reply, facts)) return 'token-may-have-changed'
    const reason = `${validity(lease?.ends ?? null)}, and has been in the log since index ${completeAt}`
    return explain(origin, call, reply, `Expected it to be accepted: ${reason}.`)
  }
  // Without an index of this epoch that is ahead of the node, a standby cannot know that it lacks the token.
  if (token.type !== 'service' || token.epoch < epoch || token.index <= applied) return 'token-without-index'
  if (revokedBy !== null) return 'token-may-have-changed'
  if (!facts.checksIndexes || !facts.standbysCheckTokens) return 'switched-off'
  if (!provesTokenRejected(reply)) return 'ok'
  const reason = `the token requires index ${token.index}`
  return explain(origin, call, reply, `Expected 412 or forwarding, because ${reason}.`)
}

/** The maximum number of a token's ancestors that are checked for expiry. No node checks more. */
const ANCESTORS_MAX = 1_000

/** A token with an expired ancestor is about to be revoked, so a node may already reject it. */
function hasExpiredAncestor(token: TokenLifecycle, applied: number, reply: ReplyRecord, { ledger }: RunFacts): boolean {
  let ancestor = ledger.token(token.parent)
  for (let depth = 0; ancestor !== undefined && depth < ANCESTORS_MAX; depth++) {
    const lease = ancestor.leaseAt(applied)
    if (lease === undefined ? ancestor.hasLease : hasExpired(lease.ends, reply)) return true
    ancestor = ledger.token(ancestor.parent)
  }
  return false
}

/** The maximum number of a token's ancestors that `checkByTtl` follows. */
const PARENTS_MAX = 8

function checkByTtl(
  origin: TokenOrigin,
  call: CallRecord,
  reply: ReplyRecord,
  facts: RunFacts,
  changes: ExpiryChanges,
): CheckResult {
  if (reply.applied !== undefined) return 'log-unknown'
  if (facts.renumberings > 0) return 'log-renumbered'
  if (!facts.clocksAgree) return 'clock-skewed'
  // Without an index in the token, a standby that lags cannot know that it lacks the token.
  if (origin.token.type !== 'service') return 'token-without-index'
  if (!facts.standbysCheckTokens) return 'switched-off'
  let ends: Micros | null = null
  let one: TokenOrigin | undefined = origin
  for (let parents = 0; parents <= PARENTS_MAX; parents++) {
    const grant: ReplyRecord['grant'] = one?.reply.grant
    if (one === undefined || grant === undefined) return 'token-unknown'
    if (grant.uses > 0 || changes.mayEndEarly(one.token)) return 'token-may-have-changed'
    if (grant.ttl > 0) ends = clampMicros(Math.min(ends ?? Infinity, one.call.t + grant.ttl))
    if (grant.orphan) {
      if (hasExpired(ends, reply)) return 'token-may-have-changed'
      const expected = `Expected it to be accepted: ${validity(ends)}.`
      return provesTokenRejected(reply) ? explain(origin, call, reply, expected) : 'ok'
    }
    one = facts.tokens.of(one.call.token)
  }
  return 'token-unknown'
}

const explain =
  (origin: TokenOrigin, call: CallRecord, reply: ReplyRecord, expected: string): Violation =>
  () => {
    const state = reply.applied === undefined ? '' : `, after applying index ${reply.applied}`
    const rejected = served(call, reply, `rejected ${nameToken(call.token)} for`, state)
    return counterexample([tokenCreated(origin), rejected], expected)
  }

/** Returns whether a lease may have expired. Its last second counts as expired, because leases end at whole seconds. */
const hasExpired = (ends: Micros | null, reply: ReplyRecord): boolean =>
  ends !== null && ends - MICROS_PER_SECOND <= reply.t

const validity = (ends: Micros | null): string =>
  ends === null ? 'it never expires' : `it is valid until ${formatTime(ends)}`
