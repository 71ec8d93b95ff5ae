/** `fourtwelve run FILE... --against ADDRESS,...` */

import {
  checkScenario,
  connect,
  createSuite,
  createTwin,
  prepareRealRun,
  surveyCluster,
  writeResultText,
  type AgainstResult,
  type Connection,
  type PreparedRun,
  type Progress,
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
import { junitXml, reproCommand, type JunitSuite } from '@fourtwelve/report'
import { type RunReport } from '@fourtwelve/verdict'
import { GivenError, runWorkload } from '@fourtwelve/scenario/simulated'
import type { Scenario, Setting, Warn } from '@fourtwelve/scenario'
import { count, shellQuote, textWidth, UserError, wrapLines } from '@fourtwelve/text'
import { decideResult, type Finding } from '@fourtwelve/checker'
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

interface LoadedFile extends TwinSource {
  readonly file: string
  readonly findings: readonly Finding[]
}

interface CheckedFile {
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
    const source = await inFile(file, io, () => loadFile(file, mitigation, options, io))
    if (source !== null) sources.push(source)
  }
  if (sources.length < files.length) return EXIT.badInput
  const suites = new Map<number, JunitSuite>()
  const interruption = new AbortController()
  let connection: Connection | undefined
  let lacksConsent = false
  try {
    const opened = await connect(options.against ?? [], io.env, options.rate ?? null, interruption.signal)
    connection = opened
    for (const { text, command } of await surveyCluster(opened, io.env))
      io.stderr.write(`${wrapLines(text, textWidth(io.stderr))}\n${command === undefined ? '' : `  ${command}\n`}\n`)
    const checked: CheckedFile[] = []
    for (const source of sources) {
      const one = await inFile(source.file, io, () => prepareFile(source, options, opened, interruption.signal, io))
      if (one === null) return EXIT.badInput
      checked.push(one)
    }
    for (const { run } of checked) io.stderr.write(run.describePlan(textWidth(io.stderr)))
    lacksConsent = options.yes !== true
    if (lacksConsent) await requireConsent(io)
    lacksConsent = false
    return await performAll(checked, interruption, io, (result, { simulated, run }, at, seconds) => {
      const details = { isVerbose: options.verbose === true, wrongJobs: run.listWrongJobs() }
      const text =
        options.json === true
          ? `${JSON.stringify(result)}\n`
          : writeResultText(result, simulated, textStyle(io.stdout, io.env), details)
      io.stdout.write(suites.size > 0 && options.json !== true ? `\n${text}` : text)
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

/** Runs `act`. If that throws an error about the user's input, prints it with the file's name and returns null. */
async function inFile<Result>(file: string, io: Io, act: () => Result | Promise<Result>): Promise<Result | null> {
  try {
    return await act()
  } catch (error) {
    if (!(error instanceof UserError || error instanceof GivenError)) throw error
    const text = error instanceof GivenError ? error.message : `${file}: ${error.message}`
    io.stderr.write(`${wrapLines(text, textWidth(io.stderr))}\n`)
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

async function prepareFile(
  source: LoadedFile,
  { strict }: RunOptions,
  connection: Connection,
  signal: AbortSignal,
  { env }: Io,
): Promise<CheckedFile> {
  const { scenario, set, notes } = createTwin(source, connection.server)
  const simulated = simulateScenario(scenario, { realCrypto: await realCryptoFor(scenario) })
  const mitigation = source.mitigation?.name ?? null
  const simulateCommand = reproCommand({ file: source.file, seed: scenario.seed, set })
  const addresses = connection.nodes.map(({ endpoint }) => endpoint.address).join(',')
  const repro =
    mitigation === null
      ? simulateCommand
      : `${simulateCommand} --against ${shellQuote(addresses)} --mitigation ${mitigation}`
  const lagErrors = checkCoverage(source.scenario)
  const openReads = listReadsWithinLag(source.scenario)
  const described = {
    mitigation,
    notes,
    repro,
    lagErrors,
    openReads,
    findings: source.findings,
    isStrict: strict === true,
  }
  return { simulated, run: await prepareRealRun(simulated, connection, { env, signal, ...described }) }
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
      codes.push(result === null ? EXIT.interrupted : deliver(result, file, at, (io.now() - began) / 1000))
    } catch (error) {
      if (!(error instanceof UserError || error instanceof GivenError)) throw error
      line.end()
      const removed = run.describeRemains() === null ? '\nAll that the run created is removed.' : ''
      io.stderr.write(`${wrapLines(`fourtwelve: ${error.message}${removed}`, textWidth(io.stderr))}\n`)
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
