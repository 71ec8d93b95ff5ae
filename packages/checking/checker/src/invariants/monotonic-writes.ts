/**
 * Checks acknowledged writes. Each must be in the log after every write that was acknowledged to the session before,
 * and after every state that the session has read from (writes follow reads). Concurrent requests have no order.
 *
 * The position of a write is known from the reply: what the server says it wrote, X-Vault-Index, or the version of a
 * secret.
 */

import { ONLY_CLUSTER, type CallRecord, type ReplyRecord } from '@fourtwelve/protocol'
import { isRead, outcomeOf } from '../facts/outcome.ts'
import { counterexample, served } from '../checking/counterexample.ts'
import type { Invariant, Violation } from '../checking/invariant.ts'

/** The highest index that a session has written or read from. */
interface Seen {
  readonly index: number
  readonly wasWritten: boolean
  readonly call: CallRecord
  readonly reply: ReplyRecord
  /** How many times the log had been renumbered at the time of the reply. */
  readonly renumberings: number
}

interface Write {
  readonly version: number
  readonly call: CallRecord
  readonly reply: ReplyRecord
}

export const MONOTONIC_WRITES: Invariant = {
  name: 'monotonic-writes',
  statement: "A session's writes are in the log in order, after everything the session read or wrote before.",
  start(facts) {
    const { calls, indexes } = facts
    const highest = calls.ofSession<Seen>()
    const seenBefore = calls.ofCall<Seen>()
    const lastWrite = calls.ofSecret<Write>()
    const writeBefore = calls.ofCall<Write>()
    const highestNow = (): Seen | undefined => {
      const seen = highest.get()
      return seen?.renumberings === facts.renumberings ? seen : undefined
    }

    function checkVersion(call: CallRecord, reply: ReplyRecord): Violation | null {
      const { version } = reply
      if (version === undefined || isRead(call) || calls.mayHaveStartedAgain) return null
      const before = writeBefore.get()
      if (version > (lastWrite.get()?.version ?? 0)) lastWrite.set({ version, call, reply })
      return before === undefined || version > before.version ? null : explainVersion(before, version, call, reply)
    }

    return {
      call(call) {
        if (isRead(call)) return
        const seen = highestNow()
        if (seen !== undefined) seenBefore.set(seen)
        const write = lastWrite.get()
        if (write !== undefined) writeBefore.set(write)
      },
      reply(call, reply) {
        const before = seenBefore.get()
        if (outcomeOf(call, reply, facts) !== 'ok') return 'not-applicable'
        // Use the header only if there is one cluster. A secondary's write may be in the primary's log, and the
        // header's local index then shows only how far the secondary's own log was.
        const ofHeader = facts.cluster === ONLY_CLUSTER ? indexes.localOf(reply.index) : undefined
        const written = reply.lastWritten ?? ofHeader ?? 0
        const index = written > 0 ? written : calls.checksOf(call).index ? (reply.applied ?? 0) : 0
        if (index > (highestNow()?.index ?? 0)) {
          highest.set({ index, wasWritten: written > 0, call, reply, renumberings: facts.renumberings })
        }
        const ofVersion = checkVersion(call, reply)
        if (ofVersion !== null) return ofVersion
        const isPositionUnknown = reply.lastWritten === undefined && written === 0
        if (isPositionUnknown && !isRead(call)) return 'state-unknown'
        if (written === 0 || before === undefined) return 'not-applicable'
        return written > before.index ? 'ok' : explain(before, written, call, reply)
      },
    }
  },
}

const explain =
  (before: Seen, written: number, call: CallRecord, reply: ReplyRecord): Violation =>
  () =>
    counterexample(
      [
        before.wasWritten
          ? served(before.call, before.reply, `wrote up to entry ${before.index} for`)
          : served(before.call, before.reply, undefined, ` from index ${before.index}`),
        served(call, reply, `wrote up to entry ${written} for`),
      ],
      `Expected an entry after ${before.index}, because ${call.session} had seen that.`,
    )

const explainVersion =
  (before: Write, version: number, call: CallRecord, reply: ReplyRecord): Violation =>
  () =>
    counterexample(
      [
        served(before.call, before.reply, `returned version ${before.version} for`),
        served(call, reply, `returned version ${version} for`),
      ],
      `Expected a version after ${before.version}.`,
    )
