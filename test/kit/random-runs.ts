/**
 * How many random runs a test makes. `FOURTWELVE_RUNS=20` makes twenty times as many; 0.1 a tenth.
 * Properties without a number of their own make `leaveRunsToCi(100)` (`property-report.ts`).
 */

const FACTOR = Number(process.env['FOURTWELVE_RUNS'] ?? 1)
if (!(FACTOR > 0)) throw new Error(`FOURTWELVE_RUNS is "${process.env['FOURTWELVE_RUNS']}": expected a number above 0`)

/** `npm run test:long` also runs the slow tests, and with this they go to their full depth. */
export const IS_LONG: boolean = process.env['FOURTWELVE_LONG'] === '1'

/** The first seed of generated scenarios and workloads. The nightly workflow sets FOURTWELVE_SEED, to try new ones. */
export const FIRST_SEED: number = Number(process.env['FOURTWELVE_SEED'] ?? 1)
if (!Number.isSafeInteger(FIRST_SEED) || FIRST_SEED < 1)
  throw new Error(`FOURTWELVE_SEED is "${process.env['FOURTWELVE_SEED']}": expected a whole number above 0`)

export const runs = (usual: number, long: number = usual): number =>
  Math.max(1, Math.round((IS_LONG ? long : usual) * FACTOR))

/** `.ci/run` sets FOURTWELVE_ALL_RUNS. A search with FOURTWELVE_RUNS also starts from the full number of runs. */
export const makesAllRuns = (environment: NodeJS.ProcessEnv): boolean =>
  environment['FOURTWELVE_ALL_RUNS'] === '1' || 'FOURTWELVE_RUNS' in environment

/** Returns the number of runs for a property: `inCi` in `.ci/run`, and a third of that in a plain `npm test`. */
export const leaveRunsToCi = (inCi: number): number => runs(makesAllRuns(process.env) ? inCi : inCi / 3)
