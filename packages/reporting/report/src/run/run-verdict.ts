/** Words the verdict of a run, and the warnings that the user should read before relying on it. */

import { strandsClients } from '@fourtwelve/comparison'
import { sumBy } from '@fourtwelve/protocol'
import { killsForever, type ConditionResult } from '@fourtwelve/scenario'
import { count, countOutOf, joinWords, type Status } from '@fourtwelve/text'
import { describeOverload, listLiveWarnings } from './live-text.ts'
import { describeCheckedRange, describeRangeFailure, findRangeWarning } from './range-text.ts'
import { explainRejectedJwts } from './rejections.ts'
import type { RunReport } from './run-report.ts'
import {
  createCountReader,
  describeJobGroups,
  isCountedBy,
  listUncheckedJobs,
  listWrongJobs,
  type JobGroup,
} from './unchecked-jobs.ts'
import { formatCondition, verdictReason } from './verdict-text.ts'
import { describeSkippedChecks } from './skipped-checks.ts'
import { joinUnchecked, listUnchecked } from './unchecked.ts'
import { describeTriedConditions, listConditionWarnings } from './unmet-text.ts'

export interface RunVerdict {
  readonly status: Status
  readonly text: string
  /**
   * The groups of jobs that failed or read stale data, and that the verdict refers to. The list is empty if the status
   * is `pass`.
   */
  readonly jobs: readonly JobGroup[]
}

/**
 * The maximum number of missed thresholds or violated invariants that the verdict names. Any others are only counted.
 */
const NAMED_MAX = 2

const nameSome = (names: readonly string[]): string =>
  joinWords([...names.slice(0, NAMED_MAX), ...(names.length > NAMED_MAX ? [`${names.length - NAMED_MAX} more`] : [])])

export function judgeRun(report: RunReport): RunVerdict {
  const { scenario, run, evaluation, range } = report
  if (range?.failure != null) return { status: 'fail', text: describeRangeFailure(range.failure), jobs: [] }
  const read = createCountReader(report)
  const wrong = listWrongJobs(scenario, read, run.measurements)
  switch (evaluation.verdict) {
    case 'pass': {
      const [jobs, unchecked] = [listUncheckedJobs(report), listUnchecked(report)]
      if (unchecked.length > 0) return { status: 'unchecked', text: joinUnchecked(unchecked), jobs }
      return { status: 'pass', text: describePass(report, wrong), jobs }
    }
    case 'threshold-missed': {
      const missed = evaluation.thresholds.filter(({ holds }) => !holds)
      const jobs = wrong.filter((group) => isCountedBy(missed, group, scenario, read))
      const expected = `The file expects ${describeMissed(report, missed)}.`
      const text = jobs.length === 0 ? expected : `${describeJobGroups(jobs, scenario, read)}. ${expected}`
      return { status: 'fail', text, jobs: jobs.length === 0 ? wrong : jobs }
    }
    case 'fail': {
      const failed = run.steps.filter(({ verdict }) => verdict === 'fail').length
      const violated = evaluation.invariants.flatMap(({ name, verdict }) => (verdict === 'violated' ? [name] : []))
      const sentences = [
        ...(failed === 0 ? [] : [`${countOutOf(failed, run.steps.length, 'step')} failed.`]),
        ...(violated.length === 0 ? [] : [`The cluster violated ${nameSome(violated)}.`]),
      ]
      return { status: 'fail', text: sentences.join(' '), jobs: wrong }
    }
    case 'inconclusive': {
      const missed = evaluation.mustHappen.filter(({ holds }) => !holds)
      const isMissed = missed.length > 0 && run.measurements.unsupported().length === 0
      const reason = isMissed ? `${describeMissed(report, missed)} must happen, but did not` : verdictReason(report)
      return { status: 'unknown', text: `The run is inconclusive: ${reason}`, jobs: wrong }
    }
  }
}

const describeMissed = ({ scenario }: RunReport, missed: readonly ConditionResult[]): string =>
  nameSome(missed.map((condition) => `${condition.text} (got ${formatCondition(scenario, condition)})`))

