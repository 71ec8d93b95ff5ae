/**
 * What release 0.1.0 exported besides `startCluster`, with the arguments and results that it had.
 * The types are spelled out, because today's would make the declarations of the npm package depend on zod.
 */

import { INVARIANTS } from '@fourtwelve/checker'
import type { Random } from '@fourtwelve/runtime-contract'
import {
  createHistoryUpgrader,
  downgradeName,
  downgradeRecord,
  LEGACY_INVARIANTS,
  LEGACY_MITIGATIONS,
  type CryptoPort,
  type HistoryRecord,
  type LegacyRecord,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { GivenError, givenRequests as listGivenRequests } from '@fourtwelve/scenario/simulated'
import { MITIGATIONS } from '@fourtwelve/scenario'
import {
  downgradeEvaluation,
  downgradeRun,
  downgradeScenario,
  upgradeScenario,
  type LegacyJudgement,
  type LegacyRun,
  type LegacyScenario,
} from '@fourtwelve/scenario/legacy-objects'
import { registerLines as writeRegisterLines, type RegisterRun } from '@fourtwelve/files/register-lines'
import { EXIT as CODES } from './terminal/exit-codes.ts'
import { expectedFile as findExpectedFile } from './commands/run/expected-file.ts'
import { loadScenario as load } from './inputs/load-scenario.ts'
import { realCryptoFor as createCrypto } from './runners/scenario-crypto.ts'
import { simulateScenario as simulate } from './runners/simulate-scenario.ts'
import type { Io } from './terminal/io.ts'

/** @deprecated Use the numbers that the `--help` of each command lists. */
export const EXIT: Readonly<{
  pass: 0
  broken: 1
  unknown: 2
  thresholdMissed: 3
  badInput: 4
  internalError: 5
  notDeterministic: 6
  interrupted: 130
}> = { ...CODES, broken: CODES.fail, unknown: CODES.inconclusive }

/** @deprecated Use `number`. */
export type ExitCode = (typeof EXIT)[keyof typeof EXIT]

type ReadText = (path: string) => { readonly text: string } | { readonly error: string }

/** @deprecated Only `main` uses this type. Run the command `fourtwelve` as a child process instead. */
export interface Output {
  write(text: string): void
  readonly isTerminal: boolean
}

/** @deprecated Only `main` uses this type. Run the command `fourtwelve` as a child process instead. */
export interface TextSink {
  write(part: string | Uint8Array): void
  close(): void
  discard(): void
}

/** @deprecated Only `main` uses this type. Run the command `fourtwelve` as a child process instead. */
export interface Ports {
  readonly stdout: Output
  readonly stderr: Output
  readonly readText: ReadText
  createFile(path: string, ifExists: 'replace' | 'refuse'): TextSink
  folderDefect(path: string): string | null
  readChunks(path: string): Iterable<Uint8Array>
  readonly readInput: () => Promise<string>
  readonly env: Readonly<Record<string, string | undefined>>
  readonly untilSignal: () => Promise<void>
  now(): number
}

/** @deprecated Run the command `fourtwelve`. */
export async function main(argv: readonly string[], ports?: Ports): Promise<number> {
  // Importing by URL keeps a second copy of all commands out of the bundle for `require`.
  const commands: typeof import('./main.ts') = await import(new URL('./main.js', import.meta.url).href)
  return commands.main(argv, ports && upgradePorts(ports))
}

/** Release 0.1.0 wrote all text for this width. */
const COLUMNS = 110

const upgradeOutput = (output: Output): Io['stdout'] => ({
  write: (text) => output.write(text),
  isTerminal: output.isTerminal,
  columns: COLUMNS,
})

/** Each method is called on `ports`, which may be an instance of a class. */
const upgradePorts = (ports: Ports): Io => ({
  stdout: upgradeOutput(ports.stdout),
  stderr: upgradeOutput(ports.stderr),
  readText: (path) => ports.readText(path),
  createFile: (path, ifExists) => ports.createFile(path, ifExists),
  dirError: (path) => ports.folderDefect(path),
  readChunks: (path) => ports.readChunks(path),
  readInput: () => ports.readInput(),
  async *readInputChunks() {
    yield Buffer.from(await ports.readInput())
  },
  env: ports.env,
  untilSignal: () => ports.untilSignal().then(() => 'SIGINT'),
  now: () => ports.now(),
})

/** @deprecated Use `fourtwelve schema` and `fourtwelve check --list`. */
export const KNOWN_WORDS: { readonly mitigations: readonly string[]; readonly laws: readonly string[] } = {
  mitigations: MITIGATIONS.map((name) => downgradeName(name, LEGACY_MITIGATIONS)),
  laws: INVARIANTS.map(({ name }) => downgradeName(name, LEGACY_INVARIANTS)),
}

/** @deprecated Use the flags `--set` and `--seed` of `fourtwelve run`. */
export interface LoadOptions {
  readonly set: readonly (readonly [path: string, value: string])[]
  readonly seed: number | null
  readonly readText: ReadText
}

/** @deprecated Use `fourtwelve run --json`. */
export function loadScenario(
  file: string,
  options: LoadOptions,
): { readonly scenario: LegacyScenario } | { readonly problems: readonly string[] } {
  const loaded = load(file, { ...options, warn: (warning) => process.emitWarning(warning) })
  return 'problems' in loaded ? loaded : { scenario: downgradeScenario(loaded.scenario) }
}

/** @deprecated Use `fourtwelve run --history FILE` to get the records of a run. */
export interface Listeners {
  readonly observe?: (record: LegacyRecord) => void
  readonly realCrypto: ((random: Random & { uint32(): number; bytes(length: number): Uint8Array }) => CryptoPort) | null
}

interface LegacyReport {
  readonly scenario: LegacyScenario
  readonly seed: number
  readonly runtime: 'simulation' | 'live'
  readonly fingerprint: string | null
  readonly events: number
  readonly run: LegacyRun
  readonly judgement: LegacyJudgement
}

/** @deprecated Use `fourtwelve run --json`. */
export function simulateScenario(scenario: LegacyScenario, listeners: Listeners): LegacyReport {
  const { run, evaluation, ...report } = simulate(upgradeScenario(scenario), {
    realCrypto: listeners.realCrypto,
    observe: (record) => listeners.observe?.(downgradeRecord(record)),
  })
  return { ...report, scenario, run: downgradeRun(run), judgement: downgradeEvaluation(evaluation) }
}

/** @deprecated Use `fourtwelve run`, which sets up the cryptography that a scenario needs. */
export const realCryptoFor = (scenario: LegacyScenario): Promise<Listeners['realCrypto']> =>
  createCrypto(upgradeScenario(scenario))

/** @deprecated Use `fourtwelve export`. */
export const registerLines = (
  records: Iterable<HistoryRecord | LegacyRecord>,
  write: (line: string) => void,
): Iterable<RegisterRun> => writeRegisterLines(upgradeRecords(records), write)

function* upgradeRecords(records: Iterable<unknown>): Iterable<HistoryRecord> {
  const upgrade = createHistoryUpgrader()
  for (const record of records) yield upgrade(record) as HistoryRecord
}

/**
 * @deprecated Use `expect` in the scenario, or compare the output of `fourtwelve run --json` with a file of your own.
 */
export const expectedFile: (file: string) => string = findExpectedFile

/** @deprecated Use the option `given` of `startCluster`. */
export const givenRequests = (given: LegacyScenario['given']): readonly (VaultRequest & { readonly place: string })[] =>
  listGivenRequests(given).map((listed) => {
    const { key: _, save: __, ...request } = listed
    return { ...request, method: 'POST' }
  })

/** @deprecated Use `fourtwelve run`, which exits with 4 if the cluster rejects a write of `given`. */
export const BadGiven: new (message?: string, options?: ErrorOptions) => Error = GivenError
/** @deprecated Use `Error`. */
export type BadGiven = Error
