/**
 * Checks when a token was accepted, and how often; and in the committed log, that no lease passes the explicit max TTL,
 * and that uses are counted one by one.
 * A node uses the lease that it has applied, so a standby may end a renewed token early. TTLs are whole seconds. If
 * servers do not report their state, a token's TTL and uses are those of its creation, unless a request may have
 * renewed it.
 */

import {
  micros,
  MICROS_PER_SECOND,
  type CallRecord,
  type EntryRecord,
  type Micros,
  type ReplyRecord,
} from '@fourtwelve/protocol'
import { provesTokenAccepted, whyNotAccepted } from '../calls/reply-evidence.ts'
import {
  counterexample,
  entryWritten,
  formatTime,
  nameToken,
  served,
  tokenCreated,
  tokenRevoked,
  type Step,
} from '../checking/counterexample.ts'
import { combine, type CheckResult, type Invariant, type Violation } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import { ExpiryChanges } from '../facts/expiry-changes.ts'
import { TokenLifecycle } from '../tokens/lifecycle.ts'
import type { TokenOrigin } from '../tokens/origins.ts'

/** The maximum number of limited-use tokens whose uses are counted. When it is reached, all counts are reset. */
const LIMITED_USE_MAX = 65_536

export const TOKEN_LIFETIME: Invariant = {
  name: 'token-lifetime',
  statement: 'No token is accepted after its lease ends, renewed past its max TTL, or used more often than allowed.',
  start(facts) {
    const changes = new ExpiryChanges()
    let isStateKnown = false
    let uses = new Map<TokenLifecycle | TokenOrigin, number>()

    function checkUses(token: TokenLifecycle | TokenOrigin, limit: number, call: CallRecord, reply: ReplyRecord) {
      const used = (uses.get(token) ?? 0) + 1
      if (uses.size >= LIMITED_USE_MAX) uses = new Map()
      uses.set(token, used)
      return used <= limit ? 'ok' : explainUses(token, limit, used, call, reply)
    }

    return {
      call(call) {
        if (!isStateKnown) changes.observe(call)
      },
      reply(call, reply) {
        isStateKnown ||= reply.applied !== undefined
        if (!provesTokenAccepted(reply)) return facts.checksToken(call) ? whyNotAccepted(reply) : 'not-applicable'
        if (!facts.checksToken(call)) return facts.whyTokenIsUnchecked(call)
        const lifecycle = facts.tokens.lifecycleOf(call.token)
        const origin = isStateKnown ? undefined : facts.tokens.of(call.token)
        const token = lifecycle ?? origin
        if (token === undefined) return facts.whyTokenIsUnknown(call.token)
        const isUnchanged = origin !== undefined && !changes.mayEndLate(origin.token)
        const expiry =
          lifecycle !== undefined
            ? checkLease(lifecycle, call, reply, facts)
            : isUnchanged
              ? checkTtl(origin, call, reply, facts)
              : 'token-may-have-changed'
        const limit = lifecycle?.initialUses ?? (isUnchanged ? (origin.reply.grant?.uses ?? 0) : 0)
        // A 500 for a missing lease comes before the use is counted.
        if (limit === 0 || reply.status === 500 || typeof expiry === 'function') return expiry
        // A restored snapshot undoes the uses that came before it.
        if (lifecycle !== undefined && call.t < lifecycle.entry.t) return expiry
        return combine(expiry, checkUses(token, limit, call, reply))
      },
      fact(fact, entry, token) {
        if (token === undefined) return fact.what === 'lease' ? 'token-unknown' : 'not-applicable'
        if (token.deletedBy !== null) return 'not-applicable'
        if (fact.what === 'lease') return checkMaxTtl(fact.ttl, entry, token, facts)
        return fact.what === 'token' ? checkCount(fact.uses, entry, token) : 'not-applicable'
      },
      renumber() {
        uses = new Map()
      },
    }
  },
}

