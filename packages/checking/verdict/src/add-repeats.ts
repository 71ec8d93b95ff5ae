/** Repeats a simulated run that has not met all lags and faults of its file, so that luck decides no verdict. */

import { formatDuration, micros, MICROS_PER_SECOND, type JsonObject } from '@fourtwelve/protocol'
import { constantLag } from '@fourtwelve/runtime-contract'
import {
  assessRange,
  findMissedJobLimit,
  isUpperLimit,
  isWithinLimit,
  listJobLimits,
  listLagTrials,
  listUnmetConditions,
  listVaryingLags,
  writeLagSettings,
  type LagTrial,
  type RangeCheck,
  type Repeat,
  type Scenario,
  type Setting,
  type UnmetCondition,
} from '@fourtwelve/scenario'
import { checkRange, startRun, tryConditions, type RepeatResult } from '@fourtwelve/scenario/simulated'
import { formatCondition } from './condition-text.ts'
import { findRepeatHarm, listChanceLimits, listHarm, listMissed, listViolations } from './harm.ts'
import type { LongerRun, MeasuredRun, Repeats, ReportedCondition } from './run-report.ts'

/** Describes a run of the same file. */
export interface RunVariant {
  readonly set: readonly Setting[]
  readonly seed: number
}

export interface RepeatedFile {
  /** `set` has the settings of the first run. */
  readonly set: readonly Setting[]
  readonly readWritten: () => JsonObject
  readonly load: (variant: RunVariant) => Scenario | null
  readonly writeCommand: (variant: RunVariant) => string
}

/**
 * A longer run may simulate `factor` times the first run's events, and `spare` more. The limit is not a time, so that
 * every machine gets the same verdict.
 */
const LONGER_EVENTS_MAX = { factor: 8, spare: 2_000_000 }

const COUNT = { aggregate: { kind: 'count' } } as const

export const addRepeats = <Run extends MeasuredRun>(report: Run, file: RepeatedFile): Run => ({
  ...report,
  ...repeatRun(report, file),
})

function repeatRun(report: MeasuredRun, file: RepeatedFile): Repeats {
  const { scenario, run, events, evaluation } = report
  const open = assessRange(scenario, run)
  const isDecided =
    listViolations(evaluation.invariants).length + run.measurements.unsupported().length > 0 ||
    listHarm(report, open === null ? [] : listChanceLimits(scenario)).length > 0
  if (isDecided || run.measurements.counts().operations === 0) return {}
  const isMissed = listMissed(report).length > 0
  if (isMissed && isMissedAtAllLags(report, file)) return {}
  const checked = open === null ? undefined : judgeCountDoubt(scenario, checkRange(scenario, events, open))
  const trial = (checked?.failure ?? checked?.doubt)?.trial
  const repro = trial === undefined ? null : file.writeCommand(createVariant(scenario, file.set, trial))
  const range = checked && { ...checked, repro }
  if (range?.failure != null) return { range }
  const unmet = repeatConditions(report, file)
  if (unmet.some(({ outcome }) => outcome === 'harm')) return { range, unmet }
  const hasLimits = listJobLimits(scenario).length > 0
  const isAwaiting = scenario.expect.mustHappen.some(
    (one, at) => !isUpperLimit({ ...one, ...COUNT }) && evaluation.mustHappen[at]?.holds === false,
  )
  const isRangeOpen =
    range !== undefined && (isMissed || isAwaiting || range.checkedUpTo === null || (hasLimits && !range.hasMetLimits))
  const needed = [
    ...(isRangeOpen ? [range.needed] : []),
    ...unmet.flatMap((one) =>
      one.outcome === 'no-harm' && !one.hasMetLimits && isForced(one, scenario) ? [one.needed ?? 0] : [],
    ),
  ].filter((time) => time > (scenario.duration ?? 0) || mayEndEarly(scenario))
  const longer = needed.length === 0 && !isRangeOpen ? undefined : runLonger(report, Math.max(0, ...needed), file)
  return { range, unmet: unmet.length === 0 ? undefined : unmet, longer }
}

/** The jobs have their own repeats for a range under `lag`, so those of the steps do not judge them. */
const isForced = ({ kind }: UnmetCondition, { clients }: Scenario): boolean =>
  kind !== 'step-range' || clients.length === 0

/** A longer duration adds no jobs if every client stops after a number of them. */
const mayEndEarly = ({ clients }: Scenario): boolean =>
  clients.every(
    ({ arrival, flowsMax }) => flowsMax !== null || arrival.kind === 'once' || arrival.kind === 'per-hand-over',
  )

function simulate(scenario: Scenario | null, firstEvents: number): RepeatResult | null {
  if (scenario === null) return null
  const isLean = scenario.expect.thresholds.every(({ metric }) => metric.name !== 'write_outage')
  const started = startRun({ ...scenario, crypto: 'fake' }, { isLean, realCrypto: null })
  const result = started.runAtMost(LONGER_EVENTS_MAX.factor * firstEvents + LONGER_EVENTS_MAX.spare, () => false)
  return result.run === null || result.measurements.unsupported().length > 0 ? null : result
}

