import {
  formatAxis,
  breakPoints,
  combinations,
  isSampleTooSmall,
  nextValues,
  parseAxis,
  planCurveSearch,
  planVerdictSearch,
  type CurvePoint,
  type Range,
} from '@fourtwelve/comparison'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

const range = (from: number, to: number, precision = 1): Range => ({ from, to, precision })

const nextOnCurve = (axis: Range, points: readonly CurvePoint[], skipsFlatParts = false): readonly number[] =>
  nextValues(
    planCurveSearch(axis, skipsFlatParts),
    points.map((point) => ({ ...point, cell: String(Math.ceil(8 * point.failedShare)) })),
  )

/** Runs a curve to its end. */
function run(axis: Range, failedAt: (x: number) => number, skipsFlatParts = false): readonly CurvePoint[] {
  let points: readonly CurvePoint[] = []
  const next = () => nextOnCurve(axis, points, skipsFlatParts)
  for (let values = next(); values.length > 0; values = next())
    points = [...points, ...values.map((x) => ({ x, failedShare: failedAt(x), oldValueShare: 0 }))]
  return points
}

describe('the search along a curve', () => {
  it('starts with both ends and round values between them', () => {
    expect(nextOnCurve(range(500, 6000), [])).toEqual([
      500, 1000, 1500, 2000, 2500, 3000, 3500, 4000, 4500, 5000, 5500, 6000,
    ])
    expect(nextOnCurve(range(10, 5000), [])).toEqual([
      10,
      ...Array.from({ length: 9 }, (_, at) => 500 * (at + 1)),
      5000,
    ])
    expect(nextOnCurve(range(0.1, 1, 0.01), [])).toEqual([0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 1])
  })

  it('adds values where a curve bends, and none where it is flat', () => {
    const step = run(range(0, 6000), (x) => (x > 3210 ? 1 : 0))
    const around = step.map(({ x }) => x).filter((x) => x > 3000 && x < 3500)
    expect(around.length).toBeGreaterThan(3)
    expect(breakPoints(step)[0]?.x).toBeGreaterThan(3210 - 30)
    expect(run(range(0, 6000), () => 0.3)).toHaveLength(13)
  })

  it.each([
    ['halves a step at which jobs start to fail', { failedShare: 0.01 }, [5050]],
    ['halves a step with far more stale reads', { oldValueShare: 0.8 }, [5050]],
    ['leaves a step with a few more stale reads', { oldValueShare: 0.4 }, []],
    ['halves a step above 1/200 of the range', { x: 5006, failedShare: 1 }, [5003]],
    ['leaves a smaller step', { x: 5004, failedShare: 1 }, []],
  ])('%s', (_, change, values) => {
    const first = { x: 5000, failedShare: 0, oldValueShare: 0.3 }
    expect(nextOnCurve(range(5000, 6000), [first, { ...first, x: 5100, ...change }])).toEqual(values)
  })

  it('halves a step at which jobs start to read stale values', () => {
    const clean = { x: 0, failedShare: 0, oldValueShare: 0 }
    expect(nextOnCurve(range(0, 1000), [clean, { ...clean, x: 100, oldValueShare: 0.01 }])).toEqual([50])
  })

  it('finds the same start of failures with fewer points if it skips the flat parts', () => {
    fc.assert(
      fc.property(fc.nat(300), fc.integer({ min: 2000, max: 60_000 }), fc.nat(60_000), (from, to, limit) => {
        const [whole, brief] = [false, true].map((skips) => run(range(from, to), (x) => (x > limit ? 0.4 : 0), skips))
        expect(breakPoints(brief)).toEqual(breakPoints(whole))
        // The brief search skips ranges where the share of failed jobs is constant, but tries a few other lags instead.
        expect(brief.length).toBeLessThanOrEqual(whole.length + 3)
      }),
      { examples: [[0, 24_001, 15_000]] },
    )
    expect(run(range(10, 5000), (x) => (x > 10 ? 0.4 : 0), true).map(({ x }) => x)).toEqual([10, 5000, 26])
    expect(run(range(10, 5000), () => 0, true).map(({ x }) => x)).toEqual([10, 5000, 1000, 26])
  })

  it('finds harm that ends before the highest lag, even if it skips the flat parts', () => {
    const points = run(range(0, 60_000), (x) => (x > 20 && x < 8000 ? 0.4 : 0), true)
    expect(breakPoints(points)).toMatchObject([{ kind: 'stops-being-enough', x: 0 }])
  })

  it('ends, stays in its range, and never repeats a value', () => {
    const bound = fc.integer({ min: 0, max: 100_000 })
    fc.assert(
      fc.property(
        bound,
        bound,
        fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: 1 }),
        (a, b, shares) => {
          fc.pre(a !== b)
          const axis = range(Math.min(a, b), Math.max(a, b))
          const values = run(axis, (x) => shares[x % shares.length] ?? 0).map(({ x }) => x)
          expect(new Set(values).size).toBe(values.length)
          expect(values.length).toBeLessThanOrEqual(40)
          for (const x of values) expect(x >= axis.from && x <= axis.to).toBe(true)
        },
      ),
    )
  })
})

