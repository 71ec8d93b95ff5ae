import { findPercentile, rankPercentile } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'

test('a rank has no rounding error', () => {
  expect(rankPercentile(99.9, 1_000)).toBe(999)
  for (const count of [1, 7, 100, 1_000, 1_001, 30_000, 999_999, 1_000_000]) {
    const hundredths = Array.from({ length: 10_000 }, (_, at) => at + 1)
    const wrong = hundredths.filter((each) => rankPercentile(each / 100, count) !== Math.ceil((each * count) / 10_000))
    expect(wrong).toEqual([])
  }
})

test('a percentile is one of the values', () => {
  expect([0, 50, 51, 100].map((percent) => findPercentile([1, 2, 3, 4], percent))).toEqual([1, 2, 3, 4])
  expect(findPercentile([], 50)).toBeUndefined()
})