/** A limit that is missed at the lowest and at the highest lag too is not missed by chance. */
function isMissedAtAllLags(report: MeasuredRun, file: RepeatedFile): boolean {
  const { scenario, events } = report
  const trials = listLagTrials(scenario)
  const results = [trials.at(-1) ?? trials[0], trials[0]].map((trial) =>
    simulate(file.load(createVariant(scenario, file.set, trial)), events),
  )
  return listMissed(report).some(({ metric, aggregate, comparator, limit }) =>
    results.every(
      (one) => one !== null && !isWithinLimit(one.measurements.valueOfWhole(metric, aggregate), comparator, limit),
    ),
  )
}

/** A run that ends before its lag changes can have any constant lag, so a count that is missed at one is a failure. */
function judgeCountDoubt(scenario: Scenario, range: RangeCheck): RangeCheck {
  const { doubt, failure } = range
  const isConstant = listVaryingLags(scenario).every(({ stated }) => stated.changesEvery >= (scenario.duration ?? 0))
  if (failure !== null || doubt?.threshold.aggregate.kind !== 'count' || !isConstant) return range
  return { ...range, failure: { trial: doubt.trial, thresholds: [doubt.threshold.text], job: null } }
}

function repeatConditions({ scenario, run, events }: MeasuredRun, file: RepeatedFile): readonly ReportedCondition[] {
  const conditions = listUnmetConditions(scenario, run)
  if (conditions.length === 0) return []
  const vary = ({ trial, settings }: Repeat): RunVariant => createVariant(scenario, file.set, trial, settings)
  const deps = {
    firstEvents: events,
    scenario,
    written: file.readWritten(),
    load: (repeat: Repeat) => file.load(vary(repeat)),
    findHarm: (condition: UnmetCondition, result: RepeatResult) =>
      findRepeatHarm(
        scenario,
        result,
        isForced(condition, scenario),
        ['spike', 'repeated-fault'].includes(condition.kind),
      ),
  }
  return tryConditions(conditions, deps).map((tried) => ({
    ...tried,
    repro: tried.outcome === 'harm' ? file.writeCommand(vary(tried.repeat)) : null,
  }))
}

function runLonger({ scenario, events }: MeasuredRun, needed: number, file: RepeatedFile): LongerRun {
  const first = scenario.duration ?? 0
  const duration = micros(Math.ceil(Math.max(needed, first) / MICROS_PER_SECOND) * MICROS_PER_SECOND)
  const scale = duration / first
  const set = [...file.set.filter(([path]) => path !== 'duration'), ['duration', formatDuration(duration)] as const]
  const variant = { set, seed: scenario.seed }
  const isAffordable = events * scale <= LONGER_EVENTS_MAX.factor * events + LONGER_EVENTS_MAX.spare
  const longer = isAffordable && !mayEndEarly(scenario) ? file.load(variant) : null
  const result = simulate(longer, events)
  const undecided = { duration, happened: [], harm: null, repro: null }
  if (longer === null || result === null) return { ...undecided, outcome: 'skipped' }
  const findHarm = (one: RepeatResult): string | null => {
    const missed = findMissedJobLimit(scenario, one.measurements, scale)
    const harm = findRepeatHarm(scenario, one)
    if (harm !== null || missed === undefined) return harm
    const value = one.measurements.valueOfWhole(missed.metric, missed.aggregate)
    return `the jobs missed ${missed.text} (got ${formatCondition(scenario, { text: missed.text, value })})`
  }
  const harm = findHarm(result)
  if (harm === null) {
    const held = scenario.expect.mustHappen.filter(({ metric, comparator, limit }) =>
      isWithinLimit(result.measurements.valueOfWhole(metric, COUNT.aggregate), comparator, limit),
    )
    return { ...undecided, outcome: 'ran', happened: held.map(({ text }) => text) }
  }
  const hasCalmHarm = (one: Scenario): boolean => {
    const calm = simulate({ ...one, faults: [], lag: { default: constantLag(micros(0)), links: [] } }, events)
    return calm !== null && findRepeatHarm(scenario, calm) !== null
  }
  if (hasCalmHarm(longer) && !hasCalmHarm(scenario)) return { ...undecided, outcome: 'spoiled' }
  return { ...undecided, outcome: 'ran', harm, repro: file.writeCommand(variant) }
}

function createVariant(
  scenario: Scenario,
  set: readonly Setting[],
  trial: LagTrial,
  more: readonly Setting[] = [],
): RunVariant {
  const lags = trial.links.size === 0 ? [] : writeLagSettings(scenario, trial)
  const [path, value = ''] = set.at(-1) ?? []
  // A mapping may also list links, so only a plain lag is dropped in favor of the trial's.
  const isReplaced = path === 'lag' && lags[0]?.[0] === 'lag' && !value.includes(':')
  const paths = new Set(more.map(([replaced]) => replaced))
  const settings = [...(isReplaced ? set.slice(0, -1) : set).filter(([given]) => !paths.has(given)), ...lags, ...more]
  return { set: settings, seed: trial.seed }
}
