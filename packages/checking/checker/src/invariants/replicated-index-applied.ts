/**
 * Checks replies that passed the `X-Vault-Index` check in a history of several clusters. The cluster must have copied
 * its primary's log as far as `facts/required-of-primary.ts` requires.
 */

import type { CallRecord, ReplyRecord } from '@fourtwelve/protocol'
import { provesIndexPassed, whyNotAccepted } from '../calls/reply-evidence.ts'
import { copiedAt, requiredOfPrimary } from '../facts/required-of-primary.ts'
import { counterexample, indexReturned, served } from '../checking/counterexample.ts'
import type { CheckResult, Invariant, Violation } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'

export const REPLICATED_INDEX_APPLIED: Invariant = {
  name: 'replicated-index-applied',
  statement: "A secondary serves a request with X-Vault-Index only after copying the primary's log up to that index.",
  start: (facts) => ({
    replyKinds: ['index-sent'],
    reply: (call, reply) => (facts.replication.hasOthers ? check(call, reply, facts) : 'not-applicable'),
  }),
}

function check(call: CallRecord, reply: ReplyRecord, facts: RunFacts): CheckResult {
  const { applied } = reply
  if (!facts.calls.checksOf(call).index) return 'not-applicable'
  if (!provesIndexPassed(reply)) return whyNotAccepted(reply)
  if (!facts.checksIndexes || (facts.anyIndexSuffices && call.index.length > 1)) return 'switched-off'
  if (applied === undefined) return 'state-unknown'
  if (facts.replication.mayHaveNewRole) return 'role-may-have-changed'
  // A node reads its position in the primary's log from storage, so the position can be ahead whenever reads are.
  if (!facts.appliedMatchesReads(reply)) return 'reads-ahead'
  const copied = copiedAt(applied, facts)
  let checked = 0
  for (const value of call.index) {
    const required = requiredOfPrimary(value, facts)
    if (required === null || (required === 'foreign' && facts.ignoresBadIndexes)) continue
    if (required === 'foreign') return explain(value, 'which is of a foreign cluster', call, reply, facts)
    if (copied === undefined) continue
    if (copied < required) {
      const problem = `which requires index ${required} of the primary, but had copied only index ${copied}`
      return explain(value, problem, call, reply, facts)
    }
    checked++
  }
  if (checked > 0) return 'ok'
  const isPrimary = facts.replication.positions.isEmpty
  if (isPrimary) return 'not-applicable'
  return copied === undefined ? 'log-unknown' : 'index-unknown'
}

const explain =
  (value: string, problem: string, call: CallRecord, reply: ReplyRecord, facts: RunFacts): Violation =>
  () => {
    const issued = facts.indexes.find(value) ?? facts.replication.indexOfOther(value)?.issued
    return counterexample(
      [
        issued === undefined ? null : indexReturned(issued),
        served(call, reply, undefined, ` with X-Vault-Index ${issued?.local ?? ''}, ${problem}`),
      ],
      'Expected 412 or forwarding.',
    )
  }
