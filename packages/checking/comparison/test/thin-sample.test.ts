import { isOverloaded, rateOf, thinSample } from '@fourtwelve/comparison'
import { expect, it } from 'vitest'
import { jobs, load, READ, run } from './run-comparison.ts'

const LAG = { lag: '300ms..3s' }

it.each([20, 80])('simulates 400 jobs over the same lags at %i jobs a second', (rate) => {
  const whole = load('job', { ...LAG, rate: `${rate}/s` })
  const thin = thinSample(whole)
  expect(thin).toMatchObject({ clients: [{ flowsMax: 400 }], lag: whole.lag, duration: whole.duration })
  expect(rateOf(thin)).toBe(rate)
})

it.each([
  ['job', '300ms..3s', 300],
  ['jwt', '1.5s', 3000],
  ['hand-over', '0..20ms', 3000],
])('simulates 200 jobs of %s with a lag of %s at %i jobs a second, and charges that rate', async (flow, lag, rate) => {
  const totals = await run(thinSample(load(flow, { lag, rate: `${rate}/s` })))
  expect(totals.jobs).toBe(200)
  expect(totals.jobRate).toBeCloseTo(rateOf(load(flow, { rate: `${rate}/s` })))
})

it('gives the same load for every seed, whichever nodes the few jobs of a sample reach', async () => {
  const sample = thinSample(load('write-and-read', { standbys: '4', rate: '3000/s' }))
  const [first, second] = await Promise.all([1, 2].map((seed) => run({ ...sample, seed })))
  expect(first.onActive).not.toBe(second.onActive)
  expect(first.activeLoad).toBeCloseTo(second.activeLoad, 6)
  expect(first.standbyLoad).toBeCloseTo(second.standbyLoad, 6)
})

it('does not trust a thinned sample that a nearly full node has room', () => {
  const whole = load('job', { rate: '300/s' })
  const result = { totals: { activeLoad: 0.98, standbyLoad: 0, jobRate: 300 } }
  expect([isOverloaded(result, whole), isOverloaded(result, thinSample(whole))]).toEqual([false, true])
})

it.each(['raft', '0..5ms'])(
  'keeps the rate at a lag of %s, where the rate decides whether a standby is behind',
  (lag) => {
    const { clients } = thinSample(load('job', { lag, rate: '300/s' }))
    expect(rateOf({ clients })).toBeCloseTo(300, 0)
  },
)

it.each([
  ['a stated duration', 'job', { rate: '180/s', duration: '20s' }],
  ['stalls', 'job', { rate: '80/s', stalls: '5s/1h' }],
  ["a user's file", jobs([READ]), { rate: '80/s' }],
])('keeps the whole sample for %s', (_, source, flags) => {
  const whole = load(source, { ...LAG, ...flags })
  expect(thinSample(whole)).toBe(whole)
})
