/** The statistics, in simulated time. */

import { describe, expect, test } from 'vitest'
import { estimateMargin, fitStalls } from '../dist/samples/fit-lag.js'
import { createHistogram } from '../dist/samples/histogram.js'
import { createLagRecord } from '../dist/samples/lag-record.js'
import { createTracker, type Sample } from '../dist/samples/tracker.js'
import { formatRange, listMeasuredLags, readProbeResult } from '@fourtwelve/probe'

function createRandom() {
  let state = 412
  return () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647
}

const exactly = (at: number) => ({ sentAt: at, receivedAt: at })

function track(confirmations = 1) {
  const samples: Sample[] = []
  const tracker = createTracker({ confirmations, intervalMs: 20, onSample: (sample) => samples.push(sample) })
  const write = (position: number, at: number) => tracker.expect({ position, earliest: at, latest: at, at })
  return { samples, tracker, write }
}

/** A write every 500 ms, and a standby that is polled every 20 to 30 ms. */
function run(seconds: number, lagAt: (time: number, chance: number) => number) {
  const random = createRandom()
  const record = createLagRecord()
  const tracker = createTracker({ confirmations: 1, intervalMs: 20, onSample: record.add })
  const dueAt: number[] = []
  let shown = 0
  for (let now = 0; now < seconds * 1000; now += 20 + 10 * random()) {
    const at = dueAt.length * 500
    if (at <= now) tracker.expect({ position: dueAt.push(at + lagAt(at, random())), earliest: at, latest: at, at })
    while (dueAt[shown] <= now) shown += 1
    tracker.observe(shown, exactly(now))
  }
  return record.finish()
}

test('a percentile is within one percent, and the maximum is exact', () => {
  const histogram = createHistogram()
  for (let ms = 1; ms <= 10_000; ms++) histogram.add(ms)
  for (const p of [0.01, 0.5, 0.9, 0.99]) expect(Math.abs(histogram.quantile(p) / (p * 10_000) - 1)).toBeLessThan(0.01)
  expect(histogram.quantile(1)).toBe(10_000)
})

function writeRange({ all, usual }: ReturnType<typeof run>) {
  const [p50, p90, p99, max] = [0.5, 0.9, 0.99, 1].map((share) => all.quantile(share))
  const standby = {
    address: '',
    samples: all.count(),
    lag_ms: { p50, p90, p99, max },
    margin_ms: estimateMargin(usual, 20),
  }
  return formatRange(listMeasuredLags({ standbys: [standby] })[0])
}

const readRange = (range: string) =>
  range.split('..').map((end) => Number.parseFloat(end) * (end.endsWith('ms') ? 1 : 1000))

describe('the lag of a scenario', () => {
  test.each([20, 100, 1000])('is a narrow range around %d ms, despite the noise of polling', (lag) => {
    const record = run(30, () => lag)
    expect(Math.abs(record.all.quantile(0.5) - lag)).toBeLessThan(5 + lag / 100)
    const [min, max] = readRange(writeRange(record))
    expect(min).toBeLessThan(lag)
    expect(max).toBeGreaterThan(lag)
    expect(max - min).toBeLessThan(50)
    expect(fitStalls(record, 30_000)).toBeNull()
  })

  test('is a range for a uniform lag', () => {
    const [min, max] = readRange(writeRange(run(300, (_, chance) => 100 + 300 * chance)))
    expect(Math.abs(min - 130)).toBeLessThan(30)
    expect(Math.abs(max - 400)).toBeLessThan(30)
  })

  test('ends just above the longest of a skewed lag, and can be read again', () => {
    const lag = writeRange(run(300, (_, chance) => (chance < 0.95 ? 50 : 400)))
    expect(readRange(lag)[1]).toBeGreaterThan(400)
    expect(readRange(lag)[1]).toBeLessThan(430)
    const saved = { kind: 'fourtwelve-probe', format: 1, product: 'vault', version: '', standbys: [], lag }
    expect(readProbeResult(JSON.stringify(saved))).toHaveProperty('result')
  })
})

test('two hours have a short timeline, and their stalls stay out of the usual lag', () => {
  // The first stall comes before there is a median.
  const record = run(7_200, (time) => Math.max(100, 5_100 - (time % 1_800_000)))
  expect(record.stalls.map(({ at }) => at)).toEqual([0, 1_800_000, 3_600_000, 5_400_000])
  expect(fitStalls(record, 7_200_000)).toBe('5s/30m')
  expect(record.usual.lag.quantile(1)).toBeLessThan(130)
  expect(record.timeline.length).toBeLessThanOrEqual(480)
  expect(record.timeline.filter(({ max_ms }) => max_ms > 5_000)).toHaveLength(4)
})

test('a gap in the polling is no stall', () => {
  const { samples, tracker, write } = track()
  write(1, 0)
  tracker.observe(0, exactly(10))
  tracker.observe(1, exactly(60_000))
  expect(samples).toEqual([])
})

test('a standby that was seen behind before a gap lags at least that long', () => {
  const { samples, tracker, write } = track()
  write(1, 0)
  tracker.observe(0, exactly(3_000))
  tracker.observe(1, exactly(60_000))
  expect(samples).toMatchObject([{ lag: 3_000 }])
})

test('a standby can show a write before the active node has reported it', () => {
  const { samples, tracker } = track()
  tracker.observe(1, exactly(5))
  tracker.expect({ position: 1, earliest: 0, latest: 25, at: 12 })
  expect(samples).toMatchObject([{ lag: 0 }])
})

test('behind a load balancer, the last stale answer counts', () => {
  const { samples, tracker, write } = track(3)
  write(1, 0)
  for (const [at, position] of [1, 0, 1, 1, 0, 1, 1, 1].entries()) tracker.observe(position, exactly(at * 20))
  expect(samples).toMatchObject([{ low: 80, lag: 90, high: 100 }])
})

test('a stuck standby needs bounded memory, and loses no write', () => {
  const { samples, tracker, write } = track()
  for (let at = 1; at <= 3_000; at++) write(at, at)
  tracker.observe(0, exactly(10_001))
  expect(tracker.measureBehind()).toBe(10_000)
  tracker.observe(3_000, exactly(10_020))
  expect(samples.length).toBeLessThanOrEqual(1_024)
  expect(samples.reduce((sum, { weight }) => sum + weight, 0)).toBe(3_000)
})
