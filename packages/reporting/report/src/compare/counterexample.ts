/** Shows what goes wrong just above the lag limit of a row. */

import { SEARCHED_LAG_MAX, type ComparedMitigation, type Counterexample } from '@fourtwelve/comparison'
import { formatDuration, MICROS_PER_SECOND } from '@fourtwelve/protocol'
import { describeFaultRow, type FinishedJob } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { textWidth, wrapText, type Section, type TextStyle } from '@fourtwelve/text'
import { collectWrongJobs, formatWrongJob } from '../run/wrong-job.ts'
import { describeCondition, explainLimit } from './row-reasons.ts'

/** The section is empty for a row without a finite limit. */
export function formatCounterexample(row: ComparedMitigation, style: TextStyle): Section {
  const { mitigation, limit, counterexample, simulatedLimit } = row
  if (limit === null || limit === 'any') return []
  if (counterexample === undefined || simulatedLimit !== undefined) {
    const risk = simulatedLimit === undefined ? explainLimit(row) : 'a request in the audit log can miss a change'
    const text = `The limit of ${mitigation.name} comes from a computed risk, not from a failed job`
    return row.isLimitUnknown === true
      ? []
      : wrapText(`${text}: above ${formatDuration(limit)}, ${risk}.`, textWidth(style))
  }
  const { faults } = counterexample.scenario
  const outage = faults.length === 0 ? '' : ` (${faults.map(describeFaultRow).join('; ')})`
  const lag = outage !== '' && limit === 0 ? 'even with almost no lag' : describeLag(counterexample)
  const text = `With ${mitigation.name}, a job fails or reads a stale value ${describeCondition(row)}${outage}, ${lag}.`
  const timing =
    row.weakness === 'outage' ? ' Its start is chosen to coincide with the outage, whatever its arrival says.' : ''
  return [...wrapText(text + timing, textWidth(style)), ...formatHarmedJob(counterexample, style)]
}

function describeLag({ lag, scenario }: Counterexample): string {
  const model = scenario.lag.default
  const begins = model.kind === 'sampled' ? model.spikes?.every : undefined
  const from = begins === undefined ? '' : `, beginning at ${formatTime(begins)}`
  const isEven = scenario.lag.links.length === 0 && model.kind === 'sampled' && model.distribution.dist === 'constant'
  const kind = isEven ? 'a lag of' : 'an uneven lag of up to'
  return lag > SEARCHED_LAG_MAX ? `if a standby applies no writes${from}` : `at ${kind} ${formatDuration(lag)}${from}`
}

/** Repeats both runs, and formats the first job that is harmed although the same job of the control is not. */
function formatHarmedJob({ scenario, control, client, ignoresStale }: Counterexample, style: TextStyle): Section {
  const isHarmed = (job: FinishedJob): boolean =>
    job.client === client && (ignoresStale ? job.outcome === 'failed' : job.outcome !== 'right')
  const harmedAnyway: number[] = []
  runWorkload(control, {
    onJob: (job) => {
      if (isHarmed(job)) harmedAnyway.push(job.nth)
    },
  })
  const { observe, onJob, list } = collectWrongJobs()
  const isNew = (job: FinishedJob): boolean => {
    const at = harmedAnyway.indexOf(job.nth)
    if (at !== -1) harmedAnyway.splice(at, 1)
    return at === -1
  }
  const jobs: FinishedJob[] = []
  runWorkload(scenario, {
    observe,
    onJob(job) {
      jobs.push(job)
      onJob(isHarmed(job) && isNew(job) ? job : { ...job, outcome: 'right' })
    },
  })
  const [first] = list()
  if (first === undefined) return []
  const other = jobs.find((job) => job !== first.job && job.began <= first.job.ended && job.ended > first.job.began)
  const overlap =
    other &&
    `It overlaps with a job of ${other.client} that runs from ${formatTime(other.began)} to ${formatTime(other.ended)}.`
  return [...formatWrongJob(first, Infinity, style), ...(overlap ? wrapText(overlap, textWidth(style)) : [])]
}

const formatTime = (time: number): string => `${(time / MICROS_PER_SECOND).toFixed(3)}s`
