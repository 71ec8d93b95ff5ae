/**
 * Repeats a passing run with each condition that it has not met.
 *
 * Invariants:
 * - Harm is reported only from a repeat with exactly the settings that the user gets to see.
 * - If a repeat has changed more than the condition, it blames the condition only if there is no harm without it.
 */

import { micros, type JsonObject } from '@fourtwelve/protocol'
import type { BootstrapCache } from '@fourtwelve/simulation'
import type { CountedCause } from '../evaluate/failure-causes.ts'
import type { Threshold } from '../model/metric-expression.ts'
import type { Scenario } from '../model/scenario.ts'
import { listPlannedFaults } from '../run/describe-fault.ts'
import { findMissedJobLimit } from '../run/range-check.ts'
import type { Repeat, UnmetCondition } from '../run/repeat.ts'
import { startRun, type Listeners, type OnProgress, type StartedRun } from './start-run.ts'

/** The `run` of a repeat is null if the repeat was cut short. */
export type RepeatResult = ReturnType<StartedRun['runAtMost']>

export interface RepeatHarm {
  /** Describes the harm in a clause such as `3 of 20 jobs failed`. */
  readonly text: string
  /** The severity is `fail` if a step has failed, just as it would be in the first run. */
  readonly severity: 'fail' | 'threshold-missed'
  readonly cause: CountedCause | null
  /** The threshold that the repeat has missed, if that is the harm. */
  readonly threshold?: Threshold
}

export type ConditionOutcome =
  | { readonly outcome: 'harm'; readonly harm: RepeatHarm; readonly repeat: Repeat }
  /** A repeat overstates its condition, so a limit on all jobs together holds for sure only if `hasMetLimits`. */
  | { readonly outcome: 'no-harm'; readonly hasMetLimits: boolean }
  /** `why` is a sentence that says why the repeats have no result. */
  | { readonly outcome: 'unknown'; readonly why: string }

interface RepeatDeps {
  /** `firstEvents` is the number of events of the first run. */
  readonly firstEvents: number
  readonly scenario: Scenario
  readonly written: JsonObject
  /** Returns the file's scenario with the settings of a repeat, or null if they exceed a limit. */
  readonly load: (repeat: Repeat) => Scenario | null
  readonly findHarm: (condition: UnmetCondition, result: RepeatResult) => RepeatHarm | null
  readonly onProgress?: OnProgress | undefined
}

/**
 * The repeats of a file may simulate this multiple of the first run's events, and `SPARE_EVENTS` more. The
 * limit is not a time, so that every machine gets the same verdict.
 */
const EVENTS_FACTOR = 4
const SPARE_EVENTS = 1_000_000
/** Repeats beyond a condition's minimum end after this many repeats or events in total. */
const FURTHER_MAX = { repeats: 30, events: 100_000 }
/** Loading this many characters of a scenario's JSON takes about as long as simulating one event. */
const CHARACTERS_PER_EVENT = 16

/** Estimates the CPU time that starting a repeat takes, as a number of simulated events. */
export const countLoadEvents = (scenario: Scenario): number => JSON.stringify(scenario).length / CHARACTERS_PER_EVENT

/** Starts a repeat with fake cryptography. It records its requests only if a threshold on `write_outage` needs them. */
export function startRepeat(
  scenario: Scenario,
  listeners: Pick<Listeners, 'bootstrapCache' | 'onProgress'> = {},
): StartedRun {
  const isLean = scenario.expect.thresholds.every(({ metric }) => metric.name !== 'write_outage')
  return startRun({ ...scenario, crypto: 'fake' }, { ...listeners, isLean, realCrypto: null })
}

const TOO_LONG = 'Its repeats would take too long: send fewer jobs, or let the run itself last until it comes.'

/** The repeats of all conditions spend one budget, which is counted in events. */
interface Budget {
  left: number
  readonly ofLoad: number
  readonly furtherMax: number
  readonly bootstrapCache: BootstrapCache
}

