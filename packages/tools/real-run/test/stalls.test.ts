import { expect, test } from 'vitest'
import { summarizeStalls } from '../dist/remote/stalls.js'

const repeat = (times: number, ms: number): number[] => Array.from({ length: times }, () => ms)

test.each([
  [[...repeat(99, 10), 15], { usualMs: 0, share: 0 }],
  [[...repeat(90, 20), ...repeat(10, 60)], { usualMs: 10, share: 0.25 }],
])('long stalls count by their time (%#)', (gaps, expected) => {
  expect(summarizeStalls(gaps)).toEqual(expected)
})
