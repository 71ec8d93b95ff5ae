/** Measures the jobs of a file on live clusters, one row at a time. */

import { drawFileJobs, explainInvalidFile, listFileRows, summarizeFileJobs, type FileRow } from '@fourtwelve/benchmark'
import { dialectOf, formatDuration, micros, seconds, sumBy, wholeSeconds } from '@fourtwelve/protocol'
import {
  countUnrelatedStaleReads,
  describeNotApplied,
  findRangeWarning,
  judgeRun,
  suggestHandOver,
  warnOfUnmet,
  type LiveReport,
} from '@fourtwelve/report'
import { assessRange, findUnmetByAny, listUnmet, sumPlannedTime, type Unmet } from '@fourtwelve/scenario'
import { count, formatScreen, PLAIN, shellQuote, type Screen, type TextStyle } from '@fourtwelve/text'
import { join } from 'node:path'
import { checkLiveTime } from '../../runners/live-run.ts'
import { warmUp } from '../../runners/warm-up.ts'
import type { Io } from '../../terminal/io.ts'
import { textStyle } from '../../terminal/output.ts'
import { addUnmet, checkRows, formatCheck, warnOfUncheckedJobs } from './check-rows.ts'
import { labelLag, measureRow } from './measure-row.ts'
import type { BenchDeps, BenchFlags, Outcome } from './outcome.ts'
import { listSettings, listThresholds, planRows, type Plan } from './plan-rows.ts'

/** The mitigations share this time for the warm-up. */
const WARM_UP_TIME = seconds(5)
/** A row takes about this long beyond its duration, to start its cluster, end its last jobs and check its history. */
const ROW_OVERHEAD = seconds(1.5)

export async function benchOwnJobs(
  file: string,
  flags: BenchFlags,
  { onStage, onRows }: BenchDeps,
  io: Io,
): Promise<Outcome> {
  const plan = planRows(file, flags, io)
  const { scenario } = plan
  checkLiveTime(scenario, 'shorten it, as with --set duration=1m')
  const rows: FileRow[] = []
  const warnings = [...plan.warnings]
  let staleReads = 0
  let { unmet } = plan
  const summarize = (): Outcome => summarizeRows(file, flags, { ...plan, warnings, staleReads, unmet }, rows, io)
  if (plan.rows.length === 0) return summarize()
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

  for (const [at, row] of plan.rows.entries()) {
    onStage(`${at + 2} of ${plan.rows.length + 1}, ${row.name} at a lag of ${labelLag(row.scenario.lag)}`)
    const { report, rows: measured } = await measureRow(row, flags, (warning) => warnings.push(warning), signal)
    signal?.throwIfAborted()
    rows.push(...measured)
    if (at === 0) warnings.push(...describeNotApplied(report.live.notApplied), ...warnOfRange(report))
    unmet = findUnmetByAny([unmet, listUnmetLive(report)])
    staleReads += countUnrelatedStaleReads(report)
    if (report.evaluation.verdict === 'fail') warnings.push(`With ${row.name}: ${judgeRun(report).text}`)
    if (measured[0]?.check?.verdict === 'pass') warnings.push(...warnOfUncheckedJobs(row.name, report))
    onRows(summarize)
  }
  return summarize()
}

/** Returns the file and the flags that `bench`, `run` and `compare` all take. */
const formatInput = (file: string, flags: BenchFlags, standbys: number | undefined): string =>
  [
    file,
    ...listSettings(flags, standbys).flatMap((setting) => ['--set', setting.join('=')]),
    ...(flags.seed === undefined ? [] : ['--seed', String(flags.seed)]),
  ]
    .map(shellQuote)
    .join(' ')

