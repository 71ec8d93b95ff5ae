/** Measures the jobs of a file on live clusters, one row at a time. */

import { drawFileJobs, explainInvalidFile, listFileRows, summarizeFileJobs, type FileRow } from '@fourtwelve/benchmark'
import { dialectOf, formatDuration, micros, seconds, sumBy, wholeSeconds } from '@fourtwelve/protocol'
import {
  assessRange,
  findUnmetByAny,
  listThresholds,
  listUnmet,
  sumPlannedTime,
  type Scenario,
  type Unmet,
} from '@fourtwelve/scenario'
import { count, countOutOf, formatVerdict, PLAIN, shellQuote, type Screen, type TextStyle } from '@fourtwelve/text'
import { join } from 'node:path'
import { describeNotApplied, warnOfUnmet, type LiveReport } from '@fourtwelve/verdict'
import { decideResult, listFindings, type Finding } from '@fourtwelve/checker'
import { checkLiveTime } from '../../runners/live-run.ts'
import { warmUp } from '../../runners/warm-up.ts'
import type { Io } from '../../terminal/io.ts'
import { textStyle } from '../../terminal/output.ts'
import { labelLag, measureRow } from './measure-row.ts'
import type { BenchDeps, BenchFlags, Outcome } from './outcome.ts'
import { listSettings, planRows, type Plan } from './plan-rows.ts'
import { listRowFindings, listRuns, listStepErrors } from './check-rows.ts'
import { formatOutcome } from './print-outcome.ts'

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
  const findings = [...plan.findings]
  let unmet: readonly Unmet[] = []
  const summarize = (): Outcome => summarizeRows(file, flags, { ...plan, findings, unmet }, rows, io)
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
    const { report, rows: measured } = await measureRow(row, flags, (_, finding) => findings.push(finding), signal)
    signal?.throwIfAborted()
    rows.push(...measured)
    unmet = findUnmetByAny([unmet, listUnmetLive(report)])
    if (flags.check !== true) findings.push(...listRemarks(report))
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
    flags.strict && '--strict',
  ]
    .filter(Boolean)
    .join(' ')
}

function summarizeRows(
  file: string,
  flags: BenchFlags,
  plan: Plan & { readonly unmet: readonly Unmet[] },
  rows: readonly FileRow[],
  io: Io,
): Outcome {
  const { scenario, notApplicable, unmet } = plan
  const jobs = { name: scenario.name, behindStatus: dialectOf(scenario.server).behind.status, rows }
  const whyInvalid = explainInvalidFile(jobs)
  const summarize = (style: TextStyle, isMarkdown = false): Screen => {
    const screen = summarizeFileJobs(jobs, style, { isVerbose: flags.verbose === true, isMarkdown })
    const runs = listRuns(rows).length
    const passed = `${countOutOf(runs, runs, 'run')} met the file's thresholds.`
    return { ...screen, ...(flags.check && { verdict: formatVerdict('pass', passed, style) }) }
  }
  const plain = summarize(PLAIN)
  const findings = [
    ...plan.findings,
    ...listFindings('delayed-jobs', 'warning', plain.warnings ?? []),
    ...(flags.check === true ? listRowFindings(rows) : listPlainFindings(scenario, whyInvalid, unmet)),
  ]
  const result = decideResult([...new Map(findings.map((one) => [one.text, one])).values()], flags.strict)
  const command = formatCommand(file, flags, plan)
  const chart = join(flags.out, 'jobs.svg')
  const files = {
    [join(flags.out, 'jobs.txt')]: `${command}\n\n${formatOutcome({ screen: plain, result }, PLAIN)}`,
    [chart]: drawFileJobs(jobs),
  }
  const lag = flags.lags === undefined ? '' : ` --lag ${Math.max(...flags.lags)}ms`
  const input = formatInput(file, flags, flags.standbys?.at(-1)) + lag
  const shown = flags.markdown === true ? summarize(PLAIN, true) : summarize(textStyle(io.stdout, io.env))
  const hints = rows.every(({ failed }) => failed > 0) ? [`to see why jobs fail: npx fourtwelve run ${input}`] : []
  const subject = flags.markdown === true ? shown.subject : [...shown.subject, `The chart is in ${chart}.`]
  return {
    screen: {
      ...shown,
      ...(rows.length === 0
        ? { subject: [] }
        : { subject, hints: flags.check && result.verdict === 'pass' ? [] : hints }),
    },
    result,
    rows: listFileRows(jobs),
    whyInvalid,
    notApplicable,
    unmet,
    command,
    files: rows.length === 0 ? {} : files,
  }
}

/** Without `--check`, `bench` only measures, so only figures that are not valid prevent a pass. */
function listPlainFindings(
  scenario: Scenario,
  whyInvalid: string | undefined,
  unmet: readonly Unmet[],
): readonly Finding[] {
  const keys = unmet.flatMap(({ kind, name }) => (kind === 'setting' ? name : []))
  return [
    ...listFindings('not-valid', 'inconclusive', whyInvalid ?? null),
    ...listFindings(
      'not-tested',
      'warning',
      warnOfUnmet(
        'These runs',
        unmet.filter(({ kind }) => kind !== 'setting'),
      ),
    ),
    ...listFindings('not-applied', 'note', describeNotApplied(keys)),
    ...listFindings(
      'not-checked',
      'note',
      listThresholds(scenario, true).length === 0 ? null : "Only --check applies the file's thresholds.",
    ),
  ]
}

const listRemarks = (report: LiveReport): readonly Finding[] => [
  ...listStepErrors(report, 'warning'),
  ...report.result.findings.filter(({ code }) => code === 'stale-reads'),
]

const listUnmetLive = ({ scenario, run, live }: LiveReport): readonly Unmet[] => [
  ...live.notApplied.map((name): Unmet => ({ kind: 'setting', name, occurred: false })),
  ...listUnmet(scenario, run),
  ...(assessRange(scenario, run) === null ? [] : [UNMET_RANGE]),
]

const UNMET_RANGE: Unmet = { kind: 'lag', name: 'the whole range of its lag', occurred: true }
