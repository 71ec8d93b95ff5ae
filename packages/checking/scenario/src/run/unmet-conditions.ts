/**
 * Finds the conditions that a file states but that its run has not met, and plans the repeats that try them. A repeat
 * consists of values for `--set`, so that the user can run exactly the same.
 */

import { faultSpec, isOutageThat, lagOfLink, type LagModel, type Spikes } from '@fourtwelve/runtime-contract'
import { formatDuration, isJsonObject, micros, sumBy, type JsonObject, type Micros } from '@fourtwelve/protocol'
import { RECOVERY } from '../evaluate/outage-requests.ts'
import type { PlannedFault, RepeatedFault, Scenario } from '../model/scenario.ts'
import { sumPlannedTime } from '../parse/check-references.ts'
import type { Setting } from '../parse/set-value.ts'
import { valueAt } from '../requests/request.ts'
import { linksAtStart } from '../schema/names.ts'
import { describeFault, isRandomFault, listPlannedFaults } from './describe-fault.ts'
import { endsTooEarly } from './faults.ts'
import {
  applyTrial,
  findHighestTried,
  findLagAt,
  isTrace,
  listLagTrials,
  listLevels,
  listVaryingLags,
  readChanging,
  type LagTrial,
} from './lag-trials.ts'
import type { Repeat, UnmetCondition } from './repeat.ts'
import { countMoments, covers, findMoment, readTimeline, type Timeline } from './run-timeline.ts'
import type { ScenarioRun } from './scenario.ts'
import { listSingleOutages } from './single-outages.ts'

/** A run needs about this many spikes or faults to judge a threshold such as `rate<1%`. */
const DECIDING_PERIODS = 5
/**
 * One spike of lag is typical of all spikes only if at least this many jobs start during it, and the time from one
 * spike to the next is at least this many times its length.
 */
const TYPICAL_SPIKE_MIN = 10
/** A condition that picks its nodes at random gets this many repeats, so that it very likely hits each role. */
const RANDOM_REPEATS = 12
/** A row with random targets or lengths may have been harmless by luck if it has injected fewer faults than this. */
const DRAWS_MIN = 5

const writeTime = (time: number): string => formatDuration(micros(Math.round(time)))

export function listUnmetConditions(scenario: Scenario, run: ScenarioRun): readonly UnmetCondition[] {
  // Repeats judge steps and jobs, but no invariants.
  if (scenario.expect.isOnlyInvariants === true) return []
  const timeline = readTimeline(scenario, run)
  return [
    ...listStepRanges(scenario, timeline),
    ...listFaultRanges(scenario, run, timeline),
    ...listSpikes(scenario, timeline),
    ...listTraces(scenario, timeline),
    ...listCutFaults(scenario),
    ...listSingleOutages(scenario, run, timeline),
    ...scenario.faults.flatMap((row, at) =>
      row.kind === 'once' || endsTooEarly(row)
        ? []
        : row.faults
            .filter((fault) => !hasMetFault(row, fault, run, timeline))
            .map((fault) => planFault(scenario, run, { row, at, fault }, timeline)),
    ),
  ]
}

/** Returns the trial with the highest lags, because a spike or a fault can come at any lag. */
const findHighest = (scenario: Scenario, nth: number): LagTrial => ({
  ...listLagTrials(scenario)[0],
  seed: scenario.seed + (Number.isSafeInteger(scenario.seed + nth) ? nth : -nth),
})

const hasRequestSteps = ({ steps }: Scenario): boolean => steps.some(({ kind }) => kind === 'request')

function listStepRanges(scenario: Scenario, { stepsEnd }: Timeline): readonly UnmetCondition[] {
  if (!hasRequestSteps(scenario) || listVaryingLags(scenario).length === 0) return []
  const repeats = listLagTrials(scenario).map((trial) => ({ trial, settings: [], until: stepsEnd }))
  const name = 'its steps in the whole range of lags'
  const plan = (nth: number): Repeat | null => repeats[nth] ?? null
  return [{ kind: 'step-range', name, occurred: true, needed: null, repeatsMin: repeats.length, plan }]
}

