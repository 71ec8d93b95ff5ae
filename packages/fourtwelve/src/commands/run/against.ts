/** `fourtwelve run FILE... --against ADDRESS,...` */

import {
  checkScenario,
  connect,
  createSuite,
  createTwin,
  findLoopDelay,
  prepareRealRun,
  surveyCluster,
  writeResultMarkdown,
  writeResultText,
  type AgainstResult,
  type CompareRealRun,
  type Connection,
  type PreparedRun,
  type Progress,
  type Twin,
  type TwinSource,
} from '@fourtwelve/real-run'
import {
  checkLagErrors,
  listReadsWithinLag,
  totalsOf,
  type LagErrorCheck,
  type Mitigation,
} from '@fourtwelve/comparison'
import { formatDuration, seconds, wholeSeconds } from '@fourtwelve/protocol'
import { formatResult, junitXml, reproCommand, type JunitSuite } from '@fourtwelve/report'
import { type RunReport } from '@fourtwelve/verdict'
import { GivenError, InstantLoopError, runWorkload } from '@fourtwelve/scenario/simulated'
import type { Scenario, Setting, Warn } from '@fourtwelve/scenario'
import { count, shellQuote, textWidth, UserError, wrapLines } from '@fourtwelve/text'
import { decideResult, type Finding } from '@fourtwelve/checker'
import { maskRun } from '../../masking/mask-run.ts'
import { createMask, type Mask } from '../../masking/mask.ts'
import { BASELINE_FORMAT, escapeNonAscii } from '../../baselines/source.ts'
import { listBaselineFlags } from '../../inputs/baseline.ts'
import { loadRun } from '../../inputs/load-run.ts'
import type { RunOptions } from '../../inputs/run-options.ts'
import { EXIT, exitCodeOf, worstExitCode, type ExitCode } from '../../terminal/exit-codes.ts'
import type { Io } from '../../terminal/io.ts'
import { startProgressLine, textStyle } from '../../terminal/output.ts'
import { listMitigationFindings, readMitigation } from '../../inputs/mitigation-option.ts'
import { realCryptoFor } from '../../runners/scenario-crypto.ts'
import { simulateScenario } from '../../runners/simulate-scenario.ts'
import { formatFilesVerdict } from '../../terminal/files-verdict.ts'
import { printWarnings } from '../../terminal/print-warnings.ts'
import { findOrigin } from '../../terminal/origin.ts'
import { prepareComparisons } from './compare-real-runs.ts'

interface LoadedFile extends TwinSource {
  readonly file: string
  readonly findings: readonly Finding[]
}

interface CheckedFile {
  /** The command that repeats the real run. */
  readonly command: string
  readonly simulated: RunReport
  readonly run: PreparedRun
}

