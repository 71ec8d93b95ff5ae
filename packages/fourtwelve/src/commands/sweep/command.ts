/** Defines the command `fourtwelve sweep [FILE] --over PATH=VALUES`. */

import { combinations, formatAxis, isFlagName, isList, type Axis, type Coordinates } from '@fourtwelve/comparison'
import { getOrCreate } from '@fourtwelve/protocol'
import { sweepJson, type Shard, type SweepHead, type SweepPoint } from '@fourtwelve/report'
import { hasOwnRetries, type ReadText } from '@fourtwelve/scenario'
import { count, UserError } from '@fourtwelve/text'
import { Option, type Command } from 'commander'
import type { CommandContext } from '../../terminal/command.ts'
import { addWorkloadOptions, workloadWords, type ComparedWorkloadOptions } from '../../inputs/workload-options.ts'
import { createMask } from '../../masking/mask.ts'
import { createWorkloadPool, runInThisThread } from '../../runners/pool.ts'
import { checkGiven, listFlags, loadJobsOrSteps } from '../../inputs/workload.ts'
import type { ExitCode } from '../../terminal/exit-codes.ts'
import { saveOption, shardOption } from '../../shards/options.ts'
import { unlessInterrupted } from '../../terminal/signals.ts'
import { openSavedPart } from '../../shards/saved-part.ts'
import { startActivity } from '../../terminal/activity.ts'
import type { Io } from '../../terminal/io.ts'
import { progressBar } from '../../terminal/output.ts'
import { VERSION } from '../../terminal/version.ts'
import { digestOf } from '../../shards/digest.ts'
import { listVersionedDigests } from '../../shards/renamed-presets.ts'
import { identifyWorkload, SWEEP_SALT } from './identify-workload.ts'
import { continueHead, isSameWorkInFormats1To4 } from './upgrade-sweep-part.ts'
import { printSweep, type SweepOutput } from '../../sweep-results/print-sweep.ts'
import { hasKeptLinks, isOfOtherRelease, SWEEP_FORMAT, type SweepPart } from '../../sweep-results/sweep-format.ts'
import { NO_RUNS } from '../../sweep-results/sweep-runs.ts'
import { applyCoordinates, readAxis } from '../../inputs/over-option.ts'
import { chooseMitigations } from './choose-mitigations.ts'
import { collectRuns } from './collect-runs.ts'
import { openJudgedFile } from './judged-file.ts'
import { checkBuiltInAxes, openSampledJobs } from './sampled-jobs.ts'
import { listNextValues, sweep, type Curve, type Visited } from './run-curves.ts'

const EXAMPLES = `
Examples:
  $ fourtwelve sweep deploy.yaml --over lag=0s..2s
  $ fourtwelve sweep deploy.yaml --over clients.deploy.retry.max=0..50
  $ fourtwelve sweep deploy.yaml --over clients.deploy.flow.1.pause=0s..2s --over lag=100ms,1s
  $ fourtwelve sweep --over lag=500ms..6s
  $ fourtwelve sweep --over lag=10ms..5s --over standbys=1,3,5 --only go,fast-retry --save sweep.json
  $ fourtwelve sweep ci.yaml --over rate=1/s..100/s --lag 1s --csv > rates.csv
  $ fourtwelve sweep --over lag=10ms..5s --shard 2/4 --save part-2.json

Without a file, a range of lags takes up to a minute on two cores, for each number of standbys and each rate. --only is faster.
With --save, repeat the command to continue a sweep that was stopped. \`fourtwelve merge\` joins the parts of several machines.

It exits with 3 if no value works for the file, and with 2 if its figures do not hold, as when the jobs fail even without lag.
`

interface SweepOptions extends ComparedWorkloadOptions, SweepOutput {
  readonly over: readonly Axis[]
  readonly jobs: number
  readonly shard?: Shard
  readonly save?: string
}

type Flags = Omit<SweepOptions, 'over'> & Partial<Pick<SweepOptions, 'over'>>

