/**
 * Runs one scenario file and prints the result.
 * Errors are printed and returned, so that the next file can run. With --json, standard output has only JSON.
 */

import {
  collectWrongJobs,
  compareCommand,
  findRangeWarning,
  fuzzCommand,
  isUnchecked,
  listConditionWarnings,
  listLiveWarnings,
  needsLagFlag,
  reproCommand,
  runJsonLine,
  runLine,
  runText,
  startTranscript,
  type JunitSuite,
  type WrongJob,
} from '@fourtwelve/report'
import { createRecorder, type PageData, type Recording } from '@fourtwelve/page'
import { getOrCreate, type HistoryRecord, type JsonObject } from '@fourtwelve/protocol'
import { readScenarioValue, type FinishedJob, type ReadText, type Scenario } from '@fourtwelve/scenario'
import type { HistoryWriter } from '@fourtwelve/files/history'
import { basename } from 'node:path'
import { EXIT, exitCodeOf, type ExitCode } from '../../terminal/exit-codes.ts'
import { internalError } from '../../terminal/errors.ts'
import { createFileWarner, type Mitigate } from '../../inputs/load-mitigation.ts'
import { loadRun } from '../../inputs/load-run.ts'
import { readScenario } from '../../inputs/shipped-scenarios.ts'
import { addRepeats, type RunVariant } from './add-repeats.ts'
import { compareRuns, startLineDigests, type RecordedRun } from './compare-runs.ts'
import type { Io } from '../../terminal/io.ts'
import type { RunOptions } from '../../inputs/run-options.ts'
import { showRunProgress } from './run-progress.ts'
import { realCryptoFor } from '../../runners/scenario-crypto.ts'
import { GivenError } from '@fourtwelve/scenario/simulated'
import { UserError } from '@fourtwelve/text'
import { simulateScenario, ViolationError } from '../../runners/simulate-scenario.ts'
import { showUntilOutput, textStyle } from '../../terminal/output.ts'
import { deliverSignals, InterruptedError } from '../../terminal/signals.ts'
import type { FileEnding } from './files-verdict.ts'
import { expectedFile } from './expected-file.ts'

export interface RunFileResult extends FileEnding {
  readonly suite: JunitSuite
}

export interface RunDeps {
  readonly io: Io
  /** `readText` returns the same text whenever it reads a path. */
  readonly readText: ReadText
  readonly options: RunOptions
  readonly mitigate: Mitigate
  readonly history: HistoryWriter | null
  /** Writes the page of --report. */
  readonly page: ((data: PageData) => void) | null
  /** Identifies the file in a list of several. Null: print the whole report. */
  readonly label: string | null
}