/**
 * Returns the number of expectations that a passing run has met: its steps with an `expect`, its thresholds and its
 * must-happen conditions.
 */
export const countExpectations = (report: RunReport): number =>
  report.run.steps.filter(({ verdict }) => verdict === 'pass').length + listCheckedConditions(report).length

const listCheckedConditions = ({ evaluation }: RunReport): readonly ConditionResult[] =>
  [...evaluation.thresholds, ...evaluation.mustHappen].filter(({ unchecked }) => unchecked === undefined)

function describePass(report: RunReport, wrong: readonly JobGroup[]): string {
  const expectations = countExpectations(report)
  const met =
    expectations === 0
      ? 'No invariant was violated.'
      : `${countOutOf(expectations, expectations, 'expectation')} passed, no invariant violated.`
  return [
    ...describePassingJobs(report, wrong),
    met,
    ...describeCheckedRange(report),
    ...describeTriedConditions(report),
  ].join(' ')
}

/** Returns a sentence about the jobs of a passing run, or nothing if the run has no jobs. */
function describePassingJobs(report: RunReport, wrong: readonly JobGroup[]): readonly string[] {
  const { jobs } = report.run.measurements.counts()
  if (wrong.length > 0)
    return [`${describeJobGroups(wrong, report.scenario, createCountReader(report))}, which the file allows.`]
  return jobs === 0 ? [] : [`${countOutOf(jobs, jobs, 'job')} succeeded.`]
}

/** Says what a passing run has checked, as in `Checked 3 responses, http_412 == 1 and 12 invariants.` */
export function describeChecks(report: RunReport): string {
  const { scenario, run, evaluation } = report
  const responses = run.steps.filter(({ verdict }) => verdict === 'pass').length
  const invariants = evaluation.invariants.filter(({ verdict }) => verdict === 'held').length
  const checks = [
    ...(responses === 0 ? [] : [count(responses, 'response')]),
    ...listCheckedConditions(report).map(({ text }) => text),
    count(invariants, 'invariant'),
  ]
  const jobs = describePassingJobs(report, listWrongJobs(scenario, createCountReader(report), run.measurements))
  return [
    ...jobs,
    `Checked ${joinWords(checks)}.`,
    ...describeCheckedRange(report),
    ...describeTriedConditions(report),
  ].join(' ')
}

export function listRunWarnings(report: RunReport): readonly string[] {
  const { scenario, run, evaluation } = report
  const notes = [
    ...evaluation.invariants.flatMap((invariant) => invariant.notes ?? []),
    ...explainRejectedJwts(report),
    ...listConditionWarnings(report),
  ]
  if (evaluation.verdict !== 'pass') return [...listLiveWarnings(report), ...notes]
  const finalChecks = evaluation.invariants.filter(({ name }) => name === 'majority-progress' || name === 'convergence')
  const isLivenessUnknown = killsForever(scenario) && finalChecks.every(({ verdict }) => verdict !== 'held')
  const logged = sumBy(scenario.clients, ({ observed }) =>
    observed === undefined ? 0 : observed.oldReads + observed.missingReads,
  )
  const rangeWarning = report.range?.doubt == null ? findRangeWarning(report) : null
  return [
    // The verdict of an unchecked run already names the overload.
    ...listLiveWarnings(report).filter((warning) => warning !== describeOverload(report)),
    ...notes,
    ...describeSkippedChecks(scenario, report.runtime === 'live'),
    ...(rangeWarning === null ? [] : [rangeWarning]),
    ...(logged > 0 && run.measurements.counts().wrong_jobs === 0
      ? [`All simulated jobs succeeded, but the audit log has ${count(logged, 'stale or missing read')}: run compare.`]
      : []),
    ...(strandsClients(scenario)
      ? ['Not simulated: after a step-down, open connections on this platform stay on a standby. Run compare.']
      : []),
    ...(isLivenessUnknown
      ? ['The liveness was not checked, which needs a running majority and a write after the kill.']
      : []),
  ]
}
