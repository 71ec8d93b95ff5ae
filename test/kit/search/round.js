/** Runs one test file with a seed, in a process of vitest. */

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative, sep } from 'node:path'
import { text } from 'node:stream/consumers'
import { ROOT } from '../../../packages/fourtwelve/clone/sources.js'

const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs')
const MESSAGE_LENGTH_MAX = 4_000

/**
 * @typedef {{ file: string, seed: number, factor: number, tests?: readonly string[] | undefined }} Round
 * The `factor` multiplies the number of runs. Without `tests`, the whole file runs. A test in `tests` runs even if it
 * is not in the sample of its table.
 * @typedef {object} Outcome
 * @property {number} seconds
 * @property {number} passed The number of tests that have passed.
 * @property {{ test: string, message: string }[]} failures
 * @property {string | null} broken What vitest has printed, if it has failed outside a test.
 * @property {string[] | undefined} randomTests The tests with random inputs, or undefined if the whole file has them.
 */

/** @type {(filters: readonly string[]) => string[]} */
export function listFiles(filters) {
  const env = { ...process.env, FOURTWELVE_SEARCH_FILES: '1' }
  const words = [VITEST, 'list', ...filters, '--filesOnly', '--json']
  /** @type {{ file: string }[]} */
  const listed = JSON.parse(execFileSync(process.execPath, words, { env, encoding: 'utf8' }))
  return listed.map(({ file }) => relative('.', file).replaceAll(sep, '/'))
}

/**
 * Returns the value of `vitest -t` that selects exactly these tests.
 * @type {(tests: readonly string[]) => string}
 */
export const toNamePattern = (tests) =>
  `^(${tests.map((test) => test.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&')).join('|')})$`

/**
 * Returns null if the signal has ended the round.
 * @type {(round: Round, signal?: AbortSignal) => Promise<Outcome | null>}
 */
export async function runRound({ file, seed, factor, tests }, signal) {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-round-'))
  const [results, list] = [join(folder, 'results.json'), join(folder, 'random-tests')]
  writeFileSync(list, '')
  const own = { FOURTWELVE_SEED: String(seed), FOURTWELVE_RUNS: String(factor), FOURTWELVE_SEARCH_LIST: list }
  // `.ci/run` sets this variable, with which vitest would write the round's results to the file of CI.
  const { FOURTWELVE_TEST_RESULTS: _, ...inherited } = process.env
  // The temporary files of a round that is killed are removed with its folder.
  const env = { ...inherited, ...own, TMPDIR: folder, ...(tests !== undefined && { FOURTWELVE_ROWS: 'all' }) }
  const selection = tests === undefined ? [file] : [file, '-t', toNamePattern(tests)]
  const words = [VITEST, 'run', ...selection, '--reporter=dot', '--reporter=json', `--outputFile.json=${results}`]
  const start = performance.now()
  // Killing the process group also ends the servers that the tests have started.
  const child = spawn(process.execPath, words, { env, stdio: ['ignore', 'ignore', 'pipe'], detached: true })
  const kill = () => child.pid !== undefined && child.exitCode === null && process.kill(-child.pid, 'SIGKILL')
  signal?.addEventListener('abort', kill)
  try {
    const [[code], printed] = await Promise.all([once(child, 'exit'), text(child.stderr)])
    if (code === null && signal?.aborted === true) return null
    const { passed, failures } = readResults(results)
    const broken = code !== 0 && failures.length === 0 ? printed.slice(-MESSAGE_LENGTH_MAX) : null
    return { seconds: (performance.now() - start) / 1000, passed, failures, broken, randomTests: readRandomTests(list) }
  } finally {
    signal?.removeEventListener('abort', kill)
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  }
}

/** @type {(path: string) => Pick<Outcome, 'passed' | 'failures'>} */
function readResults(path) {
  /** @type {import('vitest/node').JsonTestResult[]} */
  const files = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).testResults : []
  const tests = files.flatMap(({ assertionResults }) => assertionResults)
  const failures = tests
    .filter(({ status }) => status === 'failed')
    .map(({ fullName, failureMessages }) => ({
      test: fullName,
      message: (failureMessages ?? []).join('\n').slice(0, MESSAGE_LENGTH_MAX),
    }))
  return { passed: tests.filter(({ status }) => status === 'passed').length, failures }
}

/**
 * Reads what `joinSearch` has written.
 * @type {(path: string) => string[] | undefined}
 */
function readRandomTests(path) {
  const lines = new Set(readFileSync(path, 'utf8').split('\n').slice(0, -1))
  return lines.has('null') ? undefined : Array.from(lines, (line) => JSON.parse(line))
}
