/**
 * Holds the state of shrinking a user's scenario: the smallest failing trial (a file with its conditions) so far, and
 * how much of the budget is used.
 */

import type { Broken } from './simulate-once.ts'
import { simulateTrial, type SimulatedTrial, type Subject, type Trial } from './fuzz-file.ts'

/**
 * Shrinking stops after TRIES_MAX runs, or once its runs have simulated EVENTS_MAX events in total. There is no time
 * limit, so that every machine gets the same result.
 */
const TRIES_MAX = 1_000
const EVENTS_MAX = 20_000_000

/**
 * Returns whether a failing trial still fails for the original reason, and not merely because shrinking removed
 * something that the scenario needs.
 */
type IsFair = (trial: Trial) => boolean
type IsSame = (broken: Broken) => boolean

export class Search {
  readonly subject: Subject
  best: SimulatedTrial
  broken: Broken
  tries = 0
  #isSpent = false
  #wasCutShort = false
  #events = 0
  #eventsMax = EVENTS_MAX
  /**
   * Caches the broken expectations of each trial that was run, or null if its file was invalid. The runs themselves are
   * not kept, because they take a lot of memory.
   */
  readonly #known = new Map<string, readonly Broken[] | null>()

  constructor(subject: Subject, first: SimulatedTrial, broken: Broken) {
    this.subject = subject
    this.best = first
    this.broken = broken
  }

  /**
   * Returns whether `trial` breaks an expectation that `isSame` accepts, by default the one being shrunk. Once the
   * budget is used up, it returns false for any new trial. It does not change `best`.
   */
  shows(trial: Trial, isSame: IsSame = ({ name }) => name === this.broken.name): boolean {
    const known = this.#known.get(JSON.stringify([trial.file, trial.conditions]))
    return (known === undefined ? this.#simulate(trial)?.broken : known)?.some(isSame) ?? false
  }

  /**
   * Applies `change` to the best trial and runs it. If it breaks the same expectation and `isFair` accepts it, it
   * becomes the new best trial. Returns whether it did.
   */
  attempt(
    change: Partial<Trial>,
    isFair: IsFair = () => true,
    isSame: IsSame = ({ name }) => name === this.broken.name,
  ): boolean {
    const { file, conditions } = this.best
    const trial = { file, conditions, ...change }
    const key = JSON.stringify([trial.file, trial.conditions])
    if (key === JSON.stringify([file, conditions])) return false
    if (this.#known.has(key) && !this.shows(trial, isSame)) return false
    const simulated = this.#simulate(trial)
    const broken = simulated?.broken.find(isSame)
    if (simulated === null || broken === undefined || !isFair(trial) || this.#isSpent) return false
    this.best = simulated
    this.broken = broken
    return true
  }

  attemptAny(changes: Iterable<Partial<Trial>>, isFair?: IsFair, isSame?: IsSame): boolean {
    for (const change of changes) if (this.attempt(change, isFair, isSame)) return true
    return false
  }

  /**
   * Finds by bisection the smallest value from `least` to `most`, in steps of `unit`, for which the trial still fails,
   * and makes that trial the best. `most` is the value in the current best trial, and `change` builds the candidate for
   * a value.
   */
  bisect(least: number, most: number, unit: number, change: (value: number) => Partial<Trial>, isFair?: IsFair): void {
    if (most <= least || this.attempt(change(least), isFair)) return
    for (let [passes, fails] = [least, most]; fails - passes > unit;) {
      const middle = passes + unit * Math.max(1, Math.floor((fails - passes) / unit / 2))
      if (this.attempt(change(middle), isFair)) fails = middle
      else passes = middle
    }
  }

  /** Calls `shrink` with only a share of the budget of events, so that some of it is left for later steps. */
  spendAtMost(share: number, shrink: () => void): void {
    this.#eventsMax = Math.min(EVENTS_MAX, this.#events + share * EVENTS_MAX)
    shrink()
    this.#eventsMax = EVENTS_MAX
    this.#wasCutShort ||= this.#isSpent
    this.#isSpent = false
  }

  /** Returns whether shrinking ran out of budget, so that at least one candidate was not run. */
  get isCutShort(): boolean {
    return this.#wasCutShort || this.#isSpent
  }

  #simulate(trial: Trial): SimulatedTrial | null {
    this.#isSpent ||= this.tries >= TRIES_MAX || this.#events >= this.#eventsMax
    if (this.#isSpent) return null
    const result = simulateTrial(this.subject, trial)
    const simulated = typeof result === 'string' ? null : result
    this.tries += 1
    this.#events += simulated?.result?.events ?? 0
    this.#known.set(JSON.stringify([trial.file, trial.conditions]), simulated?.broken ?? null)
    return simulated
  }
}
