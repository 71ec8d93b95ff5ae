import { createApplyGate, type ApplyGate, type Distribution, type LagModel } from '@fourtwelve/runtime-contract'
import { micros, milliseconds, seconds, walIndex, type Micros } from '@fourtwelve/protocol'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { MAX_PENDING_COMMITS, MERGE_RESOLUTION } from '../dist/lag/pending-commits.js'
import { ReferenceGate } from './reference-gate.ts'

const sampled = (from: Distribution, changesEvery: Micros = milliseconds(5)): LagModel => ({
  kind: 'sampled',
  distribution: from,
  changesEvery,
  spikes: null,
})
const constant = (value: Micros): LagModel => sampled({ dist: 'constant', value })
const trace = (...values: readonly number[]): Distribution => ({
  dist: 'trace',
  values: values.map((v) => milliseconds(v)),
})
const ms = milliseconds
const at = walIndex

/** When each index becomes applicable, by following `next`. */
function schedule(gate: ApplyGate, from: Micros): Map<number, Micros> {
  const found = new Map<number, Micros>()
  let now = from
  let seen = gate.due(now)
  for (let next = gate.next(); next !== null; next = gate.next()) {
    now = micros(Math.max(now, next))
    const due = gate.due(now)
    for (let index = seen + 1; index <= due; index++) found.set(index, now)
    seen = due
  }
  return found
}

describe('a constant lag', () => {
  test('makes every commit due at its own time plus the lag, to the microsecond', () => {
    const learns = fc.array(fc.record({ gap: fc.nat(5000), entries: fc.integer({ min: 1, max: 4 }) }), {
      maxLength: 40,
    })
    fc.assert(
      fc.property(learns, fc.nat(20_000), (list, lag) => {
        const gate = createApplyGate(constant(micros(lag)), 1)
        const wanted = new Map<number, number>()
        let time = 0
        let index = 0
        for (const { gap, entries } of list) {
          time += gap
          for (let i = 1; i <= entries; i++) wanted.set(index + i, time + lag)
          index += entries
          gate.learn(at(index), micros(time), micros(time))
        }
        expect(gate.due(micros(lag - 1))).toBe(0)
        // From before the first commit, which may be due at 0.
        expect(schedule(gate, micros(-1))).toEqual(wanted)
      }),
    )
  })
  test('counts from the commit, not from when it became known', () => {
    const gate = createApplyGate(constant(ms(10)), 1)
    gate.learn(at(1), ms(0), ms(3))
    expect(gate.next()).toBe(ms(10))
    expect(gate.due(ms(39))).toBe(1)
    gate.learn(at(2), ms(1), ms(40))
    expect(gate.next()).toBe(ms(11))
    expect(gate.due(ms(40))).toBe(2)
    expect(gate.next()).toBeNull()
  })
  test('of 0 makes a commit due immediately', () => {
    const gate = createApplyGate(constant(ms(0)), 1)
    gate.learn(at(5), ms(7), ms(7))
    expect(gate.due(ms(7))).toBe(5)
  })
})

describe('a lag that changes', () => {
  test('counts from the commit, and falls by at most 1 s per second', () => {
    const gate = createApplyGate(sampled(trace(50, 1, 60), ms(20)), 1)
    for (const [at_, time] of [0, 19, 20, 40, 100].entries()) gate.learn(at(at_ + 1), ms(time), ms(time))
    // 60 ms from the end of the trace lasts until 10 ms, when it has fallen to 50 ms.
    expect([...schedule(gate, ms(0))]).toEqual([
      [1, ms(60)],
      [2, ms(69)],
      [3, ms(70)],
      [4, ms(100)],
      [5, ms(160)],
    ])
  })
  test('is the same for all entries of a commit', () => {
    const gate = createApplyGate(sampled(trace(1, 30)), 1)
    gate.learn(at(5), ms(30), ms(30))
    gate.learn(at(6), ms(30), ms(30))
    const found = schedule(gate, ms(30))
    expect([found.size, new Set(found.values()).size]).toEqual([6, 1])
  })
})

