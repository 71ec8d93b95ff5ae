/**
 * Checks that a revoked token is not accepted, and that an acknowledged revocation is in the log. A token counts as
 * revoked from the first entry of its revocation, but `auth/token/lookup` finds it until the last entry (Vault's
 * `lookupInternal`).
 *
 * If servers do not report their state, only those replies are checked that must reflect the revocation.
 */

import type { CallRecord, ReplyRecord, TokenRecord } from '@fourtwelve/protocol'
import { isSuccess } from '../facts/outcome.ts'
import { foundInBody, LOOKUP, revokedToken } from '../calls/path-checks.ts'
import { provesTokenAccepted, whyNotAccepted, whyStateIsUnknown } from '../calls/reply-evidence.ts'
import { counterexample, entryWritten, nameToken, served } from '../checking/counterexample.ts'
import { combine, type CheckResult, type CheckResults, type Invariant } from '../checking/invariant.ts'
import { ExpiryChanges } from '../facts/expiry-changes.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import { AcknowledgedRevocations, whyRevocationIsKnown } from '../facts/acknowledged-revocations.ts'

export const REVOCATION_IS_FINAL: Invariant = {
  name: 'revocation-is-final',
  statement: 'A node that has applied a revocation never accepts the token again.',
  start(facts) {
    const acknowledged = new AcknowledgedRevocations()
    const changes = new ExpiryChanges()
    let isStateKnown = false
    return {
      call(call) {
        acknowledged.observe(call)
        if (!isStateKnown) changes.observe(call)
      },
      reply(call, reply) {
        isStateKnown ||= reply.applied !== undefined
        if (reply.applied !== undefined) return checkByState(call, reply, reply.applied, facts)
        acknowledged.addIndex(call, reply, facts)
        const own = checkByReplies(call.token, acknowledged, call, reply, facts)
        const found = foundInBody(call, reply)
        const other = found === null ? 'not-applicable' : checkByReplies(found, acknowledged, call, reply, facts)
        const revoked = revokedToken(call)
        if (revoked !== undefined && isSuccess(reply) && provesRevocation(revoked, call, changes, facts))
          acknowledged.add(revoked, call, reply, facts)
        return combine(own, other)
      },
      renumber: () => acknowledged.clear(),
    }
  },
}

/**
 * Returns whether a success proves that the token is revoked. A standby also reports a success, and revokes nothing, if
 * it lacks the token or the renewal that keeps it valid (docs/vault/requests.md#tried-first). Vault's standbys cannot
 * lack a token that has an index, because they check that index first (docs/vault/requests.md#tokens-in-bodies).
 */
function provesRevocation(token: TokenRecord, call: CallRecord, changes: ExpiryChanges, facts: RunFacts): boolean {
  const { standby_writes, edition, storage } = facts.switches
  if (token === call.token || facts.asksForActive(call)) return true
  if (standby_writes === 'forwarded' || edition === 'community') return true
  if (!facts.clocksAgree) return false
  if (storage === 'consul') return true
  return facts.dialect.newToken === 'behind' && token.type === 'service' && !changes.mayEndLate(token)
}

function checkByReplies(
  token: TokenRecord,
  acknowledged: AcknowledgedRevocations,
  call: CallRecord,
  reply: ReplyRecord,
  facts: RunFacts,
): CheckResult {
  const revocation = acknowledged.find(token, call)
  if (revocation === undefined) return 'not-applicable'
  if (!facts.checksToken(call)) return facts.whyTokenIsUnchecked(call)
  const reason = whyRevocationIsKnown(revocation, call, reply, facts)
  if (reason === null) return whyStateIsUnknown(reply)
  if (!provesTokenAccepted(reply)) return reply.status === 403 ? 'ok' : whyNotAccepted(reply)
  return () =>
    counterexample(
      [
        served(revocation.call, revocation.reply, `revoked ${nameToken(token)} for`),
        served(call, reply, `accepted ${nameToken(token)} for`),
      ],
      `Expected 403, ${reason}.`,
    )
}

function checkByState(call: CallRecord, reply: ReplyRecord, applied: number, facts: RunFacts): CheckResults {
  const own = checkUse(call.token, false, call, reply, applied, facts)
  const found = foundInBody(call, reply)
  const other = found === null ? 'not-applicable' : checkUse(found, call.path === LOOKUP, call, reply, applied, facts)
  return combine(own, other, checkRevocation(call, reply, applied, facts))
}

function checkUse(
  token: TokenRecord,
  isLookedUp: boolean,
  call: CallRecord,
  reply: ReplyRecord,
  applied: number,
  facts: RunFacts,
): CheckResult {
  const isAccepted = provesTokenAccepted(reply)
  if (!facts.checksToken(call)) return facts.whyTokenIsUnchecked(call)
  const lifecycle = facts.tokens.lifecycleOf(token)
  if (lifecycle === undefined) return isAccepted ? facts.whyTokenIsUnknown(token) : 'not-applicable'
  const end = isLookedUp ? lifecycle.deletedBy : lifecycle.revokedBy
  if (end === null) return 'not-applicable'
  if (!isAccepted && reply.status !== 403) return whyNotAccepted(reply)
  if (!facts.ledger.knows(applied)) return 'log-unknown'
  if (!isAccepted || applied < end.index) return 'ok'
  const did = `accepted ${nameToken(token, lifecycle)} for`
  return () =>
    counterexample(
      [
        entryWritten(end, `${isLookedUp ? 'deleted' : 'revoked'} token ${lifecycle.id}`),
        served(call, reply, did, `, after applying index ${applied}`),
      ],
      'Expected 403.',
    )
}

/**
 * Checks that an acknowledged revocation is in the log. A token that did not exist yet or may have expired is skipped.
 */
function checkRevocation(call: CallRecord, reply: ReplyRecord, applied: number, facts: RunFacts): CheckResult {
  const requested = revokedToken(call)
  if (requested === undefined || !isSuccess(reply)) return 'not-applicable'
  if (!facts.clocksAgree) return 'clock-skewed'
  const token = facts.tokens.lifecycleOf(requested)
  if (token === undefined) return facts.whyTokenIsUnknown(requested)
  if (!facts.ledger.knows(Math.max(applied, reply.lastWritten ?? 0))) return 'log-unknown'
  if (token.revokedBy !== null) return 'ok'
  const lease = token.leaseAt(applied)
  const isValid = lease !== undefined && (lease.ends === null || lease.ends > reply.t) && token.completeAt <= applied
  if (!isValid) return 'token-may-have-changed'
  return () =>
    counterexample(
      [
        entryWritten(token.entry, `created token ${token.id}`),
        served(call, reply, `acknowledged the revocation of ${nameToken(requested, token)} for`),
      ],
      `Expected the revocation to be in the log, which has no such entry up to ${facts.ledger.committed}.`,
    )
}
