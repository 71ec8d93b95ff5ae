/** `fourtwelve sweep [FILE] --over lag=10ms..5s` */

import {
  AXES,
  findObstacle,
  getSituation,
  isEligible,
  listMitigations,
  listPlatformObstacles,
  shareRuns,
  tryMitigation,
  combinations,
  nextValues,
  parseAxis,
  parseMitigation,
  type Axis,
  type Coordinates,
  type Mitigation,
  type Workload,
} from '@fourtwelve/comparison'
import { listAssumptions, sweepJson, type Shard, type SweepHead, type SweepPoint } from '@fourtwelve/report'
import { listStorageWarnings, PARTS } from '@fourtwelve/scenario'
import { count, UserError } from '@fourtwelve/text'
import { InvalidArgumentError, Option, type Command } from 'commander'
import type { CommandContext } from '../../terminal/command.ts'
import { addWorkloadOptions, workloadWords, type ComparedWorkloadOptions } from '../../inputs/workload-options.ts'
import { createWorkloadPool } from '../../runners/pool.ts'
import { checkGiven, loadWorkload } from '../../inputs/workload.ts'
import type { ExitCode } from '../../terminal/exit-codes.ts'
import { saveOption, shardOption } from '../../shards/options.ts'
import { sweepData } from '../../page/sweep-data.ts'
import { unlessInterrupted } from '../../terminal/signals.ts'
import { writeReport } from '../../page/write-page.ts'
import { openSavedPart } from '../../shards/saved-part.ts'
import type { Io } from '../../terminal/io.ts'
import { progressBar, startProgressLine } from '../../terminal/output.ts'
import { VERSION } from '../../terminal/version.ts'
import { digestOf } from '../../shards/digest.ts'
import { listVersionedDigests } from '../../shards/renamed-presets.ts'
import { identifyWorkload, SWEEP_SALT } from './identify-workload.ts'
import { continueHead, isSameWorkInFormats1To4 } from './upgrade-sweep-part.ts'
import { printSweep, type SweepOutput } from '../../curves/print-sweep.ts'
import { hasKeptLinks, isOfOtherRelease, SWEEP_FORMAT, type SweepPart } from '../../curves/sweep-format.ts'
import { sweepRuns } from '../../curves/sweep-runs.ts'
import { convertToFlags, isList, sweep, type Curve, type Visited } from '../../curves/sweep.ts'

const EXAMPLES = `
Examples:
  $ fourtwelve sweep --over lag=500ms..6s
  $ fourtwelve sweep --over lag=10ms..5s --over standbys=1,3,5 --only go,fast-retry --save sweep.json
  $ fourtwelve sweep --dialect openbao --over lag=10ms..3s
  $ fourtwelve sweep ci.yaml --over rate=1/s..100/s --lag 1s --csv > rates.csv
  $ fourtwelve sweep --over lag=10ms..5s --shard 2/4 --save part-2.json

A range of lags takes a minute or two on two cores, for each number of standbys and each rate. --only is faster.
With --save, repeat the command to continue a sweep that was stopped. \`fourtwelve merge\` joins the parts of several machines.

It exits with 2 if its figures do not hold, as when the jobs fail even without lag.
`

interface SweepOptions extends ComparedWorkloadOptions, SweepOutput {
  readonly over: readonly Axis[]
  readonly jobs: number
  readonly shard?: Shard
  readonly save?: string
  readonly report?: string
}

/** A sweep covers the most common mitigations by default. `compare` has more. */
const DEFAULT_MITIGATIONS: readonly string[] = [
  'none',
  'go',
  'fast-retry',
  'read-your-writes',
  'fast-read-your-writes',
  'conditional-forward',
  'new-token-forwarding',
  'proxy-forward',
  'sticky',
  'sleep',
  'batch',
  'batch+fast-read-your-writes',
]

export function addSweepCommand(program: Command, { io, finish }: CommandContext): void {
  const command = program
    .command('sweep')
    .description(
      'Simulates the jobs of compare over a range of lags, numbers of standbys or rates, and finds where each mitigation stops working. It measures more points where the results change.',
    )
    .argument('[file]', 'a scenario file with clients')
    .requiredOption('--over <name=values>', 'lag=10ms..5s, standbys=1,3,5 or rate=8/s,20/s (repeatable)', readAxis)
  addWorkloadOptions(command)
  command
    .addOption(shardOption(io.env))
    .addOption(saveOption())
    .option('--report <file>', 'write a page that shows the curves and their runs, and works offline')
    .option('--verbose', 'also print failures, p95, load and highest rate in tables, and the assumptions')
    .option('--json', 'print JSON')
    .addOption(new Option('--csv', 'print CSV').conflicts('json'))
    .addHelpText('after', EXAMPLES)
    .action(async (file: string | undefined, options: SweepOptions) => finish(await run(file, options, io)))
}