function checkLease(token: TokenLifecycle, call: CallRecord, reply: ReplyRecord, facts: RunFacts): CheckResult {
  const { applied } = reply
  if (applied === undefined) return 'state-unknown'
  if (!facts.ledger.knows(applied)) return 'log-unknown'
  if (!facts.clocksAgree) return 'clock-skewed'
  if (!facts.appliedMatchesReads(reply)) return 'reads-ahead'
  const lease = token.leaseAt(applied)
  if (lease === undefined) return token.hasLease ? 'log-unknown' : 'not-applicable'
  if (lease.ends === null) return 'not-applicable'
  const { ends, entry } = lease
  if (call.t < ends) return 'ok'
  const leased = entryWritten(entry, `wrote the lease of token ${token.id}, which ends at ${formatTime(ends)}`)
  return explainLateUse(leased, call, reply, 'Expected 403.', token)
}

/** Checks the TTL that a token was created with. */
function checkTtl(origin: TokenOrigin, call: CallRecord, reply: ReplyRecord, facts: RunFacts): CheckResult {
  const ttl = origin.reply.grant?.ttl ?? 0
  if (ttl === 0) return origin.reply.grant === undefined ? 'token-unknown' : 'not-applicable'
  if (!facts.clocksAgree) return 'clock-skewed'
  if (facts.renumberings > 0) return 'log-renumbered'
  if (call.t < origin.reply.t + ttl + MICROS_PER_SECOND) return 'ok'
  return explainLateUse(tokenCreated(origin), call, reply, `Expected 403 after ${ttl / MICROS_PER_SECOND} s.`)
}

const explainLateUse =
  (created: Step | null, call: CallRecord, reply: ReplyRecord, expected: string, inLog?: TokenLifecycle): Violation =>
  () => {
    const accepted = `accepted ${nameToken(call.token, inLog)} for`
    return counterexample([created, served(call, reply, accepted, `, sent at ${formatTime(call.t)}`)], expected)
  }

const explainUses =
  (token: TokenLifecycle | TokenOrigin, limit: number, used: number, call: CallRecord, reply: ReplyRecord): Violation =>
  () =>
    counterexample(
      [
        token instanceof TokenLifecycle ? entryWritten(token.entry, `created token ${token.id}`) : tokenCreated(token),
        served(call, reply, `accepted ${nameToken(call.token)} for`, `, which is use ${used}`),
      ],
      `Expected at most ${limit} uses.`,
    )

/** Checks that a lease in the committed log does not exceed its token's explicit max TTL. */
function checkMaxTtl(ttl: Micros | null, entry: EntryRecord, token: TokenLifecycle, facts: RunFacts): CheckResult {
  const { id, maxExpiry } = token
  if (maxExpiry === null) return 'not-applicable'
  if (!facts.clocksAgree) return 'clock-skewed'
  if (ttl !== null && entry.t + ttl < maxExpiry + MICROS_PER_SECOND) return 'ok'
  const ends = ttl === null ? 'never ends' : `ends at ${formatTime(micros(entry.t + ttl))}`
  const renewed = entryWritten(entry, `wrote a lease of token ${id} that ${ends}`)
  return () =>
    counterexample(
      [entryWritten(token.entry, `created token ${id}`), renewed],
      `Expected it to end by ${formatTime(maxExpiry)}, because of the explicit max TTL.`,
    )
}

/** Checks the uses left in the committed log: a write takes at most one, unless it revokes the token. */
function checkCount(uses: number, entry: EntryRecord, token: TokenLifecycle): CheckResult {
  const { id, uses: before, revokedBy } = token
  const isRevoked = revokedBy !== null
  if (uses < 0 || (!isRevoked && (uses === before || (before > 0 && uses === before - 1)))) return 'ok'
  const counted = entryWritten(entry, `wrote token ${id} with ${uses} uses left`)
  return () =>
    counterexample(
      [tokenRevoked(token) ?? entryWritten(token.entry, `created token ${id}`), counted],
      isRevoked ? 'Expected it to stay revoked.' : `Expected ${before} uses, or one less.`,
    )
}
