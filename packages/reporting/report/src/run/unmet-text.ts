/** Judges and describes the conditions that a file states, but that its run has not met. */

import {
  describeFault,
  isAbsolute,
  isUncheckedStep,
  isUpperLimit,
  isWithinLimit,
  limitsShare,
  listMissedFaults,
  listUnmetConditions,
  type Scenario,
  type Threshold,
  type Unmet,
  type UnmetCondition,
} from '@fourtwelve/scenario'
import type { RepeatResult } from '@fourtwelve/scenario/simulated'
import { count, joinWords } from '@fourtwelve/text'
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

/** The result completes the sentence "This run did not test …". */
export const nameUnmet = ({ kind, name, occurred }: Unmet): string =>
  occurred && ['spike', 'repeated-fault', 'trace'].includes(kind) ? `other moments for ${name}` : name

/** A sentence names at most this many conditions, so that it stays short. */
const NAMED_MAX = 3

/** Names the conditions, beginning with those that never occurred. */
export function joinUnmet(unmet: readonly Unmet[]): string {
  const names = unmet.toSorted((a, b) => Number(a.occurred) - Number(b.occurred)).map(nameUnmet)
  const others = count(names.length - NAMED_MAX + 1, 'more condition')
  return joinWords(names.length > NAMED_MAX ? [...names.slice(0, NAMED_MAX - 1), `${others} (see --json)`] : names)
}

/** Returns the one warning of a command that does not repeat its runs. `subject` names those runs. */
export const warnOfUnmet = (subject: string, unmet: readonly Unmet[] = []): readonly string[] =>
  unmet.length === 0 ? [] : [`${subject} did not test ${joinUnmet(unmet)}. To check that, use \`fourtwelve run\`.`]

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
    trace: 'In a repeat with that lag',
  }
  return `This run did not test ${nameUnmet(found)}. ${where[found.kind]}, ${found.harm}.`
}

export function describeTriedConditions(report: RunReport): readonly string[] {
  const tried = (report.unmet ?? []).filter((one) => findConditionWarning(report, one) === null)
  const faults = tried.filter(({ kind }) => kind === 'repeated-fault')
  const names =
    faults.length > 1
      ? [
          ...tried.filter(({ kind }) => kind !== 'repeated-fault').map(nameUnmet),
          count(faults.length, 'repeated fault'),
        ]
      : tried.map(nameUnmet)
  return names.length === 0 ? [] : [`Repeats of the run tried ${joinWords(names)}.`]
}

/** Returns whether the threshold allows some harm, so that only a run of the right length can judge it. */
const allowsSome = (threshold: Threshold): boolean =>
  limitsShare(threshold) || (threshold.aggregate.kind !== 'rate' && isUpperLimit(threshold) && !isAbsolute(threshold))

/** Says what remains unknown about a condition that no repeat has shown to be harmful, or returns null. */
export function findConditionWarning({ scenario }: RunReport, condition: ReportedCondition): string | null {
  const { kind, needed, outcome } = condition
  const start = `This run did not test ${nameUnmet(condition)}`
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

export const listIdleFaults = ({ scenario, run, unmet = [] }: RunReport): readonly string[] =>
  listMissedFaults(scenario, run, unmet).map(({ fault, why }) => `The fault \`${describeFault(fault, null)}\` ${why}.`)
