/** For generated workloads behind a load balancer, a short `run` finds what many jobs with random routing find. */

import { removeLag } from '@fourtwelve/comparison'
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { run } from '../../../packages/checking/comparison/test/run-comparison.ts'
import { createSimulator, parsePrepared } from '../../../packages/fourtwelve/dist/fuzzing/file-thread.js'
import { runJson } from '../../../packages/fourtwelve/test/commands/run/files.ts'
import { FIRST_SEED, runs } from '../../kit/random-runs.ts'
import { extendTimeout } from '../../kit/timeouts.ts'
import { CHOICES, writeFile } from './generated-jobs.ts'

const JOBS = 2_000
const RUNS = runs(25)
const simulator = createSimulator()

/** Steps and outages are left out, so that only the lag can harm a job. */
const FILES = fc
  .tuple(CHOICES, fc.constantFrom('40ms', '280ms', '900ms', '3200ms', '10ms..700ms'), fc.constantFrom('4s', '10s'))
  .filter(([{ places }]) => places?.every(({ node }) => node !== undefined) !== true)
  .map(([choices, lag, duration]) => {
    const arrival = choices.arrival.rate === undefined ? choices.arrival : { ...choices.arrival, rate: '1/s' }
    const file = writeFile({ ...choices, arrival, lag, outage: undefined, steps: [], delays: {} })
    const links = file.topology.clusters && { 'east->west': lag, 'east->north': lag }
    return { ...file, duration, lag: links ? { default: lag, links } : lag }
  })

function lengthen(file) {
  const clients = file.clients.map((client) => ({
    ...client,
    ...(client.routing === 'round-robin' && { routing: 'random' }),
    ...(client.flows_max && { flows_max: JOBS }),
  }))
  return simulator.mitigate(parsePrepared({ ...file, clients, duration: `${JOBS}s` }, simulator))
}

async function countHarmed(scenario) {
  const { failed, oldValue, missedHandOver } = await run(scenario)
  return failed + oldValue + missedHandOver
}

it(
  'passes no file in which the lag alone harms one of 2,000 jobs',
  { timeout: extendTimeout(RUNS * 30_000) },
  async () => {
    const seen = { passed: 0 }
    const property = fc.asyncProperty(FILES, async (file) => {
      const { code } = await runJson(JSON.stringify(file))
      expect([0, 2, 3]).toContain(code)
      if (code !== 0) return
      seen.passed += 1
      const many = lengthen(file)
      const harmed = await countHarmed(many)
      if (harmed > 0) expect(await countHarmed(removeLag(many)), `${harmed} jobs are harmed`).toBeGreaterThan(0)
    })
    await fc.assert(property, { seed: FIRST_SEED, numRuns: RUNS, endOnFailure: true })
    expect(seen.passed).toBeGreaterThan(RUNS / 5)
  },
)
