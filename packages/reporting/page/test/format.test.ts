import { expect, test } from 'vitest'
import { formatTime } from '../dist/frame/format.js'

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
