/**
 * A standby returns an old value as often as its lag is longer than the time since the commit: 1 - F(x), where F is the
 * distribution function of the lag. This holds for any rate of writes.
 */

import { fileURLToPath } from 'node:url'
import type { HistoryRecord, Micros } from '@fourtwelve/protocol'
import { reproCommand } from '@fourtwelve/report'
import type { Setting } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { normalBelow } from '../../../packages/runtimes/contract/test/normal-curve.ts'
import { runScenario } from '../../kit/run-scenario.ts'

const FILE = 'test/simulated/statistics/stale-reads.yaml'
const PATH = fileURLToPath(new URL('stale-reads.yaml', import.meta.url))
/** As in the file. */
const CLIENT_DELAY = 25_000

/** A run lasts as long as the lag takes for this many values, which are equal slices of its distribution. */
const VALUES = 40
const WRITES = 500

/**
 * By how much the share of stale reads can differ from the probability `p` of a longer lag. The lag gets longer at most
 * once for each value that is longer, at least in part, or for each that is shorter. As writes are evenly spaced, their
 * number is wrong by less than one each time.
 */
const tolerance = (p: number): number => (1 + VALUES * Math.min(p, 1 - p)) / WRITES

/** The reads at one time after the commit. */
interface Reads {
  count: number
  stale: number
}

/** Counts the reads of each session after its write, by milliseconds from the commit to the read. */
class StaleReads {
  readonly byTime = new Map<number, Reads>()
  readonly #commits = new Map<number, Micros>()
  readonly #writes = new Map<string, { readonly version: number; readonly committed: number }>()
  readonly #calls = new Map<number, { readonly session: string; readonly t: Micros; readonly method: string }>()

  observe(record: HistoryRecord): void {
    if (record.kind === 'commit') this.#commits.set(record.index, record.t)
    if (record.kind === 'call') this.#calls.set(record.id, record)
    if (record.kind !== 'reply') return
    const call = this.#calls.get(record.id)
    const { version, lastWritten = 0 } = record
    if (call === undefined || version === undefined) throw new Error(`reply ${record.id} has no version`)
    if (call.method === 'PUT') {
      const committed = this.#commits.get(lastWritten) ?? Number.NaN
      this.#writes.set(call.session, { version, committed })
      return
    }
    const write = this.#writes.get(call.session)
    if (write === undefined) throw new Error(`${call.session} reads before it writes`)
    const time = (call.t + CLIENT_DELAY - write.committed) / 1000
    const reads = this.byTime.get(time) ?? { count: 0, stale: 0 }
    this.byTime.set(time, reads)
    reads.count += 1
    if (version < write.version) reads.stale += 1
  }
}

/** The probability that the lag is longer than `ms`. */
type Tail = (ms: number) => number
const constant: Tail = (ms) => (ms < 175 ? 1 : 0)
const exponential: Tail = (ms) => Math.exp(-ms / 100)
const lognormal: Tail = (ms) => 1 - normalBelow(Math.log(ms / 100) / 0.8)

test.each<readonly [lag: string, rate: string, duration: string, tail: Tail]>([
  ['175ms', '12.5/s', '40s', constant],
  ['{ dist: exponential, mean: 100ms, changes_every: 1s }', '12.5/s', '40s', exponential],
  ['{ dist: exponential, mean: 100ms, changes_every: 5s }', '2.5/s', '200s', exponential],
  ['{ dist: lognormal, median: 100ms, sigma: 0.8, changes_every: 1s }', '12.5/s', '40s', lognormal],
])('reads are stale as often as the lag is longer: %s, %s', async (lag, rate, duration, tail) => {
  const set: readonly Setting[] = [
    ['lag', lag],
    ['clients.app.arrival.rate', rate],
    ['duration', duration],
  ]
  const reads = new StaleReads()
  const { seed } = await runScenario(PATH, { set, observe: (record) => reads.observe(record) })
  // The history has the version that each read returned.
  const repeat = `${reproCommand({ file: FILE, seed, set })} --history reads.ndjson`
  expect([...reads.byTime.keys()], repeat).toEqual([50, 100, 150, 200, 250, 300])
  for (const [ms, { count, stale }] of reads.byTime) {
    expect(count, repeat).toBe(WRITES)
    const [measured, expected] = [stale / count, tail(ms)]
    const difference = Math.abs(measured - expected)
    const explanation = `${ms} ms after the commit, ${measured} of the reads are stale, expected ${expected}\n${repeat}\n`
    expect(difference, explanation).toBeLessThan(tolerance(expected))
  }
})