function listFaultRanges(scenario: Scenario, run: ScenarioRun, timeline: Timeline): readonly UnmetCondition[] {
  const changing = listPlannedFaults(scenario).flatMap(({ fault, ...place }) => {
    const stated = fault.kind === 'lag' ? readChanging(fault.lag) : null
    return fault.kind === 'lag' && stated !== null ? [{ fault, stated, ...place }] : []
  })
  const ranges = changing.flatMap(({ fault, stated, path, row }) => {
    const injection = run.measurements.findInjection(fault)
    if (injection?.idle !== null) return []
    const round = stated.values * Math.max(stated.changesEvery, timeline.gap ?? Infinity)
    const isTooShort = row.kind === 'repeated' || (row.for ?? Infinity) < round
    return [{ path, model: fault.lag, stated, needed: isTooShort ? Infinity : injection.at + round }]
  })
  const needed = Math.max(0, ...ranges.map((range) => range.needed))
  if (ranges.length === 0 || (needed <= timeline.end && !hasRequestSteps(scenario))) return []
  const levels = listLevels(ranges.length)
  // With ranges under `lag` too, the faults also get their highest lags while the other links have their lowest.
  const lowest = listVaryingLags(scenario).length === 0 ? undefined : listLagTrials(scenario).at(-1)
  return [
    {
      kind: 'fault-range',
      name: `the whole range of ${changing.length === 1 ? 'its `lag` fault' : 'its `lag` faults'}`,
      occurred: true,
      needed: Number.isFinite(needed) ? micros(needed) : null,
      repeatsMin: levels.length + Number(lowest !== undefined),
      remove: (repeated) =>
        removeRows(
          repeated,
          ranges.map(({ path }) => path),
        ),
      plan: (nth) => ({
        trial: (nth === levels.length && lowest) || findHighest(scenario, Math.max(0, nth - levels.length + 1)),
        settings: ranges.map(({ path, model, stated }, at) => [
          `${path}.lag`,
          writeTime(findLagAt(model, stated, levels[nth]?.[at] ?? 1)),
        ]),
        until: Infinity,
      }),
    },
  ]
}

function listSpikes(scenario: Scenario, timeline: Timeline): readonly UnmetCondition[] {
  const model = linksAtStart(scenario.topology)
    .map((link) => lagOfLink(scenario.lag, link))
    .find((lag) => lag.kind === 'sampled' && lag.spikes !== null)
  if (model?.kind !== 'sampled' || model.spikes === null || model.spikes.add === 0) return []
  const { every, add, jitter, for: lasts } = model.spikes
  const { startsAt = 0 } = model
  const first = startsAt === 0 ? (model.spikes.first ?? every) : findNextTime(0, startsAt, every)
  if (covers(timeline, first + every * jitter, lasts, every)) return []
  const plan = (nth: number): Repeat => {
    // With jitter, the links stall at different times, so every second repeat moves their spikes apart.
    const reach = nth % 2 === 0 ? 0 : Math.min(every * jitter, 2 * (lasts + add))
    const moment = findMoment(timeline, jitter === 0 ? nth : nth >> 1, 0, Infinity)
    const spread: Setting = ['lag.spikes.jitter', String(Number((reach / every).toPrecision(2)))]
    return {
      trial: findHighest(scenario, nth),
      settings: [['lag.spikes.first', writeTime(moment % every)], ...(jitter === 0 ? [] : [spread])],
      until: moment + reach + lasts + add,
    }
  }
  const needed = timeline.gap === null ? null : micros(DECIDING_PERIODS * every + lasts + add)
  const repeatsMin = jitter === 0 ? countMoments(timeline) : Math.max(RANDOM_REPEATS, 2 * countMoments(timeline))
  const occurred = first - every * jitter < timeline.end
  const roundToPeriods = arePeriodsAlike(scenario, model.spikes, first, timeline)
    ? (time: number): number => Math.max(1, Math.ceil((time - lasts - add) / every)) * every + lasts + add
    : undefined
  const name = nameSpikes(model.spikes)
  return [{ kind: 'spike', name, occurred, needed, roundToPeriods, repeatsMin, plan, remove: removeSpikes }]
}

/**
 * Returns whether the first period of the spikes is typical of all later ones: it has exactly one whole spike, and
 * nothing else changes over time.
 */