describe('what is known already', () => {
  test('is ignored', () => {
    const gate = createApplyGate(constant(ms(6)), 1)
    gate.learn(at(3), ms(0), ms(0))
    gate.learn(at(3), ms(5), ms(5))
    gate.learn(at(2), ms(6), ms(6))
    expect([gate.due(ms(6)), gate.next()]).toEqual([3, null])
  })
  test('may have been applied before the gate was created', () => {
    const gate = createApplyGate(constant(ms(4)), 1, at(1000))
    expect(gate.due(ms(0))).toBe(1000)
    gate.learn(at(1002), ms(0), ms(0))
    expect([gate.due(ms(3)), gate.due(ms(4))]).toEqual([1000, 1002])
  })
})

describe('hold', () => {
  test('freezes what may be applied while commits are learned and their lag runs, until release', () => {
    const gate = createApplyGate(constant(ms(10)), 1)
    gate.learn(at(1), ms(0), ms(0))
    expect(gate.due(ms(10))).toBe(1)
    gate.hold()
    gate.learn(at(2), ms(11), ms(11))
    gate.learn(at(3), ms(500), ms(500))
    expect([gate.due(ms(505)), gate.next()]).toEqual([1, null])
    gate.release()
    expect([gate.due(ms(505)), gate.next()]).toEqual([2, ms(510)])
  })
  test('can begin in the middle of a commit, and go on entry by entry', () => {
    const gate = createApplyGate(constant(ms(10)), 1)
    gate.hold(2)
    gate.learn(at(4), ms(0), ms(0))
    expect([gate.due(ms(9)), gate.next()]).toEqual([0, ms(10)])
    expect([gate.due(ms(10)), gate.next()]).toEqual([2, null])
    gate.hold(1)
    expect(gate.due(ms(11))).toBe(3)
    gate.release()
    expect(gate.due(ms(11))).toBe(4)
  })
  test('twice has the same effect as once', () => {
    const gate = createApplyGate(constant(ms(0)), 1)
    gate.hold()
    gate.hold()
    gate.learn(at(1), ms(0), ms(0))
    expect(gate.due(ms(9))).toBe(0)
    gate.release()
    expect(gate.due(ms(9))).toBe(1)
  })
})

test('delay adds to the lag of waiting and of later commits, and ends immediately', () => {
  const gate = createApplyGate(constant(ms(10)), 1)
  gate.learn(at(1), ms(0), ms(0))
  gate.delay(ms(100))
  gate.learn(at(2), ms(5), ms(5))
  expect([gate.due(ms(109)), gate.next(), gate.due(ms(110)), gate.next()]).toEqual([0, ms(110), 1, ms(115)])
  gate.delay(ms(0))
  expect(gate.due(ms(111))).toBe(2)
})

describe('setLag', () => {
  test('with 0 makes everything due', () => {
    const gate = createApplyGate(constant(seconds(60)), 1)
    gate.learn(at(1), ms(0), ms(0))
    gate.learn(at(2), ms(5), ms(5))
    gate.setLag(constant(ms(0)), ms(9))
    expect([gate.due(ms(9)), gate.next()]).toEqual([2, null])
  })
  test('applies to commits that wait, from their commit time', () => {
    const gate = createApplyGate(constant(ms(10)), 1)
    gate.learn(at(1), ms(0), ms(0))
    gate.learn(at(2), ms(5), ms(5))
    expect(gate.due(ms(12))).toBe(1)
    gate.setLag(constant(ms(100)), ms(12))
    gate.learn(at(3), ms(20), ms(20))
    expect([...schedule(gate, ms(20))]).toEqual([
      [2, ms(105)],
      [3, ms(120)],
    ])
  })
  test('does not end a hold', () => {
    const gate = createApplyGate(constant(ms(10)), 1)
    gate.hold()
    gate.learn(at(1), ms(0), ms(0))
    gate.setLag(constant(ms(0)), ms(1))
    expect(gate.due(ms(99))).toBe(0)
    gate.release()
    expect(gate.due(ms(99))).toBe(1)
  })
  test('changes nothing if the model is invalid', () => {
    const gate = createApplyGate(constant(ms(10)), 1)
    gate.learn(at(1), ms(0), ms(0))
    expect(() => gate.setLag(sampled({ dist: 'trace', values: [] }), ms(1))).toThrow(/values must not be empty/)
    expect(gate.next()).toBe(ms(10))
  })
})

