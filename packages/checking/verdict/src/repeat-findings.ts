/** Turns the repeats of a run into findings, and says what they have confirmed. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { formatDuration } from '@fourtwelve/protocol'
import {
  describeOutcome,
  IMPLIED_THRESHOLD,
  listJobLimits,
  type LagTrial,
  type RangeFailure,
  type Scenario,
} from '@fourtwelve/scenario'
import { count, joinWords } from '@fourtwelve/text'
import { ALLOW_JOBS, describeMissed, listChanceLimits, rateRepeatHarm } from './harm.ts'
import type { LongerRun, MeasuredRun, ReportedCondition } from './run-report.ts'
import { nameUnmet } from './unmet-text.ts'

/** Returns a text such as `400ms`, or `400ms on n0->n1 and 50ms on n0->n2`. */
export function describeTrialLag({ links }: LagTrial): string {
  const lags = [...new Set(links.values())].toSorted((a, b) => b - a)
  const listLinks = (lag: number): string => [...links.keys()].filter((link) => links.get(link) === lag).join(', ')
  return joinWords(lags.map((lag) => formatDuration(lag) + (lags.length === 1 ? '' : ` on ${listLinks(lag)}`)))
}

export const listRepeatFindings = (report: MeasuredRun): readonly Finding[] => [
  ...listFindings(
    'harm-in-repeat',
    'threshold-missed',
    report.range?.failure ? describeRangeFailure(report.scenario, report.range.failure) : null,
  ),
  ...(report.unmet ?? []).flatMap(judgeCondition),
  ...(report.longer === undefined ? [] : judgeLongerRun(report, report.longer)),
]

function describeRangeFailure({ expect }: Scenario, { trial, thresholds, job }: RangeFailure): string {
  const start = `This run saw only some of the stated lags. At a lag of ${describeTrialLag(trial)},`
  if (job === null) return `${start} the jobs missed ${joinWords(thresholds)}.`
  const stated = thresholds.filter(
    (text) => text !== IMPLIED_THRESHOLD || expect.thresholds.some((one) => one.text === text),
  )
  const end = stated.length === 0 ? ALLOW_JOBS : `The file expects ${joinWords([...new Set(stated)])}.`
  return `${start} a job of ${job.client} ${describeOutcome(job)}. ${end}`
}

export function judgeCondition(condition: ReportedCondition): readonly Finding[] {
  const start = `This run did not test ${nameUnmet(condition)}.`
  if (condition.outcome === 'no-harm') return []
  if (condition.outcome === 'unknown') {
    const { why, needed } = condition
    const advice = needed === null ? '' : ` To test it in the run itself: --set duration=${formatDuration(needed)}`
    return listFindings('not-tested', 'inconclusive', `${start} ${why}${advice}`)
  }
  const { trial, settings } = condition.repeat
  const where = {
    spike: 'In a repeat with a spike',
    'repeated-fault': 'In a repeat with that fault',
    fault: 'In a longer repeat',
    'fault-range': `In a repeat with a lag of ${joinWords([...new Set(settings.map(([, lag]) => lag))])}`,
    'step-range': `At a lag of ${describeTrialLag(trial)}`,
    trace: 'In a repeat with that lag',
  }
  const { harm, kind } = condition
  return listFindings('harm-in-repeat', rateRepeatHarm(harm), `${start} ${where[kind]}, ${harm}.`)
}

export function judgeLongerRun(report: MeasuredRun, { duration, outcome, harm }: LongerRun): readonly Finding[] {
  const { scenario, evaluation } = report
  const time = formatDuration(duration)
  if (harm !== null)
    return listFindings(
      'harm-in-repeat',
      rateRepeatHarm(harm),
      `This run was too short to judge. In a run of ${time}, ${harm}.`,
    )
  const limits = listChanceLimits(scenario).map(({ text }) => text)
  const missed = evaluation.thresholds.filter(({ text, holds }) => !holds && limits.includes(text))
  const byChance =
    missed.length === 0 ? null : `This run missed ${describeMissed(scenario, missed)} at the few lags that it saw.`
  if (outcome === 'ran') return listFindings('missed-by-chance', 'note', byChance)
  const subject = joinWords(listJobLimits(scenario).map(({ text }) => text)) || 'the jobs'
  const isLimited = scenario.clients.some(({ flowsMax, arrival }) => flowsMax !== null || arrival.kind === 'once')
  const advice =
    outcome === 'spoiled'
      ? `let the file's tokens and leases last ${time}. In so long a run, jobs now fail even without lag or faults.`
      : `let jobs run for longer${isLimited ? ', at a rate and without flows_max' : ''}: --set duration=${time}`
  const text = `${byChance ?? 'This run was too short to cover the stated lags and faults.'} To judge ${subject}, ${advice}`
  return listFindings('not-tested', 'inconclusive', text)
}

/** Returns sentences about the repeats that have confirmed a pass. */
export function describeRepeats({ scenario, range, unmet = [], longer }: MeasuredRun): readonly string[] {
  const faults = unmet.filter(({ kind }) => kind === 'repeated-fault')
  const names =
    faults.length > 1
      ? [...unmet.filter((one) => !faults.includes(one)).map(nameUnmet), count(faults.length, 'repeated fault')]
      : unmet.map(nameUnmet)
  const limit = range?.doubt === null ? range.checkedUpTo : null
  const hasCounts = listJobLimits(scenario).some(({ aggregate }) => aggregate.kind === 'count')
  const how = hasCounts ? ', with its counts scaled to the length of this run' : ''
  return [
    ...(limit === null ? [] : [`Further runs found no harm at lags up to ${formatDuration(limit)}.`]),
    ...(names.length === 0 ? [] : [`Repeats of the run tried ${joinWords(names)}.`]),
    ...(longer === undefined ? [] : [`A run of ${formatDuration(longer.duration)} met the expectations${how}.`]),
  ]
}

/** Returns the command of the repeat that has shown harm, or null if there is none. */
export const findRepeatCommand = ({ range, unmet = [], longer, simulated }: MeasuredRun): string | null =>
  simulated !== undefined
    ? findRepeatCommand(simulated)
    : ((range?.failure && range.repro) ?? unmet.find(({ repro }) => repro !== null)?.repro ?? longer?.repro ?? null)
