/** Judges and describes the conditions that a file states, but that its run has not met. */

import { formatDuration } from '@fourtwelve/protocol'
import {
  describeFault,
  endsTooEarly,
  isAbsolute,
  isUncheckedStep,
  isUpperLimit,
  isWithinLimit,
  limitsShare,
  listPlannedFaults,
  listUnmetConditions,
  readTimeline,
  type Scenario,
  type Threshold,
  type UnmetCondition,
} from '@fourtwelve/scenario'
import type { RepeatResult } from '@fourtwelve/scenario/simulated'
import { joinWords } from '@fourtwelve/text'
import { findRangeDoubt } from './range-doubt.ts'
import { adviseDuration, describeTrialLag } from './range-text.ts'
import type { ReportedCondition, RunReport } from './run-report.ts'

/**
 * Returns a clause such as `3 of 20 jobs failed`, or null if the file allows for all that a repeat shows. A forced
 * condition overstates every share, so only what a single job or step can violate is judged.
 */
export function findHarm(
  scenario: Scenario,
  { kind }: UnmetCondition,
  { measurements, run }: RepeatResult,
): string | null {
  const step = run?.steps.find((one) => one.verdict === 'fail' || isUncheckedStep(one))
  if (step !== undefined)
    return `step ${step.step} failed${step.reply === null ? '' : ` with ${step.reply.status || 'no response'}`}`
  // The jobs have their own repeats for a range under `lag`.
  if (kind === 'step-range' && scenario.clients.length > 0) return null
  const missed = scenario.expect.thresholds.filter(
    (one) =>
      isAbsolute(one) &&
      !isWithinLimit(measurements.valueOfWhole(one.metric, one.aggregate), one.comparator, one.limit),
  )
  const thresholds = scenario.expect.thresholds.filter((one) => !missed.includes(one))
  const ofJobs = findRangeDoubt({ ...scenario, expect: { ...scenario.expect, thresholds } }, measurements, null)
  return ofJobs ?? (missed[0] === undefined ? null : `the run missed ${missed[0].text}`)
}

/** Lists the unmet conditions of a live run, which is never repeated. */
export const listUnrepeated = ({ scenario, run }: RunReport): readonly ReportedCondition[] =>
  listUnmetConditions(scenario, run).map((condition) => ({
    ...condition,
    outcome: 'unknown',
    why: 'To try that, use `run` without --live.',
    repro: null,
  }))

export const findHarmful = ({
  unmet = [],
}: RunReport): (ReportedCondition & { readonly outcome: 'harm' }) | undefined =>
  unmet.find((one) => one.outcome === 'harm')

/** Returns the command of the repeat that has put a pass in doubt or failed it, or null if there is none. */
export const findRepeatCommand = (report: RunReport): string | null =>
  report.range?.repro ?? findHarmful(report)?.repro ?? null

export function describeHarm(report: RunReport): string | null {
  const found = findHarmful(report)
  if (found === undefined) return null
  const { trial, settings } = found.repeat
  const where = {
    spike: 'In a repeat with a spike',
    'repeated-fault': 'In a repeat with that fault',
    'fault-range': `In a repeat with a lag of ${joinWords([...new Set(settings.map(([, lag]) => lag))])}`,
    'step-range': `At a lag of ${describeTrialLag(trial)}`,
  }
  return `This run did not test ${found.name}. ${where[found.kind]}, ${found.harm}.`
}

export function describeTriedConditions(report: RunReport): readonly string[] {
  const names = (report.unmet ?? []).flatMap((one) => (findConditionWarning(report, one) === null ? [one.name] : []))
  return names.length === 0 ? [] : [`Repeats of the run tried ${joinWords(names)}.`]
}

/** Returns whether the threshold allows some harm, so that only a run of the right length can judge it. */
const allowsSome = (threshold: Threshold): boolean =>
  limitsShare(threshold) || (threshold.aggregate.kind !== 'rate' && isUpperLimit(threshold) && !isAbsolute(threshold))

/** Says what remains unknown about a condition that no repeat has shown to be harmful, or returns null. */
export function findConditionWarning({ scenario }: RunReport, condition: ReportedCondition): string | null {
  const { kind, name, needed, outcome } = condition
  const start = `This run did not test ${name}`
  const isLongEnough = needed !== null && needed <= (scenario.duration ?? 0)
  const mayEndEarly = scenario.clients.some(({ flowsMax }) => flowsMax !== null)
  const advice = needed === null || (isLongEnough && !mayEndEarly) ? null : adviseDuration({ needed, mayEndEarly })
  if (condition.outcome === 'unknown') return `${start}. ${condition.why}`
  const open = scenario.expect.thresholds.filter(allowsSome).map(({ text }) => text)
  if (outcome === 'harm' || open.length === 0 || (isLongEnough && advice === null)) return null
  if (kind === 'step-range' && scenario.clients.length > 0) return null
  return `${start}. ${advice === null ? `A repeat cannot judge ${joinWords(open)}.` : `To judge ${joinWords(open)}, ${advice}`}`
}

/** Of the warnings about faults and conditions, this many are printed, so that the verdict stays on the screen. */
const WARNINGS_MAX = 3

export function listConditionWarnings(report: RunReport, max: number = WARNINGS_MAX): readonly string[] {
  const unmet = findHarmful(report) === undefined ? (report.unmet ?? []) : []
  const all = [
    ...new Set([...listIdleFaults(report), ...unmet.flatMap((one) => findConditionWarning(report, one) ?? [])]),
  ]
  return all.length <= max
    ? all
    : [...all.slice(0, max - 1), `\`run --json\` prints ${all.length - max + 1} more such warnings.`]
}

export function listIdleFaults({ scenario, run, unmet = [] }: RunReport): readonly string[] {
  return listPlannedFaults(scenario).flatMap(({ fault, row, path }) => {
    if (unmet.some((one) => path === `faults.${one.row}`)) return []
    const injection = run.measurements.findInjection(fault)
    const name = `\`${describeFault(fault, null)}\``
    if (injection?.idle != null) return [`The fault ${name} had no effect, because ${injection.idle.reason}.`]
    if (row.kind === 'repeated' && endsTooEarly(row))
      return [`The fault ${name} can never come: lower its \`every\`, or raise its \`until\`.`]
    if (row.kind !== 'once') return []
    const { end, stepsEnd } = readTimeline(scenario, run)
    // A fault after the last request still matters to a cooldown, which checks the recovery.
    const isLate = injection === null || (scenario.cooldown === 0 && row.at > Math.max(end, stepsEnd))
    return isLate ? [`The fault ${name} is due at ${formatDuration(row.at)}, after the last request.`] : []
  })
}