test('spikes add to the lag of commits during them, and it falls by 1 s per second afterwards', () => {
  const stalled: LagModel = {
    kind: 'sampled',
    distribution: { dist: 'constant', value: ms(10) },
    changesEvery: seconds(1),
    spikes: { every: seconds(15), add: seconds(2), for: seconds(1), jitter: 0 },
  }
  const gate = createApplyGate(stalled, 1)
  const commits = [14_999, 15_000, 15_999, 16_000, 17_990, 18_000].map((time) => ms(time))
  for (const [i, commit] of commits.entries()) gate.learn(at(i + 1), commit, commit)
  const due = [15_009, 17_010, 18_009, 18_010, 18_010, 18_010].map((time) => ms(time))
  expect([...schedule(gate, ms(0)).values()]).toEqual(due)
})

describe('the lag raft', () => {
  /** The lags of commits at these times, each a millisecond after its append. */
  const lagsOf = (appends: readonly Micros[]): readonly number[] => {
    const gate = createApplyGate({ kind: 'raft' }, 4)
    const lags: number[] = []
    for (const [i, append] of appends.entries()) {
      gate.appended(append)
      expect(gate.due(append)).toBe(i)
      const commit = micros(append + ms(1))
      gate.learn(at(i + 1), commit, commit)
      lags.push(Math.min(gate.next() ?? Infinity, appends[i + 1] ?? Infinity) - commit)
    }
    return lags.toSorted((a, b) => a - b)
  }
  const every = (gap: number): readonly Micros[] => Array.from({ length: 2000 }, (_, i) => micros(i * gap))

  test('is 50 to 100 ms after the last append when the cluster is idle', () => {
    const lags = lagsOf(every(1_234_567))
    expect(lags[0]).toBeGreaterThanOrEqual(ms(49))
    expect(lags.at(-1)).toBeLessThan(ms(99))
    // On a real cluster: 77 and 98 ms.
    expect(Math.abs((lags[1000] ?? 0) / ms(77) - 1)).toBeLessThan(0.15)
    expect(Math.abs((lags[1800] ?? 0) / ms(98) - 1)).toBeLessThan(0.15)
  })
  test('ends with the next append', () => {
    expect(new Set(lagsOf(every(ms(7)).slice(0, 100)).slice(0, -1))).toEqual(new Set([ms(6)]))
  })
  test('ends with a later timeout if the follower persists an entry late', () => {
    const gate = createApplyGate({ kind: 'raft' }, 4)
    gate.appended(ms(0))
    gate.learn(at(1), ms(3_600_000), ms(3_600_000))
    expect(gate.next()).toBeGreaterThanOrEqual(ms(3_600_000))
    expect(gate.next()).toBeLessThanOrEqual(ms(3_600_100))
  })
  test('is the only lag that an append shortens', () => {
    const gate = createApplyGate(constant(ms(10)), 1)
    gate.learn(at(1), ms(0), ms(0))
    gate.appended(ms(1))
    expect([gate.due(ms(1)), gate.next()]).toEqual([0, ms(10)])
  })
})

const time = (max: number): fc.Arbitrary<Micros> => fc.nat(max).map(micros)
const anyModel: fc.Arbitrary<LagModel> = fc.oneof(
  fc.constant<LagModel>({ kind: 'raft' }),
  fc
    .tuple(
      fc.oneof(
        fc.record({ dist: fc.constant('constant' as const), value: time(60_000) }),
        fc.record({ dist: fc.constant('exponential' as const), mean: time(60_000), min: time(5000) }),
        fc.record({ dist: fc.constant('lognormal' as const), median: time(40_000), sigma: fc.constantFrom(0.5, 2) }),
        fc.record({
          dist: fc.constant('trace' as const),
          values: fc.array(time(90_000), { minLength: 1, maxLength: 4 }),
        }),
      ),
      fc.integer({ min: 1, max: 100_000 }).map(micros),
    )
    .map(([from, changesEvery]) => sampled(from, changesEvery)),
)
type Happening =
  | { readonly do: 'learn'; readonly entries: number; readonly age: number }
  | { readonly do: 'wait'; readonly for: number }
  | { readonly do: 'append' | 'release' }
  | { readonly do: 'hold'; readonly after: number }
  | { readonly do: 'lag'; readonly model: LagModel }
