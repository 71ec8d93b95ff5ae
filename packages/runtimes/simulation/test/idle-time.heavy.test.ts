/** Skipping idle time changes nothing that a client or the checker can see, in generated scenarios with long waits. */

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { FIRST_SEED, runs } from '../../../../test/kit/random-runs.ts'
import {
  expectSameRun,
  GENERATED_RUN_MAX,
  longWaits,
  runFile,
  STATUS_PATHS,
  withConstantDelays,
  writeFile,
} from './long-waits.ts'

const WITH_CANARY = { replication: { replication_canary_write_interval_seconds: 1 } }

test('with constant delays and no canary, a run has the same history and responses with and without skipping', () => {
  const shares: number[] = []
  fc.assert(
    fc.property(longWaits, (drawn) => void shares.push(expectSameRun(drawn))),
    { seed: FIRST_SEED, numRuns: runs(10) },
  )
  // The property would also hold if nothing were skipped.
  expect(shares.filter((share) => share < 0.8).length).toBeGreaterThan(shares.length / 2)
})

test('the invariants hold with and without skipping, also with the canary, random delays and real failovers', () => {
  const property = fc.property(longWaits, fc.constantFrom('quick', 'real'), (drawn, failover) => {
    const file = writeFile(drawn, { ...WITH_CANARY, switches: { failover } })
    for (const skips of [true, false]) {
      const { violated, history } = runFile(file, skips, GENERATED_RUN_MAX)
      expect(violated).toEqual([])
      expect(history.filter(({ t }, at) => t < (history[at - 1]?.t ?? 0))).toEqual([])
    }
  })
  fc.assert(property, { seed: FIRST_SEED, numRuns: runs(2) })
})

test('after a pause, the nodes report the same ages of canaries, echoes and polls as without skipping', () => {
  const lags = fc.constantFrom('0s', '300ms', '4500ms', '20s', 'raft', { dist: 'uniform', min: '0s', max: '3s' })
  const stalls = fc.constantFrom({}, { spikes: { every: '40s', add: '15s', for: '2s' } })
  const waits = fc.array(fc.integer({ min: 300, max: 90_000 }), { minLength: 1, maxLength: 4 })
  const listTimes = (value: unknown): unknown =>
    JSON.stringify(value).match(/"\w+(?:_ms|_echo|_heartbeat|_healthy)":[^,}]+/g)
  const property = fc.property(
    fc.record({
      lag: lags,
      stalls,
      waits,
      seed: fc.nat(100),
      interval: fc.constantFrom(1, 7),
      failover: fc.constantFrom('quick', 'real'),
    }),
    ({ lag, stalls: spikes, waits: times, seed, interval, failover }) => {
      fc.pre(lag !== 'raft' || !('spikes' in spikes))
      const reads = ['east/n1', 'west/n0', 'west/n1'].flatMap((node) => STATUS_PATHS.map((get) => ({ node, get })))
      const file = withConstantDelays({
        question: 'Are the reports the same?',
        seed,
        topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } },
        lag: { default: lag, links: { 'east->west': lag }, ...spikes },
        server: {
          version: '1.19.0+ent',
          switches: { failover },
          replication: { replication_canary_write_interval_seconds: interval },
        },
        steps: [{ wait: '90s' }, ...times.flatMap((time) => [{ wait: `${time}ms` }, ...reads])],
      })
      const [skipping, full] = [runFile(file, true), runFile(file, false)]
      expect(skipping.events).toBeLessThan(full.events)
      expect(String(listTimes(full.responses))).toMatch(/canary_age_ms":"?[1-9]/)
      expect(listTimes(skipping.responses)).toEqual(listTimes(full.responses))
    },
  )
  fc.assert(property, { seed: FIRST_SEED, numRuns: runs(4) })
})
