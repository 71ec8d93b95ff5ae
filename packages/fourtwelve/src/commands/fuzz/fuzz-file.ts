/** Implements `fourtwelve fuzz FILE`, which simulates a user's scenario under random lags and faults. */

import {
  findObstacle,
  findSpikes,
  listDroppedLags,
  startFileTotals,
  widenBounds,
  type Bounds,
} from '@fourtwelve/fuzzer'
import { formatDuration, MICROS_PER_MS, MICROS_PER_SECOND, sumBy, type Micros } from '@fourtwelve/protocol'
import type { Shard } from '@fourtwelve/report'
import {
  findJobRate,
  IMPLIED_THRESHOLD,
  interpretScenario,
  type Scenario,
  type Setting,
  type TimeRange,
} from '@fourtwelve/scenario'
import { count, shellQuote } from '@fourtwelve/text'
import { loadMitigation } from '../../inputs/load-mitigation.ts'
import { createMask } from '../../masking/mask.ts'
import { digestOf, identifyScenario } from '../../shards/digest.ts'
import { listFuzzedForms, listWordings } from '../../shards/saved-wordings.ts'
import { listVersionedDigests } from '../../shards/renamed-presets.ts'
import { listDigests } from '../../shards/part.ts'
import { openSavedPart } from '../../shards/saved-part.ts'
import type { ExitCode } from '../../terminal/exit-codes.ts'
import type { Io } from '../../terminal/io.ts'
import { progressBar, startProgressLine } from '../../terminal/output.ts'
import { say } from '../../terminal/say.ts'
import { exitAtSignal } from '../../terminal/signals.ts'
import { runInOrder } from './run-in-order.ts'
import type { Seeds } from './seed-range.ts'
import { runFuzzThread, startFuzzThread } from '../../fuzzing/threads.ts'
import { loadFile } from './load-file.ts'
import { addSeeds, addVerdict } from '../../fuzzing/add-seeds.ts'
import {
  FILE_RESULT_FORMAT,
  FILE_RESULT_VERSION,
  listFileCommands,
  type FileFinding,
  type FileResult,
} from '../../fuzzing/file-result.ts'
import { printFileResult, type PrintOptions } from '../../fuzzing/file-text.ts'
import {
  createSimulator,
  parsePrepared,
  type FileFound,
  type FileSeedRun,
  type FileTask,
} from '../../fuzzing/file-thread.ts'
import { maskFinding } from '../../fuzzing/mask-finding.ts'
import { resume } from './resume.ts'
import { rememberFiles } from '../../inputs/repeated-file.ts'
import { judgeFile } from './judge-file.ts'

interface FileOptions extends PrintOptions {
  readonly bounds: Bounds
  /** Without `--lag`, the bounds are widened to the file's own lag. */
  readonly lag?: TimeRange
  readonly set: readonly Setting[]
  /**
   * The range of seeds to run. If it is absent, the search starts at `seed` and continues until a seed fails, a seed
   * needs a feature that is not simulated, or `time` has passed.
   */
  readonly seeds?: Seeds
  readonly seed: number
  readonly time: Micros
  readonly jobs: number
  readonly shard: Shard | null
  readonly mitigation?: string
  readonly save?: string
  readonly mutant: string | null
}

/** Changing this salt of the digests would make all saved parts unusable. */
const SALT = '1.2.0'
const PROGRESS_INTERVAL_MS = 250
/** A seed that simulates more jobs than this can take long, so the user gets a warning. */
const QUICK_JOBS_MAX = 20_000

