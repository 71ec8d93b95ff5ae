import { listMitigations } from '@fourtwelve/comparison'
import { expect, it } from 'vitest'
import { hasCertainHandOvers } from '../dist/measuring/certain-hand-overs.js'
import { chooseCandidates } from '../dist/steps/choose-candidates.js'
import { simulateCandidates } from '../dist/steps/simulate-candidates.js'
import { CUT, timed, totals, withLag } from './rules/small-inputs.ts'
import { load } from './run-comparison.ts'

const WORKLOAD = load('hand-over')
const { candidates } = chooseCandidates(WORKLOAD, { mitigations: listMitigations(WORKLOAD), onlyEligible: true })

async function sizeSample(jobsWithProxy) {
  let simulated = 0
  const run = async ({ clients }) => {
    simulated += 1
    return totals({ jobs: clients[0].mitigation === 'proxy-retry' ? jobsWithProxy : 400 })
  }
  const { runs } = await simulateCandidates(candidates, WORKLOAD, { runs: null, run, onlyMain: true })
  return { runs, simulated }
}

it('the sample of the built-in hand-over is sized without most mitigations', async () => {
  const { runs, simulated } = await sizeSample(400)
  expect(runs).toBe(1)
  expect(simulated).toBeLessThan(candidates.length / 2)
})

it('the sample grows if a shared Proxy loses jobs', async () => {
  expect((await sizeSample(50)).runs).toBe(2)
})

it.each([
  ["in a user's file", { isBuiltIn: undefined }],
  ['with a fault', { faults: [timed(CUT)] }],
  ['at a lag near the timeout', { ...withLag(50_000_000), stated: undefined }],
])('a hand-over is not certain %s', (_, rest) => {
  expect(hasCertainHandOvers({ ...WORKLOAD, ...rest })).toBe(false)
})
