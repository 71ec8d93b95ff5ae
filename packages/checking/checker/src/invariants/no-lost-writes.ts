/**
 * Checks replies that acknowledge a write: it must be committed by then. And elections: the new leader's log must have
 * everything that earlier leaders have committed.
 *
 * A write without a reply, or with a 5xx, may be in the log or not. A commit may be recorded after the next election,
 * because acknowledgements were on their way to the former leader; then the new leader must have it too. A restored
 * backup may lose writes.
 */

import type { CallRecord, CommitRecord, ReplyRecord } from '@fourtwelve/protocol'
import { isRead, isSuccess } from '../facts/outcome.ts'
import { counterexample, logStep, served, type Counterexample } from '../checking/counterexample.ts'
import { reportViolations, type Invariant, type Violation } from '../checking/invariant.ts'
import type { ClusterLog } from '../log/cluster-log.ts'
import type { LogViolation } from '../log/violation.ts'

interface Acknowledged {
  readonly index: number
  readonly call: CallRecord
  readonly reply: ReplyRecord
}

export const NO_LOST_WRITES: Invariant = {
  name: 'no-lost-writes',
  statement: 'Every acknowledged write is committed and is in the log of every later leader.',
  needsLog: true,
  start({ log, indexes }) {
    let lastWrite: Acknowledged | null = null
    let lastCommit: CommitRecord | null = null
    const explain = (violation: LogViolation) => explainLoss(violation, lastWrite, lastCommit, log)
    return {
      reply(call, reply) {
        const index = isSuccess(reply) ? (reply.lastWritten ?? indexes.localOf(reply.index) ?? 0) : 0
        const isPositionUnknown = index === 0 && reply.lastWritten === undefined
        if (isPositionUnknown && isSuccess(reply) && !isRead(call)) return 'state-unknown'
        if (index === 0) return 'not-applicable'
        if (log.isEmpty) return 'log-unknown'
        const { committed } = log
        if (index > committed) return explainEarlyReply(index, call, reply, committed, lastCommit)
        if (lastWrite === null || index > lastWrite.index) lastWrite = { index, call, reply }
        return 'ok'
      },
      lead: () => reportViolations(log.violations, explain),
      commit(record) {
        const results = reportViolations(log.violations, explain)
        if (lastCommit === null || record.index > lastCommit.index) lastCommit = record
        return results === 'ok' ? 'not-applicable' : results
      },
      renumber() {
        lastWrite = null
        lastCommit = null
      },
    }
  },
}

const explainEarlyReply =
  (
    index: number,
    call: CallRecord,
    reply: ReplyRecord,
    committed: number,
    lastCommit: CommitRecord | null,
  ): Violation =>
  () =>
    counterexample(
      [lastCommit === null ? null : logStep(lastCommit), served(call, reply, `acknowledged entry ${index} for`)],
      `Expected the reply to wait until entry ${index} is committed, but only ${committed} was.`,
    )

function explainLoss(
  violation: LogViolation,
  lastWrite: Acknowledged | null,
  lastCommit: CommitRecord | null,
  log: ClusterLog,
): Counterexample | null {
  if (violation.kind !== 'lacks-committed') return null
  const { record, leadership } = violation
  const { node, base } = leadership
  const write = lastWrite !== null && log.has(leadership, lastWrite.index) === false ? lastWrite : null
  const index = write?.index ?? violation.index
  const commit = record.kind === 'commit' ? record : write === null ? lastCommit : null
  const lack = base < index ? `the log of ${node} ends at ${base}` : `${node} has another one`
  return counterexample(
    [
      write === null ? null : served(write.call, write.reply, `acknowledged entry ${write.index} for`),
      commit === null ? null : logStep(commit),
      logStep(leadership.record),
    ],
    `Expected every later leader to have entry ${index}, but ${lack}.`,
  )
}