export async function fuzzFile(path: string, options: FileOptions, io: Io): Promise<ExitCode> {
  const { mutant, mitigation, seeds, shard } = options
  const mitigate = await loadMitigation(mitigation)
  const readText = rememberFiles(io.readText)
  const { name, file, ownLag, parsed, stated, ...loaded } = loadFile(path, options.set, readText)
  const findings = [...loaded.findings]
  const hasFlag = options.lag !== undefined
  const bounds = hasFlag ? { ...options.bounds, spikes: findSpikes(parsed.lag) } : widenBounds(options.bounds, parsed)
  const kept = listKeptLags(bounds)
  const isWidened = kept.length > 0 || bounds.lag.max > options.bounds.lag.max
  const scenario = parsePrepared(file, createSimulator())
  // A mitigation that does not apply is reported before anything is saved.
  const mitigated = mitigate(interpretScenario(scenario), findings)
  const identity = identifyScenario(stated, scenario)
  const lagless = {
    digest: digestOf(identity, SALT),
    // Format 1 had a digest of the parsed scenario with its prose, and with `given` as it is written.
    earlier_digests: listFuzzedForms(scenario)
      .flatMap((form) => listWordings(form, path))
      .map((one) => digestOf({ ...one, given: file['given'] }, SALT)),
  }
  const mask = createMask(options)
  const head = {
    kind: 'fuzz-file',
    version: FILE_RESULT_VERSION,
    command: `${writeCommand(path, mask.flags(options))}${isWidened && !hasFlag ? '' : ` --lag ${formatRange(bounds.lag)}`}`,
    ...(isWidened ? { digest: digestOf(bounds, lagless.digest), earlier_digests: [] } : lagless),
  } as const
  const start: FileResult = {
    ...head,
    shard,
    finished: false,
    verdict: 'inconclusive',
    name,
    mutant,
    ...(mitigation === undefined ? {} : { mitigation }),
    lag: formatRange(bounds.lag),
    ...(kept.length === 0 ? {} : { kept_lags: kept }),
    faults: bounds.faults,
    expectations: listExpectations(scenario),
    seeds_run: 0,
    seeds_failed: 0,
    failing_seeds: [],
    ...startFileTotals(scenario, bounds),
    finding: null,
  }
  const listEarlierDigests = (): readonly string[] => [
    ...lagless.earlier_digests,
    // The digests of format 8 and older leave out the lag.
    ...listVersionedDigests(identity, SALT).flatMap((digest) => [digest, digestOf(bounds, digest)]),
  ]
  const saved = openSavedPart(
    options.save,
    io,
    start,
    // Up to format 11, the command has the secrets of `--set`.
    { ...FILE_RESULT_FORMAT, listCommands: (part) => listFileCommands(part).flatMap((one) => [one, mask.text(one)]) },
    ({ version, digest }) => version < start.version && listEarlierDigests().includes(digest),
  )
  // A part keeps the digests that an earlier release gave it, so that it still merges with the other shards.
  const savedDigests = saved.earlier === null ? [] : listDigests(saved.earlier).filter((one) => one !== start.digest)
  const restart = { ...start, earlier_digests: [...new Set([...head.earlier_digests, ...savedDigests])] }
  let result = resume(saved.earlier, restart, (warning) => say(io.stderr, `warning: ${options.save} ${warning}`))
  const maskResult = (real: FileResult): FileResult => ({
    ...mask.data(real),
    finding: real.finding && maskFinding(real.finding, mask, mitigate, readText),
  })
  if (result.finished) return printFileResult(result.version < 12 ? maskResult(result) : result, options, io)
  const task = { file, ownLag, bounds, dropped: hasFlag ? [] : listDroppedLags(bounds, parsed), mutant, mitigation }
  const canRun = findObstacle(scenario, bounds) === null
  if (canRun) warnOfLength(scenario, io)
  const [began, line] = [io.now(), startProgressLine(io, `fuzzing ${path}`)]
  let describeProgress = (): string => {
    const done = `${count(result.seeds_run, 'seed')} finished`
    if (seeds !== undefined) return done
    return `${progressBar(Math.min(1, ((io.now() - began) * MICROS_PER_MS) / options.time))} ${done}`
  }
  // A timer updates the progress line, so that it also changes while one long seed runs.
  const ticker = setInterval(
    () => line.update(() => `${describeProgress()} (${Math.floor((io.now() - began) / 1000)}s)`),
    PROGRESS_INTERVAL_MS,
  )
  exitAtSignal(io, () => line.end())
  try {
    const lag = options.lag && formatRange(options.lag)
    const ofFile = judgeFile({ file: path, readText, mitigate }, { ...options, lag }, mitigated)
    result = { ...result, ...ofFile, file_findings: [...findings, ...ofFile.file_findings] }
    if (canRun)
      await runInOrder<FileSeedRun>({
        seeds: seeds ?? { from: options.seed, to: Number.MAX_SAFE_INTEGER },
        shard,
        done: result.seeds_run,
        jobs: options.jobs,
        milliseconds: seeds === undefined ? options.time / MICROS_PER_MS : null,
        start: (plan, onRun) => startFuzzThread({ ...task, ...plan, shrinks: false }, onRun),
        onRun(run, all) {
          result = addSeeds(result, run)
          saved.update(() => maskResult(result))
          const { seeds_run: done } = result
          if (seeds !== undefined) describeProgress = () => `${progressBar(done / all)} ${done} of ${all} seeds`
          return seeds === undefined && run.seeds_failed + run.unsupported.length > 0 ? 'stop' : 'continue'
        },
      })
    if (canRun && seeds === undefined && result.seeds_run === 0) result = { ...result, gaps: [describeTimeUp(options)] }
    const [seed] = result.failing_seeds
    if (seed !== undefined) describeProgress = () => `shrinking the scenario of seed ${seed}`
    result = addVerdict(
      {
        ...result,
        finished: true,
        finding: seed === undefined ? null : await shrinkSeed(seed, task),
      },
      options.strict,
    )
  } finally {
    clearInterval(ticker)
    line.end()
  }
  const masked = maskResult(result)
  saved.finish(masked)
  return printFileResult(masked, options, io)
}

