/** The sentences of a comparison: the workload, and the recommendation. All figures are measured. */

import {
  activeShare,
  failedShare,
  isLoading,
  jobTime,
  measuredLag,
  oldValueShare,
  rateOf,
  recommend,
  TIME_PERCENT,
  type AcrossClusters,
  WORKLOADS,
  type JobTotals,
  type MitigationResult,
  type WorkloadName,
} from '@fourtwelve/comparison'
import { describeLag, type LagModel } from '@fourtwelve/cluster'
import { formatDuration, MICROS_PER_MS } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { formatJobTime, percent } from './comparison-rows.ts'
import { count } from './text.ts'

export interface ComparisonReport {
  /** The file, or the name of a built-in workload. */
  readonly workload: string
  /** Without any mitigation. */
  readonly scenario: Scenario
  readonly runtime: 'simulation' | 'live'
  /** Best first. At least one. */
  readonly results: readonly MitigationResult[]
  /** Names of mitigations that do not apply to the workload. */
  readonly notApplicable: readonly string[]
  /** Null if not measured. */
  readonly acrossClusters: AcrossClusters | null
  /** For each mitigation. */
  readonly runs: number
  /** Repeats the comparison. */
  readonly command: string
}

export function lagPercentilesMs(results: readonly MitigationResult[]): {
  readonly p10: number | null
  readonly p50: number | null
  readonly p90: number | null
} {
  const measured = results.find(({ totals }) => totals.lags.length > 0)?.totals
  const ms = (percentile: number): number | null => {
    const lag = measured === undefined ? null : measuredLag(measured, percentile)
    return lag === null ? null : lag / MICROS_PER_MS
  }
  return { p10: ms(10), p50: ms(50), p90: ms(90) }
}

function lagText(lag: LagModel): string {
  if (lag.kind === 'sampled' && lag.distribution.dist === 'uniform' && lag.spikes === null) {
    const { min, max } = lag.distribution
    return `${formatDuration(min)} to ${formatDuration(max)}`
  }
  return lag.kind === 'raft' ? 'up to a heartbeat of Raft' : describeLag(lag)
}

/** What a job does: `workload` is a built-in one, or a file. */
export const jobText = (workload: string): string =>
  Object.hasOwn(WORKLOADS, workload)
    ? `A job: ${WORKLOADS[workload as WorkloadName].help}.`
    : `The jobs are those of ${workload}.`

/** What was compared, in a line or two. */
export function workloadText({ workload, scenario, results, runtime }: ComparisonReport): string {
  const rate = rateOf(scenario)
  const { p10, p50, p90 } = lagPercentilesMs(results)
  const measured =
    p10 === null || p50 === null || p90 === null || formatJobTime(p10) === formatJobTime(p90)
      ? ''
      : ` (measured: p10 ${formatJobTime(p10)}, p50 ${formatJobTime(p50)}, p90 ${formatJobTime(p90)})`
  const jobs = results.map(({ totals }) => totals.jobs)
  const [fewest, most] = [Math.min(...jobs), Math.max(...jobs)]
  return [
    jobText(workload),
    fewest === most
      ? `Each mitigation gets the same ${count(most, 'job')}`
      : `A client starts its next job after the last, so each mitigation gets another number of jobs, up to ${most}`,
  ]
    .join(' ')
    .concat(
      rate === null || fewest !== most ? '' : `, ${Number(rate.toPrecision(3))} a second`,
      `, on ${count(scenario.topology[0].standbys, 'standby')} with a lag of ${lagText(scenario.lag.default)}${measured}`,
      runtime === 'live' ? ', on a live cluster.' : '.',
    )
}

/** For people with performance replication. Names the mitigations of the table, in its order. */
export function acrossClustersText({ results, acrossClusters: across }: ComparisonReport): string {
  if (across === null) return 'Whether they work across clusters is not measured on live clusters.'
  const namesIn = (working: ReadonlySet<string>): string =>
    results.flatMap(({ mitigation: { name } }) => (working.has(name) ? [name] : [])).join(', ') || 'none of these'
  return `Across clusters: a performance secondary accepts tokens of the primary with ${namesIn(across.token)}; jobs read there what they wrote in the primary with ${namesIn(across.secret)}.`
}