function arePeriodsAlike(scenario: Scenario, spikes: Spikes, first: number, { gap }: Timeline): boolean {
  const { every, jitter } = spikes
  const length = spikes.for + spikes.add
  const { faults, steps, lag } = scenario
  const hasTrace = [lag.default, ...lag.links.map((row) => row.lag)].some(isTrace)
  const hasOtherChanges = hasTrace || faults.length + steps.length + listVaryingLags(scenario).length > 0
  const isTypical = TYPICAL_SPIKE_MIN * (gap ?? Infinity) <= length && TYPICAL_SPIKE_MIN * length <= every
  return jitter === 0 && !hasOtherChanges && isTypical && first >= length && first <= every
}

const nameSpikes = ({ add }: Spikes): string => `its spikes of ${writeTime(add)}`

/** Returns when a run that `startsAt` some time of a lag's cycle reaches another `time` of that cycle. */
const findNextTime = (time: number, startsAt: number, cycle: number): number =>
  (time + cycle - (startsAt % cycle)) % cycle

function listTraces(scenario: Scenario, timeline: Timeline): readonly UnmetCondition[] {
  const traces = linksAtStart(scenario.topology).flatMap((link) => {
    const model = lagOfLink(scenario.lag, link)
    if (model.kind === 'raft' || model.distribution.dist !== 'trace') return []
    const { distribution, changesEvery, startsAt = 0 } = model
    const peak = findHighestTried(model)
    const cycle = distribution.values.length * changesEvery
    const start = findNextTime(distribution.values.indexOf(peak) * changesEvery, startsAt, cycle)
    return [{ link, peak, cycle, start, isMet: covers(timeline, start, changesEvery, cycle) }]
  })
  const unmet = traces.filter(({ isMet }) => !isMet)
  if (unmet.length === 0) return []
  const plan = (nth: number): Repeat => {
    const { default: usual, links, seed } = findHighest(scenario, nth)
    const trial = {
      default: isTrace(scenario.lag.default) ? findHighestTried(scenario.lag.default) : usual,
      links: new Map([...links, ...traces.map(({ link, peak }) => [link, peak] as const)]),
      seed,
    }
    return { trial, settings: [], until: Infinity }
  }
  return [
    {
      kind: 'trace',
      name: `the highest lag of its trace (${writeTime(Math.max(...traces.map(({ peak }) => peak)))})`,
      occurred: unmet.every(({ start }) => start < timeline.end),
      needed: timeline.gap === null ? null : micros(Math.max(...traces.map(({ cycle }) => cycle))),
      repeatsMin: 1,
      remove: (repeated) => ({ ...repeated, lag: applyTrial(scenario, findHighest(scenario, 0)).lag }),
      plan,
    },
  ]
}

/** All faults end with the run's `duration`, so only a longer run has a late fault at its full length. */
function listCutFaults(scenario: Scenario): readonly UnmetCondition[] {
  const end = scenario.duration === null ? Infinity : sumPlannedTime(scenario)
  return scenario.faults.flatMap((row): readonly UnmetCondition[] => {
    if (row.kind !== 'once' || row.for === null || row.at + row.for <= end) return []
    const needed = micros(row.at + row.for)
    const plan = (nth: number): Repeat | null =>
      nth > 0 ? null : { trial: findHighest(scenario, 0), settings: [['duration', writeTime(needed)]], until: Infinity }
    const name = `the whole length of its fault \`${describeFault(row.fault, row.for)}\``
    return [{ kind: 'fault', name, occurred: true, needed, repeatsMin: 1, plan }]
  })
}

function removeSpikes({ lag, ...scenario }: Scenario): Scenario {
  const calm = (model: LagModel): LagModel => (model.kind === 'raft' ? model : { ...model, spikes: null })
  const links = lag.links.map((row) => ({ ...row, lag: calm(row.lag) }))
  return { ...scenario, lag: { default: calm(lag.default), links } }
}

const removeRows = (scenario: Scenario, paths: readonly string[]): Scenario => ({
  ...scenario,
  faults: scenario.faults.filter((_, at) => !paths.includes(`faults.${at}`)),
  steps: scenario.steps.filter((step, at) => step.kind !== 'fault' || !paths.includes(step.writtenAt ?? `steps.${at}`)),
})

export const nameRepeatedFault = (row: RepeatedFault, fault: PlannedFault): string =>
  `its repeated fault \`${describeFault(fault, findLength(row, fault))}\``

