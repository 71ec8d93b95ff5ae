/**
 * Checks what readers of a node may have seen: on a standby what it has applied, on the leader what is committed,
 * because replies wait for the commit.
 *
 * A node may go back in two cases:
 * - A leader steps down, and removes what was not committed. This includes entries that it applied when it was elected.
 * - A node restarts with less than it had. Then it must serve no reads before it has caught up.
 */

import type { ApplyRecord, CommitRecord, NodeId, RecoverRecord, ResignRecord } from '@fourtwelve/protocol'
import { provesTokenAccepted, whyNotAccepted } from '../calls/reply-evidence.ts'
import { counterexample, logStep, served } from '../checking/counterexample.ts'
import type { CheckResult, Invariant } from '../checking/invariant.ts'

type VisibleRecord = ApplyRecord | CommitRecord | ResignRecord | RecoverRecord

/** The highest index that a node's readers may have seen, and the record that made it visible. */
interface Visible {
  readonly index: number
  readonly record: VisibleRecord
}

interface Progress {
  last: ApplyRecord | ResignRecord | RecoverRecord | null
  visible: Visible | null
  /**
   * A follower's last `apply` record. Readers could see that state, unless the node applied it in order to become
   * leader.
   */
  undecided: ApplyRecord | null
  /** The last restart after which the node had less than was visible before. */
  setback: { readonly record: RecoverRecord; readonly before: Visible } | null
}

export const APPLIED_INDEX_MONOTONIC: Invariant = {
  name: 'applied-index-monotonic',
  statement: 'The state that a node serves reads from never goes back, even across a restart.',
  needsLog: true,
  start(facts) {
    const { leaderships } = facts.log
    const nodes = new Map<NodeId, Progress>()
    let setbacks = 0

    const progressOf = (node: NodeId): Progress => {
      let progress = nodes.get(node)
      if (progress === undefined) {
        progress = { last: null, visible: null, undecided: null, setback: null }
        nodes.set(node, progress)
      }
      return progress
    }
    /**
     * Marks the node's undecided `apply` as visible, now that it is clear that the node did not become leader with it.
     */
    const decide = (node: NodeId): Progress => {
      const progress = progressOf(node)
      if (progress.undecided !== null) show(progress, progress.undecided.index, progress.undecided)
      progress.undecided = null
      return progress
    }

    return {
      apply(record) {
        const progress = decide(record.node)
        const { last } = progress
        progress.last = record
        if (leaderships.current(record.node) === null) progress.undecided = record
        const applied = last?.index ?? 0
        if (record.index >= record.from && record.from >= applied) return 'ok'
        const steps = [last === null ? null : logStep(last), logStep(record)]
        return () => counterexample(steps, `Expected ${record.node} to continue after entry ${applied}.`)
      },
      commit(record) {
        const progress = decide(record.node)
        if (leaderships.current(record.node) === null) return
        show(progress, Math.min(record.index, progress.last?.index ?? 0), record)
      },
      lead(record) {
        const progress = progressOf(record.node)
        if (progress.undecided?.index === record.index) progress.undecided = null
        decide(record.node)
      },
      resign(record) {
        const progress = decide(record.node)
        const { visible } = progress
        progress.last = record
        progress.visible = { index: record.index, record }
        if (visible === null || record.index >= visible.index) return 'ok'
        return () =>
          counterexample(
            [logStep(visible.record), logStep(record)],
            `Expected it to keep entry ${visible.index}, which readers may have seen.`,
          )
      },
      recover(record) {
        const progress = decide(record.node)
        const before = latest(progress.visible, progress.setback?.before ?? null)
        if (before !== null && record.index < before.index) {
          setbacks++
          progress.setback = { record, before }
        }
        progress.last = record
        progress.visible = { index: record.index, record }
      },
      renumber() {
        nodes.clear()
        setbacks = 0
      },
      reply(call, reply): CheckResult {
        const { servedBy, applied, node = call.node } = reply
        const { storage, index_after_election } = facts.switches
        const setback = setbacks === 0 ? null : (nodes.get(servedBy ?? node)?.setback ?? null)
        if (setback === null || call.t < setback.record.t) return 'not-applicable'
        if (!provesTokenAccepted(reply)) return whyNotAccepted(reply)
        if (!facts.checksToken(call)) return facts.whyTokenIsUnchecked(call)
        if (servedBy === undefined || applied === undefined) return 'state-unknown'
        if (servedBy !== node) return 'forwarded'
        if (storage !== 'raft' || index_after_election !== 'known') return 'reads-ahead'
        const { record, before } = setback
        if (applied >= before.index) return 'ok'
        return () =>
          counterexample(
            [logStep(before.record), logStep(record), served(call, reply, undefined, `, from index ${applied}`)],
            `Expected no reads before ${servedBy} has applied entry ${before.index} again.`,
          )
      },
    }
  },
}

function show(progress: Progress, index: number, record: VisibleRecord): void {
  if (index > (progress.visible?.index ?? 0)) progress.visible = { index, record }
}

const latest = (a: Visible | null, b: Visible | null): Visible | null =>
  a === null || (b !== null && b.index > a.index) ? b : a