/** The same for the recommended mitigation only, because most people have one cluster. */
export function bestAcrossClustersText(report: ComparisonReport): string {
  const { results, acrossClusters: across } = report
  if (across === null) return acrossClustersText(report)
  const { name } = recommend(results).best.mitigation
  const tokens = across.token.has(name) ? 'accepts' : 'rejects'
  const writes = across.secret.has(name) ? 'see' : 'may miss'
  return `With ${name}, a performance secondary ${tokens} tokens of the primary. Reads there ${writes} writes to the primary.`
}

/** One paragraph: what to do, what it achieves, its price and its limits. */
export function recommendationText({ scenario, results }: ComparisonReport): string {
  const { best, equal } = recommend(results)
  const others = results.find((result) => result.mitigation.name === 'none' && result !== best)
  const lag = lagText(scenario.lag.default)
  return [
    `At a lag of ${lag}: ${best.mitigation.changes.map(({ phrase }) => phrase).join('; ')}.`,
    `Then ${outcomeOf(best.totals)}.`,
    ...remainingErrors(best.totals),
    ...(others === undefined ? [] : [`If you change nothing, ${outcomeOf(others.totals)}.`]),
    `The active node works on ${loadText(best.totals, others?.totals)}.`,
    ...passedOver(best, results),
    ...(equal.length === 0 ? [] : [`Equally good: ${equal.map(({ mitigation }) => mitigation.name).join(', ')}.`]),
    ...best.mitigation.changes.flatMap(({ limits }) => (limits === '' ? [] : [limits])),
    ...(activeShare(best.totals) === 1 ? [] : [NOT_COVERED]),
  ].join(' ')
}

/** Why it is not the first of the table. */
function passedOver(best: MitigationResult, results: readonly MitigationResult[]): readonly string[] {
  const [first] = results
  return first === undefined || first === best || !isLoading(first) || isLoading(best)
    ? []
    : [`Not ${first.mitigation.name}, because the standbys would take hardly any load.`]
}

/** True of all mitigations that leave reads to standbys. No workload of one job shows it. */
const NOT_COVERED =
  'Until a standby has caught up, it still misses what other jobs wrote, accepts revoked tokens and applies old policies.'

function loadText(totals: JobTotals, unchanged: JobTotals | undefined): string {
  const load = percent(activeShare(totals))
  const before = unchanged === undefined ? load : percent(activeShare(unchanged))
  return `${load} of the operations${before === load ? '' : `, instead of ${before}`}`
}

function outcomeOf(totals: JobTotals): string {
  const [failed, old] = [percent(failedShare(totals)), percent(oldValueShare(totals))]
  const time = jobTime(totals, TIME_PERCENT)
  const done = time === null ? '' : `, and ${TIME_PERCENT} of 100 are done in ${formatJobTime(time / MICROS_PER_MS)}`
  if (totals.failed === 0 && totals.oldValue === 0) return `no job fails or reads an old value${done}`
  if (totals.failed === 0) return `no job fails, ${old} read an old value${done}`
  return `${failed} of the jobs fail${totals.oldValue === 0 ? '' : `, ${old} read an old value`}${done}`
}

/** Errors that no mitigation of 412 can prevent, such as a policy that is missing in the workload. */
function remainingErrors({ failed, rejections }: JobTotals): readonly string[] {
  const [first] = Object.entries(rejections).toSorted(([, a], [, b]) => b - a)
  return failed === 0 || first === undefined ? [] : [`The most frequent error is ${first[0]}.`]
}

/** The best ways for those who cannot follow the recommendation, as a list. */
export function alternativeLines({ results }: ComparisonReport): readonly string[] {
  const { alternatives } = recommend(results)
  const parts = alternatives.flatMap(({ only, result }) =>
    only === 'load' ? [] : [`- the ${only}: ${result.mitigation.name}${priceOf(result)}`],
  )
  const loaded = alternatives.find(({ only }) => only === 'load')
  return [
    ...(loaded === undefined
      ? []
      : ['', `If the active node can carry every request: ${loaded.result.mitigation.name}.`]),
    ...(parts.length === 0 ? [] : ['', 'If you can change only one part:', ...parts]),
  ]
}

function priceOf(result: MitigationResult): string {
  const { totals } = result
  const prices = [
    ...(totals.failed > 0 ? [`${percent(failedShare(totals))} of the jobs fail`] : []),
    ...(totals.oldValue > 0 ? [`${percent(oldValueShare(totals))} read an old value`] : []),
    ...(isLoading(result) ? [`${percent(activeShare(totals))} on the active node`] : []),
  ]
  return prices.length === 0 ? '' : ` (${prices.join(', ')})`
}
