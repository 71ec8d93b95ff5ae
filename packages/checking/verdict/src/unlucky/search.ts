/** Tries the unlucky runs of a file, until one does harm that the file does not allow. */

import { hasFaults } from '@fourtwelve/comparison'
import { micros, type Micros } from '@fourtwelve/protocol'
import { findHighestLag } from '@fourtwelve/runtime-contract'
import {
  endsTooEarly,
  getWrittenName,
  isAbsolute,
  isUpperLimit,
  listPlannedFaults,
  type Measurements,
  type Scenario,
  type Threshold,
} from '@fourtwelve/scenario'
import type { OnProgress } from '@fourtwelve/scenario/simulated'
import { isOfJobs, listHarmCounts, listJobLimits, missesLimit } from '../thresholds/job-limits.ts'
import { planEffort } from './chance.ts'
import { countRandomFaults } from './draw-faults.ts'
import { hasRareLags, listLinkLags } from './draw-lags.ts'
import { describeHarm, type UnluckyHarm } from './describe-harm.ts'
import { findHarm } from './find-harm.ts'
import { CEILINGS, numberDraw, type Draw, type Shape } from './numbers.ts'
import { countJobs, Sampler, type SimulatedDraw } from './sampler.ts'

export interface UnluckyRuns {
  /** This many runs have ended without harm. */
  readonly passed: number
  /** In this many of them, jobs have failed or read stale values, which a condition of the file allows. */
  readonly allowed: number
  /** The highest lag of a link in those runs, without spikes. */
  readonly highestLag: Micros
  /** This is false if the budget has ended the search before it had tried enough. */
  readonly isComplete: boolean
  /** This many runs do not count, because their jobs were harmed without lag and faults too. */
  readonly excused: number
  /** The runs that needed one of these features do not count, because it is not simulated. */
  readonly unsupported: readonly string[]
  /** No run has injected these recurring faults with an effect. `at` is a position in `listPlannedFaults`. */
  readonly idleFaults: readonly { readonly at: number; readonly reason: string }[]
  /** Unlucky jobs have missed these limits on all jobs together, which only a longer run can decide. */
  readonly doubts: readonly Doubt[]
  readonly harm: UnluckyHarm | null
}

export interface Doubt {
  readonly limit: Threshold
  /** The run with this number has the kept connections of the jobs that missed the limit. */
  readonly number: number
}

export interface FirstRun {
  readonly measurements: Measurements
  readonly events: number
  /** Whether the run has lacked some lag, spike or fault of its file, which all jobs together should therefore get. */
  readonly lacksConditions: boolean
  /** Whether the run has met all its thresholds. */
  readonly isWithinLimits: boolean
}

/**
 * All unlucky runs of a file may simulate `factor` times the first run's events, and `spare` more. The budget is not a
 * time, so that every machine gets the same verdict.
 */
const EVENTS_MAX = { factor: 6, spare: 1_500_000 }
/** A search that has used up its budget counts only if it has finished this many rounds, or all. */
const ROUNDS_MIN = 8
const ROUNDS_MAX = 200
/** A search has at most this many runs with all jobs of each of these shapes. */
const LONG_RUNS_MAX = { whole: 6, once: 3 }

/** A short file whose jobs share data runs with further seeds, until it has had this many jobs or runs. */
const RESEEDED = { jobs: 400, runs: 30 }

