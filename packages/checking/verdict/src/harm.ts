/** Finds the harm that a run has shown, and that its file does not allow. */

import { listFindings, type Finding, type InvariantResult } from '@fourtwelve/checker'
import {
  describeJobGroups,
  isAbsolute,
  isCountedBy,
  listThresholds,
  listUncountedJobs,
  listWrongJobs,
  type ConditionResult,
  type JobGroup,
  type Measurements,
  type Scenario,
  type Threshold,
} from '@fourtwelve/scenario'
import { countOutOf, joinWords } from '@fourtwelve/text'
import { describeMainCause, findCause } from './causes.ts'
import { formatCondition } from './thresholds/condition-text.ts'
import { listJobLimits, missesLimit } from './thresholds/job-limits.ts'
import type { MeasuredRun, RepeatHarm } from './run-report.ts'
import type { SimulatedVariant } from './variants.ts'

/** A finding names at most this many thresholds or invariants, and only counts the others. */
const NAMED_MAX = 2

/** The advice has no number, because only a longer run can tell which share the file would meet. */
export const ALLOW_JOBS = 'To allow some, add a threshold of the form wrong_jobs: [rate<N%].'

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

/** Lists the groups of failed or stale jobs that a report should show an example of. */
export function listDecisiveJobs(report: MeasuredRun): readonly JobGroup[] {
  const { scenario, run, evaluation } = report
  const wrong = listWrongJobs(scenario, run.measurements)
  const counted = wrong.filter((group) => isCountedBy(listMissed(report), group, scenario, run.measurements))
  return counted.length + evaluation.uncounted.length === 0 ? wrong : [...counted, ...evaluation.uncounted]
}

/** Returns a finding if a step has failed. Steps from the index `end` onward are ignored. */
export function listStepFailures(steps: MeasuredRun['run']['steps'], end: number = steps.length): readonly Finding[] {
  const failures = steps.slice(0, end).filter(({ verdict }) => verdict === 'fail')
  if (failures.length === 0) return []
  const unsent = failures.filter(({ lacksValue }) => lacksValue).length
  // Waits and faults count only if they have failed.
  const judged = steps.filter(({ verdict, reply }) => verdict === 'fail' || reply !== null).length
  const failed = failures.length - unsent
  const text =
    failed === 0
      ? `${countOutOf(unsent, judged, 'step')} could not be sent.`
      : `${countOutOf(failed, judged, 'step')} failed${unsent === 0 ? '' : `, and ${unsent} could not be sent`}.`
  return listFindings('step-failed', 'fail', text)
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

/** Returns the harm of a longer run that a single job or step shows, or null if the file allows all of it. */
export function findRepeatHarm(scenario: Scenario, { measurements, run }: SimulatedVariant): RepeatHarm | null {
  const step = run.steps.find(({ verdict }) => verdict === 'fail')
  if (step !== undefined) {
    const text = `step ${step.step} failed${step.reply === null ? '' : ` with ${step.reply.status || 'no response'}`}`
    return { text, severity: 'fail', cause: null }
  }
  const missed = scenario.expect.thresholds.filter((one) => isAbsolute(one) && missesLimit(one, measurements, 1))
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
  const missed = listJobLimits(scenario).find((one) => missesLimit(one, measurements, scale))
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
