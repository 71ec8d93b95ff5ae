/**
 * Repeats a passing run with a condition that it has not met.
 *
 * Invariants:
 * - Harm is reported only from a repeat with exactly the settings that the user gets to see.
 * - A spike or a fault is blamed only if the same repeat does no harm without it.
 */

import { micros, type JsonObject } from '@fourtwelve/protocol'
import type { LagModel } from '@fourtwelve/runtime-contract'
import type { BootstrapCache } from '@fourtwelve/simulation'
import type { Scenario } from '../model/scenario.ts'
import { listPlannedFaults } from '../run/describe-fault.ts'
import type { Repeat, UnmetCondition } from '../run/unmet-conditions.ts'
import { startRun, type StartedRun } from './start-run.ts'

/** The `run` of a repeat is null if the repeat was cut short. */
export type RepeatResult = ReturnType<StartedRun['runAtMost']>

export type ConditionOutcome =
  | { readonly outcome: 'harm'; readonly harm: string; readonly repeat: Repeat }
  | { readonly outcome: 'no-harm' | 'not-tried' | 'not-injected' }

interface RepeatDeps {
  /** `firstEvents` is the number of events of the first run. */
  readonly firstEvents: number
  readonly written: JsonObject
  /** Returns the file's scenario with the settings of a repeat, or null if they exceed a limit. */
  readonly load: (repeat: Repeat) => Scenario | null
  readonly findHarm: (result: RepeatResult) => string | null
}

/**
 * The repeats of one condition may simulate this multiple of the first run's events, and `SPARE_EVENTS` more. The
 * limit is not a time, so that every machine gets the same verdict.
 */
const EVENTS_FACTOR = 4
const SPARE_EVENTS = 1_000_000
/** Repeats beyond a condition's minimum end after this many repeats or events in total. */
const FURTHER_MAX = { repeats: 30, events: 100_000 }

export function tryCondition(condition: UnmetCondition, deps: RepeatDeps): ConditionOutcome {
  const { kind, repeatsMin, row } = condition
  const eventsMax = EVENTS_FACTOR * deps.firstEvents + SPARE_EVENTS
  const bootstrapCache: BootstrapCache = new Map()
  let events = 0
  const simulate = (scenario: Scenario): RepeatResult => {
    const isLean = scenario.expect.thresholds.every(({ metric }) => metric.name !== 'write_outage')
    const started = startRun({ ...scenario, crypto: 'fake' }, { isLean, bootstrapCache, realCrypto: null })
    const result = started.runAtMost(eventsMax, () => false)
    events += started.simulation.events()
    return result
  }
  let isComplete = true
  let isInjected = row === undefined
  for (let nth = 0; nth < repeatsMin || (nth < FURTHER_MAX.repeats && events < FURTHER_MAX.events); nth++) {
    const repeat = condition.plan(nth, deps.written)
    if (repeat === null) break
    const scenario = events < eventsMax ? deps.load(repeat) : null
    if (scenario === null) return { outcome: 'not-tried' }
    const isShortened = repeat.until < (scenario.duration ?? 0)
    const result = simulate(isShortened ? { ...scenario, duration: micros(Math.ceil(repeat.until) + 1) } : scenario)
    if (result.measurements.unsupported().length > 0) return { outcome: 'not-tried' }
    isComplete &&= result.run !== null
    isInjected ||= listPlannedFaults(scenario).some(
      ({ fault, path }) => path === `faults.${row}` && result.measurements.findInjection(fault)?.idle === null,
    )
    const suspected = deps.findHarm(result)
    const harm = suspected !== null && isShortened ? deps.findHarm(simulate(scenario)) : suspected
    if (harm === null) continue
    const isRange = kind === 'fault-range' || kind === 'step-range'
    if (isRange || deps.findHarm(simulate(removeRareEvents(scenario, row))) === null)
      return { outcome: 'harm', harm, repeat }
    isComplete = false
  }
  return { outcome: !isComplete ? 'not-tried' : isInjected ? 'no-harm' : 'not-injected' }
}

/** Removes the spikes, the repeated faults, and the row of `faults` that a repeat has forced. */
function removeRareEvents(scenario: Scenario, forced: number | undefined): Scenario {
  const { lag, faults } = scenario
  const calm = (model: LagModel): LagModel => (model.kind === 'raft' ? model : { ...model, spikes: null })
  return {
    ...scenario,
    lag: { default: calm(lag.default), links: lag.links.map((row) => ({ ...row, lag: calm(row.lag) })) },
    faults: faults.filter(({ kind }, at) => kind === 'once' && at !== forced),
  }
}
