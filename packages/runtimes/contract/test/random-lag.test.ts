import { linkSeed, statedLag, type Distribution, type SampledLag } from '@fourtwelve/runtime-contract'
import { linkId, micros, milliseconds, nodeId, seconds, type Micros } from '@fourtwelve/protocol'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { lagFunction } from '../dist/lag/lag-model.js'

const lag = (distribution: Distribution, changesEvery: Micros = seconds(10)): SampledLag => ({
  kind: 'sampled',
  distribution,
  changesEvery,
  spikes: null,
})
const seedOf = (seed: number): number => linkSeed(seed, linkId(nodeId(0), nodeId(1)))
const [min, max] = [milliseconds(300), seconds(3)]

/** Lags at `count` times, evenly from 0 until `end`. */
function lagsUntil(model: SampledLag, end: number, count: number, seed: number = 1): Float64Array {
  const lagAt = lagFunction(model, seedOf(seed))
  return Float64Array.from({ length: count }, (_, i) => lagAt(micros((i * end) / count)))
}

/** How long the link takes for a whole round. */
function roundTime(model: SampledLag): number {
  const stated = statedLag(model)
  return stated === null ? Number.NaN : stated.changesEvery * stated.values
}

describe('a random lag', () => {
  const MODELS: readonly (readonly [string, SampledLag])[] = [
    ['uniform', lag({ dist: 'uniform', min, max })],
    ['uniform, changing faster than it can fall', lag({ dist: 'uniform', min, max }, milliseconds(100))],
    ['normal', lag({ dist: 'normal', mean: seconds(1), stddev: milliseconds(300), min: micros(0) })],
    ['lognormal', lag({ dist: 'lognormal', median: milliseconds(400), sigma: 0.8 })],
    ['exponential', lag({ dist: 'exponential', mean: seconds(1), min: micros(0) })],
    ['exponential, with a mean of some seconds', lag({ dist: 'exponential', mean: seconds(4), min: micros(0) })],
  ]
  test.each(MODELS)('has the percentiles that are stated: %s', (_, model) => {
    const stated = statedLag(model)
    for (const seed of [1, 2, 3]) {
      for (const [rounds, tolerance] of [
        [3, 0.01],
        [3.4, 0.055],
      ] as const) {
        const lags = lagsUntil(model, rounds * roundTime(model), 30_000, seed).sort()
        for (const p of [0.1, 0.5, 0.9, 0.99]) {
          const measured = lags[Math.ceil(p * lags.length) - 1] ?? Number.NaN
          expect(Math.abs(measured / (stated?.quantile(p) ?? 0) - 1), `p${p * 100}`).toBeLessThan(tolerance)
        }
      }
    }
  })
  test('stays within a small part of the distribution until it changes', () => {
    const lags = lagsUntil(lag({ dist: 'uniform', min, max }), seconds(8), 1000)
    expect(Math.max(...lags) - Math.min(...lags)).toBeLessThanOrEqual((max - min) / 40)
  })
  test('falls by at most 1 s per second, and never goes below or above its distribution', () => {
    const model = lag({ dist: 'uniform', min, max }, seconds(1))
    const lags = lagsUntil(model, roundTime(model) * 2, 100_000)
    const gap = (roundTime(model) * 2) / lags.length
    expect(lags.find((value) => !(value >= min && value <= max))).toBeUndefined()
    expect(lags.find((value, at) => (lags[at - 1] ?? 0) - value > gap + 1)).toBeUndefined()
  })
  test('depends on the time alone, not on earlier calls', () => {
    const model = lag({ dist: 'lognormal', median: milliseconds(400), sigma: 1 }, seconds(1))
    const times = fc.array(fc.nat(200_000_000).map(micros), { minLength: 1, maxLength: 20 })
    fc.assert(
      fc.property(times, fc.integer(), (all, seed) => {
        const lagAt = lagFunction(model, seed)
        for (const time of all) expect(lagAt(time)).toBe(lagFunction(model, seed)(time))
      }),
    )
  })
  test('differs by seed and by link, and starts anywhere in the distribution', () => {
    const model = lag({ dist: 'uniform', min: micros(0), max: micros(999) })
    const firsts = Array.from({ length: 2000 }, (_, seed) => lagFunction(model, seedOf(seed))(micros(0)))
    for (let tenth = 0; tenth < 10; tenth++) {
      const share = firsts.filter((first) => Math.floor((first - 1) / 100) === tenth).length / firsts.length
      expect(Math.abs(share - 0.1)).toBeLessThan(0.03)
    }
    expect(linkSeed(1, linkId(nodeId(0), nodeId(1)))).not.toBe(linkSeed(1, linkId(nodeId(0), nodeId(2))))
  })
  test('that is absurdly long still has a value at any time', () => {
    const lagAt = lagFunction(lag({ dist: 'lognormal', median: seconds(1e7), sigma: 20 }), 1)
    for (const time of [0, 1e6, 1e12, 1e15]) expect(Number.isFinite(lagAt(micros(time)))).toBe(true)
  })
})