export async function runFile(file: string, deps: RunDeps): Promise<RunFileResult> {
  const { io, options, readText } = deps
  const began = io.now()
  const loaded = loadRun(file, options, readText, (warning) => io.stderr.write(`${warning}\n`))
  if ('problems' in loaded) return notRun(file, EXIT.badInput, loaded.problems.join('\n'), io)
  if (options.live === true && loaded.scenario.runtime === 'simulation') {
    return notRun(file, EXIT.badInput, `${file}: the scenario has \`runtime: simulation\`: remove --live`, io)
  }
  const isStrict = options.strict === true
  const usesLagFlag = needsLagFlag(options.lag, loaded.scenario)
  const writeCommand = ({ set, seed, keepsLagFlag }: RunVariant): string =>
    [
      reproCommand({
        file,
        seed,
        set,
        usesLagFlag: keepsLagFlag && usesLagFlag,
        mitigation: options.mitigation,
        live: options.live === true,
      }),
      ...(options.mutant === undefined ? [] : ['--mutant', options.mutant]),
      ...(isStrict ? ['--strict'] : []),
    ].join(' ')
  const repro = writeCommand({ set: options.set, seed: loaded.scenario.seed, keepsLagFlag: true })
  const load = ({ set, seed, keepsLagFlag }: RunVariant): Scenario | null => {
    const varied = loadRun(file, { ...(keepsLagFlag ? options : {}), set, seed }, readText)
    return 'scenario' in varied ? deps.mitigate(varied.scenario) : null
  }
  const readWritten = (): JsonObject => {
    const read = readScenario(file, readText)
    return 'text' in read ? readScenarioValue(read.text, options.set) : {}
  }
  try {
    const scenario = deps.mitigate(loaded.scenario, createFileWarner(file, io))
    const first = await showUntilOutput(`running ${file}`, io, async (shown) => {
      const once = await runOnce(scenario, { ...deps, io: shown })
      return { ...once, report: addRepeats(once.report, { set: options.set, readWritten, load, writeCommand }) }
    })
    const { report } = first
    const difference = options.twice === true ? compareRuns(first, await runAgain(scenario, io)) : null
    print(first, { file, repro }, difference === null, deps)
    if (difference !== null) {
      io.stderr.write(`${file} is not deterministic: ${difference}\n${repro} --twice\n`)
      return { code: EXIT.notDeterministic, suite: { kind: 'not-run', file, why: `not deterministic: ${difference}` } }
    }
    if (options.updateExpected === true) await updateExpected(file, first, io)
    if (first.recording !== null) {
      const { runData } = await import('../../page/run-data.ts')
      deps.page?.(
        runData(report, {
          file: basename(file),
          recording: first.recording,
          command: repro,
          isChanged: isChanged(options),
        }),
      )
    }
    const code = isStrict && isUnchecked(report) ? EXIT.thresholdMissed : exitCodeOf(report.evaluation.verdict)
    const seconds = (io.now() - began) / 1000
    return { code, isUnchecked: isUnchecked(report), suite: { kind: 'run', report, repro, isStrict, seconds } }
  } catch (error) {
    if (error instanceof InterruptedError) throw error
    if (error instanceof GivenError) return notRun(file, EXIT.badInput, error.message, io)
    if (error instanceof UserError) return notRun(file, EXIT.badInput, `${file}: ${error.message}`, io)
    if (error instanceof ViolationError) return notRun(file, EXIT.fail, `${file}: ${error.message}\n${repro}`, io)
    return notRun(file, EXIT.internalError, internalError(error, repro, io.env), io)
  }
}

/** Remembers each file for the repeats, because a pipe can be read only once, and a file can change. */
export function rememberFiles(readText: ReadText): ReadText {
  const texts = new Map<string, ReturnType<ReadText>>()
  return (path, ...rest) => {
    return getOrCreate(texts, path, () => readText(path, ...rest))
  }
}

function notRun(file: string, code: ExitCode, why: string, { stderr }: Io): RunFileResult {
  stderr.write(`${why}\n`)
  return { code, suite: { kind: 'not-run', file, why } }
}

interface OneRun extends RecordedRun {
  /** The text of the golden file, which is collected only with --update-expected. */
  readonly transcript: string
  /** The recording for `--report`, or null without that flag. */
  readonly recording: Recording | null
  readonly wrongJobs: readonly WrongJob[]
}

