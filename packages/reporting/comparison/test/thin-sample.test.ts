import { rateOf, thinSample } from '@fourtwelve/comparison'
import { expect, it } from 'vitest'
import { jobs, load, READ } from './run-comparison.ts'

const LAG = { lag: '300ms..3s' }

it.each([20, 80])('simulates 400 jobs over the same lags at %i jobs a second', (rate) => {
  const whole = load('job', { ...LAG, rate: `${rate}/s` })
  const thin = thinSample(whole)
  expect(thin).toMatchObject({ clients: [{ flowsMax: 400 }], lag: whole.lag, duration: whole.duration })
  expect(rateOf(thin)).toBe(rate)
})

it.each([
  ['jobs that queue', 'job', { rate: '180/s' }],
  ['stalls', 'job', { rate: '80/s', stalls: '5s/1h' }],
  ["a user's file", jobs([READ]), { rate: '80/s' }],
])('keeps the whole sample for %s', (_, source, flags) => {
  const whole = load(source, { ...LAG, ...flags })
  expect(thinSample(whole)).toBe(whole)
})