it('a point gets another run until it has 400 jobs or four runs', () => {
  expect([isSampleTooSmall(3, 399), isSampleTooSmall(3, 400), isSampleTooSmall(4, 399)]).toEqual([true, false, false])
})

describe('breakPoints', () => {
  const points = (...shares: readonly number[]): readonly CurvePoint[] =>
    shares.map((failedShare, at) => ({ x: at * 1000, failedShare, oldValueShare: 0 }))

  it('finds the last value without a failed job, and where half of them fail', () => {
    expect(breakPoints(points(0, 0, 0, 0.25, 0.75, 1))).toEqual([
      { kind: 'stops-being-enough', x: 2000, between: [2000, 3000] },
      { kind: 'half-of-jobs-fail', x: 3500, between: [3000, 4000] },
    ])
  })

  it('does not guess where half of them fail between two values that are far apart', () => {
    expect(breakPoints(points(0, 0.99, 1))).toEqual([{ kind: 'stops-being-enough', x: 0, between: [0, 1000] }])
    const near = [0, 1000, 1010, 3000].map((x) => ({ x, failedShare: x > 1000 ? 1 : 0, oldValueShare: 0 }))
    expect(breakPoints(near)).toContainEqual({ kind: 'half-of-jobs-fail', x: 1005, between: [1000, 1010] })
  })

  it('finds the lowest value at which a job reads an old value', () => {
    const old = [0, 0.1, 0].map((oldValueShare, at) => ({ x: at * 1000, failedShare: 0, oldValueShare }))
    expect(breakPoints(old)).toEqual([{ kind: 'old-values', x: 1000, between: [0, 1000] }])
  })

  it('finds where only a repeat does harm, unless a sample has shown harm before', () => {
    const [clean, harmed] = [points(0, 0, 0.1), points(0.1, 0, 0.1)].map((all) =>
      breakPoints(all.map((point, at) => ({ ...point, hasHarmInRepeat: at === 1 }))),
    )
    expect(clean[0]).toEqual({ kind: 'harm-in-repeat', x: 1000, between: [0, 1000] })
    expect(harmed).toEqual([{ kind: 'never-enough', x: 0 }])
  })

  it('tells a mitigation that never helps from one that always does', () => {
    expect(breakPoints(points(0.1, 0.2))).toEqual([{ kind: 'never-enough', x: 0 }])
    expect(breakPoints(points(0.9, 1))).toEqual([{ kind: 'never-enough', x: 0 }])
    expect(breakPoints(points(0, 0))).toEqual([])
  })
})

