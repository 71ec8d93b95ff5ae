/** Plans the constant lags at which `run` repeats a scenario that has seen only a part of its range of lags. */

import { formatDuration, micros, type LinkId, type Micros } from '@fourtwelve/protocol'
import {
  lagOfLink,
  RAFT_LAG_MAX,
  statedLag,
  type LagModel,
  type LagPlan,
  type StatedLag,
} from '@fourtwelve/runtime-contract'
import type { Scenario } from '../model/scenario.ts'
import type { Setting } from '../parse/set-value.ts'
import { unlistedClusterLinks } from '../schema/lag.ts'
import { linksAtStart } from '../schema/names.ts'

/** A trial replaces the ranges and distributions of a scenario with constant lags. */
export interface LagTrial {
  /** The trial's default lag is null if the scenario's default does not vary, and therefore stays. */
  readonly default: Micros | null
  /** `links` has the trial's lag for each standby and secondary whose lag varies in the scenario. */
  readonly links: ReadonlyMap<LinkId, Micros>
  readonly seed: number
}

interface VaryingLag {
  readonly link: LinkId
  readonly model: LagModel
  readonly stated: StatedLag
}

export const isTrace = (model: LagModel): boolean => model.kind === 'sampled' && model.distribution.dist === 'trace'

/** Returns the statistics of a range, a distribution or a trace, or null for a constant lag and `raft`. */
export const readChanging = (model: LagModel): StatedLag | null =>
  model.kind === 'raft' || model.distribution.dist === 'constant' ? null : statedLag(model)

/** Returns the statistics of a lag that depends on the seed. A trace gets null, because every seed replays it alike. */
const readVarying = (model: LagModel): StatedLag | null => (isTrace(model) ? null : readChanging(model))

/** Lists the links to the standbys and secondaries whose lag is a range or a distribution. */
export const listVaryingLags = ({ topology, lag }: Scenario): readonly VaryingLag[] =>
  linksAtStart(topology).flatMap((link) => {
    const model = lagOfLink(lag, link)
    const stated = readVarying(model)
    return stated === null ? [] : [{ link, model, stated }]
  })

/** Trials leave out this share at each end of a distribution. They try a range from its minimum to its maximum. */
const TAIL = 0.025
const LAG_DIGITS = 3

export const isRange = (model: LagModel): boolean => model.kind === 'sampled' && model.distribution.dist === 'uniform'

/** Returns the lag at a level, which goes from 0 for the lowest lag that is tried to 1 for the highest. */
export function findLagAt(model: LagModel, { quantile }: StatedLag, level: number): Micros {
  if (isRange(model) || isTrace(model)) return quantile(level)
  const exact = quantile(TAIL + level * (1 - 2 * TAIL))
  // The lag is rounded down, so that it is short to print and still within the distribution.
  const digits = String(exact)
  return micros(Number(digits.slice(0, LAG_DIGITS).padEnd(digits.length, '0')))
}

/** Returns the highest lag that `run` tries for a link, without its spikes. */
export function findHighestTried(model: LagModel): Micros {
  const stated = readChanging(model)
  return stated === null ? (statedLag(model)?.quantile(1) ?? RAFT_LAG_MAX) : findLagAt(model, stated, 1)
}

/**
 * The trials try these levels below the highest, from coarse to fine. A job can fail at a middle lag alone, for example
 * if a higher lag causes a 412 whose retry outlasts it.
 */
const LOWER_LEVELS = [4, 6, 2, 7, 5, 3, 1, 0].map((eighths) => eighths / 8)

/**
 * Lists the levels that `count` ranges have in each trial, the highest for all ranges first. The next trials give some
 * ranges the highest level and the others the lowest, because a write through a slow standby waits for that standby,
 * which hides an equal lag.
 */
export function listLevels(count: number): readonly (readonly number[])[] {
  const plan = (findLevel: (at: number) => number): number[] => Array.from({ length: count }, (_, at) => findLevel(at))
  // The numbers of any two ranges differ in some bit, so each is slow in a trial in which the other is fast.
  const bits = Array.from({ length: 32 - Math.clz32(Math.max(0, count - 1)) }, (_, bit) => bit)
  const unequal = bits.flatMap((bit) => [1, 0].map((slow) => plan((at) => Number(((at >> bit) & 1) === slow))))
  return [plan(() => 1), ...unequal, ...LOWER_LEVELS.map((level) => plan(() => level))]
}

/** Lists the trials for the ranges under `lag`, from the highest lag on all links to the lowest. */
export function listLagTrials(scenario: Scenario): readonly [LagTrial, ...LagTrial[]] {
  const { lag, seed } = scenario
  const varying = listVaryingLags(scenario)
  const usual = readVarying(lag.default)
  const plan = (levels: readonly number[]): LagTrial => ({
    default: usual === null ? null : findLagAt(lag.default, usual, Math.max(0, ...levels)),
    links: new Map(varying.map(({ link, model, stated }, at) => [link, findLagAt(model, stated, levels[at] ?? 1)])),
    seed,
  })
  const [highest = [], ...others] = listLevels(varying.length)
  return [plan(highest), ...others.map(plan)]
}

/** Returns the scenario with the lags and the seed of a trial. Spikes stay. */
export function applyTrial(scenario: Scenario, trial: LagTrial): Scenario {
  const { lag, topology } = scenario
  const fix = (model: LagModel, value: Micros | null): LagModel =>
    value === null || model.kind === 'raft' ? model : { ...model, distribution: { dist: 'constant', value } }
  const rows = linksAtStart(topology).map((link) => ({
    link,
    lag: fix(lagOfLink(lag, link), trial.links.get(link) ?? null),
  }))
  const listed = Object.fromEntries(rows.map((row) => [row.link, row.lag]))
  const plan: LagPlan = {
    default: fix(lag.default, trial.default),
    links: [...rows, ...unlistedClusterLinks(topology, listed)],
  }
  return { ...scenario, lag: plan, seed: trial.seed }
}

/** Returns the values of `--set` that change the scenario's lags to those of a trial. Apply them last. */
export function writeLagSettings({ lag }: Scenario, trial: LagTrial): readonly Setting[] {
  const links = [...trial.links].filter(
    ([link, value]) => value !== trial.default || lag.links.some((row) => row.link === link),
  )
  // `lag` would also replace the links that do not vary.
  const key = lag.links.length === 0 ? 'lag' : 'lag.default'
  return [
    ...(trial.default === null ? [] : [[key, formatDuration(trial.default)] as const]),
    ...links.map(([link, value]): Setting => [`lag.links.${link}`, formatDuration(value)]),
  ]
}
