/** `fourtwelve compare [FILE]` */

import {
  ALL_MITIGATIONS,
  MITIGATION_NAMES,
  parseMitigation,
  WORKLOADS,
  type Mitigation,
  type WorkloadName,
} from '@fourtwelve/comparison'
import {
  comparisonCsv,
  comparisonJson,
  comparisonMarkdown,
  comparisonText,
  count,
  shellQuote,
  type ComparisonReport,
} from '@fourtwelve/report'
import { closestMatch } from '@fourtwelve/scenario/closest-match'
import { InvalidArgumentError, Option, type Command } from 'commander'
import type { CommandContext } from '../command.ts'
import { EXIT, UserError, type ExitCode } from '../exit-codes.ts'
import { jobsOption } from '../terminal/jobs-option.ts'
import { comparisonData } from '../page/comparison-data.ts'
import { openReport, writeReport } from '../page/write-page.ts'
import { readSeed, readSetting } from '../run/run-options.ts'
import type { Io } from '../terminal/io.ts'
import { startProgressLine, textStyle } from '../terminal/output.ts'
import { compareAcrossClusters, compareMitigations, RUNS_MAX } from './compare.ts'
import { createLiveRunner, LIVE_MITIGATIONS } from './live-runner.ts'
import { createWorkloadPool } from './pool.ts'
import { shareRuns } from './share-runs.ts'
import { loadWorkload, type WorkloadOptions } from './workload.ts'

const EXAMPLES = `
Examples:
  $ fourtwelve compare --lag 300ms..3s --standbys 3 --rate 20/s
  $ fourtwelve compare workload.yaml --only none,go,batch+read-your-writes
  $ fourtwelve compare --lag 2s --markdown > comparison.md

All mitigations take about ten seconds on two cores, and more with a higher rate. --only is faster.

Mitigations:
${ALL_MITIGATIONS.map(({ name, changes }) => `  ${name.padEnd(29)}${changes.map(({ phrase }) => phrase).join(', and ')}`).join('\n')}

`

/** A workload, and the mitigations to play. */
export interface PlayedWorkload extends WorkloadOptions {
  readonly only?: readonly Mitigation[]
}

interface CompareOptions extends PlayedWorkload {
  readonly jobs: number
  readonly runs?: number
  readonly live?: true
  readonly report?: string
  readonly json?: true
  readonly csv?: true
  readonly markdown?: true
}

export function addCompareCommand(program: Command, { io, finish }: CommandContext): void {
  const command = program
    .command('compare')
    .summary('compare mitigations for your lag, and recommend one')
    .description(
      'Plays one workload under each mitigation, and recommends one. Without a file, jobs log in through a load balancer, read a secret, write one and read it back.',
    )
    .argument('[file]', 'a scenario file with clients')
  addWorkloadOptions(command)
  command
    .option('--runs <n>', 'runs of each mitigation (default: as many as the ranking needs)', readRuns)
    .option('--live', 'play some mitigations on live clusters, over HTTP and in real time')
    .addOption(new Option('--json', 'print JSON').conflicts(['csv', 'markdown']))
    .addOption(new Option('--csv', 'print CSV').conflicts('markdown'))
    .option('--report <file>', 'write a page that shows the comparison, and works offline')
    .option('--markdown', 'print Markdown, for a ticket or a pull request')
    .addHelpText('after', EXAMPLES)
    .action(async (file: string | undefined, options: CompareOptions) => finish(await compare(file, options, io)))
}

/** The options that `compare` and `sweep` share. */
export function addWorkloadOptions(command: Command): void {
  command
    .option('--lag <lag>', 'replication lag: 1.5s, 300ms..3s, raft, or as in a scenario file')
    .option('--standbys <n>', 'number of performance standbys')
    .option('--rate <rate>', 'jobs of each client: 20/s')
    .addOption(
      new Option('--flow <name>', 'built-in workload (default: "job")').choices(
        Object.keys(WORKLOADS) as WorkloadName[],
      ),
    )
    .option('--only <names>', 'compare these mitigations only: go,batch+read-your-writes', readMitigations)
    .option('--seed <n>', 'use this seed instead of the one in the file', readSeed)
    .option('--set <path=value>', 'override a value in the file (repeatable)', readSetting)
    .addOption(jobsOption())
}