describe('the search for the values that work', () => {
  function search(to: number, isExact: boolean, listObstacles: (x: number) => string[], name = 'a'): number[] {
    const tried: { x: number; obstacles: string[] }[] = []
    const next = () =>
      nextValues(planVerdictSearch({ name, kind: isExact ? 'integer' : 'duration' }, range(0, to)), tried)
    for (let values = next(); values.length > 0; values = next())
      tried.push(...values.map((x) => ({ x, obstacles: listObstacles(x) })))
    return tried.flatMap(({ x, obstacles }) => (obstacles.length === 0 ? [x] : []))
  }
  const between = (from: number, to: number) => (x: number) => (x < from ? ['harm'] : x > to ? ['threshold'] : [])

  it('finds both ends of any window of integers', () => {
    fc.assert(
      fc.property(fc.nat(90_000), fc.nat(3), (from, width) => {
        const working = search(100_000, true, between(from, from + width))
        expect([Math.min(...working), Math.max(...working)]).toEqual([from, from + width])
      }),
    )
  })

  it('rounds a duration toward the safe side, by at most 1% or 1 ms', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 400_000_000 }), (micros) => {
        const [from, to] = [micros / 1000, (micros / 1000) * 1.03 + 2]
        const working = search(500_000, false, between(from, to))
        expect(Math.min(...working) - from).toBeLessThanOrEqual(Math.max(1, from / 100))
        expect(to - Math.max(...working)).toBeLessThanOrEqual(Math.max(1, to / 100))
      }),
    )
  })

  it('finds any window of retries, and tries few values that work if all higher ones do', () => {
    fc.assert(
      fc.property(fc.nat(90), fc.nat(10), (from, width) => {
        const working = search(100, true, between(from, from + width), 'clients.a.retry.max')
        expect([Math.min(...working), Math.max(...working)]).toEqual([from, from + width])
      }),
    )
    expect(search(50, true, between(4, 50), 'clients.a.retry.max')).toEqual([50, 4])
  })

  it('finds harm at short lags between two lags that work', () => {
    const working = search(60_000, false, (x) => (x >= 50 && x < 800 ? ['harm'] : []), 'lag')
    expect(working).toEqual(expect.arrayContaining([49, 800]))
  })

  it('ends without a value if the threshold is missed before the harm ends', () => {
    expect(search(2000, false, between(500, 300))).toEqual([])
  })
})

describe('parseAxis', () => {
  it.each([
    ['lag=10ms..5s', { name: 'lag', values: range(10, 5000) }],
    ['lag=1s,500ms', { name: 'lag', values: [1000, 500] }],
    ['standbys=1,3,5', { name: 'standbys', values: [1, 3, 5] }],
    ['standbys=1..3', { name: 'standbys', values: [1, 2, 3] }],
    ['rate=30/min,8/s', { name: 'rate', values: [0.5, 8] }],
  ])('reads %s', (text, axis) => expect(parseAxis(text)).toMatchObject(axis))

  it.each([
    ['a.max=0..50', { kind: 'integer', values: { from: 0, to: 50, precision: 1 } }],
    ['a.pause=0..2s', { kind: 'duration', values: { from: 0, to: 2000 } }],
    ['a.skew=-5s..5s', { kind: 'duration', values: { from: -5000, to: 5000 } }],
    ['a.jitter=0.0..1.0', { kind: 'decimal', values: { from: 0, to: 1 } }],
    ['a.rate=30/min..8/s', { kind: 'rate', values: { from: 0.5, to: 8 } }],
    ['active_busy=10%..90%', { kind: 'percent', values: { from: 10, to: 90 } }],
    ['a.max=5, 1,5', { kind: 'integer', values: [5, 1] }],
    ['server.version=1.9,1.10', { kind: 'text', texts: ['1.9', '1.10'] }],
    ['a.retry={max: 1, min: 1s},{max: 2}', { kind: 'text', texts: ['{max: 1, min: 1s}', '{max: 2}'] }],
    [`a.note="b,c",it's,'d,e',f=g`, { texts: ['"b,c"', "it's", "'d,e'", 'f=g'] }],
    ['a.file=../lags.csv', { texts: ['../lags.csv'] }],
    ['lag=130ms,50ms..440ms,raft', { texts: ['130ms', '50ms..440ms', 'raft'] }],
  ])('reads the path in %s, and writes it back', (text, expected) => {
    const axis = parseAxis(text)
    expect(axis).toMatchObject(expected)
    expect(parseAxis(formatAxis(axis))).toEqual(axis)
  })

  it.each([
    'lag',
    'lag=',
    'lag=5',
    'lag=5s..1s',
    'lag=1s..2s..3s',
    '=1',
    'a=1..2s',
    'a=1,,2',
    'a=1..b',
    'standbys=many',
    'rate=0/s',
    'lag=-1s',
  ])('rejects %s', (text) => expect(parseAxis(text)).toHaveProperty('error'))

  it('formats values as it reads them', () => {
    expect(formatAxis(parseAxis('lag=1500ms'))).toBe('lag=1.5s')
    expect(formatAxis(parseAxis('rate=30/min'))).toBe('rate=0.5/s')
  })

  it('combines the other axes', () => {
    expect(combinations([])).toEqual([{}])
    expect(
      combinations([
        { name: 'standbys', values: [1, 2] },
        { name: 'rate', values: [8] },
      ]),
    ).toEqual([
      { standbys: 1, rate: 8 },
      { standbys: 2, rate: 8 },
    ])
  })
})
