import { expect, test } from 'vitest'
import { formatJobTime, formatTime } from '../dist/frame/format.js'

test('a time below a second is shown in milliseconds', () => {
  expect([0.2, 55.2, 140, 999, 999.4, 2500].map(formatTime)).toEqual([
    '1 ms',
    '55 ms',
    '140 ms',
    '999 ms',
    '1.0 s',
    '2.5 s',
  ])
})

test("a job time has the terminal's two digits", () => {
  expect([2.34, 55.2, 146, 2040, 11_900].map(formatJobTime)).toEqual(['2.3 ms', '55 ms', '150 ms', '2.0 s', '12 s'])
})
