/** A lag can be stated for each standby, and through two percentiles. */

import { quantileOf } from '@fourtwelve/runtime-contract'
import { scenarioJsonSchema } from '@fourtwelve/scenario'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { obeys } from './draft-7.ts'
import { goodScenario, LEAST, problemLines } from './read-valid-file.ts'

const TWO = '{ standbys: 2 }'
const CLUSTERS = '{ clusters: { east: { standbys: 1 }, west: { standbys: 1 } } }'
const STALLS = 'spikes: { every: 9s, add: 1s, for: 1s }'

const writeFile = (lag: string, topology = TWO): string =>
  `topology: ${topology}\nlag: ${lag}\n${LEAST.replace('n0', 'active')}`
const readLag = (lag: string, settings: readonly string[] = [], topology = TWO) =>
  goodScenario(writeFile(lag, topology), { set: settings.map((text) => text.split('=') as [string, string]) }).lag

test.each([
  ['{ n1: 2s, n2: 50ms }', '{ links: { n0->n1: 2s, n0->n2: 50ms } }', TWO],
  [`{ default: 1s, n2: 1s..2s, ${STALLS} }`, `{ default: 1s, links: { n0->n2: 1s..2s }, ${STALLS} }`, TWO],
  ['{ n1: { p50: 1s, p90: 1s } }', '{ links: { n0->n1: { dist: lognormal, median: 1s, sigma: 0 } } }', TWO],
  ['{ west/n1: 2s, links: { east->west: 1s } }', '{ links: { west/n0->west/n1: 2s, east->west: 1s } }', CLUSTERS],
  // The 99th percentile is 2.3263 standard deviations above the median, and ln(400 / 15) / 2.3263 is 1.411.
  [
    '{ p99: 400ms, p50: 15ms, changes_every: 1s }',
    '{ dist: lognormal, median: 15ms, sigma: 1.411, changes_every: 1s }',
    TWO,
  ],
])('%s means %s, and editors accept it', (short, long, topology) => {
  expect(readLag(short, [], topology)).toEqual(readLag(long, [], topology))
  expect(obeys(scenarioJsonSchema(), parse(writeFile(short, topology)))).toBe(true)
})

test('the lag has both stated percentiles', () => {
  const percents = fc.shuffledSubarray([1, 10, 25, 50, 75, 90, 95, 99, 99.9], { minLength: 2, maxLength: 2 })
  fc.assert(
    fc.property(percents, fc.integer({ min: 50, max: 999 }), fc.integer({ min: 1, max: 5 }), (pair, ms, ratio) => {
      const [low, high] = pair.toSorted((a, b) => a - b)
      const quantile = quantileOf(readLag(`{ p${low}: ${ms}ms, p${high}: ${ms * ratio}ms }`).default.distribution)
      expect(quantile(low / 100) / 1000 / ms).toBeCloseTo(1, 2)
      expect(quantile(high / 100) / 1000 / (ms * ratio)).toBeCloseTo(1, 2)
    }),
    { numRuns: 30, seed: 1 },
  )
})

test.each([
  ['{ n1: 2s, n2: 50ms }', ['lag=1s'], '1s'],
  ['{ n1: 2s, n2: 50ms }', ['lag.n1=3s'], '{ n1: 3s, n2: 50ms }'],
  ['{ n1: 2s, n2: 50ms }', ['lag.n1=3s', 'lag=1s'], '{ default: 1s, n1: 3s }'],
  ['{ n1: 2s, n2: 50ms }', ['lag={ n2: 1s }'], '{ n2: 1s }'],
  ['{ n1: 2s, n2: 50ms }', ['lag.links.n0->n2=1s'], '{ n1: 2s, n2: 1s }'],
  ['{ n1: 2s, n2: 50ms }', ['standbys=1'], '{ n1: 2s }'],
  ['{ links: { n0->n1: 2s } }', ['lag.n1=1s'], '{ n1: 1s }'],
  ['{ links: { n0->n1: 2s } }', ['lag.links.n0->n1=3s', 'lag={ n1: 1s }'], '{ n1: 3s }'],
  ['1s', ['lag.n2=3s'], '{ default: 1s, n2: 3s }'],
  ['{ p50: 15ms, p99: 400ms }', ['lag.p99=1s'], '{ p50: 15ms, p99: 1s }'],
  ['{ p50: 15ms, p99: 400ms }', ['lag.n1=1s'], '{ default: { p50: 15ms, p99: 400ms }, n1: 1s }'],
])('%s with --set %j is %s', (lag, settings, same) => {
  expect(readLag(lag, settings)).toEqual(readLag(same))
})

test.each([
  ['{ n0: 1s }', 'lag.n0: n0 is the active node'],
  ['{ n3: 1s }', 'lag.n3: unknown node "n3"'],
  ['{ n1: 1s, links: { n0->n1: 2s } }', '`n1` and the link n0->n1 state the same lag'],
  ['{ p99: 1s }', 'needs two different percentiles'],
  ['{ p50: 1s, p50.0: 2s }', 'needs two different percentiles'],
  ['{ p50: 1s, p90: 2s, p99: 3s }', 'takes only two percentiles: remove p90'],
  ['{ p50: 1s, p99: 5ms }', 'p99 (5ms) must not be below p50 (1s)'],
  ['{ p50: 0s, p99: 5ms }', 'lag.p50: must be longer than 0s'],
  ['{ p50: 1us, p51: 1h }', 'no lognormal time has these percentiles'],
])('%s is refused', (lag, message) => {
  expect(problemLines(writeFile(lag))).toEqual([expect.stringContaining(message)])
})