function readAxis(text: string, before: readonly Axis[] = []): readonly Axis[] {
  const axis = parseAxis(text)
  if ('error' in axis) throw new InvalidArgumentError(axis.error)
  if (before.some(({ name }) => name === axis.name)) throw new InvalidArgumentError(`${axis.name} is given twice.`)
  if (!isList(axis.values) && before.some(({ values }) => !isList(values)))
    throw new InvalidArgumentError(
      `Only one range is possible: list the values of ${axis.name}, as in ${AXES[axis.name].example}.`,
    )
  return [...before, axis]
}

async function run(file: string | undefined, options: SweepOptions, io: Io): Promise<ExitCode> {
  const { over, jobs, save, shard = null } = options
  const axis = over.find(({ values }) => !isList(values)) ?? over[0]
  if (axis === undefined) throw new Error('commander requires --over')
  for (const { name } of over)
    if (options[name] !== undefined)
      throw new UserError(`--${name} and --over ${name}=... exclude each other: remove one`)
  const load = (at: Coordinates, onWarning?: (warning: string) => void) =>
    loadWorkload(file, { ...options, ...convertToFlags(at) }, io.readText, onWarning)
  const scenarioAt = (at: Coordinates) => load(at).scenario
  const others = combinations(
    over.flatMap(({ name, values }) => (name !== axis.name && isList(values) ? [{ name, values }] : [])),
  )
  const first = isList(axis.values) ? axis.values[0] : axis.values.from
  const fileWarnings = new Set<string>()
  const warn = (warning: string): void => void fileWarnings.add(warning)
  const origin = { ...others[0], [axis.name]: first }
  const loaded = load(origin, warn)
  const { name: workload, scenario } = loaded
  checkGiven(scenario)
  for (const warning of listStorageWarnings(scenario)) warn(`warning: ${warning}`)
  // Both ends of each axis are loaded first, so that an invalid value is refused before any point is simulated.
  for (const { name, values } of over)
    for (const end of isList(values) ? [Math.min(...values), Math.max(...values)] : [values.to])
      load({ ...origin, [name]: end }, warn)

  const mitigations = options.only ?? chooseMitigations(scenario)
  const leftOut = new Map(
    mitigations.flatMap((mitigation) => {
      const changed = tryMitigation(mitigation, scenario)
      const [reason] = 'reason' in changed ? [changed.reason] : listPlatformObstacles(mitigation, scenario)
      return reason === undefined ? [] : [[mitigation.name, reason] as const]
    }),
  )
  const applicable = mitigations.filter(({ name }) => !leftOut.has(name))
  if (applicable.length === 0) {
    const reasons = Array.from(leftOut, ([name, reason]) => `${name} (${reason})`)
    throw new UserError(`none of these mitigations applies to ${workload}: ${reasons.join(', ')}`)
  }
  const { identity, work, replacesLinks } = identifyWorkload(
    loaded,
    { ...options, ...convertToFlags(origin) },
    io.readText,
  )
  const fresh: SweepHead = {
    kind: 'sweep',
    version: 13,
    command: workloadWords('sweep', file, options, [
      ...over.flatMap((one) => ['--over', `${one.name}=${valuesText(one)}`]),
      '--seed',
      String(scenario.seed),
    ]),
    digest: digestOf(identity, SWEEP_SALT),
    shard,
    finished: false,
    release: VERSION,
    workload,
    seed: scenario.seed,
    mitigations: applicable.map(({ name }) => name),
    not_applicable: [...leftOut.keys()],
    left_out: Object.fromEntries(leftOut),
    assumptions: listAssumptions(scenario),
    axis: axis.name,
  }
  const saved = openSavedPart(
    save,
    io,
    fresh,
    SWEEP_FORMAT,
    (earlier) =>
      listVersionedDigests(identity, SWEEP_SALT).includes(earlier.digest) || isSameWorkInFormats1To4(earlier, work),
  )
  if (replacesLinks && hasKeptLinks(saved.earlier?.points ?? []))
    throw new UserError(
      `--save ${save} has points that kept the lags of the file's links, but this sweep replaces them: name another file. \`fourtwelve merge\` still prints the finished parts`,
    )
  const head = continueHead(fresh, saved.earlier)
  const swept = applicable.filter(({ name }) => head.mitigations.includes(name))
  const curves = others.flatMap((at) => swept.map((mitigation): Curve => ({ mitigation, at })))
  const mine = curves.filter((_, nth) => shard === null || nth % shard.of === shard.place - 1)
  checkLength(mine.length * countPoints(axis), options, io)
  if (isOfOtherRelease(head, saved.earlier?.points ?? []))
    io.stderr.write(
      `${save} keeps the points that an earlier release simulated: name a new file to get today's figures\n`,
    )
  const pool = createWorkloadPool(jobs)
  const points: SweepPoint[] = [...(saved.earlier?.points ?? [])]
  const line = startProgressLine(io, `running ${count(mine.length, 'curve')} of ${pointsText(axis)}`)
  let visited: Visited
  try {
    visited = await unlessInterrupted(
      io.watchSignals?.(),
      sweep({
        curves: mine,
        axis,
        scenarioAt,
        first: scenario,
        replacesLinks,
        run: shareRuns(pool.run),
        known: [...points],
        onPoint(point, { points: done, finishedCurves }) {
          points.push(point)
          saved.update(() => sweepJson(head, points))
          line.update(() => progressText(done, finishedCurves, mine.length))
        },
      }),
    )
  } finally {
    line.end()
    await pool.stop()
  }
  const result = sweepJson({ ...head, finished: true }, [...points, ...visited.places])
  const commandAt = (at: Coordinates, mitigation: string): string => {
    const flags = { ...options, ...convertToFlags(at), only: applicable.filter(({ name }) => name === mitigation) }
    return workloadWords('compare', file, flags, ['--seed', String(scenario.seed), '--runs', '1'])
  }
  const runs = sweepRuns(result.points, {
    coordinatesOf: visited.coordinatesOf,
    scenarioAt: (at) => scenarioAt({ ...origin, ...at }),
    commandAt,
  })
  const part: SweepPart = shard === null ? result : { ...result, runs }
  saved.finish(part)
  writeReport(options.report, io, () => sweepData(result, runs))
  return printSweep(part, options, io, [...fileWarnings])
}