function hasMetFault(row: RepeatedFault, fault: PlannedFault, run: ScenarioRun, timeline: Timeline): boolean {
  const injection = run.measurements.findInjection(fault)
  if (injection === null) return false
  // An idle fault gets a warning instead of a repeat, unless another draw can give it another target.
  if (injection.idle !== null) return !isRandomFault(fault)
  const isDrawn = isRandomFault(fault) || row.for?.min !== row.for?.max
  const draws = sumBy(row.faults, (one) => run.measurements.findInjection(one)?.times ?? 0)
  // A fault without a length, such as a step-down, can always have come between two requests.
  const lasts = findLength(row, fault)
  return lasts !== null && (!isDrawn || draws >= DRAWS_MIN) && covers(timeline, injection.at, lasts)
}

const findLength = (row: RepeatedFault, { kind }: PlannedFault): Micros | null =>
  faultSpec(kind).endedBy === null ? null : (row.for?.max ?? null)

function planFault(
  scenario: Scenario,
  { measurements }: ScenarioRun,
  { row, at, fault }: { readonly row: RepeatedFault; readonly at: number; readonly fault: PlannedFault },
  timeline: Timeline,
): UnmetCondition {
  const lasts = findLength(row, fault)
  const stops = ({ kind }: PlannedFault): boolean => isOutageThat('stopsNode', kind)
  const mayLoseQuorum = (): boolean =>
    scenario.topology.some(({ standbys }) => standbys < 2) ||
    listPlannedFaults(scenario).some((other) => other.row !== row && stops(other.fault))
  const plan = (nth: number, written: JsonObject): Repeat => {
    const moment = findMoment(timeline, nth, row.from, row.until ?? Infinity)
    const forced = {
      // Only a row with `every` leaves out a fault that would cost the majority.
      ...(row.keepsQuorum && stops(fault) && mayLoseQuorum()
        ? { every: '1ms', from: writeTime(moment), until: writeTime(moment + 1500) }
        : { at: writeTime(moment) }),
      ...(lasts === null ? {} : { for: writeTime(lasts) }),
      ...writeFault(fault, valueAt(written, ['faults', String(at)])),
    }
    // The run must outlast the fault, because all faults end with its duration.
    const until = moment + (lasts ?? 0) + RECOVERY
    const longer: readonly Setting[] = until > (scenario.duration ?? Infinity) ? [['duration', writeTime(until)]] : []
    return { trial: findHighest(scenario, nth), settings: [[`faults.${at}`, writeMapping(forced)], ...longer], until }
  }
  const periods = DECIDING_PERIODS * row.faults.length * Math.max(row.every, lasts ?? 0)
  return {
    kind: 'repeated-fault',
    name: nameRepeatedFault(row, fault),
    occurred: measurements.findInjection(fault)?.idle === null,
    needed: timeline.gap === null || row.until !== null ? null : micros(row.from + periods + (lasts ?? 0)),
    repeatsMin: Math.max(countMoments(timeline), isRandomFault(fault) ? RANDOM_REPEATS : 0),
    row: at,
    remove: (repeated) => removeRows(repeated, [`faults.${at}`]),
    plan,
  }
}

/** Returns those keys of a written row that belong to one of its faults. A range of lags becomes its highest lag. */
function writeFault(fault: PlannedFault, row: ReturnType<typeof valueAt>): JsonObject {
  const { target, parameters } = faultSpec(fault.kind)
  const keys = [...(target === 'cluster' ? [] : ['target']), ...Object.keys(parameters)]
  const own = Object.entries({ target: 'random', ...(isJsonObject(row) ? row : {}) }).filter(([key]) =>
    keys.includes(key),
  )
  return { do: fault.kind, ...Object.fromEntries(own), ...(fault.kind === 'lag' ? writeHighest(fault.lag) : {}) }
}

function writeHighest(model: LagModel): JsonObject {
  return readChanging(model) === null ? {} : { lag: writeTime(findHighestTried(model)) }
}

/** Writes a valid fault as YAML. Its texts are names and durations, which need no quotes. */
const writeMapping = (fault: JsonObject): string =>
  `{${Object.entries(fault)
    .map(([key, value]) => `${key}: ${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .join(', ')}}`
