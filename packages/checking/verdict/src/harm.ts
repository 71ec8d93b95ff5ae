/** Finds the harm that a run has shown, and that its file does not allow. */

import { listFindings, type Finding, type InvariantResult } from '@fourtwelve/checker'
import {
  describeJobGroups,
  findMissedJobLimit,
  isAbsolute,
  isCountedBy,
  isWithinLimit,
  listJobLimits,
  listThresholds,
  listUncountedJobs,
  listWrongJobs,
  type ConditionResult,
  type JobGroup,
  type Measurements,
  type Scenario,
  type Threshold,
} from '@fourtwelve/scenario'
import type { RepeatHarm, RepeatResult } from '@fourtwelve/scenario/simulated'
import { countOutOf, joinWords } from '@fourtwelve/text'
import { describeMainCause, findCause } from './causes.ts'
import { formatCondition } from './condition-text.ts'
import type { MeasuredRun } from './run-report.ts'

/** A finding names at most this many thresholds or invariants, and only counts the others. */
const NAMED_MAX = 2

export const ALLOW_JOBS = 'To allow some, add a threshold such as wrong_jobs: [rate<5%].'

const nameSome = (names: readonly string[]): string =>
  joinWords([...names.slice(0, NAMED_MAX), ...(names.length > NAMED_MAX ? [`${names.length - NAMED_MAX} more`] : [])])

export const describeMissed = (scenario: Scenario, missed: readonly ConditionResult[]): string =>
  nameSome(missed.map((condition) => `${condition.text} (got ${formatCondition(scenario, condition)})`))

export function listViolations(invariants: readonly InvariantResult[]): readonly Finding[] {
  const names = invariants.flatMap(({ name, verdict }) => (verdict === 'violated' ? [name] : []))
  return listFindings(
    'invariant-violated',
    'fail',
    names.length === 0 ? null : `The cluster violated ${nameSome(names)}.`,
  )
}

/** Lists the thresholds that the first run has missed. */
export const listMissed = ({ scenario, runtime, evaluation }: MeasuredRun): readonly Threshold[] =>
  listThresholds(scenario, runtime === 'live').filter((_, at) => evaluation.thresholds[at]?.holds === false)

/** Lists the shares and percentiles of jobs, which a run with only a few lags can miss by chance. */
export const listChanceLimits = (scenario: Scenario): readonly Threshold[] =>
  listJobLimits(scenario).filter(({ aggregate }) => aggregate.kind !== 'count')

/** Lists the groups of failed or stale jobs that a report should show an example of. */
export function listDecisiveJobs(report: MeasuredRun): readonly JobGroup[] {
  const { scenario, run, evaluation } = report
  const wrong = listWrongJobs(scenario, run.measurements)
  const counted = wrong.filter((group) => isCountedBy(listMissed(report), group, scenario, run.measurements))
  return counted.length + evaluation.uncounted.length === 0 ? wrong : [...counted, ...evaluation.uncounted]
}

/** Returns a finding if a step has failed. Steps from the index `end` onward are ignored. */
export function listStepFailures(steps: MeasuredRun['run']['steps'], end: number = steps.length): readonly Finding[] {
  const failed = steps.slice(0, end).filter(({ verdict }) => verdict === 'fail').length
  return listFindings(
    'step-failed',
    'fail',
    failed === 0 ? null : `${countOutOf(failed, steps.length, 'step')} failed.`,
  )
}

/** Lists the harm of the first run, apart from the missed thresholds in `excused`. */
export function listHarm(report: MeasuredRun, excused: readonly Threshold[] = []): readonly Finding[] {
  const { scenario, run, evaluation } = report
  const describe = (groups: readonly JobGroup[]): string =>
    [`${describeJobGroups(groups, scenario, run.measurements)}.`, ...describeMainCause(groups, run.measurements)].join(
      ' ',
    )
  const missed = listMissed(report).filter((one) => !excused.includes(one))
  const results = evaluation.thresholds.filter(({ text }) => missed.some((one) => one.text === text))
  const jobs = listWrongJobs(scenario, run.measurements).filter((group) =>
    isCountedBy(missed, group, scenario, run.measurements),
  )
  const expected = `${jobs.length === 0 ? '' : `${describe(jobs)} `}The file expects ${describeMissed(scenario, results)}.`
  const { uncounted } = evaluation
  return [
    ...listStepFailures(run.steps),
    ...listFindings('threshold-missed', 'threshold-missed', missed.length === 0 ? null : expected),
    ...listFindings(
      'wrong-jobs',
      'threshold-missed',
      uncounted.length === 0 ? null : `${describe(uncounted)} ${ALLOW_JOBS}`,
    ),
  ]
}

/**
 * Returns the harm that a repeat has shown, or null if the file allows all of it. A repeat forces a condition such as a
 * spike, and so harms a larger share of jobs than a real run would. Therefore only the limits that a single job or step
 * can violate are judged. Pass `judgesCounts` if the condition has occurred only once, as it can in any run of the
 * file. The limits on the numbers of failed or stale jobs are then judged too.
 */
export function findRepeatHarm(
  scenario: Scenario,
  { measurements, run }: RepeatResult,
  judgesJobs: boolean = true,
  judgesCounts: boolean = false,
): RepeatHarm | null {
  const step = run?.steps.find(({ verdict }) => verdict === 'fail')
  if (step !== undefined) {
    const text = `step ${step.step} failed${step.reply === null ? '' : ` with ${step.reply.status || 'no response'}`}`
    return { text, severity: 'fail', cause: null }
  }
  if (!judgesJobs) return null
  const counts = listJobLimits(scenario).filter(
    ({ metric, aggregate }) => judgesCounts && aggregate.kind === 'count' && metric.name.endsWith('_jobs'),
  )
  const missed = scenario.expect.thresholds.filter(
    (one) =>
      (isAbsolute(one) || counts.includes(one)) &&
      !isWithinLimit(measurements.valueOfWhole(one.metric, one.aggregate), one.comparator, one.limit),
  )
  const held = scenario.expect.thresholds.filter((one) => !missed.includes(one))
  const jobs = listUncountedJobs(scenario, measurements, held)
  const severity = 'threshold-missed'
  if (jobs.length > 0)
    return { text: describeJobGroups(jobs, scenario, measurements), severity, cause: findCause(jobs, measurements) }
  return missed[0] === undefined
    ? null
    : { text: `the run missed ${missed[0].text}`, severity, cause: null, threshold: missed[0] }
}

/**
 * Returns the harm if a run with `scale` times the file's jobs has missed a limit on all jobs together, such as a p99.
 * Otherwise returns null.
 */
export function findMissedLimitHarm(scenario: Scenario, measurements: Measurements, scale: number): RepeatHarm | null {
  const missed = findMissedJobLimit(scenario, measurements, scale)
  if (missed === undefined) return null
  const { text, metric, aggregate } = missed
  const got = formatCondition(scenario, { text, value: measurements.valueOfWhole(metric, aggregate) })
  const counted = listWrongJobs(scenario, measurements).filter((one) =>
    isCountedBy([missed], one, scenario, measurements),
  )
  return {
    text: `the jobs missed ${text} (got ${got})`,
    severity: 'threshold-missed',
    cause: findCause(counted, measurements),
    threshold: missed,
  }
}
