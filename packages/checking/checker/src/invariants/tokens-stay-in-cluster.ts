/**
 * Checks tokens that one cluster has created and another one gets (docs/vault/replication.md#performance-replication).
 *
 * Tokens are not replicated, so only an orphan batch token works everywhere. A secondary may lack something that it
 * needs, such as its key or its entity, until it has copied what the primary had when it created the token.
 */

import { MICROS_PER_SECOND, type CallRecord, type ReplyRecord, type TokenRecord } from '@fourtwelve/protocol'
import { foundInBody } from '../calls/path-checks.ts'
import { provesTokenAccepted, provesTokenRejected } from '../calls/reply-evidence.ts'
import { copiedAt } from '../facts/required-of-primary.ts'
import type { FromElsewhere } from '../clusters/replication.ts'
import { counterexample, nameToken, served, tokenCreated } from '../checking/counterexample.ts'
import { combine, type CheckResult, type Invariant, type Violation } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import type { TokenOrigin } from '../tokens/origins.ts'
import type { Unchecked } from '../skips/reasons.ts'

export const TOKENS_STAY_IN_CLUSTER: Invariant = {
  name: 'tokens-stay-in-cluster',
  statement: 'A token works only in the cluster that created it, but an orphan batch token works in all.',
  start: (facts) => ({
    reply(call, reply) {
      if (!facts.replication.hasOthers) return 'not-applicable'
      const own = check(call.token, provesTokenAccepted(reply), call, reply, facts)
      const found = foundInBody(call, reply)
      return found === null ? own : combine(own, check(found, true, call, reply, facts))
    },
  }),
}

function check(
  token: TokenRecord,
  isAccepted: boolean,
  call: CallRecord,
  reply: ReplyRecord,
  facts: RunFacts,
): CheckResult {
  const from = facts.tokens.of(token) === undefined ? facts.replication.tokenOfOther(token) : undefined
  if (from === undefined) return 'not-applicable'
  if (reply.status === 0) return 'no-response'
  if (!facts.checksToken(call)) return facts.whyTokenIsUnchecked(call)
  const { issued } = from
  if (token.type !== 'batch' || issued.reply.grant?.orphan === false) {
    return isAccepted ? explain(issued, 'accepted', 'Expected 403, or 412.', token, call, reply) : 'ok'
  }
  if (isAccepted) return 'ok'
  if (token !== call.token || !provesTokenRejected(reply)) return 'status-unclear'
  return (
    whyMayFail(from, call, reply, facts) ??
    explain(issued, 'rejected', 'Expected an orphan batch token to work here, too.', token, call, reply)
  )
}

/**
 * Returns why the rejection of another cluster's batch token cannot be judged, or null if the token had to work here.
 */
function whyMayFail(
  { issuer, issued }: FromElsewhere<RunFacts, TokenOrigin>,
  call: CallRecord,
  { t, applied }: ReplyRecord,
  facts: RunFacts,
): Unchecked | null {
  const { replication, clocksAgree } = facts
  const { grant, applied: appliedThere = 0, lastWritten = 0 } = issued.reply
  const ttl = grant?.ttl ?? 0
  // Allow one second less, because a TTL counts from the creation time rounded down to a whole second.
  const hasExpired = ttl === 0 || t >= issued.call.t + ttl - MICROS_PER_SECOND
  if (call.tampered === true) return 'not-applicable'
  if (grant === undefined) return 'token-unknown'
  if (hasExpired) return 'token-may-have-changed'
  if (!clocksAgree) return 'clock-skewed'
  if (replication.mayHaveNewRole) return 'role-may-have-changed'
  if (replication.positions.isEmpty) return null
  const isCopied = (copiedAt(applied, facts) ?? 0) >= Math.max(appliedThere, lastWritten)
  return issuer === replication.primary && isCopied ? null : 'not-copied-yet'
}

const explain =
  (
    origin: TokenOrigin,
    did: string,
    expected: string,
    token: TokenRecord,
    call: CallRecord,
    reply: ReplyRecord,
  ): Violation =>
  () =>
    counterexample([tokenCreated(origin), served(call, reply, `${did} ${nameToken(token)} for`)], expected)
