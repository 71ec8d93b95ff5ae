import {
  addTotals,
  isUncertain,
  jobTime,
  NO_JOBS,
  parseMitigation,
  rank,
  shareInterval,
  type JobTotals,
  type MitigationResult,
} from '@fourtwelve/comparison'
import { micros, seconds } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

interface Outcome {
  readonly failed?: number
  readonly old?: number
  /** Of all jobs that do not fail. */
  readonly time?: number
  readonly active?: number
  readonly jobs?: number
}

function result(name: string, { failed = 0, old = 0, time = 1, active = 60, jobs = 100 }: Outcome): MitigationResult {
  const mitigation = parseMitigation(name)
  if ('error' in mitigation) throw new Error(mitigation.error)
  const totals: JobTotals = {
    ...NO_JOBS,
    jobs,
    failed,
    oldValue: old,
    times: Array.from({ length: jobs - failed }, () => seconds(time)),
    operations: 100,
    onActive: active,
  }
  return { mitigation, totals }
}
const names = (results: readonly MitigationResult[]): readonly string[] =>
  results.map(({ mitigation }) => mitigation.name)

describe('rank', () => {
  it('compares failed jobs, then old values, then time, then load', () => {
    const ranked = rank([
      result('none', { failed: 30 }),
      result('batch', { old: 10, time: 1 }),
      result('sticky', { time: 3, active: 67 }),
      result('go', { time: 3, active: 60 }),
      result('fast-retry', { time: 2, active: 90 }),
      result('sleep', { old: 9, time: 9 }),
    ])
    expect(names(ranked)).toEqual(['fast-retry', 'go', 'sticky', 'sleep', 'batch', 'none'])
  })

  it('is uncertain while the difference of two neighbors may be chance', () => {
    const pair = (jobs: number): readonly MitigationResult[] => [
      result('go', { failed: jobs * 0.2, jobs }),
      result('none', { failed: jobs * 0.25, jobs }),
    ]
    expect(isUncertain(pair(100))).toBe(true)
    expect(isUncertain(pair(10_000))).toBe(false)
    expect(isUncertain([result('go', {}), result('none', {})])).toBe(false)
  })
})

describe('results', () => {
  it('count a job that fails as one that is never done', () => {
    expect(jobTime(result('go', { failed: 5, time: 2 }).totals, 95)).toBe(seconds(2))
    expect(jobTime(result('go', { failed: 6, time: 2 }).totals, 95)).toBeNull()
    expect(jobTime(NO_JOBS, 95)).toBeNull()
  })

  it('add up in any order', () => {
    const totals = fc
      .array(fc.integer({ min: 0, max: 1000 }).map(micros), { maxLength: 20 })
      .map((times): JobTotals => ({
        ...NO_JOBS,
        jobs: times.length + 1,
        failed: 1,
        times: times.toSorted((a, b) => a - b),
        rejections: { '403 permission denied': times.length },
      }))
    fc.assert(
      fc.property(totals, totals, totals, (a, b, c) => {
        expect(addTotals(addTotals(a, b), c)).toEqual(addTotals(a, addTotals(c, b)))
      }),
    )
  })

  it('have the 95 % interval of Wilson', () => {
    // Newcombe (1998), table I: 81 of 263 and 15 of 148.
    const rounded = ({ low, high }: ReturnType<typeof shareInterval>): readonly string[] => [
      low.toFixed(4),
      high.toFixed(4),
    ]
    expect(rounded(shareInterval(81, 263))).toEqual(['0.2553', '0.3662'])
    expect(rounded(shareInterval(15, 148))).toEqual(['0.0624', '0.1605'])
    expect(shareInterval(0, 20)).toMatchObject({ low: 0 })
    expect(shareInterval(0, 0)).toEqual({ low: 0, high: 1 })
  })
})
