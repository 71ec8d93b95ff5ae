/** Keeps the runs without faults, and compares the effects of a trial's run with theirs (docs/grade.md#effects). */

import { compareAnswers } from './compare-answers.ts'
import { compareCopies } from './compare-copies.ts'
import { compareData } from './compare-data.ts'
import { createGeneralizer, type Comparison, type Difference } from './difference.ts'
import { comparePrinted, findSecrets } from './printed-secrets.ts'
import type { Recording } from './recording.ts'
import { listWritten } from './written-data.ts'

export interface ComparisonOptions {
  readonly isDaemon: boolean
  /** The fields and paths of `--ignore-field`. */
  readonly ignored: readonly string[]
}

/** Two baselines run first. The others confirm differences. */
const BASELINES_MAX = 8
/** A report shows so many differences of one run. */
const DIFFERENCES_MAX = 10

export class Baselines {
  readonly #runs: Recording[]
  readonly #options: ComparisonOptions
  /** The places of the differences that have outlasted a later baseline. */
  readonly #confirmed = new Set<string>()

  constructor(runs: readonly Recording[], options: ComparisonOptions) {
    this.#runs = [...runs]
    this.#options = options
  }

  /**
   * A timestamp can be equal in two baselines, so a new difference counts only if it outlasts a baseline after
   * the trial. `runAgain` returns null if that run cannot be used.
   */
  async findDifferences(trial: Recording, runAgain: () => Promise<Recording | null>): Promise<readonly Difference[]> {
    const suspected = this.#compare(trial)
    if (suspected.every(({ place }) => this.#confirmed.has(place)) || this.#runs.length >= BASELINES_MAX)
      return suspected
    const run = await runAgain()
    if (run === null) return []
    this.#runs.push(run)
    const differences = this.#compare(trial)
    for (const { place } of differences) this.#confirmed.add(place)
    return differences
  }

  /** Whether the program changes data in Vault or prints a secret, so that a wrong result can be seen. */
  hasVisibleEffect(): boolean {
    const generalize = this.#createPathGeneralizer()
    return this.#runs.every(
      (run) =>
        listWritten(run).some(({ isUnchanged }) => !isUnchanged) ||
        [...findSecrets(run, generalize).values()].some(({ isPrinted }) => isPrinted),
    )
  }

  #compare(trial: Recording): readonly Difference[] {
    const patterns = this.#options.ignored.map((name) => name.split('*'))
    const comparison: Comparison = {
      baselines: this.#runs,
      trial,
      isDaemon: this.#options.isDaemon,
      generalize: this.#createPathGeneralizer(),
      isIgnored: (name) => patterns.some((parts) => matchesPattern(name, parts)),
    }
    const hasBodies = [...this.#runs, trial].every((run) => run.hasBodies)
    const answers = compareAnswers(comparison)
    const values = hasBodies
      ? [compareData, compareCopies, comparePrinted].flatMap((compare) => compare(comparison))
      : []
    return [...answers, ...values].slice(0, DIFFERENCES_MAX)
  }

  #createPathGeneralizer(): Comparison['generalize'] {
    const segments = this.#runs.map(({ transfers }) => transfers.flatMap(({ path }) => path.split('/')))
    // A delete in KV version 2 changes the path with `data`, even if no request names that path.
    const generalize = createGeneralizer(segments.map((words) => [...words, 'data']))
    return (path) => path.split('/').map(generalize).join('/')
  }
}

/** `parts` is a pattern that was split at each `*`, which stands for any text. */
function matchesPattern(name: string, [first = '', ...rest]: readonly string[]): boolean {
  const last = rest.pop()
  if (last === undefined) return name === first
  let at = name.startsWith(first) ? first.length : -1
  for (const part of rest) {
    const found = at === -1 ? -1 : name.indexOf(part, at)
    at = found === -1 ? -1 : found + part.length
  }
  return at !== -1 && name.slice(at).endsWith(last)
}
