/** How often the Go client reads with a new token on a standby that lags, compared with its waits. */

import { fileURLToPath } from 'node:url'
import { reproCommand } from '@fourtwelve/report'
import type { Setting } from '@fourtwelve/scenario'
import { runScenario } from '../../kit/run-scenario.ts'

const FILE = 'test/simulated/statistics/go-client.yaml'
const PATH = fileURLToPath(new URL('go-client.yaml', import.meta.url))
/** As in the file. */
const READS_PER_SECOND = 100

const LAGS_MS = [2990, 3250, 3500, 3650, 3750, 4000, 4250, 4510]

/**
 * The probability that the last retry comes after `lag` seconds. It comes after two waits: 1 to 1.5 s, and 2 to 3 s.
 * All pairs of waits are equally likely. They fill a rectangle, and those with a longer sum are above a diagonal.
 */
function survival(lag: number): number {
  /** The area below the diagonal, right of and above a corner of the rectangle with this sum of waits. */
  const triangle = (corner: number): number => Math.max(0, lag - corner) ** 2 / 2
  const below = triangle(1 + 2) - triangle(1.5 + 2) - triangle(1 + 3) + triangle(1.5 + 3)
  return 1 - below / ((1.5 - 1) * (3 - 2))
}

/** A line for each lag at which the share of successful reads is further than 4 standard deviations from `survival`. */
export async function survivalErrors(reads: number): Promise<readonly string[]> {
  const errors: string[] = []
  for (const lag of LAGS_MS) {
    const set: readonly Setting[] = [
      ['lag', `${lag}ms`],
      ['duration', `${reads / READS_PER_SECOND}s`],
    ]
    const { run, seed } = await runScenario(PATH, { set })
    const { operations, failed_412: failed } = run.measurements.counts()
    // Each read has an operation that creates its token.
    if (operations !== 2 * reads) throw new Error(`${operations} operations for ${reads} reads`)
    const measured = 1 - failed / reads
    const expected = survival(lag / 1000)
    const tolerance = 4 * Math.sqrt((expected * (1 - expected)) / reads)
    if (Math.abs(measured - expected) > tolerance)
      errors.push(
        `lag ${lag}ms: ${measured} of the reads succeed, expected ${expected} within ${tolerance}\n` +
          `  ${reproCommand({ file: FILE, seed, set })}`,
      )
  }
  return errors
}
