/** Handles, axes and pictures fit the user's lag. */

import { simulate } from '@fourtwelve/page'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { formatLag } from '../dist/frame/format.js'
import { describeLag } from '../dist/lag/handle-lag.js'
import { createScale, findNearest, lagAfterKey } from '../dist/lag/lag-scale.js'
import { describeLimit } from '../dist/lag/strip.js'
import { fitJob, measureLag } from '../dist/timeline/fit-window.js'

it('has the lag as a step of its scale, and away from its left end', () => {
  const lags = fc.oneof(fc.integer({ min: 2_000, max: 1_000_000 }), fc.integer({ min: 2_000, max: 600_000_000 }))
  fc.assert(
    fc.property(lags, (micros) => {
      const lag = micros / 1000
      const scale = createScale(lag)
      expect(findNearest(scale, lag)).toBe(lag)
      expect(scale.place(lag)).toBeGreaterThan(0.08)
      expect(scale.lagAt(scale.place(lag))).toBeCloseTo(lag)
    }),
    { seed: 1 },
  )
})

it.each([
  [2, 1.5, 2.5],
  [28, 25, 30],
  [1500, 1400, 1600],
  [20_000, 19_600, 20_400],
])('moves from %d ms to %d and %d', (lag, less, more) => {
  const press = (key: string): number | null => lagAfterKey({ key, shiftKey: false }, lag, createScale(lag))
  expect([press('ArrowLeft'), press('ArrowRight')]).toEqual([less, more])
})

it('writes a lag as it was measured', () => {
  expect([0.3, 2, 27.93, 206, 999.6, 20_000].map(formatLag)).toEqual([
    '0.3 ms',
    '2 ms',
    '28 ms',
    '206 ms',
    '1.0 s',
    '20.0 s',
  ])
  expect(describeLag(28, { kind: 'random', time: 28 })).toBe('about 28 ms')
  expect([100, 120].map((lag) => describeLag(lag, { kind: 'raft', time: 100 }))).toEqual(['up to 100 ms', '120 ms'])
})

it('says what a limit covers, and that the search ends at 45 s', () => {
  expect(describeLimit(3000, 'right')).toBe('jobs work up to 3.0 s')
  expect(describeLimit(45_000, 'right')).toBe('jobs work up to at least 45 s')
  expect(describeLimit('any', 'stale values')).toBe('stale values, but no failures at any lag')
})

function run(lag: string, handle?: number): Exclude<ReturnType<typeof simulate>, { problems: unknown }> {
  const settings = [
    ['lag', lag],
    ['duration', '1s'],
  ] as const
  const result = simulate({ scenario: 'login-and-read', settings, lag: handle, mitigation: null })
  if ('problems' in result) throw new Error(result.problems.join('\n'))
  return result
}

it.each([
  ['raft', 100],
  ['{ dist: lognormal, median: 28ms, sigma: 0.59 }', 28],
])('plays %s as it is written while the handle is at %d ms', (lag, handle) => {
  expect(run(lag, handle).identity).toEqual(run(lag).identity)
})

it.each([2, 28, 1500, 20_000])('draws a lag of %d ms as a visible part of the picture', (lag) => {
  const { recording } = run(`${lag}ms`)
  const [job] = recording.jobs
  if (job === undefined) throw new Error('there is no job')
  const share = lag / fitJob(recording, job, measureLag(recording, lag), 7100).length
  expect(share).toBeGreaterThan(0.04)
  expect(share).toBeLessThan(1)
})

it('measures the lag of a history, which states none', () => {
  expect(measureLag(run('28ms').recording, 0)).toBeCloseTo(28, -1)
})
