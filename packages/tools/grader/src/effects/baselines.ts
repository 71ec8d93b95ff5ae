/**
 * Keeps the recordings of the baselines (the runs without faults), and compares the effects of a run with faults
 * against them (docs/guides/grade.md#effects).
 */

import { compareAnswers } from './compare-answers.ts'
import { compareCopies } from './compare-copies.ts'
import { compareData } from './compare-data.ts'
import { createGeneralizer, DIFFERENCES_MAX, type Comparison, type Difference } from './difference.ts'
import { comparePrinted, findSecrets } from './printed-secrets.ts'
import type { Recording } from './recording.ts'
import { listWritten } from './written-data.ts'

export interface ComparisonOptions {
  readonly isDaemon: boolean
  /** The fields and paths that `--ignore-field` excludes from the comparison. */
  readonly ignored: readonly string[]
}

/**
 * The maximum number of runs without faults. Two run before the trials, and the others run later to confirm a
 * difference.
 */
const BASELINES_MAX = 8

export class Baselines {
  readonly #runs: Recording[]
  readonly #options: ComparisonOptions
  /** The `place` of each difference that was still present after an extra baseline had been run to confirm it. */
  readonly #confirmed = new Set<string>()

  constructor(runs: readonly Recording[], options: ComparisonOptions) {
    this.#runs = [...runs]
    this.#options = options
  }

  /**
   * Returns the ways in which a trial's run differs from the baselines (the runs without faults).
   *
   * A value such as a timestamp can be equal in two baselines by chance, and then looks like a constant. So when a
   * difference is first seen, `runAgain` runs one more baseline, and the difference counts only if it remains. If that
   * baseline is unusable, `runAgain` returns null and no difference is reported. Once there are BASELINES_MAX
   * baselines, a new difference counts without this confirmation.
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

  /**
   * Returns whether the program changes data in Vault or prints a secret in every run without faults. If it does
   * neither, the grader cannot see whether its result is wrong.
   */
  hasVisibleEffect(): boolean {
    const generalize = this.#createPathGeneralizer()
    return this.#runs.every(
      (run) =>
        listWritten(run).some(({ isUnchanged }) => !isUnchanged) ||
        [...findSecrets(run, generalize).values()].some(({ isPrinted }) => isPrinted),
    )
  }

  createComparison(trial: Recording): Comparison {
    const patterns = this.#options.ignored.map((name) => name.split('*'))
    return {
      baselines: this.#runs,
      trial,
      isDaemon: this.#options.isDaemon,
      generalize: this.#createPathGeneralizer(),
      isIgnored: (name) => patterns.some((parts) => matchesPattern(name, parts)),
    }
  }

  #compare(trial: Recording): readonly Difference[] {
    const comparison = this.createComparison(trial)
    const hasBodies = [...this.#runs, trial].every((run) => run.hasBodies)
    const answers = compareAnswers(comparison)
    const values = hasBodies
      ? [compareData, compareCopies, comparePrinted].flatMap((compare) => compare(comparison))
      : []
    return [...answers, ...values].slice(0, DIFFERENCES_MAX)
  }

  #createPathGeneralizer(): Comparison['generalize'] {
    const segments = this.#runs.map(({ transfers }) => transfers.flatMap(({ path }) => path.split('/')))
    // The segment `data` always counts as known, not as generated. A KV version 2 delete through `metadata/` is
    // recorded under the `data/` path, even if no request used that path.
    const generalize = createGeneralizer(segments.map((words) => [...words, 'data']))
    return (path) => path.split('/').map(generalize).join('/')
  }
}

/**
 * Returns whether `name` matches a pattern in which `*` stands for any text. The second argument is the pattern, split
 * at each `*`.
 */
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