export function tryConditions(
  conditions: readonly UnmetCondition[],
  deps: RepeatDeps,
): readonly (UnmetCondition & ConditionOutcome)[] {
  const budget: Budget = {
    left: EVENTS_FACTOR * deps.firstEvents + SPARE_EVENTS,
    ofLoad: countLoadEvents(deps.scenario),
    furtherMax: FURTHER_MAX.events / conditions.length,
    bootstrapCache: new Map(),
  }
  // Each condition may spend an equal share of what the earlier ones have left.
  return conditions.map((condition, at) => ({
    ...condition,
    ...tryCondition(condition, deps, budget, budget.left - budget.left / (conditions.length - at)),
  }))
}

/** The repeats leave `reserved` events for the other conditions, unless they need some to confirm harm. */
function tryCondition(condition: UnmetCondition, deps: RepeatDeps, budget: Budget, reserved: number): ConditionOutcome {
  const { kind, repeatsMin, row, remove } = condition
  const { ofLoad, bootstrapCache } = budget
  const furtherMax = Math.min(budget.furtherMax, condition.furtherEventsMax ?? Infinity)
  let events = 0
  const simulate = (scenario: Scenario, limit: number = budget.left): RepeatResult => {
    const started = startRepeat(scenario, { bootstrapCache, onProgress: deps.onProgress })
    const result = started.runAtMost(limit, () => false)
    events += started.simulation.events()
    budget.left -= started.simulation.events()
    return result
  }
  let doubt: string | null = null
  let hasMetLimits = true
  let whyIdle = row === undefined ? null : 'it would have cost the majority (keep_quorum)'
  for (let nth = 0; nth < repeatsMin || (nth < FURTHER_MAX.repeats && events < furtherMax); nth++) {
    const repeat = condition.plan(nth, deps.written)
    const isAffordable = budget.left - reserved > ofLoad
    if (repeat === null || (nth >= repeatsMin && !isAffordable)) break
    const scenario = isAffordable ? deps.load(repeat) : null
    if (scenario === null) return { outcome: 'unknown', why: doubt ?? TOO_LONG }
    budget.left -= ofLoad
    const isShortened = repeat.until < (scenario.duration ?? 0)
    const duration = isShortened ? micros(Math.ceil(repeat.until) + 1) : scenario.duration
    const result = simulate({ ...scenario, duration }, budget.left - reserved)
    const [unsupported] = result.measurements.unsupported()
    if (unsupported !== undefined)
      return { outcome: 'unknown', why: `A repeat needed ${unsupported}, which is not simulated.` }
    if (result.run === null) doubt ??= TOO_LONG
    const scale = (duration ?? 1) / (deps.scenario.duration ?? 1)
    hasMetLimits &&= findMissedJobLimit(scenario, result.measurements, scale) === undefined
    const forced = listPlannedFaults(scenario).find(({ path }) => path === `faults.${row}`)
    const injection = forced && result.measurements.findInjection(forced.fault)
    if (whyIdle !== null && injection != null) whyIdle = injection.idle?.reason ?? null
    if (deps.findHarm(condition, result) === null) continue
    const whole = isShortened ? simulate(scenario) : result
    const harm = deps.findHarm(condition, whole)
    if (whole.run === null) doubt ??= TOO_LONG
    if (harm === null) continue
    const { seed, links } = repeat.trial
    const isOnlyChange = kind === 'fault-range' && seed === deps.scenario.seed && links.size === 0
    if (remove === undefined || isOnlyChange) return { outcome: 'harm', harm, repeat }
    const control = simulate(remove(scenario))
    const hasOtherCause = deps.findHarm(condition, control) !== null
    if (!hasOtherCause && control.run !== null) return { outcome: 'harm', harm, repeat }
    doubt ??= `A repeat with seed ${seed} showed harm ${hasOtherCause ? 'that has another cause' : 'whose cause is unknown'}.`
  }
  const why = doubt ?? (whyIdle === null ? null : `The fault had no effect in a repeat, because ${whyIdle}.`)
  return why === null ? { outcome: 'no-harm', hasMetLimits } : { outcome: 'unknown', why }
}
