/**
 * Compares the final states of the nodes. Each node reports one at the end of a run, after the cooldown that follows
 * the last fault.
 *
 * Every node must have all log entries that were written before the cluster became quiet, which is when the last
 * request was sent or the last fault began or ended. A node need not have entries that were lost in an election, or
 * entries that the cluster wrote by itself afterwards, for example to expire a token.
 */

import type {
  CallRecord,
  EntryRecord,
  FaultRecord,
  FinalStateRecord,
  HistoryRecord,
  LeadRecord,
  NodeId,
  RenumberRecord,
  ReplyRecord,
  RunRecord,
} from '@fourtwelve/protocol'
import { isSuccess } from '../facts/outcome.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import { counterexample, formatDigest, formatTime, step, type Counterexample, type Step } from './counterexample.ts'
import type { CheckResults, Rules } from './invariant.ts'
import { isOfRequest } from '../calls/request-writes.ts'

interface Required {
  /** Every node must have the log up to this index. */
  index: number
  /** The history record that is the reason for requiring this index, such as the last request or the last fault. */
  readonly since: RunRecord | RenumberRecord | CallRecord | ReplyRecord | FaultRecord | LeadRecord | EntryRecord
}

/** The facts about the end of a run, collected once every node has reported its final state. */
export interface RunEnd {
  /**
   * The final states of the nodes that should be running, which are all nodes except those that were killed and never
   * restarted.
   */
  readonly up: readonly FinalStateRecord[]
  /** The kill fault of each node that was killed and never restarted. */
  readonly down: readonly FaultRecord[]
  readonly required: Required | null
  /** The index of the last entry in the newest leader's log. */
  readonly head: number
  /** The record of the newest leader's election, or null if there was no election since the log started. */
  readonly election: LeadRecord | null
  /** The last entry that the newest leader appended for a client's request, or null if it appended none. */
  readonly lastWrite: EntryRecord | null
  /**
   * Whether the cluster has made progress without the dead nodes: an entry was appended and committed after the last
   * kill in `down`. It is also true if `down` is empty.
   */
  readonly hasCommittedSinceKill: boolean
}

/**
 * Returns the rules for an invariant about the end of a run. They follow the history, and call `check` once every node
 * has reported its final state.
 */
export function checkFinalStates({ killed }: RunFacts, check: (end: RunEnd) => CheckResults): Rules {
  const states = new Map<NodeId, FinalStateRecord>()
  let nodes: readonly NodeId[] = []
  /** The index of the last entry in the newest leader's log. */
  let head = 0
  let term = 0
  let election: LeadRecord | null = null
  let lastWrite: EntryRecord | null = null
  let isBootstrap = true
  let required: Required | null = null
  /** Maps each kill fault to the lowest log index that was appended after it. */
  const firstAppended = new WeakMap<FaultRecord, number>()
  /** The kill faults after which the cluster has appended and committed an entry. */
  const outlived = new WeakSet<FaultRecord>()

  const requireLog = (since: CallRecord | FaultRecord): void => {
    required = { index: head, since }
  }
  return {
    run(record) {
      nodes = record.nodes
      required = { index: 0, since: record }
    },
    renumber(record) {
      head = 0
      election = null
      lastWrite = null
      isBootstrap = true
      required = { index: 0, since: record }
    },
    call: requireLog,
    fault: requireLog,
    reply(_, reply) {
      const { lastWritten = 0 } = reply
      if (required !== null && lastWritten > required.index && isSuccess(reply)) {
        required = { index: lastWritten, since: reply }
      }
      return 'not-applicable'
    },
    entry(record) {
      // Ignore an entry from a deposed leader, because it will never be committed.
      if (record.term < term) return
      term = record.term
      head = record.index
      if (isOfRequest(record)) lastWrite = record
      if (isBootstrap && required !== null) required.index = head
      for (const kill of killed.values()) firstAppended.set(kill, Math.min(head, firstAppended.get(kill) ?? head))
    },
    commit({ index }) {
      isBootstrap = false
      for (const kill of killed.values()) if (index >= (firstAppended.get(kill) ?? Infinity)) outlived.add(kill)
    },
    lead(record) {
      if (record.term < term) return
      term = record.term
      head = record.index
      election = record
      lastWrite = null
      if (required !== null && required.index > head) required.index = head
    },
    'final-state'(record) {
      states.set(record.node, record)
      const all = nodes.flatMap((node) => states.get(node) ?? [])
      if (all.length === 0 || all.length < nodes.length) return
      states.clear()
      const up = all.filter(({ node, running }) => running || !killed.has(node))
      const down = all.flatMap(({ node, running }) => (running ? [] : (killed.get(node) ?? [])))
      return check({
        up,
        down,
        required,
        head,
        election,
        lastWrite,
        hasCommittedSinceKill: down.every((kill) => outlived.has(kill)),
      })
    },
  }
}

