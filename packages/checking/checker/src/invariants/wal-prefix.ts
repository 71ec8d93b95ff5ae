/**
 * Checks what each node applies: it continues where it stopped, and has the entries of the committed log.
 *
 * Two nodes may be ahead of the commit: the leader, whose replies wait for it, and a node that becomes the leader next.
 * A node that steps down or restarts continues from the index that it reports. After a violation, a node is not checked
 * until it is back on the log.
 */

import type { ApplyRecord, CommitRecord, NodeId, RecoverRecord, ResignRecord } from '@fourtwelve/protocol'
import { counterexample, formatDigest, logStep, step, type Counterexample } from '../checking/counterexample.ts'
import {
  reportViolations,
  type CheckResult,
  type CheckResults,
  type Invariant,
  type Violation,
} from '../checking/invariant.ts'
import type { ClusterLog, LogPlacement } from '../log/cluster-log.ts'
import type { LogViolation } from '../log/violation.ts'

/** The maximum number of log entries in a counterexample, which leaves room for its other records. */
const ENTRIES_SHOWN_MAX = 4

/** A record that shows how far a node has applied the log. */
type AppliedRecord = ApplyRecord | ResignRecord | RecoverRecord

interface Progress {
  last: AppliedRecord | null
  /** Whether the node's state has diverged from the log, which was already reported as a violation. */
  isOff: boolean
  /**
   * A record in which the node applied uncommitted entries. It is kept until it is known whether the node did so to
   * become leader.
   */
  early: AppliedRecord | null
  /** The later record in which another node committed the entries of `early`. */
  earlyCommit: CommitRecord | null
}

export const WAL_PREFIX: Invariant = {
  name: 'wal-prefix',
  statement: 'What a node has applied is a prefix of the committed log: no gaps, duplicates or reordering.',
  needsLog: true,
  start({ log }) {
    const nodes = new Map<NodeId, Progress>()
    const progressOf = (node: NodeId): Progress => {
      let progress = nodes.get(node)
      if (progress === undefined) {
        progress = { last: null, isOff: false, early: null, earlyCommit: null }
        nodes.set(node, progress)
      }
      return progress
    }
    const explain = (violation: LogViolation) => explainViolation(violation, log)
    /**
     * Checks a leader's record. A leader may be ahead of the commit index, so only violations of the log are counted.
     */
    const checkLeader = ({ node }: { readonly node: NodeId }): CheckResults => {
      progressOf(node).early = null
      const results = reportViolations(log.violations, explain)
      return results === 'ok' ? 'not-applicable' : results
    }
    const restart = (record: ResignRecord | RecoverRecord): CheckResults => {
      const progress = progressOf(record.node)
      return [checkEarly(progress), checkPlace(log.placeOf(record.node, record), record, progress, log)]
    }
    return {
      apply(record) {
        const progress = progressOf(record.node)
        const early = checkEarly(progress)
        const result = checkApply(record, progress, log)
        return early === 'not-applicable' ? result : [early, result]
      },
      resign: restart,
      recover: restart,
      'final-state': ({ node }) => checkEarly(progressOf(node)),
      entry: checkLeader,
      lead: checkLeader,
      commit(record) {
        for (const progress of nodes.values()) {
          if (progress.early !== null && progress.early.index <= record.index) progress.earlyCommit ??= record
        }
        return checkLeader(record)
      },
      renumber: () => nodes.clear(),
    }
  },
}

/**
 * Reports a node that applied entries before they were committed, once it is clear that it did not do so to become
 * leader.
 */
function checkEarly(progress: Progress): CheckResult {
  const { early, earlyCommit } = progress
  if (early === null || earlyCommit === null) return 'not-applicable'
  progress.early = null
  return () =>
    counterexample([logStep(early), logStep(earlyCommit)], `Expected ${early.node} to apply committed entries only.`)
}

function checkApply(record: ApplyRecord, progress: Progress, log: ClusterLog): CheckResult {
  const { last, isOff } = progress
  const { node, from, index } = record
  const applied = last?.index ?? 0
  const place = log.placeOf(node, record)
  const isOnLog = place === 'own' || place === 'committed' || place === 'ahead'
  if (isOff && !isOnLog) {
    progress.last = record
    return 'already-violated'
  }
  if (isOff || (from === applied && index >= from)) return checkPlace(place, record, progress, log)
  progress.last = record
  progress.isOff = !isOnLog && place !== 'unknown'
  return explainStep(record, last)
}

const explainStep =
  (record: ApplyRecord, last: AppliedRecord | null): Violation =>
  () =>
    counterexample(
      [last === null ? null : logStep(last), logStep(record)],
      `Expected ${record.node} to continue after entry ${last?.index ?? 0}.`,
    )

function checkPlace(place: LogPlacement, record: AppliedRecord, progress: Progress, log: ClusterLog): CheckResult {
  const { last } = progress
  progress.last = record
  progress.isOff = false
  switch (place) {
    case 'own':
    case 'committed':
      return 'ok'
    case 'unknown':
      return 'log-unknown'
    case 'ahead':
      if (progress.early === null) progress.earlyCommit = null
      progress.early ??= record
      // `checkEarly` judges this state when later records show whether the node became the leader.
      return 'not-applicable'
    case 'beyond':
    case 'elsewhere':
      progress.isOff = true
      return explainPlace(record, last, log)
  }
}

const explainPlace =
  (record: AppliedRecord, last: AppliedRecord | null, log: ClusterLog): Violation =>
  () => {
    const { node, index, chain } = record
    const { head, chain: expected } = log.expectedOf(node, index)
    const before = last === null ? null : logStep(last)
    if (index > head)
      return counterexample([before, logStep(record)], `Expected at most entry ${head}, where the log ends.`)
    const from = record.kind === 'apply' ? record.from : 0
    const entries = log.recent.between(from + 1, index).slice(-ENTRIES_SHOWN_MAX)
    const applied = step(`${logStep(record).text}, with log digest ${formatDigest(chain)}`, record, ...entries)
    return counterexample(
      [before, applied],
      expected === null ? 'Expected a log of this cluster.' : `Expected log digest ${formatDigest(expected)}.`,
    )
  }

function explainViolation(violation: LogViolation, log: ClusterLog): Counterexample | null {
  switch (violation.kind) {
    case 'not-next': {
      const { head, record } = violation
      return counterexample([...log.recent.between(head, head), record].map(logStep), `Expected entry ${head + 1}.`)
    }
    case 'overwrites-committed': {
      const { committed, record } = violation
      const before = log.recent.between(record.index, record.index)
      return counterexample(
        [...before, record].map(logStep),
        `Expected an entry after ${committed}, which is committed.`,
      )
    }
    case 'commit-beyond-end':
      return counterexample(
        [logStep(violation.record)],
        `Expected at most entry ${violation.head}, where the log of ${violation.record.node} ends.`,
      )
    case 'not-applied': {
      const { record, applied } = violation
      return counterexample(
        [logStep(record)],
        `Expected a leader to apply its whole log first, but ${record.node} had applied entry ${applied}.`,
      )
    }
    case 'two-leaders':
    case 'term-not-increased':
    case 'never-elected':
    case 'wrong-leader':
    case 'leadership-ended':
    case 'conflicting-commit':
    case 'lacks-committed':
      return null
  }
}
