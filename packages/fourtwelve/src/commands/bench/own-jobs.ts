/** Measures the jobs of a file on live clusters, one row at a time. */

import {
  drawFileJobs,
  explainInvalidFile,
  listFileRows,
  listFileTables,
  summarizeFileJobs,
} from '@fourtwelve/benchmark'
import { dialectOf, formatDuration, micros, seconds, sumBy, wholeSeconds } from '@fourtwelve/protocol'
import { describeBaselinePass, formatChanges, tabulateChanges } from '@fourtwelve/report'
import {
  assessRange,
  findUnmetByAny,
  listThresholds,
  listUnmet,
  sumPlannedTime,
  type Scenario,
  type Unmet,
} from '@fourtwelve/scenario'
import {
  count,
  countOutOf,
  formatVerdict,
  PLAIN,
  shellQuote,
  showControlCharacters,
  type Screen,
  type TextStyle,
} from '@fourtwelve/text'
import { join } from 'node:path'
import {
  describeNotApplied,
  isCompared,
  warnOfUnmet,
  type Compared,
  type LiveReport,
  type Samples,
} from '@fourtwelve/verdict'
import { decideResult, listFindings, type Finding } from '@fourtwelve/checker'
import { BASELINE_FORMAT, listClientSamples } from '../../baselines/source.ts'
import { listBaselineFlags } from '../../inputs/baseline.ts'
import { checkLiveTime } from '../../runners/live-run.ts'
import { warmUp } from '../../runners/warm-up.ts'
import type { Io } from '../../terminal/io.ts'
import { findOrigin } from '../../terminal/origin.ts'
import { textStyle } from '../../terminal/output.ts'
import { compareRow, listChangeFindings, measureEarlier, planBaselines, selectClient } from './compare-rows.ts'
import { labelLag, measureRow, type MeasuredRow } from './measure-row.ts'
import type { BenchDeps, BenchFlags, Outcome } from './outcome.ts'
import { listSettings, planRows, type Plan } from './plan-rows.ts'
import { labelRun, listRowFindings, listRuns, listStepErrors } from './check-rows.ts'
import { formatOutcome } from './print-outcome.ts'

/** The mitigations share this time for the warm-up. */
const WARM_UP_TIME = seconds(5)
/** A row takes about this long beyond its duration, to start its cluster, end its last jobs and check its history. */
const ROW_OVERHEAD = seconds(1.5)
/** A single run shows all its figures if they fit into this many lines, and else those that may be worse. */
const CHANGE_LINES_MAX = 10

export async function benchOwnJobs(
  file: string,
  flags: BenchFlags,
  { onStage, onRows }: BenchDeps,
  io: Io,
): Promise<Outcome> {
  const plan = planRows(file, flags, io)
  const { scenario } = plan
  checkLiveTime(scenario, 'shorten it, as with --set duration=1m')
  const origin = findOrigin(scenario.seed, true)
  const baselines = await planBaselines(file, flags, plan, origin)
  const comparisons = new Map<Samples, Compared>()
  const rows: MeasuredRow[] = []
  const findings = [...plan.findings]
  let unmet: readonly Unmet[] = []
  const summarize = (): Outcome => summarizeRows(file, flags, { ...plan, findings, unmet, comparisons }, rows, io)
  if (plan.rows.length === 0) return summarize()
  const pauses = Math.max(...scenario.clients.map(({ flow }) => sumBy(flow, ({ pause }) => pause)))
  const runs = plan.rows.length + baselines.filter(({ toMeasure }) => toMeasure !== null).length
  const time = WARM_UP_TIME + runs * (sumPlannedTime(scenario) + scenario.cooldown + pauses + ROW_OVERHEAD)
  const estimate = formatDuration(seconds(wholeSeconds(micros(time))))
  io.stderr.write(
    `Measuring ${count(plan.rows.length, 'row')} takes about ${estimate}. --set duration=TIME changes that.\n`,
  )
  const signal = io.watchSignals?.()
  onStage(`1 of ${plan.rows.length + 1}, warming up`)
  const mitigated = new Map(plan.rows.map((row) => [row.name, row.scenario]))
  const earlierJobs = baselines[0]?.toMeasure ?? []
  const warmed = [earlierJobs, ...mitigated.values()].flat()
  for (const one of warmed) await warmUp(one, WARM_UP_TIME / warmed.length, signal)

  for (const [at, row] of plan.rows.entries()) {
    const stage = `${at + 2} of ${plan.rows.length + 1}, ${row.name} at a lag of ${labelLag(row.scenario.lag)}`
    const baseline = baselines[at]
    const earlier = baseline?.toMeasure ?? null
    if (earlier !== null) onStage(`${stage}, the baseline`)
    const earlierSamples = earlier && (await measureEarlier(earlier, signal))
    signal?.throwIfAborted()
    onStage(stage)
    const {
      report,
      rows: measured,
      ...sampled
    } = await measureRow(row, flags, (_, finding) => findings.push(finding), signal)
    signal?.throwIfAborted()
    if (baseline !== undefined)
      comparisons.set(
        sampled.samples,
        compareRow(baseline, row, { ...sampled, origin, earlierSamples }, { flags, plan, io }),
      )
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
    ...listBaselineFlags(flags),
  ]
    .filter(Boolean)
    .join(' ')
}