/** A point of the default workload takes about this long on one core. */
const POINT_SECONDS = 0.3
/** A sweep with more points than this first prints how long it will take. */
const QUICK_POINTS_MAX = 2_000
/** The most points that a sweep may start with on one machine, because their results stay in memory. */
const POINTS_MAX = 50_000

const countPoints = ({ values }: Axis): number => (isList(values) ? values : nextValues(values, [])).length

function checkLength(points: number, { jobs, save }: SweepOptions, { stderr }: Io): void {
  if (points <= QUICK_POINTS_MAX) return
  const size = `this sweep has at least ${count(points, 'point')}`
  if (points > POINTS_MAX)
    throw new UserError(
      `${size}, but the limit is ${POINTS_MAX}: use fewer values or --only, or split it with --shard and --save`,
    )
  const time = count(Math.ceil((points * POINT_SECONDS) / jobs / 60), 'minute')
  stderr.write(
    `${size}, and takes roughly ${time} or more\n--shard 1/4 splits it among machines${save === undefined ? ', and --save FILE lets it continue' : ''}\n`,
  )
}

/**
 * Returns the mitigations that the user can apply. On Vault, a user who has stated no constraints gets the default
 * list.
 */
const chooseMitigations = (workload: Workload): readonly Mitigation[] => {
  const { programs, canChange, platform } = getSituation(workload)
  if (workload.server.dialect === 'openbao')
    return listMitigations(workload).filter((one) => isEligible(one, workload) && findObstacle(one, workload) === null)
  return programs.length === 0 && canChange.length === PARTS.length && platform === undefined
    ? DEFAULT_MITIGATIONS.map(defaultMitigation)
    : listMitigations(workload).filter((mitigation) => findObstacle(mitigation, workload) === null)
}

/** Describes the size of a curve. For a range it is a minimum, because points are added where the curve bends. */
const pointsText = ({ values }: Axis): string =>
  isList(values) ? count(values.length, 'point') : `${nextValues(values, []).length} points or more`

const progressText = (points: number, finished: number, curves: number): string =>
  `${progressBar(finished / curves)} ${finished} of ${curves} curves, ${points} points`

function defaultMitigation(name: string): Mitigation {
  const parsed = parseMitigation(name)
  if ('error' in parsed) throw new Error(parsed.error)
  return parsed
}

function valuesText({ name, values }: Axis): string {
  const { format } = AXES[name]
  return isList(values) ? values.map(format).join(',') : `${format(values.from)}..${format(values.to)}`
}
