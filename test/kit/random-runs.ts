/**
 * Chooses the seeds and the number of runs of tests with random inputs. Both are fixed, unless `npm run search` sets
 * FOURTWELVE_SEED and FOURTWELVE_RUNS. A test that gets its number of runs from this file takes part in that search.
 */

import { appendFileSync } from 'node:fs'
import { type RunnerTask, TestRunner } from 'vitest'

const FACTOR = Number(process.env['FOURTWELVE_RUNS'] ?? 1)
if (!(FACTOR > 0)) throw new Error(`FOURTWELVE_RUNS is "${process.env['FOURTWELVE_RUNS']}": expected a number above 0`)

/** A search has its own seeds, so a test must not rely on what its usual sample happens to contain. */
export const IS_SEARCH: boolean = process.env['FOURTWELVE_SEED'] !== undefined

/** The seed of a property, or the first seed of generated scenarios and workloads. */
export const FIRST_SEED: number = Number(process.env['FOURTWELVE_SEED'] ?? 1)
if (!Number.isSafeInteger(FIRST_SEED) || FIRST_SEED < 1)
  throw new Error(`FOURTWELVE_SEED is "${process.env['FOURTWELVE_SEED']}": expected a whole number above 0`)

/** Returns the names of the suites around a test, and its own. */
const listNames = ({ suite, name }: RunnerTask): string[] => [...(suite === undefined ? [] : listNames(suite)), name]

/** Notes for `npm run search` that the running test has random inputs. Outside a test, it notes the whole file. */
export function joinSearch(): void {
  const list = process.env['FOURTWELVE_SEARCH_LIST']
  if (list === undefined) return
  const test = TestRunner.getCurrentTest()
  appendFileSync(
    list,
    `${JSON.stringify(test === undefined ? null : listNames(test).join(' '))}
`,
  )
}

const multiply = (count: number): number => Math.max(1, Math.round(count * FACTOR))

/** Returns the number of runs for a test, which is `usual` times FOURTWELVE_RUNS. */
export function runs(usual: number): number {
  joinSearch()
  return multiply(usual)
}

/** Returns a seed for each of the `runs`. */
export const listSeeds = (usual: number): number[] => Array.from({ length: runs(usual) }, (_, at) => FIRST_SEED + at)

/** `.ci/run` sets FOURTWELVE_ALL_RUNS. A search also starts from the full number of runs. */
export const makesAllRuns = (environment: NodeJS.ProcessEnv): boolean =>
  environment['FOURTWELVE_ALL_RUNS'] === '1' || 'FOURTWELVE_RUNS' in environment

/** Returns the number of runs for a property: `inCi` in `.ci/run`, and a third of that in a plain `npm test`. */
export const leaveRunsToCi = (inCi: number): number => multiply(makesAllRuns(process.env) ? inCi : inCi / 3)
