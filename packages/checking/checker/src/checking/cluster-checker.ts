/** Checks the invariants on the records of one cluster, in one pass. */

import type { CallRecord, HistoryRecord, ReplyRecord } from '@fourtwelve/protocol'
import { OutcomeTally, type OutcomeCounts } from '../facts/outcome.ts'
import { hasKind, replyKindsOf, type CheckResults, type Invariant, type Rules } from './invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import type { Tally } from './tally.ts'

interface Rule<Check> {
  readonly check: Check
  readonly needsLog: boolean
  readonly tally: Tally
}
type RecordRule = Rule<(record: HistoryRecord) => CheckResults | void>
type ReplyRule = Rule<NonNullable<Rules['reply']>> & { readonly replyKinds: Rules['replyKinds'] }

export class ClusterChecker {
  readonly facts: RunFacts
  readonly #outcomes: OutcomeTally
  readonly #recordRules = new Map<string, RecordRule[]>()
  readonly #replyRules: ReplyRule[] = []
  /** Caches the applicable reply rules for each bit mask that `replyKindsOf` returns. */
  readonly #rulesByKinds: (readonly ReplyRule[] | undefined)[] = []
  #unknownCalls = 0

  /** `tallies` has one tally for each invariant, in the same order. */
  constructor(facts: RunFacts, invariants: readonly Invariant[], tallies: readonly Tally[]) {
    this.facts = facts
    this.#outcomes = new OutcomeTally(facts)
    for (const [at, invariant] of invariants.entries()) {
      const tally = tallies[at]
      if (tally !== undefined) this.#add(invariant, tally)
    }
  }

  #add(invariant: Invariant, tally: Tally): void {
    const { cluster, ledger } = this.facts
    const needsLog = invariant.needsLog === true
    const { reply, replyKinds, fact, notes, ...byRecord } = invariant.start(this.facts)
    if (reply !== undefined) this.#replyRules.push({ check: reply, needsLog, tally, replyKinds })
    if (fact !== undefined)
      ledger.listen((committed, entry, before) => tally.count(fact(committed, entry, before), cluster))
    if (notes !== undefined) tally.addNotes(notes)
    for (const [kind, check] of Object.entries(byRecord)) {
      // Each rule is called only with records of the kind that it is listed under.
      const rule = { check: check as RecordRule['check'], needsLog, tally }
      this.#recordRules.set(kind, [...(this.#recordRules.get(kind) ?? []), rule])
    }
  }

  /**
   * Checks the next record. `countsOutcome` is false for a reply whose request another cluster carried out, so that it
   * is counted only once.
   */
  observe(record: HistoryRecord, countsOutcome = true): void {
    const call = this.facts.observe(record)
    if (record.kind === 'reply') {
      if (call === undefined) {
        if (countsOutcome) this.#unknownCalls++
        return
      }
      if (countsOutcome) this.#outcomes.count(call, record)
      return this.#checkReply(call, record)
    }
    const { log, cluster } = this.facts
    // The record that breaks the log is still checked.
    const isLogKnown = log.isFollowed || log.violations.length > 0
    for (const { check, needsLog, tally } of this.#recordRules.get(record.kind) ?? []) {
      tally.count(!needsLog || isLogKnown ? check(record) : 'log-not-followed', cluster)
    }
  }

  #checkReply(call: CallRecord, reply: ReplyRecord): void {
    const { log, cluster } = this.facts
    const kinds = replyKindsOf(call, reply)
    const rules = (this.#rulesByKinds[kinds] ??= this.#replyRules.filter((rule) => hasKind(kinds, rule.replyKinds)))
    for (const { check, needsLog, tally } of rules) {
      tally.count(!needsLog || log.isFollowed ? check(call, reply) : 'log-not-followed', cluster)
    }
  }

  /** Returns the number of replies that no invariant has seen, because their call is unknown. */
  unknownCalls(): number {
    return this.#unknownCalls
  }

  outcomes(): OutcomeCounts {
    return this.#outcomes.counts()
  }
}
