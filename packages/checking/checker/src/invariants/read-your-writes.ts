/**
 * Checks reads of secrets that the same session has written, if the request has the index of that write or a later one,
 * or asks for the active node. The index in a token covers only the token itself.
 */

import type { CallRecord, ReplyRecord } from '@fourtwelve/protocol'
import { requiredOfPrimary } from '../facts/required-of-primary.ts'
import { requiresIndex } from '../facts/required-indexes.ts'
import { isRead, outcomeOf } from '../facts/outcome.ts'
import { counterexample, served } from '../checking/counterexample.ts'
import type { Invariant, Violation } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import type { Unchecked } from '../skips/reasons.ts'

interface Write {
  readonly version: number
  /** The local index in the reply's `X-Vault-Index`, if it has one of this cluster. */
  readonly index: number | null
  /** In a secondary, the index of the primary's log that the write's `X-Vault-Index` requires. Otherwise, it is 0. */
  readonly ofPrimary: number
  readonly call: CallRecord
  readonly reply: ReplyRecord
}

export const READ_YOUR_WRITES: Invariant = {
  name: 'read-your-writes',
  statement: 'A read that sends the index of an earlier write, or is forwarded, sees that write.',
  start(facts) {
    const { calls } = facts
    const lastWrite = calls.ofSecret<Write>()
    const writeBefore = calls.ofCall<Write>()
    return {
      call(call) {
        const write = isRead(call) ? lastWrite.get() : undefined
        if (write !== undefined) writeBefore.set(write)
      },
      replyKinds: ['version-returned'],
      reply(call, reply) {
        const { version = 0 } = reply
        if (outcomeOf(call, reply, facts) !== 'ok') return 'not-applicable'
        if (calls.mayHaveStartedAgain) return isRead(call) ? 'secret-may-be-replaced' : 'not-applicable'
        if (!isRead(call)) {
          const index = facts.indexes.localOf(reply.index)
          const ofPrimary = Number(requiredOfPrimary(reply.index ?? '', facts) ?? 0)
          if (version > (lastWrite.get()?.version ?? 0)) lastWrite.set({ version, index, ofPrimary, call, reply })
          return 'not-applicable'
        }
        const write = writeBefore.get()
        if (write === undefined) return 'not-applicable'
        const { index, ofPrimary } = write
        // The active node of a secondary may lack what the primary has written.
        const isByActive = ofPrimary === 0 && isSentToActive(call, reply, facts)
        if (!isByActive && (index === null || !requiresIndex(call, index, facts, ofPrimary)))
          return whyNotRequired(call, index, facts)
        return version >= write.version ? 'ok' : explain(write, version, call, reply, isByActive)
      },
    }
  },
}

/** Says why a read is not known to require the index of the session's write. */
function whyNotRequired(call: CallRecord, written: number | null, facts: RunFacts): Unchecked {
  if (call.index.length === 0) return 'not-applicable'
  if (!facts.checksIndexes || (facts.anyIndexSuffices && call.index.length > 1)) return 'switched-off'
  const isKnown = (value: string): boolean => {
    const issued = facts.indexes.find(value)
    return issued !== undefined && facts.indexes.isCurrent(issued)
  }
  return written !== null && call.index.every(isKnown) ? 'not-applicable' : 'index-unknown'
}

const explain =
  (write: Write, version: number, call: CallRecord, reply: ReplyRecord, isByActive: boolean): Violation =>
  () => {
    const how = isByActive
      ? reply.forwarded === 'missing-header'
        ? 'no header'
        : 'X-Vault-Forward'
      : `X-Vault-Index ${write.index} or later`
    return counterexample(
      [
        served(write.call, write.reply, `returned version ${write.version} for`),
        served(call, reply, `returned version ${version} for`, ` with ${how}`),
      ],
      `Expected version ${write.version} or later, which ${call.session} has written.`,
    )
  }

/**
 * Returns whether a read went to the active node because of its headers. Real servers do not report which node served a
 * request, so for them, asking for the active node is enough.
 */
const isSentToActive = (call: CallRecord, { node, forwarded }: ReplyRecord, facts: RunFacts): boolean =>
  forwarded === 'missing-header' || (facts.asksForActive(call) && (node === undefined || forwarded === 'header'))