const anyHappening: fc.Arbitrary<Happening> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ do: fc.constant('learn' as const), entries: fc.nat(4), age: fc.nat(30_000) }) },
  { weight: 6, arbitrary: fc.record({ do: fc.constant('wait' as const), for: fc.nat(40_000) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constantFrom('append' as const, 'release' as const) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('hold' as const), after: fc.nat(3) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('lag' as const), model: anyModel }) },
)

function happenToBoth(
  happening: Happening,
  gate: ApplyGate,
  reference: ReferenceGate,
  { now, committed }: { readonly now: Micros; readonly committed: Micros },
): void {
  switch (happening.do) {
    case 'learn': {
      const through = reference.known + happening.entries
      gate.learn(at(through), committed, now)
      reference.learn(through, committed, now)
      return
    }
    case 'wait':
      return
    case 'append':
      gate.appended(now)
      reference.appended(now)
      return
    case 'hold':
      gate.hold(happening.after)
      reference.hold(happening.after)
      return
    case 'release':
      gate.release()
      reference.release()
      return
    case 'lag':
      gate.setLag(happening.model, now)
      reference.setLag(happening.model, now)
      return
  }
}

describe('any sequence of calls', () => {
  test('gives the same result as the reference gate, and never decreases or is early', () => {
    const happenings = fc.array(anyHappening, { maxLength: 60 })
    fc.assert(
      fc.property(anyModel, fc.integer(), happenings, (model, seed, list) => {
        const gate = createApplyGate(model, seed)
        const reference = new ReferenceGate(model, seed)
        let now = micros(50_000)
        let committed = 0
        let before = 0
        for (const happening of list) {
          if (happening.do === 'wait') now = micros(now + happening.for)
          if (happening.do === 'learn') committed = Math.max(committed, now - happening.age)
          happenToBoth(happening, gate, reference, { now, committed: micros(committed) })

          const due = gate.due(now)
          expect(due).toBe(reference.due(now))
          expect(gate.next()).toBe(reference.next())
          expect(due).toBeGreaterThanOrEqual(before)
          expect(due).toBeLessThanOrEqual(reference.known)
          before = due
        }
        gate.release()
        schedule(gate, now)
        expect(gate.due(seconds(1e9))).toBe(reference.known)
        expect(gate.next()).toBeNull()
      }),
    )
  })
})

describe('more than MAX_PENDING_COMMITS commits', () => {
  const commits = 4 * MAX_PENDING_COMMITS
  test('are applied no earlier than their lag, and at most two slices of the waiting time later', () => {
    const lag = seconds(1000)
    const gate = createApplyGate(constant(lag), 1)
    const gap = 499
    for (let i = 1; i <= commits; i++) gate.learn(at(i), micros(i * gap), micros(i * gap))
    const found = schedule(gate, micros(commits * gap))
    expect(found.size).toBe(commits)
    expect(new Set(found.values()).size).toBeGreaterThan(MERGE_RESOLUTION / 2)
    const slice = (commits * gap) / MERGE_RESOLUTION
    const delays = Array.from(found, ([index, due]) => due - (index * gap + lag))
    expect(delays.find((delay) => !(delay >= 0 && delay <= 2 * slice))).toBeUndefined()
  })
  test('keep their commit times behind a long lag, for a shorter one that follows', () => {
    const values = Array.from({ length: commits }, (_, i) => (i === 0 ? seconds(1000) : micros(0)))
    const gate = createApplyGate(sampled({ dist: 'trace', values }, ms(1)), 1)
    for (let i = 1; i <= commits; i++) gate.learn(at(i), ms(i), ms(i))
    expect(gate.due(ms(commits))).toBe(0)
    gate.setLag(constant(ms(commits / 2)), ms(commits))
    const half = gate.due(ms(commits))
    expect(half).toBeLessThanOrEqual(commits / 2)
    expect(half).toBeGreaterThanOrEqual(commits / 2 - (2 * commits) / MERGE_RESOLUTION)
  })
})
