/** `fourtwelve compare [FILE]` */

import {
  compareAcrossClusters,
  findReadOnlyFix,
  listDefaultMitigations,
  MITIGATIONS,
  RUNS_MAX,
  shareRuns,
  startComparison,
  thinSample,
  type Comparison,
  type Mitigation,
  isBaseline,
} from '@fourtwelve/comparison'
import {
  comparisonCsv,
  comparisonJson,
  comparisonMarkdown,
  comparisonText,
  groupByReason,
  isTableFull,
  type ComparisonReport,
} from '@fourtwelve/report'
import { listStorageWarnings } from '@fourtwelve/scenario'
import { count, UserError } from '@fourtwelve/text'
import { chooseRunCheck } from '@fourtwelve/verdict'
import { Option, type Command } from 'commander'
import type { CommandContext } from '../../terminal/command.ts'
import { exitCodeOf, type ExitCode } from '../../terminal/exit-codes.ts'
import { startActivity } from '../../terminal/activity.ts'
import type { Io } from '../../terminal/io.ts'
import { textStyle } from '../../terminal/output.ts'
import { readInteger } from '../../terminal/read-integer.ts'
import { say } from '../../terminal/say.ts'
import { sayUnknown } from '../../terminal/say-unknown.ts'
import { deliverSignals, unlessInterrupted } from '../../terminal/signals.ts'
import { createLiveRunner, listLiveMitigations } from './live-runner.ts'
import { createWorkloadPool, isTooShortForThreads, runInThisThread } from '../../runners/pool.ts'
import { createMask } from '../../masking/mask.ts'
import { addWorkloadOptions, workloadWords, type ComparedWorkloadOptions } from '../../inputs/workload-options.ts'
import { openRepeats, rememberFiles } from '../../inputs/repeated-file.ts'
import { checkGiven, listFlags, loadWorkload } from '../../inputs/workload.ts'

const NAME_WIDTH = 29

/** Formats a mitigation for the help. After a long name, the description goes on the next line. */
const describeMitigation = ({ name, changes }: Mitigation): string =>
  `  ${name.length < NAME_WIDTH ? name.padEnd(NAME_WIDTH) : `${name}\n  ${' '.repeat(NAME_WIDTH)}`}${changes.map(({ phrase }) => phrase).join(', and ')}`

const EXAMPLES = `
Examples:
  $ fourtwelve compare --lag 300ms..3s --standbys 3 --rate 20/s
  $ fourtwelve compare --lag 100ms --client hvac --can-change jobs
  $ fourtwelve compare --lag 2ms --stalls 5s/1h --flow jwt --client gitlab
  $ fourtwelve compare --lag 100ms --flow hand-over
  $ fourtwelve compare workload.yaml --only none,go,batch+read-your-writes
  $ fourtwelve compare --dialect openbao --client go --can-change jobs
  $ fourtwelve compare --lag 2s --markdown > comparison.md

It checks its advice as \`run --mitigation\` would, and prefers a safe mitigation that meets the file's thresholds.

It recommends nothing, and exits with 2, if its figures do not hold, as when the jobs fail even without lag and faults.

writers-index can be added to a client's own index, as in index-forward+writers-index.

Mitigations:
${MITIGATIONS.vault.map(describeMitigation).join('\n')}

Mitigations with --dialect openbao:
${MITIGATIONS.openbao.map(describeMitigation).join('\n')}

`

interface CompareOptions extends ComparedWorkloadOptions {
  readonly jobs: number
  readonly runs?: number
  readonly all?: true
  readonly verbose?: true
  readonly live?: true
  readonly report?: string
  readonly json?: true
  readonly csv?: true
  readonly markdown?: true
}

export function addCompareCommand(program: Command, { io, finish }: CommandContext): void {
  const command = program
    .command('compare')
    .description(
      "Simulates the same jobs under each mitigation, and recommends one. A job is one client's short series of requests. Without a file, the jobs log in through a load balancer, read a secret, write one and read it back. On OpenBao, they have a token already, and read back what they write.",
    )
    .argument('[file]', 'a scenario file with clients')
  addWorkloadOptions(command)
  command
    .option('--all', 'print every mitigation, not only a few alternatives')
    .option(
      '--verbose',
      'also print the assumptions and all figures, and with --only, the job that fails above each limit',
    )
    .option('--runs <n>', 'runs of each mitigation (default: as many as the ranking needs)', readRuns)
    .option('--live', 'run some mitigations on live clusters, over HTTP and in real time')
    .addOption(new Option('--json', 'print JSON').conflicts(['csv', 'markdown']))
    .addOption(new Option('--csv', 'print CSV').conflicts('markdown'))
    .option('--report <file>', 'write a page that shows the comparison, and works offline')
    .option('--markdown', 'print Markdown, for a ticket or a pull request')
    .addHelpText('after', EXAMPLES)
    .action(async (file: string | undefined, options: CompareOptions) => finish(await compare(file, options, io)))
}

const readRuns = (text: string): number => readInteger(text, { min: 1, max: RUNS_MAX })

