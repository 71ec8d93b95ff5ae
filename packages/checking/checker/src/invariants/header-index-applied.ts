/**
 * Checks replies that prove that the check of X-Vault-Index was passed, against the values that this cluster has
 * issued. Storage makes no difference: only the check of tokens depends on it
 * (docs/vault/replication.md#consul-storage).
 */

import type { CallRecord, ReplyRecord } from '@fourtwelve/protocol'
import type { IssuedIndex } from '../calls/index-headers.ts'
import { provesIndexPassed, whyNotAccepted } from '../calls/reply-evidence.ts'
import { counterexample, indexReturned, served } from '../checking/counterexample.ts'
import type { CheckResult, Invariant, Violation } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'

export const HEADER_INDEX_APPLIED: Invariant = {
  name: 'header-index-applied',
  statement: 'A node serves a request with X-Vault-Index only after applying the log up to that index.',
  start: (facts) => ({
    replyKinds: ['index-sent'],
    reply: (call, reply) => check(call, reply, facts),
  }),
}

function check(call: CallRecord, reply: ReplyRecord, facts: RunFacts): CheckResult {
  const { applied } = reply
  if (!facts.calls.checksOf(call).index) return 'not-applicable'
  if (!provesIndexPassed(reply)) return whyNotAccepted(reply)
  if (!facts.checksIndexes) return 'switched-off'
  if (applied === undefined) return 'state-unknown'
  let known = 0
  let met = 0
  let unmet: IssuedIndex | null = null
  for (const value of call.index) {
    const issued = facts.indexes.find(value)
    if (issued === undefined || issued.local === null || !facts.indexes.isCurrent(issued)) continue
    // Skip a value that the client sent before the renumbered log first issued it, because it must come from the old
    // log.
    if (issued.firstReply !== null && (issued.firstReply === reply || issued.firstReply.t > call.t)) continue
    known++
    if (issued.local <= applied) met++
    else unmet ??= issued
  }
  if (known === 0) return 'index-unknown'
  if (unmet === null || (facts.anyIndexSuffices && met > 0)) return 'ok'
  // One of the unknown values may have been met.
  if (facts.anyIndexSuffices && known < call.index.length) return 'index-unknown'
  return explain(unmet, call, reply, facts)
}

const explain =
  (missing: IssuedIndex, call: CallRecord, reply: ReplyRecord, { dialect }: RunFacts): Violation =>
  () => {
    const details = ` with X-Vault-Index ${missing.local}, but had applied only index ${reply.applied}`
    return counterexample(
      [indexReturned(missing), served(call, reply, undefined, details)],
      `Expected ${dialect.behind.status} or forwarding.`,
    )
  }