function summarizeRows(
  file: string,
  flags: BenchFlags,
  plan: Plan & { readonly unmet: readonly Unmet[]; readonly comparisons: ReadonlyMap<Samples, Compared> },
  rows: readonly MeasuredRow[],
  io: Io,
): Outcome {
  const { scenario, notApplicable, unmet, comparisons } = plan
  const jobs = { name: scenario.name, behindStatus: dialectOf(scenario.server).behind.status, rows }
  const whyInvalid = explainInvalidFile(jobs)
  const isVerbose = flags.verbose === true
  const origin = findOrigin(scenario.seed, true)
  // The rows of all clients in a run share their samples, and one comparison.
  const compared = [...new Map(rows.map((row) => [row.samples, row])).values()].flatMap((row) => {
    const one = comparisons.get(row.samples)
    return one === undefined ? [] : [{ ...one, label: labelRun(row, rows) }]
  })
  const hasCompared = rows.some(
    ({ sample, samples }) => sample.valid && isCompared(comparisons.get(samples)?.comparison),
  )
  const runs = listRuns(rows).length
  const passed = [
    ...(flags.check ? [`${countOutOf(runs, runs, 'run')} did no harm that the file does not allow.`] : []),
    ...describeBaselinePass(compared.map(({ comparison }) => comparison)),
  ].join(' ')
  const summarize = (style: TextStyle): Screen => {
    const screen = summarizeFileJobs(jobs, style, isVerbose)
    const results = [
      ...screen.results,
      ...compared.map(({ comparison, label }) =>
        formatChanges(comparison, style, {
          label,
          room: isVerbose ? Infinity : compared.length === 1 ? CHANGE_LINES_MAX : 0,
        }),
      ),
    ]
    return { ...screen, results, ...(passed !== '' && { verdict: formatVerdict('pass', passed, style) }) }
  }
  const plain = summarize(PLAIN)
  const findings = [
    ...plan.findings,
    ...listFindings('delayed-jobs', 'warning', plain.warnings ?? []),
    ...(flags.check === true ? listRowFindings(rows) : listPlainFindings(scenario, whyInvalid, unmet, hasCompared)),
    ...listChangeFindings(compared),
  ]
  const result = decideResult([...new Map(findings.map((one) => [one.text, one])).values()], flags.strict)
  const command = formatCommand(file, flags, plan)
  const chart = join(flags.out, 'jobs.svg')
  const svg = drawFileJobs(jobs)
  const files = {
    [join(flags.out, 'jobs.txt')]: showControlCharacters(
      `${command}\n\n${formatOutcome({ screen: plain, result }, PLAIN)}`,
    ),
    [chart]: svg,
  }
  const lag = flags.lags === undefined ? '' : ` --lag ${Math.max(...flags.lags)}ms`
  const input = formatInput(file, flags, flags.standbys?.at(-1)) + lag
  const shown = summarize(textStyle(io.stdout, io.env))
  const hints = rows.every(({ failed }) => failed > 0) ? [`to see why jobs fail: npx fourtwelve run ${input}`] : []
  const subject = [...shown.subject, `The chart is in ${chart}.`]
  return {
    screen: {
      ...shown,
      ...(rows.length === 0
        ? { subject: [] }
        : { subject, hints: flags.check && result.verdict === 'pass' ? [] : hints }),
    },
    shared: {
      ...plain,
      tables: [
        ...listFileTables(jobs, isVerbose),
        ...compared.flatMap(({ comparison, label }) => tabulateChanges(comparison, label)),
      ],
    },
    chart: rows.length === 0 ? null : svg,
    origin,
    result,
    rows: listFileRows(jobs),
    samples: rows.map((row) => ({
      sample: row.sample,
      simulated_sample: row.simulated,
      client_samples: listClientSamples(row.samples),
      flags: row.flags,
      baseline: selectClient(comparisons.get(row.samples)?.comparison, row.client),
    })),
    saved: { baseline_format: BASELINE_FORMAT, scenario: scenario.name, source: plan.source },
    whyInvalid,
    notApplicable,
    unmet,
    command,
    files: rows.length === 0 ? {} : files,
  }
}

/**
 * Without `--check`, `bench` only measures, so only figures that are not valid prevent a pass. A comparison with a
 * baseline needs only one valid row, because noise must not fail a pull request.
 */
function listPlainFindings(
  scenario: Scenario,
  whyInvalid: string | undefined,
  unmet: readonly Unmet[],
  hasCompared: boolean,
): readonly Finding[] {
  const keys = unmet.flatMap(({ kind, name }) => (kind === 'setting' ? name : []))
  return [
    ...listFindings('not-valid', hasCompared ? 'warning' : 'inconclusive', whyInvalid ?? null),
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
