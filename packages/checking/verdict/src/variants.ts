/** A variant is a run of the same file with other settings, which the user can repeat with `--set`. */

import type { JsonObject } from '@fourtwelve/protocol'
import { evaluateRun, writeLagSettings, type LagTrial, type Scenario, type Setting } from '@fourtwelve/scenario'
import { startRepeat, type OnProgress, type RepeatResult } from '@fourtwelve/scenario/simulated'
import type { MeasuredRun } from './run-report.ts'

export interface RunVariant {
  readonly set: readonly Setting[]
  readonly seed: number
}

export interface RepeatedFile {
  /** The values of `--set` in the first run. */
  readonly set: readonly Setting[]
  readonly readWritten: () => JsonObject
  readonly load: (variant: RunVariant) => Scenario | null
  readonly writeCommand: (variant: RunVariant) => string
  /**
   * Reports that a kind of repeat begins, and returns a listener for its progress. `how` is a phrase such as
   * `with unlucky jobs`.
   */
  readonly watch?: ((how: string, duration?: number) => OnProgress) | undefined
}

/**
 * A variant may simulate `factor` times the first run's events, and `spare` more. The limit is not a time, so that
 * every machine gets the same verdict.
 */
const VARIANT_EVENTS_MAX = { factor: 8, spare: 2_000_000 }

export const limitEvents = (firstEvents: number): number =>
  VARIANT_EVENTS_MAX.factor * firstEvents + VARIANT_EVENTS_MAX.spare

interface SimulatedVariant extends RepeatResult {
  readonly run: NonNullable<RepeatResult['run']>
  readonly events: number
}

/** Returns null if the run exceeds its budget, or needs a feature that is not simulated. */
export function simulateVariant(
  scenario: Scenario | null,
  firstEvents: number,
  onProgress: OnProgress | undefined,
): SimulatedVariant | null {
  if (scenario === null) return null
  const started = startRepeat(scenario, { onProgress })
  const { measurements, run } = started.runAtMost(limitEvents(firstEvents), () => false)
  if (run === null || measurements.unsupported().length > 0) return null
  return { measurements, run, events: started.simulation.events() }
}

/** Turns a variant into a run that can be repeated like a first run. The variant's invariants are not checked. */
export const measureVariant = (
  scenario: Scenario,
  { run, events }: Pick<SimulatedVariant, 'run' | 'events'>,
): MeasuredRun => ({
  scenario,
  seed: scenario.seed,
  runtime: 'simulation',
  fingerprint: null,
  events,
  run,
  evaluation: evaluateRun(scenario, run, [], false),
})

/** Appends settings, and drops the earlier ones for the same paths. */
export const addSettings = (set: readonly Setting[], more: readonly Setting[]): readonly Setting[] => [
  ...set.filter(([given]) => more.every(([path]) => path !== given)),
  ...more,
]

export function createVariant(
  scenario: Scenario,
  set: readonly Setting[],
  trial: LagTrial,
  more: readonly Setting[] = [],
): RunVariant {
  const lags = trial.links.size === 0 ? [] : writeLagSettings(scenario, trial)
  const [path, value = ''] = set.at(-1) ?? []
  // The last `--set lag=...` is dropped if the trial replaces that lag. A mapping is kept, because it may also list
  // links.
  const isReplaced = path === 'lag' && lags[0]?.[0] === 'lag' && !value.includes(':')
  return { set: addSettings([...(isReplaced ? set.slice(0, -1) : set), ...lags], more), seed: trial.seed }
}
