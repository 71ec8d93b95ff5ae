/**
 * Checks a secondary's secrets when it is promoted, and again at the end of the run. It must keep every acknowledged
 * write that it had copied from its primary. Writes that it had not copied are lost, and are listed in a note. That is
 * no violation, because replication does not wait for a secondary.
 */

import type { CallRecord, ReplyRecord } from '@fourtwelve/protocol'
import { isSuccess } from '../facts/outcome.ts'
import type { AcknowledgedWrite } from '../clusters/acknowledged-writes.ts'
import { DEMOTE, PROMOTE } from '../clusters/replication.ts'
import { counterexample, formatTime, served } from '../checking/counterexample.ts'
import type { CheckResult, Invariant } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'

/** The maximum number of lost writes that a note lists. */
const LISTED_MAX = 10

interface Promotion {
  readonly call: CallRecord
  readonly reply: ReplyRecord
  /** The last write of each secret that was copied. */
  readonly kept: readonly AcknowledgedWrite[]
}

export const PROMOTION_KEEPS_WRITES: Invariant = {
  name: 'promotion-keeps-writes',
  statement: 'A secondary that is promoted keeps every acknowledged write that it had copied from its primary.',
  start(facts) {
    const notes: string[] = []
    let promotion: Promotion | null = null
    const check = (): readonly CheckResult[] =>
      promotion === null ? [] : promotion.kept.map(checkWrite(promotion, facts))
    return {
      reply(call, reply) {
        if (!facts.replication.hasOthers || !isSuccess(reply)) return 'not-applicable'
        if (call.path === DEMOTE) promotion = null
        if (call.path !== PROMOTE) return 'not-applicable'
        const { primary, positions } = facts.replication
        const copied = positions.at(facts.ledger.committed)?.primaryIndex
        if (primary === null || copied === undefined) return 'log-unknown'
        if (primary.renumberings > 0) return 'log-renumbered'
        const writes = primary.acknowledged.all()
        promotion = {
          call,
          reply,
          kept: lastOfEach(
            writes.filter(({ index }) => index <= copied),
            copied,
            primary,
          ),
        }
        notes.push(
          ...describeLost(
            writes.filter(({ index }) => index > copied),
            reply,
            primary,
            facts,
          ),
        )
        return check()
      },
      'final-state': check,
      renumber() {
        promotion = null
      },
      notes: () => notes,
    }
  },
}

/**
 * Returns the last write of each secret, if the primary is known to have had that version or a later one at the index
 * `copied`.
 */
function lastOfEach(
  writes: readonly AcknowledgedWrite[],
  copied: number,
  { ledger }: RunFacts,
): readonly AcknowledgedWrite[] {
  const last = new Map(writes.toSorted((a, b) => a.index - b.index).map((write) => [write.key, write]))
  return [...last.values()].filter(({ key, version }) => {
    const state = ledger.secretAt(key, copied)
    return state !== null && state !== 'none' && state.version >= version
  })
}

const checkWrite =
  ({ call, reply }: Promotion, facts: RunFacts) =>
  (write: AcknowledgedWrite): CheckResult => {
    const { ledger, replication, calls } = facts
    const { key, version } = write
    if (!ledger.knows(ledger.committed)) return 'log-unknown'
    if (replication.mayBeFiltered) return 'paths-filtered'
    if (calls.mayHaveMoved) return 'secret-may-be-replaced'
    const state = ledger.secretAt(key, ledger.committed)
    if (state === null) return 'log-unknown'
    const found = state === 'none' ? 0 : state.version
    // A missing secret is no violation if a client has deleted it since.
    if (found >= version || (state !== 'none' && found === 0 && facts.writeAt(state.entry) !== undefined)) return 'ok'
    return () =>
      counterexample(
        [served(write.call, write.reply, `acknowledged version ${version} for`), served(call, reply)],
        `Expected the promoted cluster to keep version ${version} of ${key}, but it has ${found}.`,
      )
  }

function describeLost(
  writes: readonly AcknowledgedWrite[],
  { t }: ReplyRecord,
  primary: RunFacts,
  { cluster }: RunFacts,
): readonly string[] {
  if (writes.length === 0) return []
  const listed = writes
    .slice(0, LISTED_MAX)
    .map(({ call, version }) => `${call.path} version ${version} (call ${call.id})`)
  const more = writes.length > LISTED_MAX ? ` and ${writes.length - LISTED_MAX} more` : ''
  const when = `when ${cluster} was promoted at ${formatTime(t)}`
  return [`Acknowledged by ${primary.cluster}, but not copied ${when}: ${listed.join(', ')}${more}.`]
}
