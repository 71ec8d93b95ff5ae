import { listMitigations, measureShortlist, NO_JOBS, rank, recommend } from '@fourtwelve/comparison'
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { FIRST_SEED } from '../../../../test/kit/random-runs.ts'
import { load, withoutLosers } from './run-comparison.ts'

const WORKLOADS = [
  {},
  { active_busy: '60%' },
  { active_busy: '99%' },
  { client: 'go', can_change: 'role,jobs' },
  { client: 'hvac,go', lag: '20ms' },
].map((flags) => load('job', flags))

const rarely = fc.constantFrom(0, 0, 0, 1, 30)
const RESULT = fc.record({
  failed: rarely,
  oldValue: rarely,
  activeLoad: fc.constantFrom(0.01, 0.04, 0.08, 0.2, 0.5, 1.2),
  onActive: fc.constantFrom(50, 100),
  time: fc.constantFrom(50_000, 52_000, 56_000, 3_000_000),
  limit: fc.constantFrom('any', 'any', 0, 2_000_000, 10_000_000, 45_000_000),
})

it('gives the advice of all results, whatever they are', async () => {
  let [measured, offered] = [0, 0]
  const property = fc.asyncProperty(
    fc.constantFrom(...WORKLOADS),
    fc.array(RESULT, { minLength: 64, maxLength: 64 }),
    fc.boolean(),
    async (workload, drawn, isBrief) => {
      const results = listMitigations(workload).map((mitigation, at) => {
        const { time, limit, ...counts } = drawn[at]
        const times = Array(100 - counts.failed).fill(time)
        const totals = { ...NO_JOBS, ...counts, jobs: 100, operations: 100, times }
        return { mitigation, totals, limit: counts.failed > 0 ? null : limit, worstCaseLimit: limit }
      })
      const short = await measureShortlist(
        results,
        workload,
        {
          measure: async (result) => result,
          screen: async ({ worstCaseLimit }) => worstCaseLimit,
          preview: async ({ totals: { times } }, runs) =>
            runs > 1 ? null : [...Array(100 - times.length).fill(0), ...times.map((time) => 0.95 * time)],
        },
        isBrief,
      )
      const advise = (known) => withoutLosers({ recommendation: recommend(rank(known), workload, { isBrief }) })
      expect(advise(short)).toEqual(advise(results))
      measured += short.length
      offered += results.length
    },
  )
  await fc.assert(property, { seed: FIRST_SEED, numRuns: 30 })
  expect(measured).toBeLessThan(0.8 * offered)
})
