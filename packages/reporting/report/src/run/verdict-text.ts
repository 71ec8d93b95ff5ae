/** The findings of a run as text: invariants, thresholds, must-happen conditions, and the verdict. */

import { INVARIANTS, type InvariantResult } from '@fourtwelve/checker'
import { formatDuration, MICROS_PER_MS, sumBy } from '@fourtwelve/protocol'
import {
  formatMeasuredTime,
  isCountName,
  notSimulated,
  type ConditionResult,
  type Scenario,
} from '@fourtwelve/scenario'
import { count, textWidth, wrapText, type Paint, type TextStyle } from '@fourtwelve/text'
import type { RunReport } from './run-report.ts'

/** Width of the column on the left that names the kind of a finding. */
export const LABEL_WIDTH = 13

export const labelled = (label: string, text: string, { dim }: TextStyle): string =>
  `${dim(label.padEnd(LABEL_WIDTH))}${text}`

/** One line for all invariants, then the counterexample of each that was violated, and what they note. */
export function invariantLines(invariants: readonly InvariantResult[], style: TextStyle): string[] {
  if (invariants.length === 0) return []
  const violated = invariants.filter(({ verdict }) => verdict === 'violated')
  const held = invariants.filter(({ verdict }) => verdict === 'held').length
  const notExercised = invariants.length - violated.length - held
  const checks = sumBy(invariants, ({ checked }) => checked)
  const parts = [
    ...(violated.length === 0 ? [] : [style.red(`${violated.length} violated`)]),
    `${style.green(`${held} held`)} (${count(checks, 'check')})`,
    ...(notExercised === 0 ? [] : [style.dim(`${notExercised} of ${invariants.length} did not apply to this run`)]),
  ]
  return [
    labelled('invariants', parts.join(', '), style),
    ...violated.flatMap((one) => violationLines(one, style).map((line) => `  ${line}`)),
    ...invariants
      .flatMap(({ notes = [] }) => notes)
      .flatMap((note) => wrapText(note, textWidth(style, LABEL_WIDTH)))
      .map((line) => ' '.repeat(LABEL_WIDTH) + line),
  ]
}

/** What the invariant states, and the first counterexample. */
export function violationLines({ name, violations, counterexample }: InvariantResult, style: TextStyle): string[] {
  const statement = INVARIANTS.find((invariant) => invariant.name === name)?.statement ?? ''
  const times = violations === 1 ? 'once' : `${violations.toLocaleString('en-US')} times`
  return [
    `${style.red(`✗ ${name}`)} violated ${times}`,
    ...[
      statement,
      `${violations === 1 ? 'Counterexample' : 'First counterexample'}: ${counterexample?.explanation ?? ''}`,
    ]
      .flatMap((text) => wrapText(text, textWidth(style, 4)))
      .map((line) => `  ${line}`),
  ]
}

/** Thresholds and must-happen conditions with the measured values, one on each line. */
export function conditionLines(
  scenario: Scenario,
  { thresholds, mustHappen }: Pick<RunReport['evaluation'], 'thresholds' | 'mustHappen'>,
  style: TextStyle,
): string[] {
  const width = Math.max(0, ...[...thresholds, ...mustHappen].map(({ text }) => text.length))
  const line = (label: string, condition: ConditionResult, paintMissed: Paint): string => {
    const { text, holds, unchecked } = condition
    if (unchecked !== undefined)
      return labelled(label, `${style.yellow('!')} ${text.padEnd(width)}  not checked`, style)
    const value = formatCondition(scenario, condition)
    const [mark, paintedValue] = holds ? [style.green('✓'), style.dim(value)] : [paintMissed('✗'), paintMissed(value)]
    return labelled(label, `${mark} ${text.padEnd(width)}  ${paintedValue}`, style)
  }
  return [
    ...thresholds.map((condition, at) => line(at === 0 ? 'thresholds' : '', condition, style.red)),
    ...mustHappen.map((condition, at) => line(at === 0 ? 'must happen' : '', condition, style.yellow)),
  ]
}

/** Gives the reason for a verdict in the words that the JSON of `run --against` has. */
export function verdictReason(report: RunReport): string {
  const { run, evaluation } = report
  const { verdict, invariants, thresholds, mustHappen } = evaluation
  const counts = run.measurements.counts()
  switch (verdict) {
    case 'pass':
      return 'all expectations were met'
    case 'fail': {
      const steps = run.steps.filter((step) => step.verdict === 'fail').length
      const violated = invariants.filter((invariant) => invariant.verdict === 'violated').length
      return [
        ...(steps === 0 ? [] : [`${steps} ${steps === 1 ? 'step' : 'steps'} failed`]),
        ...(violated === 0 ? [] : [`${violated} ${violated === 1 ? 'invariant' : 'invariants'} violated`]),
      ].join(', ')
    }
    case 'inconclusive': {
      const unsupported = run.measurements.unsupported()
      if (unsupported.length > 0) return notSimulated(unsupported)
      const missing = mustHappen.filter(({ holds }) => !holds).map(({ text }) => text)
      if (missing.length > 0) return `did not happen: ${missing.join(', ')}`
      if (report.live?.whyStopped != null) return 'this machine could not keep up'
      return counts.operations === 0
        ? 'no request was sent'
        : "nothing is expected: add `expect` to a step, or expect: {must_happen: ['http_412 >= 1']}"
    }
    case 'threshold-missed':
      return thresholds
        .filter(({ holds }) => !holds)
        .map(({ text }) => text)
        .join(', ')
  }
}

export function runSummary({ seed, runtime, fingerprint, events, run }: RunReport): string {
  const duration = formatDuration(run.ended)
  return runtime === 'live'
    ? `seed ${seed}, ${duration} in real time`
    : `seed ${seed}, ${duration} simulated, ${events} events, fingerprint ${fingerprint}`
}

/** `duration`: microseconds; `share`: 0 to 1; `count`: a whole number. */
type Unit = 'duration' | 'share' | 'count'

/** The unit of the threshold with this text. A must-happen condition is always a count. */
function unitOf(scenario: Scenario, { text }: Pick<ConditionResult, 'text'>): Unit {
  const { thresholds, liveThresholds } = scenario.expect
  const threshold = [...thresholds, ...(liveThresholds ?? [])].find((known) => known.text === text)
  if (threshold !== undefined && !isCountName(threshold.metric.name)) return 'duration'
  return threshold?.aggregate.kind === 'rate' ? 'share' : 'count'
}

/** Formats a condition's measured value in its unit, such as `412.5ms`, `0.0312` or `17`. */
export function formatCondition(scenario: Scenario, condition: Pick<ConditionResult, 'text' | 'value'>): string {
  switch (unitOf(scenario, condition)) {
    case 'duration':
      return formatMeasuredTime(condition.value)
    case 'share':
      return condition.text.endsWith('%')
        ? `${Number((100 * condition.value).toFixed(SHARE_DIGITS - 2))}%`
        : String(Number(condition.value.toFixed(SHARE_DIGITS)))
    case 'count':
      return String(condition.value)
  }
}

/** Returns a condition's measured value for JSON, with durations in milliseconds. */
export const conditionValue = (scenario: Scenario, condition: ConditionResult): number =>
  unitOf(scenario, condition) === 'duration' ? condition.value / MICROS_PER_MS : condition.value

/** Decimal digits of a share. */
const SHARE_DIGITS = 6