/** Runs the files on a real cluster, but only if all of them pass the checks and the user has confirmed all plans. */
export async function runAgainst(files: readonly string[], options: RunOptions, io: Io): Promise<ExitCode> {
  if (files.some((file) => /^https?:\/\//.test(file)))
    throw new UserError('--against takes its addresses as one word: join them with commas, without spaces')
  if (options.against?.join('').replaceAll(/[\s,]/g, '') === '')
    throw new UserError('--against needs addresses, as in https://vault-0:8200,https://vault-1:8200')
  const mitigation = options.mitigation === undefined ? null : readMitigation(options.mitigation)
  const sources: LoadedFile[] = []
  for (const file of files) {
    const source = await inFile(file, options, io, () => loadFile(file, mitigation, options, io))
    if (source !== null) sources.push(source)
  }
  if (sources.length < files.length) return EXIT.badInput
  const suites = new Map<number, JunitSuite>()
  const interruption = new AbortController()
  let connection: Connection | undefined
  let lacksConsent = false
  try {
    const comparisons = await prepareComparisons(sources, options, io.readText)
    const opened = await connect(options.against ?? [], io.env, options.rate ?? null, interruption.signal)
    connection = opened
    for (const { text, command } of await surveyCluster(opened, io.env))
      io.stderr.write(`${wrapLines(text, textWidth(io.stderr))}\n${command === undefined ? '' : `  ${command}\n`}\n`)
    const checked: CheckedFile[] = []
    for (const [at, source] of sources.entries()) {
      const context = { options, connection: opened, signal: interruption.signal, compare: comparisons[at] }
      const one = await inFile(source.file, options, io, () => prepareFile(source, context, io))
      if (one === null) return EXIT.badInput
      checked.push(one)
    }
    for (const { run } of checked) io.stderr.write(run.describePlan(textWidth(io.stderr)))
    lacksConsent = options.yes !== true
    if (lacksConsent) await requireConsent(io)
    lacksConsent = false
    return await performAll(checked, interruption, createMask(options), io, (result, file, at, seconds) => {
      if (suites.size > 0 && options.json !== true) io.stdout.write('\n')
      printResult(result, file, files.length > 1, options, io)
      suites.set(at, createSuite(result, seconds))
      return exitCodeOf(result.verdict)
    })
  } finally {
    connection?.close()
    const why = 'it did not run to its end'
    // Unless the user has withheld consent or interrupted, the file is replaced even after an error, so that CI does
    // not show an earlier pass.
    if (options.junit !== undefined && !lacksConsent && !(interruption.signal.aborted && suites.size === 0)) {
      const all = files.map((file, at): JunitSuite => suites.get(at) ?? { kind: 'not-run', file, why })
      io.results.write(options.junit, junitXml(all, files))
    }
  }
}

function printResult(
  result: AgainstResult,
  { simulated, run, command }: CheckedFile,
  hasOtherFiles: boolean,
  options: RunOptions,
  { stdout, stderr, env }: Io,
): void {
  const { json, markdown, verbose } = options
  const mask = createMask(options)
  if (json === true)
    return stdout.write(`${escapeNonAscii(JSON.stringify({ ...result, baseline_format: BASELINE_FORMAT }))}\n`)
  if (markdown !== true) {
    const details = { isVerbose: verbose === true, wrongJobs: mask.data(run.listWrongJobs()) }
    return stdout.write(writeResultText(result, maskRun(simulated, mask), textStyle(stdout, env), details))
  }
  const heading = hasOtherFiles ? `${result.scenario} (${result.file})` : result.scenario
  stdout.write(writeResultMarkdown(result, heading, mask.text(command)))
  // If the Markdown is redirected to a file, the verdict also goes to standard error, so that a CI log shows it.
  if (!stdout.isTerminal)
    stderr.write(`${formatResult(result, result.reason, textStyle(stderr, env)).verdict.join('\n')}\n`)
}

/** Runs `act`. If that throws an error about the user's input, prints it with the file's name and returns null. */
async function inFile<Result>(
  file: string,
  options: RunOptions,
  io: Io,
  act: () => Result | Promise<Result>,
): Promise<Result | null> {
  try {
    return await act()
  } catch (error) {
    if (!(error instanceof UserError || error instanceof GivenError)) throw error
    const text = error instanceof GivenError ? error.message : `${file}: ${error.message}`
    io.stderr.write(`${wrapLines(createMask(options).text(text), textWidth(io.stderr))}\n`)
    return null
  }
}

function loadFile(file: string, mitigation: Mitigation | null, options: RunOptions, io: Io): LoadedFile | null {
  const load = (set: readonly Setting[], warn?: Warn): ReturnType<typeof loadRun> =>
    loadRun(file, { ...options, set }, io.readText, warn)
  const findings: Finding[] = []
  const loaded = load(options.set, (_, finding) => findings.push(finding))
  if ('problems' in loaded) {
    io.stderr.write(`${loaded.problems.join('\n')}\n`)
    return null
  }
  checkScenario(loaded.scenario)
  if (mitigation !== null) findings.push(...listMitigationFindings(mitigation, loaded.scenario))
  // The user should read these before agreeing to the plan.
  printWarnings(decideResult(findings), io)
  const loadAgain: TwinSource['load'] = (set) => {
    const again = load(set)
    return 'scenario' in again ? again.scenario : null
  }
  return { file, findings, scenario: loaded.scenario, set: options.set, load: loadAgain, mitigation }
}

interface FileContext {
  readonly options: RunOptions
  readonly connection: Connection
  readonly signal: AbortSignal
  readonly compare: CompareRealRun | undefined
}

interface SimulatedTwin extends Twin {
  readonly simulated: RunReport
  readonly lagErrors: readonly LagErrorCheck[]
}

async function simulateTwin(source: TwinSource, { server }: Connection): Promise<SimulatedTwin> {
  const twin = createTwin(source, server)
  const simulated = simulateScenario(twin.scenario, { realCrypto: await realCryptoFor(twin.scenario) })
  return { ...twin, simulated, lagErrors: checkCoverage(source.scenario) }
}

/**
 * Simulates the file. If its closed loop would take no simulated time, a network delay is added to the simulation only.
 */
async function simulateWithinRate(source: TwinSource, connection: Connection): Promise<SimulatedTwin> {
  try {
    return await simulateTwin(source, connection)
  } catch (error) {
    if (!(error instanceof InstantLoopError)) throw error
    const delay = findLoopDelay(source.scenario, { addresses: connection.nodes.length, rate: connection.rate })
    const set: readonly Setting[] = [...source.set, ['network.client', delay]]
    const scenario = source.load(set)
    if (scenario === null) throw error
    const twin = await simulateTwin({ ...source, scenario, set }, connection)
    const note = `The simulation has network.client=${delay}, because the jobs of a closed loop would take no time there.`
    return { ...twin, notes: [...twin.notes, note] }
  }
}

async function prepareFile(
  source: LoadedFile,
  { options, connection, signal, compare }: FileContext,
  { env }: Io,
): Promise<CheckedFile> {
  const { scenario, set, notes, simulated, lagErrors } = await simulateWithinRate(source, connection)
  const mitigation = source.mitigation?.name ?? null
  const simulateCommand = reproCommand({ file: source.file, seed: scenario.seed, set })
  const addresses = connection.nodes.map(({ endpoint }) => endpoint.address).join(',')
  const repro =
    mitigation === null
      ? simulateCommand
      : `${simulateCommand} --against ${shellQuote(addresses)} --mitigation ${mitigation}`
  const command = [
    reproCommand({ file: source.file, seed: scenario.seed, set: source.set }),
    `--against ${shellQuote(addresses)}`,
    ...(mitigation === null ? [] : [`--mitigation ${mitigation}`]),
    ...(options.rate === undefined ? [] : [`--rate ${options.rate}`]),
    ...listBaselineFlags(options),
  ].join(' ')
  const openReads = listReadsWithinLag(source.scenario)
  const described = {
    mitigation,
    notes,
    repro,
    lagErrors,
    openReads,
    findings: source.findings,
    isStrict: options.strict === true,
    file: source.file,
    origin: findOrigin(scenario.seed, true),
    compare,
  }
  return { simulated, command, run: await prepareRealRun(simulated, connection, { env, signal, ...described }) }
}

/**
 * Checks whether the scenario reproduces its `lag_errors`. The file is simulated as it was imported, because a
 * mitigation or another server would hide the errors.
 */
function checkCoverage(scenario: Scenario): readonly LagErrorCheck[] {
  if (scenario.lagErrors === undefined) return []
  return checkLagErrors(scenario, totalsOf(runWorkload(scenario), scenario))
}

async function requireConsent({ ask }: Io): Promise<void> {
  if (ask === undefined) throw new UserError('nothing was written: add --yes to agree to this plan')
  if (!/^y(?:es)?$/i.test((await ask('Go on? [y/N] ')).trim())) throw new UserError('nothing was written')
}

async function performAll(
  files: readonly CheckedFile[],
  interruption: AbortController,
  mask: Mask,
  io: Io,
  deliver: (result: AgainstResult, file: CheckedFile, at: number, seconds: number) => ExitCode,
): Promise<ExitCode> {
  let repeats = 0
  const mayExit = (): boolean => {
    if (++repeats === 1) io.stderr.write('\nStill removing what the run created. Another Ctrl-C leaves it there.\n')
    return repeats > 1
  }
  void io.untilSignal(mayExit).then(() => interruption.abort())
  const codes: ExitCode[] = []
  for (const [at, file] of files.entries()) {
    const { run } = file
    const [began, line] = [io.now(), startProgressLine(io)]
    const printRemains = (): void => io.stderr.write(run.describeRemains() ?? '')
    process.once('exit', printRemains)
    try {
      const result = await run.perform((progress) => {
        if (typeof progress === 'string') line.end()
        line.update(() => describeProgress(progress))
      })
      line.end()
      codes.push(result === null ? EXIT.interrupted : deliver(mask.data(result), file, at, (io.now() - began) / 1000))
    } catch (error) {
      if (!(error instanceof UserError || error instanceof GivenError)) throw error
      line.end()
      const removed = run.describeRemains() === null ? '\nAll that the run created is removed.' : ''
      io.stderr.write(`${wrapLines(`fourtwelve: ${mask.text(error.message)}${removed}`, textWidth(io.stderr))}\n`)
      codes.push(EXIT.badInput)
    } finally {
      line.end()
      process.off('exit', printRemains)
      printRemains()
    }
    if (run.describeRemains() !== null) return EXIT.fail
    if (!interruption.signal.aborted) continue
    io.stderr.write('Interrupted. All that the run created is removed.\n')
    return EXIT.interrupted
  }
  if (files.length > 1)
    io.stderr.write(`\n${formatFilesVerdict(codes, `${count(files.length, 'file')}: `, textStyle(io.stderr, io.env))}`)
  return worstExitCode(codes)
}

const describeProgress = (progress: Progress): string =>
  typeof progress === 'string'
    ? progress
    : `running: ${formatDuration(seconds(wholeSeconds(progress)))}. Ctrl-C stops the run, and cleans up.`
