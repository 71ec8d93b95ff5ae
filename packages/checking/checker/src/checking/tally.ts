/** The results of an invariant: how often it was checked, violated and skipped, and the first violation. */

import { ONLY_CLUSTER, type ClusterName } from '@fourtwelve/protocol'
import { originalOf } from '../clusters/views.ts'
import type { Counterexample } from './counterexample.ts'
import type { CheckResults } from './invariant.ts'
import type { SkippedCases, SkipReason } from '../skips/reasons.ts'

export interface InvariantResult {
  readonly name: string
  readonly verdict: 'held' | 'violated' | 'not-exercised'
  /** How many checks were made. */
  readonly checked: number
  /** How many checks failed. */
  readonly violations: number
  readonly counterexample?: Counterexample
  /** Events that are no violation, but that the user should know about, such as writes that a promotion has lost. */
  readonly notes?: readonly string[]
}

/** Counts the checks of one invariant, and keeps its first violation. */
export class Tally {
  readonly #name: string
  #checked = 0
  #violations = 0
  #counterexample: Counterexample | null = null
  readonly #skipped = new Map<SkipReason, number>()

  readonly #notes: (() => readonly string[])[] = []

  constructor(name: string) {
    this.#name = name
  }

  addNotes(notes: () => readonly string[]): void {
    this.#notes.push(notes)
  }

  /** Counts the results of one rule. `cluster` is named in the counterexample if the history has several clusters. */
  count(results: CheckResults | void, cluster: ClusterName): void {
    if (results === undefined || results === 'not-applicable') return
    if (results === 'ok') this.#checked++
    else if (typeof results === 'string') this.#skipped.set(results, (this.#skipped.get(results) ?? 0) + 1)
    else if (typeof results === 'object') for (const result of results) this.count(result, cluster)
    else {
      this.#checked++
      this.#violations++
      this.#counterexample ??= inCluster(cluster, results())
    }
  }

  /** Returns the skipped cases for each reason, with the most frequent reason first. */
  skipped(): readonly SkippedCases[] {
    const all = Array.from(this.#skipped, ([reason, cases]) => ({ invariant: this.#name, reason, cases }))
    return all.toSorted((a, b) => b.cases - a.cases)
  }

  verdict(): InvariantResult {
    const notes = this.#notes.flatMap((of) => of())
    const noted = notes.length === 0 ? {} : { notes }
    const counts = { name: this.#name, checked: this.#checked, violations: this.#violations, ...noted }
    if (this.#counterexample !== null) return { ...counts, verdict: 'violated', counterexample: this.#counterexample }
    return { ...counts, verdict: this.#checked > 0 ? 'held' : 'not-exercised' }
  }
}

function inCluster(cluster: ClusterName, counterexample: Counterexample): Counterexample {
  if (cluster === ONLY_CLUSTER) return counterexample
  const { t, explanation, records } = counterexample
  return { t, explanation: `In cluster ${cluster}: ${explanation}`, records: records.map(originalOf) }
}