function readRuns(text: string): number {
  const runs = Number(text)
  if (/^\d+$/.test(text) && runs >= 1 && runs <= RUNS_MAX) return runs
  throw new InvalidArgumentError(`Use an integer from 1 to ${RUNS_MAX}.`)
}

/** `go,batch+read-your-writes` */
export function readMitigations(text: string): readonly Mitigation[] {
  return text.split(',').map((name) => {
    const parsed = parseMitigation(name.trim())
    if (!('error' in parsed)) return parsed
    const match = parsed.unknown === undefined ? null : closestMatch(parsed.unknown, MITIGATION_NAMES)
    throw new InvalidArgumentError(`${parsed.error}${match === null ? '' : ` (did you mean "${match}"?)`}`)
  })
}

async function compare(file: string | undefined, options: CompareOptions, io: Io): Promise<ExitCode> {
  const { live: isLive, only, jobs } = options
  const workload = loadWorkload(file, options, io.readText)
  const { scenario } = workload
  const page = openReport(options.report, io)
  const mitigations = only ?? (isLive === true ? LIVE_MITIGATIONS : ALL_MITIGATIONS)
  // A live run takes as long as its workload.
  const wanted = options.runs ?? (isLive === true ? 1 : null)
  const runsText = `${count(mitigations.length * (wanted ?? 1), 'run')}${wanted === null ? ' or more' : ''}`
  const line = startProgressLine(io, `comparing ${count(mitigations.length, 'mitigation')}: ${runsText}`)
  const runner = isLive === true ? createLiveRunner() : createWorkloadPool(jobs)
  const run = isLive === true ? runner.run : shareRuns(runner.run)
  try {
    const [{ notApplicable, results, runs }, acrossClusters] = await Promise.all([
      compareMitigations(scenario, {
        mitigations,
        runs: wanted,
        run,
        onProgress: (done, all) => line.update(() => `comparing mitigations: ${done} of ${all} runs`),
      }),
      isLive === true ? null : compareAcrossClusters(mitigations, scenario, run),
    ])
    line.end()
    const unusable = notApplicable.map(({ name }) => name)
    if (results.length === 0)
      throw new UserError(`none of these mitigations applies to ${workload.name}: ${unusable.join(', ')}`)
    const report: ComparisonReport = {
      workload: workload.name,
      scenario,
      runtime: isLive === true ? 'live' : 'simulation',
      results,
      notApplicable: unusable,
      acrossClusters,
      runs,
      command: workloadWords('compare', file, options, [
        ...(isLive === true ? ['--live'] : []),
        ...(options.runs === undefined ? [] : ['--runs', String(options.runs)]),
        '--seed',
        String(scenario.seed),
      ]),
    }
    print(report, options, io)
    const { lag: _, ...withoutLag } = options
    const again = ['--seed', String(scenario.seed), '--runs', '1', '--lag']
    writeReport(page, () => comparisonData(report, workloadWords('compare', file, withoutLag, again)))
    return EXIT.pass
  } finally {
    line.end()
    await runner.stop()
  }
}

function print(report: ComparisonReport, { json, csv, markdown }: CompareOptions, io: Io): void {
  const text =
    json === true
      ? `${JSON.stringify(comparisonJson(report))}\n`
      : csv === true
        ? comparisonCsv(report)
        : markdown === true
          ? comparisonMarkdown(report)
          : comparisonText(report, textStyle(io.stdout, io.env))
  io.stdout.write(text)
}

/** The command with the options of its workload. `rest` are its other words. */
export function workloadWords(
  command: string,
  file: string | undefined,
  { flow, lag, standbys, rate, only, set = [] }: PlayedWorkload,
  rest: readonly string[],
): string {
  const flags: readonly (readonly [string, string | undefined])[] = [
    ['--flow', flow],
    ['--lag', lag],
    ['--standbys', standbys],
    ['--rate', rate],
    ['--only', only?.map(({ name }) => name).join(',')],
  ]
  return [
    'npx',
    'fourtwelve',
    command,
    ...(file === undefined ? [] : [file]),
    ...flags.flatMap(([flag, value]) => (value === undefined ? [] : [flag, value])),
    ...set.flatMap(([path, value]) => ['--set', `${path}=${value}`]),
    ...rest,
  ]
    .map(shellQuote)
    .join(' ')
}