export function addSweepCommand(program: Command, { io, finish }: CommandContext): void {
  const command = program
    .command('sweep')
    .description(
      'Varies a value of a scenario file, such as the lag, a number of retries or a pause, and finds the values at which `run` passes. Without a file, it varies the lag, the standbys or the rate of the built-in jobs, and finds where each mitigation stops working.',
    )
    .argument('[file]', 'a scenario file')
    .option(
      '--over <path=values>',
      'a path of --set with a range or a list: lag=10ms..5s, standbys=1,3,5 or clients.ci.retry.max=0..50 (repeatable)',
      readAxis,
    )
  addWorkloadOptions(command)
  command
    .addOption(shardOption(io.env))
    .addOption(saveOption())
    .option('--report <file>', 'write a page that shows the chart and its runs, and works offline')
    .option('--verbose', 'also print failures, p95, load and highest rate in tables, and the assumptions')
    .option('--json', 'print JSON')
    .addOption(new Option('--csv', 'print CSV').conflicts('json'))
    .addOption(new Option('--markdown', 'print Markdown, for a pull request or a wiki').conflicts(['json', 'csv']))
    .addHelpText('after', EXAMPLES)
    // The action checks for --over, because Commander would report its absence instead of a misspelled flag.
    .action(async (file: string | undefined, options: Flags) => finish(await run(file, { over: [], ...options }, io)))
}

async function run(file: string | undefined, options: SweepOptions, io: Io): Promise<ExitCode> {
  const { over, jobs, save, shard = null } = options
  const path = over.find(({ name }) => !isFlagName(name))
  const axis = over.find(({ values }) => !isList(values)) ?? path ?? over[0]
  if (axis === undefined)
    throw new UserError(`sweep needs --over, as in --over lag=10ms..5s, or FILE --over clients.ci.retry.max=0..50`)
  checkAxes(options)
  if (file === undefined) checkBuiltInAxes(over)
  const texts = new Map<string, ReturnType<ReadText>>()
  const readText: ReadText = (name, ...rest) => getOrCreate(texts, name, () => io.readText(name, ...rest))
  const others = combinations(
    over.flatMap(({ name, values }) => (name !== axis.name && isList(values) ? [{ name, values }] : [])),
  )
  const origin = { ...others[0], [axis.name]: isList(axis.values) ? (axis.values[0] ?? 0) : axis.values.from }
  const atOrigin = applyCoordinates(options, over, origin)
  const loaded = loadJobsOrSteps(file, atOrigin, readText)
  const { name: workload, scenario } = loaded
  checkGiven(scenario)

  const mask = createMask(options)
  const { identity, work, replacesLinks } = identifyWorkload(loaded, atOrigin, readText, mask)
  const part = {
    kind: 'sweep',
    version: 15,
    command: workloadWords('sweep', file, mask.flags(options), [
      ...over.flatMap((one) => ['--over', formatAxis(one)]),
      ...(over.some(({ name }) => name === 'seed') ? [] : ['--seed', String(scenario.seed)]),
    ]),
    digest: digestOf(identity, SWEEP_SALT),
    shard,
    finished: false,
  } as const
  const saved = openSavedPart(
    save,
    io,
    part,
    // Up to format 14, the command has the secrets of `--set`.
    { ...SWEEP_FORMAT, listCommands: ({ command }) => [command, mask.text(command)] },
    (earlier) =>
      earlier.version < 15 &&
      (listVersionedDigests(identity, SWEEP_SALT).includes(earlier.digest) || isSameWorkInFormats1To4(earlier, work)),
  )
  if (replacesLinks && hasKeptLinks(saved.earlier?.points ?? []))
    throw new UserError(
      `--save ${save} has results that kept the lags of the file's links, but this sweep replaces them: name another file. \`fourtwelve merge\` still prints the finished parts`,
    )
  const subject =
    file === undefined || (saved.earlier !== null && saved.earlier.axes === undefined)
      ? openSampledJobs(file, options, readText, { axis, origin, isOnlyChart: isOnlyChart(options) })
      : openJudgedFile(file, options, { texts, readText }, axis)
  const { applicable, leftOut } = chooseMitigations(loaded, options.only ?? subject.listMitigations(scenario))
  const { assumptions, axes } = subject.head
  const fresh: SweepHead = {
    ...part,
    release: VERSION,
    workload,
    seed: scenario.seed,
    mitigations: applicable.map(({ name }) => name),
    not_applicable: [...leftOut.keys()],
    left_out: Object.fromEntries(leftOut),
    ...(assumptions && { assumptions }),
    ...(scenario.clients.some(hasOwnRetries) && { own_retries: true }),
    axis: axis.name,
    ...(axes && { axes }),
  }
  const head = continueHead(fresh, saved.earlier)
  const swept = applicable.filter(({ name }) => head.mitigations.includes(name))
  const curves = others.flatMap((at) => swept.map((mitigation): Curve => ({ mitigation, at })))
  const mine = curves.filter((_, nth) => shard === null || nth % shard.of === shard.place - 1)
  const firstValues = listNextValues(subject, axis)
  const listFirstPoints = (at: Coordinates): readonly Coordinates[] =>
    firstValues.map((x) => ({ ...at, [axis.name]: x }))
  checkLength(mine.length * firstValues.length, options, io)
  const warnings = subject.check(others.flatMap(listFirstPoints), swept)
  if (isOfOtherRelease(head, saved.earlier?.points ?? []))
    io.stderr.write(
      `${save} keeps the results that an earlier release simulated: name a new file to get today's figures\n`,
    )
  const isInThisThread = subject.isShort(mine.flatMap(({ at }) => listFirstPoints(at)))
  const pool = isInThisThread ? runInThisThread() : createWorkloadPool(jobs)
  const points: SweepPoint[] = [...(saved.earlier?.points ?? [])]
  const line = startActivity(
    io,
    `running ${count(mine.length, 'row')} of ${count(firstValues.length, 'value')}${isList(axis.values) ? '' : ' or more'}`,
  )
  let visited: Visited
  try {
    visited = await unlessInterrupted(
      isInThisThread ? undefined : io.watchSignals?.(),
      sweep({
        subject,
        measureRow: subject.measureIn(pool),
        curves: mine,
        axis,
        replacesLinks,
        known: [...points],
        onPoint(point, { points: done, finishedCurves }) {
          points.push(point)
          saved.update(() => mask.data(sweepJson(head, points)))
          line.show('sweeping', () => progressText(done, finishedCurves, mine.length))
        },
      }),
    )
  } finally {
    line.end()
    await pool.stop()
  }
  const finished = sweepJson({ ...head, finished: true }, [...points, ...visited.places])
  const sweptWorkload = {
    coordinatesOf: visited.coordinatesOf,
    scenarioAt: (at: Coordinates) => subject.scenarioAt({ ...origin, ...at }),
    commandAt: subject.writeCommand,
  }
  const runs = (shard ?? options.report) === undefined ? NO_RUNS : collectRuns(finished.points, sweptWorkload, mask)
  const whole: SweepPart = { ...mask.data(finished), ...(shard !== null && { runs }) }
  saved.finish(whole)
  return printSweep(whole, runs, options, io, [...new Set(warnings)])
}

