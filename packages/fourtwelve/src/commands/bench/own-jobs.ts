/** Measures the jobs of a file on live clusters, one row at a time. */

import { drawFileJobs, explainInvalidFile, listFileRows, summarizeFileJobs, type FileRow } from '@fourtwelve/benchmark'
import {
  dialectOf,
  formatDuration,
  micros,
  MICROS_PER_MS,
  parseDuration,
  seconds,
  sumBy,
  wholeSeconds,
} from '@fourtwelve/protocol'
import {
  describeLagPlan,
  describeNotApplied,
  describeOverload,
  findRangeWarning,
  judgeRun,
  type LiveReport,
} from '@fourtwelve/report'
import { assessRange, sumPlannedTime, type CountName } from '@fourtwelve/scenario'
import { count, formatScreen, PLAIN, shellQuote } from '@fourtwelve/text'
import { runLive } from '../../runners/live-run.ts'
import { warmUp } from '../../runners/warm-up.ts'
import type { Io } from '../../terminal/io.ts'
import { textStyle } from '../../terminal/output.ts'
import type { BenchDeps, BenchFlags, Outcome } from './outcome.ts'
import { planRows } from './plan-rows.ts'

/** The mitigations share this time for the warm-up. */
const WARM_UP_TIME = seconds(5)
/** A row takes about this long beyond its duration, to start its cluster, end its last jobs and check its history. */
const ROW_OVERHEAD = seconds(1.5)

export async function benchOwnJobs(
  file: string,
  flags: BenchFlags,
  { onStage, write }: BenchDeps,
  io: Io,
): Promise<Outcome> {
  const plan = planRows(file, flags, io)
  const { scenario, notApplicable } = plan
  const pauses = Math.max(...scenario.clients.map(({ flow }) => sumBy(flow, ({ pause }) => pause)))
  const time = WARM_UP_TIME + plan.rows.length * (sumPlannedTime(scenario) + scenario.cooldown + pauses + ROW_OVERHEAD)
  const estimate = formatDuration(seconds(wholeSeconds(micros(time))))
  io.stderr.write(
    `Measuring ${count(plan.rows.length, 'row')} takes about ${estimate}. --set duration=TIME changes that.\n`,
  )
  const signal = io.watchSignals?.()
  onStage(`1 of ${plan.rows.length + 1}, warming up`)
  const mitigated = new Map(plan.rows.map((row) => [row.name, row.scenario]))
  for (const one of mitigated.values()) await warmUp(one, WARM_UP_TIME / mitigated.size, signal)

  const rows: FileRow[] = []
  const warnings = [...plan.warnings]
  for (const [at, row] of plan.rows.entries()) {
    onStage(`${at + 2} of ${plan.rows.length + 1}, ${row.name} at a lag of ${describeLagPlan(row.scenario.lag)}`)
    const report = await runLive(row.scenario, { warn: (warning) => warnings.push(warning) }, signal)
    rows.push(summarizeRun(row.name, report))
    if (at === 0) warnings.push(...describeNotApplied(report.live.notApplied), ...warnOfRange(report))
    if (report.evaluation.verdict === 'fail') warnings.push(`With ${row.name}: ${judgeRun(report).text}`)
  }

  const standbys = sumBy(scenario.topology, (cluster) => cluster.standbys)
  const result = { name: scenario.name, standbys, behindStatus: dialectOf(scenario.server).behind.status, rows }
  const input = [file, ...plan.set.flatMap((setting) => ['--set', setting.join('=')])].map(shellQuote).join(' ')
  const lags = flags.lags === undefined ? '' : ` --lags ${flags.lags.map((ms) => `${ms}ms`).join(',')}`
  const command = `fourtwelve bench ${input}${lags} --mitigation ${[...mitigated.keys()].join(',')}`
  const screen = summarizeFileJobs(result, textStyle(io.stdout, io.env))
  const allWarnings = [...new Set([...warnings, ...(screen.warnings ?? [])])]
  write(
    'jobs.txt',
    `${command}\n\n${formatScreen({ ...summarizeFileJobs(result, PLAIN), warnings: allWarnings }, PLAIN)}`,
  )
  const lag = flags.lags === undefined ? '' : ` --lag ${Math.max(...flags.lags)}ms`
  const hints = [
    `open the chart ${write('jobs.svg', drawFileJobs(result))}`,
    rows.every(({ failed }) => failed > 0)
      ? `to see why jobs fail: npx fourtwelve run ${input}${lag}`
      : `to choose a mitigation: npx fourtwelve compare ${input}${lag}`,
  ]
  const whyInvalid = explainInvalidFile(result)
  return {
    screen: { ...screen, warnings: allWarnings, hints },
    rows: listFileRows(result),
    whyInvalid,
    notApplicable,
    command,
  }
}

function warnOfRange(report: LiveReport): readonly string[] {
  const range = assessRange(report.scenario, report.run, true)
  return [(range && findRangeWarning({ ...report, range: { ...range, unchecked: [], repro: null } })) ?? []].flat()
}

function summarizeRun(name: string, report: LiveReport): FileRow {
  const { scenario, run, live } = report
  const { measurements } = run
  const { jobs } = measurements.counts()
  const divide = (total: number): number => total / Math.max(1, jobs)
  // The clients are added up, because the counts of the whole run include the requests of steps.
  const countPerJob = (metric: CountName): number =>
    divide(
      sumBy(scenario.clients, (client) => measurements.value({ name: metric, client: client.name }, { kind: 'count' })),
    )
  const findPercentile = (percent: number): number | null => {
    const time = measurements.jobTimes().value({ kind: 'percentile', percent })
    return jobs > 0 && Number.isFinite(time) ? time / MICROS_PER_MS : null
  }
  const lag = describeLagPlan(scenario.lag)
  const constant = parseDuration(lag)
  return {
    name,
    lag,
    lagMs: constant === null ? null : constant / MICROS_PER_MS,
    jobs,
    rate: measurements.jobRate(),
    durationMs: run.ended / MICROS_PER_MS,
    p50Ms: findPercentile(50),
    p99Ms: findPercentile(99),
    failed: countPerJob('failed_jobs'),
    stale: countPerJob('old_value_jobs') + countPerJob('missed_hand_over_jobs'),
    rejections: countPerJob('http_412'),
    forwarded: divide(measurements.forwardedJobs()),
    activeCpuMicros: null,
    isOverloaded: live.overload !== null,
    isP99Disturbed: live.isP99Disturbed,
    whyInvalid: explainInvalidRun(report),
  }
}

/** A failed step leaves the figures valid, because a mitigation can rightly change the response that a step expects. */
function explainInvalidRun(report: LiveReport): string | undefined {
  if (report.evaluation.invariants.some(({ verdict }) => verdict === 'violated')) return judgeRun(report).text
  const unsupported = report.run.measurements.unsupported().join(', ')
  if (unsupported === '') return describeOverload(report) ?? undefined
  return `The file needs ${unsupported}, which fourtwelve does not have, so the figures are not valid.`
}
