/** One part of a cluster does not change the random numbers of another. */

import { linkId, micros, milliseconds, nodeId, type ApplyRecord, type CommitRecord } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { sampled, type Action, type Plan } from './plan.ts'
import { simulatePlan, type SimulatedPlan } from './simulate-plan.ts'

const uniform = (
  max: number,
): { readonly dist: 'uniform'; readonly min: ReturnType<typeof micros>; readonly max: ReturnType<typeof micros> } => ({
  dist: 'uniform',
  min: micros(0),
  max: micros(max),
})

/** A write every 50 ms, and lags up to 20 ms. */
const WRITES: readonly Action[] = Array.from({ length: 20 }, (_, n) => ({ at: n * 50, node: 0, request: 'write' }))
const plan = (more: readonly Action[], rest: Partial<Plan> = {}): Plan => ({
  seed: 7,
  standbys: 2,
  lag: sampled(uniform(20_000)),
  client: uniform(3_000),
  actions: [...WRITES, ...more],
  ...rest,
})

/** How long each commit took to be applied on a standby, in the order of the log. */
function lagsOn({ history }: SimulatedPlan, ordinal: number): readonly number[] {
  const commits = new Map<number, number>()
  const lags: number[] = []
  for (const record of history) {
    if (record.kind === 'commit') commits.set((record satisfies CommitRecord).index, record.t)
    else if (record.kind === 'apply' && record.node === nodeId(ordinal) && record.from > 0) {
      lags.push(record.t - (commits.get((record satisfies ApplyRecord).index) ?? Number.NaN))
    }
  }
  return lags
}

describe('the lags of a link', () => {
  const base = simulatePlan(plan([]))

  test('differ for each commit', () => {
    expect(lagsOn(base, 1)).toHaveLength(WRITES.length)
    expect(new Set(lagsOn(base, 1)).size).toBeGreaterThan(WRITES.length / 2)
    expect(lagsOn(base, 2)).not.toEqual(lagsOn(base, 1))
  })

  /** A value for each write, from 1 to 20 ms. It does not fall, so it is exact whenever the write is committed. */
  const rising: Partial<Plan> = {
    lag: {
      kind: 'sampled',
      distribution: { dist: 'trace', values: WRITES.map((_, n) => milliseconds(n + 1)) },
      changesEvery: milliseconds(50),
      spikes: null,
    },
  }
  /** Without the first: the lag falls to it from the last. */
  const exact = WRITES.map((_, n) => milliseconds(n + 1)).slice(1)

  test('do not depend on reads', () => {
    const readers: readonly Action[] = Array.from({ length: 200 }, (_, n) => ({
      at: n * 5,
      node: n % 3,
      request: 'read',
    }))
    const busy = simulatePlan(plan(readers, rising))
    for (const ordinal of [1, 2]) expect(lagsOn(busy, ordinal).slice(1)).toEqual(exact)
  })

  test('do not depend on the network and the disks', () => {
    const other = simulatePlan(plan([], { ...rising, delivery: uniform(900), flush: uniform(700), client: uniform(2) }))
    for (const ordinal of [1, 2]) expect(lagsOn(other, ordinal).slice(1)).toEqual(exact)
  })

  test('do not depend on other links', () => {
    for (const fault of [{ holdAfter: 0 }, 'cut', { lag: 500 }] as const) {
      const faulty = simulatePlan(plan([{ at: 30, link: 1, fault }]))
      expect(lagsOn(faulty, 1)).toEqual(lagsOn(base, 1))
      expect(lagsOn(faulty, 2)).not.toEqual(lagsOn(base, 2))
    }
  })

  test('do not depend on the number of standbys', () => {
    expect(lagsOn(simulatePlan(plan([], { standbys: 4 })), 1)).toEqual(lagsOn(base, 1))
  })

  test('depend on the seed', () => {
    expect(lagsOn(simulatePlan(plan([], { seed: 8 })), 1)).not.toEqual(lagsOn(base, 1))
  })
})

test('the streams of clients do not affect the cluster', () => {
  const { simulation } = simulatePlan(plan([]))
  const again = simulatePlan(plan([])).simulation
  const drawnFirst = simulation.random('somebody').unit()
  simulation.random('somebody else').unit()
  again.random('somebody else').unit()
  expect(again.random('somebody').unit()).toBe(drawnFirst)
  expect(simulation.random('somebody')).toBe(simulation.random('somebody'))
  expect(simulation.random(`lag ${linkId(nodeId(0), nodeId(1))}`).unit()).not.toBe(drawnFirst)
})
