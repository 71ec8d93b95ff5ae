/**
 * Reports a failed property, and reproduces it. Loaded before every test file with properties (vitest.config.js).
 * Invariant: the message is that of fast-check (seed, path, counterexample, error), and ends with a command that runs
 * only the counterexample.
 */

import { readFileSync } from 'node:fs'
import { relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import type * as FastCheck from 'fast-check'
import { expect } from 'vitest'
import { joinSearch, leaveRunsToCi } from '../random-runs.ts'

/** What the command sets: `<seed>/<path>`. */
const REPEAT = 'FOURTWELVE_PROPERTY'

/** These variables choose a test's own seed, its rows and its number of runs, so the command must set them again. */
const SETTINGS = /^FOURTWELVE_(?:SEED|LONG|RUNS|ALL_RUNS|ROWS)$/

/** With one seed, the same commit passes or fails everywhere. `npm run search` sets other seeds. */
const USUAL_SEED = 412

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))

/** The file of a failed test, and its name in vitest (`suite > test`). */
export interface FailedTest {
  readonly file: string
  readonly name: string
}

/** The command that reproduces a counterexample. */
export function repeatCommand(
  { file, name }: FailedTest,
  seed: number,
  path: string,
  environment: NodeJS.ProcessEnv = {},
): string {
  // vitest takes a pattern of the names of suites and test, with one blank between them.
  const pattern = name.replaceAll(' > ', ' ').replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&')
  const fromRoot = relative(ROOT, file).replaceAll(sep, '/')
  const settings = Object.entries(environment).flatMap(([key, value]) => (SETTINGS.test(key) ? `${key}=${value} ` : []))
  return `${REPEAT}=${seed}/${path} ${settings.join('')}npx vitest run ${fromRoot} -t ${shellWord(`^${pattern}$`)}`
}

const shellWord = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`

/** fast-check's parameters to repeat what `text` says; none for no text. Throws on one that is not `<seed>/<path>`. */
export function repeatParameters(text: string | undefined): FastCheck.Parameters<unknown> {
  if (text === undefined || text === '') return {}
  const [, seed, path] = /^(-?\d+)\/([\d:]+)$/.exec(text) ?? []
  if (seed === undefined || path === undefined)
    throw new Error(`${REPEAT}=${text} is not <seed>/<path>: copy the last line of a failed property`)
  return { seed: Number(seed), path, endOnFailure: true }
}

/** Configures all properties of this thread: the report, and the counterexample that the environment names. */
export function reportProperties(fc: typeof FastCheck, environment: NodeJS.ProcessEnv, here: () => FailedTest): void {
  const explain = (details: FastCheck.RunDetails<unknown>): string | undefined => {
    const words = fc.defaultReportMessage(details)
    if (words === undefined) return undefined
    const { seed, counterexamplePath } = details
    const path = counterexamplePath ?? ''
    return path === '' ? words : `${words}\n\nTo repeat it:\n${repeatCommand(here(), seed, path, environment)}`
  }
  const seed = Number(environment['FOURTWELVE_SEED'] ?? USUAL_SEED)
  const reporter = (details: FastCheck.RunDetails<unknown>): void => {
    if (details.seed === seed) joinSearch()
    const text = explain(details)
    if (text !== undefined && details.failed) throw new Error(text, { cause: details.errorInstance })
    if (details.interrupted && !details.failed) reportInterrupted(details, here())
  }
  fc.configureGlobal({ numRuns: leaveRunsToCi(100), seed, ...repeatParameters(environment[REPEAT]), reporter })
}

/** A property that was interrupted holds for fewer runs than configured: report how many. */
function reportInterrupted({ numRuns, runConfiguration }: FastCheck.RunDetails<unknown>, { name }: FailedTest): void {
  const { numRuns: promised, interruptAfterTimeLimit: limit } = runConfiguration
  process.stderr.write(`${name}: ${numRuns} of ${promised} runs, cut short after ${limit} ms\n`)
}

/** The test that runs now. */
function runningTest(): FailedTest {
  const { testPath = '', currentTestName = '' } = expect.getState()
  return { file: testPath, name: currentTestName }
}

// Loading fast-check takes longer than most tests, so only who uses it pays.
const { testPath } = expect.getState()
if (testPath !== undefined && readFileSync(testPath, 'utf8').includes("'fast-check'"))
  reportProperties(await import('fast-check'), process.env, runningTest)