/** Without `first`, the file is too large to run, and only runs with few jobs are tried. */
export function searchUnluckyRuns(file: Scenario, first: FirstRun | null, onProgress?: OnProgress): UnluckyRuns {
  const sampler = new Sampler(file, EVENTS_MAX.factor * (first?.events ?? 0) + EVENTS_MAX.spare, onProgress)
  const effort = planEffort(file, sampler.moments)
  const tally = new Tally(sampler, first)
  const left = { ...LONG_RUNS_MAX }
  const hasOtherLimits = file.expect.thresholds.some((one) => isUpperLimit(one) && !isOfJobs(one, file))
  const hasOnlySingleFaults = file.faults.every(({ kind }) => kind === 'once')
  const firstJobs = first?.measurements.counts().jobs ?? 0
  const isOpen = (round: number): boolean => round < LONG_RUNS_MAX.once || !allowsAnyJob(file) || !tally.hasDoubtedAll()
  const needsJobs = (round: number): boolean =>
    isOpen(round) && (round < effort.ofJobs || (round < ROUNDS_MAX && tally.countFewestJobs() < effort.jobs))

  /** Yields the shapes of a round. The runs with all jobs follow up on what the runs with few jobs have shown. */
  function* listShapes(round: number): Generator<Shape> {
    const { excused } = tally
    tally.suspected = []
    if (needsJobs(round)) yield* effort.aligns ? (['jobs', 'aligned'] as const) : (['jobs'] as const)
    if (round < effort.ofSteps) yield 'steps'
    if (first === null || file.clients.length === 0) return
    const isCountOpen = tally.suspected.some((limit) => listHarmCounts(file).includes(limit))
    const needsWhole = first.lacksConditions && (round === 0 || isCountOpen || tally.excused > excused)
    if (needsWhole && left.whole-- > 0) yield 'whole'
    if (effort.isShared && round < RESEEDED.runs && round * firstJobs < RESEEDED.jobs && firstJobs < RESEEDED.jobs)
      yield 'reseeded'
    const isLimitOpen = (tally.suspected.length > 0 && hasOnlySingleFaults) || (round === 0 && hasOtherLimits)
    if (hasFaults(file) && isLimitOpen && first.isWithinLimits && left.once-- > 0) yield 'once'
  }

  for (let round = 0; round === 0 || round < effort.ofSteps || needsJobs(round); round += 1)
    for (const shape of listShapes(round)) {
      const harm = tally.try({ round, shape, ceiling: 1 }, effort.aligns && shape === 'jobs')
      if (harm !== null) return tally.end(true, harm)
      if (sampler.budget <= 0) return tally.end(round >= ROUNDS_MIN, null)
    }
  return tally.end(true, null)
}

/** Returns whether no single job can fail the file. Its unlucky runs then only look for doubts about its limits. */
function allowsAnyJob(file: Scenario): boolean {
  const { thresholds } = file.expect
  const countsAll = ({ metric }: Threshold): boolean => metric.name === 'wrong_jobs' && metric.client === null
  return thresholds.some(countsAll) && !thresholds.some(isAbsolute) && countRandomFaults(file) === 0
}

/** Runs draws, and adds up what they have shown. */
class Tally {
  excused = 0
  /** The runs of the current round have missed these limits on all jobs together. */
  suspected: Threshold[] = []
  readonly #sampler: Sampler
  readonly #first: FirstRun | null
  readonly #jobs = new Map<string, number>()
  readonly #doubts: Doubt[] = []
  readonly #unsupported = new Set<string>()
  /** Maps the position of each recurring fault that has had no effect so far to the reason. */
  readonly #idle = new Map<number, string>()
  /** Several rounds can draw the same run for the file's own jobs and steps. */
  readonly #tried = new Set<string>()
  #passed = 0
  #allowed = 0
  #highestLag = 0

  constructor(sampler: Sampler, first: FirstRun | null) {
    this.#sampler = sampler
    this.#first = first
    for (const [at, { row }] of listPlannedFaults(sampler.file).entries())
      if (row.kind === 'repeated' && !endsTooEarly(row))
        this.#idle.set(at, 'it would have cost the majority (keep_quorum)')
    if (first !== null) this.#noteFaults(sampler.file, first.measurements)
  }