/** Runs the scenario, and writes its history and trace meanwhile. */
async function runOnce(scenario: Scenario, deps: RunDeps): Promise<OneRun> {
  const { io, options, history } = deps
  const listeners: { observe(record: HistoryRecord): void; end(fingerprint: string | null): void }[] = []
  const digests = startLineDigests()
  if (options.twice === true) listeners.push({ observe: digests.observe, end: () => undefined })
  if (history !== null) {
    listeners.push({ observe: (record) => history.write(record), end: () => undefined })
  }
  if (options.trace === true) {
    const output = options.json === true ? io.stderr : io.stdout
    listeners.push(startTranscript((line) => output.write(`${line}\n`), Number.POSITIVE_INFINITY))
  }
  const recorder = options.report === undefined ? null : createRecorder()
  if (recorder !== null) listeners.push({ observe: recorder.observe, end: () => undefined })
  const collector = collectWrongJobs()
  listeners.push({ observe: collector.observe, end: () => undefined })
  const onJob = (job: FinishedJob): void => {
    recorder?.job(job)
    collector.onJob(job)
  }
  const onExchange = recorder?.exchange
  const expected: string[] = []
  if (options.updateExpected === true) listeners.push(startTranscript((line) => expected.push(line)))

  const observe = (record: HistoryRecord): void => {
    for (const listener of listeners) listener.observe(record)
  }
  const warn = (warning: string): void => io.stderr.write(`${warning}\n`)
  const signal = options.live === true ? io.watchSignals?.() : undefined
  if (options.live === true) await (await import('../../runners/warm-up.ts')).warmUpForHighRate(scenario, signal)
  const report = await showRunProgress(scenario, io, async (onProgress) => {
    // The lines of --trace would run into the progress line.
    const all = { observe, onJob, onExchange, warn, ...(options.trace === true ? {} : { onProgress }) }
    return options.live === true
      ? (await import('../../runners/live-run.ts')).runLive(scenario, all, signal)
      : simulateScenario(scenario, { ...all, realCrypto: await realCryptoFor(scenario) })
  })
  for (const listener of listeners) listener.end(report.fingerprint)
  if (options.trace === true && options.json !== true) io.stdout.write('\n')
  return {
    report,
    lines: digests.lines,
    transcript: `${expected.join('\n')}\n`,
    recording: recorder?.recording(report.run.steps) ?? null,
    wrongJobs: collector.list(),
  }
}

async function runAgain(scenario: Scenario, io: Io): Promise<RecordedRun> {
  const { lines, observe } = startLineDigests()
  const report = await showRunProgress(scenario, io, async (onProgress) =>
    simulateScenario(scenario, { observe, onProgress, realCrypto: await realCryptoFor(scenario) }),
  )
  return { report, lines }
}

/** Only writes the golden file of a run that passed. */
async function updateExpected(file: string, { report, transcript }: OneRun, io: Io): Promise<void> {
  const path = expectedFile(file)
  const { verdict } = report.evaluation
  if (verdict !== 'pass') {
    return io.stderr.write(`${path}: not written, because the verdict is ${verdict}\n`)
  }
  const before = io.readText(path, undefined, 'replace')
  const change = 'error' in before ? 'created' : before.text === transcript ? 'unchanged' : 'changed: review the diff'
  const sink = io.createFile(path, 'replace')
  sink.write(transcript)
  sink.close()
  io.stderr.write(`${path}: ${change}\n`)
  // Closing a file defers signals. They are delivered now, because the next simulation would block them.
  await deliverSignals()
}

const isChanged = ({ set, mitigation, mutant }: RunOptions): boolean =>
  set.length > 0 || mitigation !== undefined || mutant !== undefined

function print(
  { report, wrongJobs }: OneRun,
  { file, repro }: { readonly file: string; readonly repro: string },
  isRepeated: boolean,
  { io, options, label }: RunDeps,
): void {
  const { stdout, env } = io
  if (options.json === true) {
    for (const warning of [
      ...listLiveWarnings(report),
      findRangeWarning(report),
      ...listConditionWarnings(report, Infinity),
    ])
      if (warning !== null) io.stderr.write(`${file}: warning: ${warning}\n`)
    return stdout.write(`${runJsonLine(report, repro)}\n`)
  }
  const { set, mitigation } = options
  const text = {
    style: textStyle(stdout, env),
    repro,
    compare: compareCommand({
      file,
      set,
      usesLagFlag: options.lag !== undefined || report.scenario.topology.length === 1,
    }),
    fuzz: fuzzCommand({ file, set, mitigation }),
    mitigation,
    wrongJobs,
    isChanged: isChanged(options),
    ranTwice: options.twice === true && isRepeated,
    isVerbose: options.verbose === true,
    isStrict: options.strict === true,
  }
  stdout.write(
    label === null ? runText(report, text) : runLine(report, { ...text, label, showsSteps: options.steps === true }),
  )
}
