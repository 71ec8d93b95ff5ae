/**
 * Repeats a passing run with a condition that it has not met.
 *
 * Invariants:
 * - Harm is reported only from a repeat with exactly the settings that the user gets to see.
 * - If a repeat has changed more than the condition, it blames the condition only if there is no harm without it.
 */

import { micros, type JsonObject } from '@fourtwelve/protocol'
import type { BootstrapCache } from '@fourtwelve/simulation'
import type { Scenario } from '../model/scenario.ts'
import { listPlannedFaults } from '../run/describe-fault.ts'
import type { Repeat, UnmetCondition } from '../run/unmet-conditions.ts'
import { startRun, type StartedRun } from './start-run.ts'

/** The `run` of a repeat is null if the repeat was cut short. */
export type RepeatResult = ReturnType<StartedRun['runAtMost']>

export type ConditionOutcome =
  | { readonly outcome: 'harm'; readonly harm: string; readonly repeat: Repeat }
  | { readonly outcome: 'no-harm' }
  /** `why` is a sentence that says why the repeats have no result. */
  | { readonly outcome: 'unknown'; readonly why: string }

interface RepeatDeps {
  /** `firstEvents` is the number of events of the first run. */
  readonly firstEvents: number
  readonly seed: number
  /** The repeats of this many conditions share the limit on events. */
  readonly conditions: number
  readonly written: JsonObject
  /** Returns the file's scenario with the settings of a repeat, or null if they exceed a limit. */
  readonly load: (repeat: Repeat) => Scenario | null
  readonly findHarm: (result: RepeatResult) => string | null
}

/**
 * The repeats of a file may simulate this multiple of the first run's events, and `SPARE_EVENTS` more. The
 * limit is not a time, so that every machine gets the same verdict.
 */
const EVENTS_FACTOR = 4
const SPARE_EVENTS = 1_000_000
/** Repeats beyond a condition's minimum end after this many repeats or events in total. */
const FURTHER_MAX = { repeats: 30, events: 100_000 }

const TOO_LONG = 'Its repeats would take too long.'

export function tryCondition(condition: UnmetCondition, deps: RepeatDeps): ConditionOutcome {
  const { kind, repeatsMin, row, remove } = condition
  const ofFile = EVENTS_FACTOR * deps.firstEvents + SPARE_EVENTS
  const eventsMax = ofFile / deps.conditions
  const furtherMax = FURTHER_MAX.events / deps.conditions
  const bootstrapCache: BootstrapCache = new Map()
  let events = 0
  const simulate = (scenario: Scenario, limit: number = ofFile): RepeatResult => {
    const isLean = scenario.expect.thresholds.every(({ metric }) => metric.name !== 'write_outage')
    const started = startRun({ ...scenario, crypto: 'fake' }, { isLean, bootstrapCache, realCrypto: null })
    const result = started.runAtMost(limit, () => false)
    events += started.simulation.events()
    return result
  }
  let doubt: string | null = null
  let whyIdle = row === undefined ? null : 'it would have cost the majority (keep_quorum)'
  for (let nth = 0; nth < repeatsMin || (nth < FURTHER_MAX.repeats && events < furtherMax); nth++) {
    const repeat = condition.plan(nth, deps.written)
    if (repeat === null) break
    const scenario = events < eventsMax ? deps.load(repeat) : null
    if (scenario === null) return { outcome: 'unknown', why: doubt ?? TOO_LONG }
    const isShortened = repeat.until < (scenario.duration ?? 0)
    const duration = isShortened ? micros(Math.ceil(repeat.until) + 1) : scenario.duration
    const result = simulate({ ...scenario, duration }, eventsMax - events)
    const [unsupported] = result.measurements.unsupported()
    if (unsupported !== undefined)
      return { outcome: 'unknown', why: `A repeat needed ${unsupported}, which is not simulated.` }
    if (result.run === null) doubt ??= TOO_LONG
    const forced = listPlannedFaults(scenario).find(({ path }) => path === `faults.${row}`)
    const injection = forced && result.measurements.findInjection(forced.fault)
    if (whyIdle !== null && injection != null) whyIdle = injection.idle?.reason ?? null
    const suspected = deps.findHarm(result)
    const harm = suspected !== null && isShortened ? deps.findHarm(simulate(scenario)) : suspected
    if (harm === null) continue
    const isOnlyChange = kind === 'fault-range' && repeat.trial.seed === deps.seed && repeat.trial.links.size === 0
    if (remove === undefined || isOnlyChange || deps.findHarm(simulate(remove(scenario))) === null)
      return { outcome: 'harm', harm, repeat }
    doubt ??= `A repeat with seed ${repeat.trial.seed} showed harm that has another cause.`
  }
  const why = doubt ?? (whyIdle === null ? null : `The fault had no effect in a repeat, because ${whyIdle}.`)
  return why === null ? { outcome: 'no-harm' } : { outcome: 'unknown', why }
}