  /** A reader runs no jobs if its writer fails, so only the clients that start their own jobs count. */
  countFewestJobs(): number {
    const own = this.#sampler.file.clients.filter(({ arrival }) => arrival.kind !== 'per-hand-over')
    return Math.min(...own.map((client) => this.#jobs.get(getWrittenName(client)) ?? 0))
  }

  hasDoubtedAll(): boolean {
    return this.#doubts.length === listJobLimits(this.#sampler.file).length
  }

  /**
   * Simulates a draw, and returns its harm or null. Set `keepsRecords` if a run with the shape `aligned` follows, which
   * needs the times of this run's requests and elections.
   */
  try(draw: Draw, keepsRecords: boolean): UnluckyHarm | null {
    const sampler = this.#sampler
    const drawn = sampler.draw(draw)
    if (draw.shape !== 'jobs' && draw.shape !== 'aligned') {
      const { seed, duration, lag, faults, steps, unlucky } = drawn.scenario
      const key = JSON.stringify([seed, duration, lag, faults, steps, drawn.shifts, unlucky?.campaignShares?.length])
      if (this.#tried.has(key)) return null
      this.#tried.add(key)
    }
    const run = sampler.run(draw, drawn, keepsRecords)
    const { measurements } = run.run
    for (const name of new Set(sampler.file.clients.map(getWrittenName)))
      this.#jobs.set(name, (this.#jobs.get(name) ?? 0) + countJobs(measurements, name))
    for (const feature of measurements.unsupported()) this.#unsupported.add(feature)
    if (measurements.unsupported().length > 0) return null
    this.#noteFaults(run.scenario, measurements)
    const found = findHarm(sampler, run)
    if (found === 'excused') this.excused += 1
    else if (found !== null) return this.#describeLikeliest(run)
    else if (run.isComplete) this.#pass(run)
    return null
  }

  end(isComplete: boolean, harm: UnluckyHarm | null): UnluckyRuns {
    const idleFaults = harm === null && isComplete ? Array.from(this.#idle, ([at, reason]) => ({ at, reason })) : []
    const counts = {
      passed: this.#passed,
      allowed: this.#allowed,
      excused: this.excused,
      highestLag: micros(this.#highestLag),
    }
    return { ...counts, isComplete, unsupported: [...this.#unsupported], idleFaults, doubts: this.#doubts, harm }
  }

  /** If a rare lag has done harm, the same draw is tried with likelier lags, so that the report names the likeliest. */
  #describeLikeliest(run: SimulatedDraw): UnluckyHarm {
    const sampler = this.#sampler
    for (const ceiling of hasRareLags(sampler.file) && run.draw.shape !== 'once' ? CEILINGS.slice(1) : []) {
      sampler.reserve(run.events)
      const milder = sampler.run({ ...run.draw, ceiling })
      const found = milder.run.measurements.unsupported().length > 0 ? null : findHarm(sampler, milder)
      if (found !== null && found !== 'excused') return describeHarm(sampler, milder)
    }
    return describeHarm(sampler, run)
  }

  #noteFaults(scenario: Scenario, measurements: Measurements): void {
    for (const [at, { fault }] of listPlannedFaults(scenario).entries()) {
      const injection = this.#idle.has(at) ? measurements.findInjection(fault) : null
      if (injection?.idle === null) this.#idle.delete(at)
      else if (injection !== null) this.#idle.set(at, injection.idle.reason)
    }
  }

  #pass({ scenario, run: { measurements }, draw }: SimulatedDraw): void {
    this.#passed += 1
    if (measurements.counts().wrong_jobs > 0) this.#allowed += 1
    if (draw.shape !== 'once')
      this.#highestLag = Math.max(this.#highestLag, ...listLinkLags(scenario).map(findHighestLag))
    const first = this.#first
    if (first === null || draw.shape === 'steps') return
    for (const limit of listJobLimits(this.#sampler.file)) {
      const jobs = countJobs(measurements, limit.metric.client)
      const scale = jobs / Math.max(1, countJobs(first.measurements, limit.metric.client))
      if (jobs === 0 || !missesLimit(limit, measurements, scale)) continue
      this.suspected.push(limit)
      if (this.#doubts.every((doubt) => doubt.limit !== limit))
        this.#doubts.push({ limit, number: numberDraw({ ...draw, shape: 'kept' }) })
    }
  }
}