function formatCommand(file: string, flags: BenchFlags, plan: Plan): string {
  const { standbys = [], lags, byClient, check, mitigation } = flags
  // A named mitigation that does not apply changes the result of `--check`.
  const names = new Set(((check && mitigation) ?? plan.rows).map(({ name }) => name))
  return [
    `fourtwelve bench ${formatInput(file, flags, standbys.length > 1 ? undefined : standbys[0])}`,
    standbys.length > 1 && `--standbys ${standbys.join(',')}`,
    lags && `--lags ${lags.map((ms) => `${ms}ms`).join(',')}`,
    `--mitigation ${[...names].join(',')}`,
    byClient && '--by-client',
    check && '--check',
    check && flags.strict && '--strict',
  ]
    .filter(Boolean)
    .join(' ')
}

function summarizeRows(
  file: string,
  flags: BenchFlags,
  plan: Plan & { readonly staleReads: number },
  rows: readonly FileRow[],
  io: Io,
): Outcome {
  const { scenario, notApplicable, unmet } = plan
  const result = { name: scenario.name, behindStatus: dialectOf(scenario.server).behind.status, rows }
  const missing = flags.mitigation === undefined ? [] : Object.keys(notApplicable)
  const check = flags.check && addUnmet(checkRows(rows, missing), unmet, flags.strict === true)
  // The warning about untested conditions leaves out settings and lags, because `bench` warns of those separately.
  const others = unmet.filter(({ kind }) => kind !== 'setting' && kind !== 'lag')
  const show = (style: TextStyle, isMarkdown = false): Screen => {
    const screen = summarizeFileJobs(result, style, { isVerbose: flags.verbose === true, isMarkdown })
    const warnings = [...new Set([...plan.warnings, ...warnOfUnmet('These runs', others), ...(screen.warnings ?? [])])]
    return { ...screen, warnings, ...(check && { verdict: formatCheck(check, style) }) }
  }
  const command = formatCommand(file, flags, plan)
  const chart = join(flags.out, 'jobs.svg')
  const files = {
    [join(flags.out, 'jobs.txt')]: `${command}\n\n${formatScreen(show(PLAIN), PLAIN)}`,
    [chart]: drawFileJobs(result),
  }
  const lag = flags.lags === undefined ? '' : ` --lag ${Math.max(...flags.lags)}ms`
  const input = formatInput(file, flags, flags.standbys?.at(-1)) + lag
  const mainHints = [
    ...(plan.staleReads === 0 ? [] : [suggestHandOver(plan.staleReads)]),
    ...(check === undefined && listThresholds(scenario).length > 0
      ? ["to apply the file's thresholds to every row, add --check"]
      : []),
  ]
  const shown = flags.markdown === true ? show(PLAIN, true) : show(textStyle(io.stdout, io.env))
  const hints = [
    ...mainHints,
    `open the chart ${chart}`,
    rows.every(({ failed }) => failed > 0)
      ? `to see why jobs fail: npx fourtwelve run ${input}`
      : `to choose a mitigation: npx fourtwelve compare ${input}`,
  ]
  return {
    screen: { ...shown, ...(rows.length === 0 ? { subject: [] } : { hints }) },
    rows: listFileRows(result),
    whyInvalid: explainInvalidFile(result),
    notApplicable,
    unmet,
    command,
    files: rows.length === 0 ? {} : files,
    check,
    mainHints,
  }
}

const listUnmetLive = ({ scenario, run, live }: LiveReport): readonly Unmet[] => [
  ...live.notApplied.map((name): Unmet => ({ kind: 'setting', name, occurred: false })),
  ...listUnmet(scenario, run),
  ...(assessRange(scenario, run, true) === null ? [] : [UNMET_RANGE]),
]

const UNMET_RANGE: Unmet = { kind: 'lag', name: 'the whole range of its lag', occurred: true }

function warnOfRange(report: LiveReport): readonly string[] {
  const range = assessRange(report.scenario, report.run, true)
  return [(range && findRangeWarning({ ...report, range: { ...range, unchecked: [], repro: null } })) ?? []].flat()
}
