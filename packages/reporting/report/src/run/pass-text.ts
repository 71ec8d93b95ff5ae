/** Says what a passing run has checked. */

import { formatDuration } from '@fourtwelve/protocol'
import { describeJobGroups, listWrongJobs, type ConditionResult } from '@fourtwelve/scenario'
import { count, countOutOf, joinWords } from '@fourtwelve/text'
import { decideConditions, describeRepeats, selectFigures, type RunReport } from '@fourtwelve/verdict'
import { describeBaselinePass } from '../baseline-table.ts'

function listConditions(report: RunReport): readonly ConditionResult[] {
  const { thresholds, mustHappen } = decideConditions(report)
  return [...thresholds, ...mustHappen]
}

const countResponses = ({ run }: RunReport): number => run.steps.filter(({ verdict }) => verdict === 'pass').length

/** Counts the steps with an `expect`, the thresholds and the must-happen conditions. */
export const countExpectations = (report: RunReport): number => countResponses(report) + listConditions(report).length

/** Returns whether the run has judged a step without `expect`. Such a step fails if its response is an error. */
const hasPlainSteps = ({ scenario, run }: RunReport): boolean =>
  scenario.expect.isOnlyInvariants !== true &&
  run.steps.some(({ verdict, reply }) => verdict === 'done' && reply !== null)

export function describePass(report: RunReport): string {
  const expectations = countExpectations(report)
  // A live run can pass although it has missed an expectation, if a simulation of its scenario has met that
  // expectation.
  const missed = listConditions(report).filter(({ holds }) => !holds).length
  const met =
    expectations === 0
      ? `No ${hasPlainSteps(report) ? 'step got an error, and no ' : ''}invariant was violated.`
      : `${countOutOf(expectations - missed, expectations, 'expectation')} passed${missed === 0 ? '' : ' in this run'}, no invariant violated.`
  return [...describeJobs(report), met, ...describeRepeats(report), ...describeBaselinePass([report.baseline])].join(
    ' ',
  )
}

/** Returns a sentence about the jobs, or nothing if the run has no jobs. */
export function describeJobs(report: RunReport): readonly string[] {
  const { scenario, run, evaluation, figures, result } = selectFigures(report)
  const { measurements } = run
  const { jobs } = measurements.counts()
  const wrong = listWrongJobs(scenario, measurements)
  const isLonger = figures?.longer != null
  const where = isLonger ? `In a run of ${formatDuration(figures.duration)}, ` : ''
  const isAllowed = result.verdict === 'pass' && (isLonger || evaluation.thresholds.every(({ holds }) => holds))
  if (wrong.length > 0)
    return [
      `${where}${describeJobGroups(wrong, scenario, measurements)}${isAllowed ? `, which ${scenario.unlucky === undefined ? 'the file allows' : 'this run does not judge'}` : ''}.`,
    ]
  return jobs === 0 ? [] : [`${where}${countOutOf(jobs, jobs, 'job')} succeeded.`]
}

/** Returns a text such as `Checked 3 responses, http_412 == 1 and 12 invariants.` */
export function describeChecks(report: RunReport): string {
  const responses = countResponses(report)
  const invariants = report.evaluation.invariants.filter(({ verdict }) => verdict === 'held').length
  const checks = [
    ...(responses === 0 ? [] : [count(responses, 'response')]),
    ...listConditions(report).map(({ text }) => text),
    count(invariants, 'invariant'),
  ]
  return [
    ...describeJobs(report),
    `Checked ${joinWords(checks)}.`,
    ...describeRepeats(report),
    ...describeBaselinePass([report.baseline]),
  ].join(' ')
}