function warnOfLength({ clients, duration }: Scenario, { stderr }: Io): void {
  const seconds = (duration ?? 0) / MICROS_PER_SECOND
  const countJobs = (client: Scenario['clients'][number]): number =>
    Math.min(client.flowsMax ?? Infinity, Math.round(seconds * findJobRate(client, clients)))
  const jobs = sumBy(clients, countJobs)
  if (jobs > QUICK_JOBS_MAX) stderr.write(`each seed simulates about ${count(jobs, 'job')}, which can take minutes\n`)
}

const describeTimeUp = ({ time, seed }: FileOptions): string =>
  `No seed finished within ${formatDuration(time)}: raise --for, shorten the runs with --set duration=..., or wait for one seed with --seeds ${seed}..${seed}.`

async function shrinkSeed(
  seed: number,
  task: Pick<FileTask, 'file' | 'ownLag' | 'bounds' | 'dropped' | 'mutant' | 'mitigation'>,
): Promise<FileFinding> {
  const plan = { first: seed, step: 1, count: 1, milliseconds: null }
  const found = await runFuzzThread<FileSeedRun, FileFound>({ ...task, ...plan, shrinks: true }, () => undefined)
  if (found === null) throw new Error(`seed ${seed} broke an expectation, and does not break it again`)
  const { kind: _, ...finding } = found
  return finding
}

const listKeptLags = ({ higherLags = {}, spikes }: Bounds): readonly string[] => [
  ...Object.entries(higherLags).map(([name, lag]) => `up to ${formatDuration(lag)} on ${name}`),
  ...(spikes === undefined ? [] : [`spikes of ${formatDuration(spikes.add)} every ${formatDuration(spikes.every)}`]),
]

const formatRange = ({ min, max }: TimeRange): string => `${formatDuration(min)}..${formatDuration(max)}`

const listExpectations = ({ expect, steps, clients }: Scenario): readonly string[] => [
  ...expect.thresholds.map(({ text }) => text),
  ...(clients.length > 0 && expect.thresholds.length + expect.mustHappen.length === 0 ? [IMPLIED_THRESHOLD] : []),
  ...(steps.some((step) => step.kind === 'request' && step.request.expect !== null) ? ['the steps'] : []),
]

function writeCommand(path: string, { bounds, set, seeds, seed, time, mutant, mitigation }: FileOptions): string {
  const words = [
    path,
    ...(bounds.faults.length === 0
      ? []
      : ['--faults', bounds.faults.join(','), '--outage', formatRange(bounds.outage)]),
    ...set.flatMap(([key, value]) => ['--set', `${key}=${value}`]),
    ...(mitigation === undefined ? [] : ['--mitigation', mitigation]),
    ...(mutant === null ? [] : ['--mutant', mutant]),
    ...(seeds === undefined
      ? ['--for', formatDuration(time), '--seed', `${seed}`]
      : ['--seeds', `${seeds.from}..${seeds.to}`]),
  ]
  return `npx fourtwelve fuzz ${words.map(shellQuote).join(' ')}`
}
