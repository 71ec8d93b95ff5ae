/** Turns the repeats of a run into findings, and says what they have confirmed. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { formatDuration } from '@fourtwelve/protocol'
import type { CountedCause } from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import { describeCause, findCause } from './causes.ts'
import { describeMissed, listDecisiveJobs, listHarm, listMissed } from './harm.ts'
import { listChanceLimits, listJobLimits } from './thresholds/job-limits.ts'
import type { LongerRun, MeasuredRun } from './run-report.ts'
import { describeUnluckyPass, listUnluckyFindings, nameFirstRun } from './unlucky-findings.ts'

/** Lists the harm of a simulated run, and what its repeats have found or left open. */
export const listSimulatedHarm = (report: MeasuredRun): readonly Finding[] => [
  ...listHarm(report, report.longer && listChanceLimits(report.scenario)),
  ...listUnluckyFindings(report),
  ...(report.longer === undefined ? [] : judgeLongerRun(report, report.longer)),
]

const nameLongerRun = ({ duration, movesConnections }: LongerRun): string =>
  `run of ${formatDuration(duration)}${movesConnections ? ' with the kept connections on a standby' : ''}`

function judgeLongerRun(report: MeasuredRun, longer: LongerRun): readonly Finding[] {
  const { duration, outcome, harm } = longer
  const { scenario, evaluation } = report
  const time = formatDuration(duration)
  const first = nameFirstRun(report.figures)
  if (harm !== null) {
    const start = `${first} was ${listMissed(report).length === 0 ? 'lucky' : 'too short to judge'}.`
    const text = [`${start} In a ${nameLongerRun(longer)}, ${harm.text}.`, ...describeCause(harm.cause)].join(' ')
    return listFindings('harm-in-repeat', harm.severity, text)
  }
  const limits = listChanceLimits(scenario).map(({ text }) => text)
  const missed = evaluation.thresholds.filter(({ text, holds }) => !holds && limits.includes(text))
  const byChance =
    missed.length === 0 ? null : `${first} missed ${describeMissed(scenario, missed)} at the few lags that it saw.`
  if (outcome === 'ran') return listFindings('missed-by-chance', 'note', byChance)
  const subject = joinWords(listJobLimits(scenario).map(({ text }) => text)) || 'the jobs'
  const isLimited = scenario.clients.some(({ flowsMax, arrival }) => flowsMax !== null || arrival.kind === 'once')
  const advice =
    outcome === 'spoiled'
      ? `let the file's tokens and leases last ${time}. In so long a run, jobs now fail even without lag or faults.`
      : `let jobs run for longer${isLimited ? ', at a rate and without flows_max' : ''}: --set duration=${time}`
  const open =
    (report.unlucky?.doubts.length ?? 0) > 0 ? 'show how often jobs are harmed' : 'cover the stated lags and faults'
  const text = `${byChance ?? `${first} was too short to ${open}.`} To judge ${subject}, ${advice}`
  return listFindings('not-tested', 'inconclusive', text)
}

/** Returns sentences about the repeats that have confirmed a pass. */
export function describeRepeats({ scenario, unlucky, longer }: MeasuredRun): readonly string[] {
  const hasCounts = listJobLimits(scenario).some(({ aggregate }) => aggregate.kind === 'count')
  const how = hasCounts ? ", with its counts scaled to the file's duration" : ''
  return [
    ...(unlucky === undefined ? [] : describeUnluckyPass(scenario, unlucky)),
    ...(longer === undefined ? [] : [`A ${nameLongerRun(longer)} met the expectations${how}.`]),
  ]
}

/** Returns the command of the repeat that has shown harm, or null if there is none. */
export const findRepeatCommand = ({ repro, simulated }: MeasuredRun): string | null =>
  (simulated ?? { repro }).repro ?? null

/** Returns the most common cause of the failed jobs that have decided a verdict, in the run itself or in a repeat. */
export function findDecisiveCause(report: MeasuredRun): CountedCause | null {
  const { run, unlucky, longer, simulated } = report
  const harm = unlucky?.harm ?? longer?.harm
  if (harm != null) return harm.cause
  const own = listHarm(report).length === 0 ? null : findCause(listDecisiveJobs(report), run.measurements)
  return own ?? (simulated === undefined ? null : findDecisiveCause(simulated))
}