/**
 * Checks that the nodes in `up` are running, that exactly one is active, and that their logs agree and reach the
 * required index. Returns null if so, and otherwise a counterexample that includes the steps in `causes`.
 */
export function findDivergence(
  { up: states, required, head }: RunEnd,
  causes: readonly Step[] = [],
): Counterexample | null {
  const explain = (shown: readonly FinalStateRecord[], expected: string, ...others: readonly HistoryRecord[]) =>
    counterexample([...causes, ...shown.map((state) => step(describeState(state), state, ...others))], expected)
  const stopped = states.filter(({ running }) => !running)
  if (stopped.length > 0) return explain(stopped, 'Expected all nodes to run.')
  const leaders = states.filter(({ role }) => role === 'active')
  const [leader] = leaders
  if (leader === undefined) return explain(states, 'Expected one active node.')
  if (leaders.length > 1) return explain(leaders, 'Expected one active node.')
  const other = states.find((state) => state !== leader && isDifferent(state, leader, head))
  if (other !== undefined) return explain([leader, other], 'Expected the same log on all nodes.')
  const behind = states.find(({ persisted, applied }) => Math.min(persisted, applied) < (required?.index ?? 0))
  if (behind !== undefined && required !== null) {
    return explain([behind], `Expected index ${required.index}, ${whenWritten(required.since)}.`, required.since)
  }
  return null
}

/**
 * Returns whether a standby's log conflicts with its leader's. A standby may be ahead of the leader's reported state,
 * up to `head`, because live nodes report one after another and the leader may have written more since its report.
 */
const isDifferent = (
  { persisted, applied, chain }: FinalStateRecord,
  leader: FinalStateRecord,
  head: number,
): boolean =>
  persisted > Math.max(leader.applied, head) ||
  applied > persisted ||
  (applied === leader.applied && chain !== leader.chain)

function whenWritten(record: Required['since']): string {
  const at = formatTime(record.t)
  if (record.kind === 'run' || record.kind === 'renumber') return `which the log had when it started at ${at}`
  if (record.kind === 'entry') return `which was written for a client at ${at}`
  if (record.kind === 'lead') return `which is the first entry of the leader that was elected at ${at}`
  return record.kind === 'reply' ? `which was acknowledged at ${at}` : `which was written before ${at}`
}

export const explainStates = (states: readonly FinalStateRecord[], expected: string): Counterexample =>
  counterexample(
    states.map((state) => step(describeState(state), state)),
    expected,
  )

function describeState({ node, running, role, persisted, applied, chain, pending }: FinalStateRecord): string {
  if (!running) return `${node} is not running`
  const operations = pending === 0 ? '' : `, pending operations: ${pending}`
  const name = role === 'active' ? 'active' : `a ${role.replace('-', ' ')}`
  const indexes = `index ${persisted} persisted, ${applied} applied (log digest ${formatDigest(chain)})`
  return `${node} is ${name}, with ${indexes}${operations}`
}