async function compare(file: string | undefined, options: CompareOptions, io: Io): Promise<ExitCode> {
  const { live: isLive, only, jobs } = options
  const fileWarnings: string[] = []
  const readText = rememberFiles(io.readText)
  const workload = loadWorkload(file, options, readText, (warning) => fileWarnings.push(warning))
  const scenario = isLive === true ? workload.scenario : thinSample(workload.scenario)
  checkGiven(scenario)
  const mitigations = only ?? (isLive === true ? listLiveMitigations(scenario) : listDefaultMitigations(scenario))
  // A live comparison has one run by default, because each run takes real time.
  const wanted = options.runs ?? (isLive === true ? 1 : null)
  const line = startActivity(io, `comparing ${count(mitigations.length, 'mitigation')}`)
  const isShort =
    (options.all ?? only ?? options.json ?? options.csv ?? options.markdown ?? options.report) === undefined
  const isInThisThread = isShort && isTooShortForThreads(scenario, wanted ?? 1)
  const signal = isLive === true || !isInThisThread ? io.watchSignals?.() : undefined
  const pool = isInThisThread ? runInThisThread() : createWorkloadPool(jobs)
  const live = isLive === true ? createLiveRunner((warning) => fileWarnings.push(`warning: ${warning}`)) : null
  const simulate = shareRuns(pool.run)
  const showsClusters = (options.json ?? options.csv) !== undefined || (!isShort && scenario.topology.length > 1)
  const isBrief = isShort && options.verbose !== true
  const mask = createMask(options)
  const command = workloadWords('compare', file, options, [
    ...(isLive === true ? ['--live'] : []),
    ...(options.runs === undefined ? [] : ['--runs', String(options.runs)]),
    '--seed',
    String(scenario.seed),
  ])
  const settings = [...(options.set ?? []), ...listFlags(options)]
  let checking = ''
  const watchRepeats = () => (): void => line.show(checking)
  const repeats =
    file === undefined
      ? undefined
      : openRepeats({ file, options: { set: settings }, readText, mitigate: (one) => one, watchRepeats })
  const check = chooseRunCheck(scenario, workload.written, repeats)
  const measure = async (): Promise<ComparisonReport> => {
    const starting = startComparison(scenario, {
      mitigations,
      runs: wanted,
      run: live?.run ?? simulate,
      simulate,
      checkInRun:
        check &&
        (async (mitigation) => {
          checking = `running the file${isBaseline(mitigation) ? '' : ` with ${mitigation.name}`}`
          line.show(checking)
          // A pending Ctrl-C is handled first, because the check can block this thread for seconds.
          await deliverSignals()
          signal?.throwIfAborted()
          return check(mitigation)
        }),
      explainInvalidRuns: live?.explainInvalid,
      onlyEligible: isShort,
      onlyMain: isShort,
      testsEveryLimit: only !== undefined,
      isBrief,
      onProgress: (done, all) => line.show('comparing mitigations', () => `${done} of ${all} runs`),
    })
    const wantsDraft = isBrief && isLive !== true
    const [first, acrossClusters, readOnlyFix] = await Promise.all([
      starting.then((started) => (wantsDraft ? started.draft() : started.complete())),
      isLive === true || !showsClusters || scenario.server.dialect === 'openbao'
        ? null
        : compareAcrossClusters(mitigations, scenario, simulate),
      (only ?? options.json ?? options.csv) === undefined ? findReadOnlyFix(scenario, mitigations, simulate) : null,
    ])
    const toReport = (comparison: Comparison): ComparisonReport => ({
      workload: workload.name,
      scenario,
      runtime: isLive === true ? 'live' : 'simulation',
      ...comparison,
      acrossClusters,
      readOnlyFix,
      command,
      settings,
    })
    const isEnough = first !== null && (!wantsDraft || isTableFull(toReport(first), textStyle(io.stdout, io.env)))
    return toReport(isEnough ? first : await (await starting).complete())
  }
  const printWarnings = (): void => fileWarnings.splice(0).forEach((warning) => io.stderr.write(`${warning}\n`))
  try {
    const { scenario: _scenario, ...results } = await unlessInterrupted(signal, measure())
    // The advice is computed from the real scenario, but quotes none of its data.
    const report = { ...mask.data(results), scenario, settings: mask.flags({ set: settings }).set }
    line.end()
    if (report.results.length === 0) {
      const reasons = report.notApplicable.map(({ mitigation, reason }) => `${mitigation} (${reason})`)
      throw new UserError(`none of these mitigations applies to ${workload.name}: ${reasons.join(', ')}`)
    }
    // Warnings usually come last, so that the figures do not scroll them off the screen. But UNKNOWN must be the last
    // line.
    if (report.result.verdict !== 'pass') printWarnings()
    print(report, options, io)
    if (options.report !== undefined) {
      // The report's code is loaded on demand, because it would add a tenth to the time of a comparison without
      // `--report`.
      const { writeReport } = await import('../../page/write-page.ts')
      const { comparisonData } = await import('../../page/comparison-data.ts')
      const { lag: _, only: _only, ...withoutLag } = mask.flags(options)
      const again = ['--seed', String(scenario.seed), '--runs', '1', '--lag']
      writeReport(options.report, io, () =>
        comparisonData(report, workloadWords('compare', file, withoutLag, again), mask),
      )
    }
    return exitCodeOf(report.result.verdict)
  } finally {
    line.end()
    printWarnings()
    await Promise.all([pool.stop(), live?.stop()])
  }
}

function print(report: ComparisonReport, { json, csv, markdown, all, only, verbose }: CompareOptions, io: Io): void {
  const rows = all === true ? 'all' : only === undefined ? 'main' : 'named'
  const text =
    json === true
      ? `${JSON.stringify(comparisonJson(report))}\n`
      : csv === true
        ? comparisonCsv(report)
        : markdown === true
          ? comparisonMarkdown(report)
          : comparisonText(report, textStyle(io.stdout, io.env), { rows, isVerbose: verbose === true })
  io.stdout.write(text)
  if (markdown === true && !io.stdout.isTerminal) sayUnknown(report.result, io)
  if (csv !== true) return
  for (const sentence of groupByReason('Not applicable', report.notApplicable)) say(io.stderr, sentence)
  for (const warning of listStorageWarnings(report.scenario)) say(io.stderr, `warning: ${warning}`)
  sayUnknown(report.result, io)
}