const isOnlyChart = ({ json, csv, markdown, verbose, report, save, shard }: SweepOptions): boolean =>
  [json, csv, markdown, verbose, report, save, shard].every((flag) => flag === undefined)

function checkAxes(options: SweepOptions): void {
  const flags = new Set([...listFlags(options).map(([path]) => path), ...(options.seed === undefined ? [] : ['seed'])])
  for (const { name } of options.over) {
    if (flags.has(name))
      throw new UserError(`--${name.replace('_', '-')} and --over ${name}=... exclude each other: remove one`)
    if (!isFlagName(name) && options.set?.some(([path]) => path === name) === true)
      throw new UserError(`--set ${name}=... and --over ${name}=... exclude each other: remove one`)
  }
}

/** A point of the default workload takes about this long on one core. */
const POINT_SECONDS = 0.3
/** A sweep with more points than this first prints how long it will take. */
const QUICK_POINTS_MAX = 2_000
/** The most points that a sweep may start with on one machine, because their results stay in memory. */
const POINTS_MAX = 50_000

function checkLength(points: number, { jobs, save }: SweepOptions, { stderr }: Io): void {
  if (points <= QUICK_POINTS_MAX) return
  const size = `this sweep has at least ${count(points, 'combination')}`
  if (points > POINTS_MAX)
    throw new UserError(
      `${size}, but the limit is ${POINTS_MAX}: use fewer values or --only, or split it with --shard and --save`,
    )
  const time = count(Math.ceil((points * POINT_SECONDS) / jobs / 60), 'minute')
  stderr.write(
    `${size}, and takes roughly ${time} or more\n--shard 1/4 splits it among machines${save === undefined ? ', and --save FILE lets it continue' : ''}\n`,
  )
}

const progressText = (points: number, finished: number, curves: number): string =>
  `${progressBar(finished / curves)} ${finished} of ${count(curves, 'row')}, ${count(points, 'result')}`
