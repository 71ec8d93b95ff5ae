import { expect, test } from 'vitest'
import { listPaces } from '../dist/forwarding/paces.js'

test('a fast machine starts with 600 jobs at 300 a second, and can step down to 20', () => {
  const paces = listPaces({}, 1e6)
  expect(paces.map(({ rate }) => rate)).toEqual([300, 200, 150, 100, 75, 50, 30, 20])
  expect(paces.map(({ jobs }) => jobs)).toEqual([600, 240, 180, 120, 100, 100, 100, 100])
})

test.each([
  [390, 100],
  [1, 20],
])('a machine that is full at %d jobs a second starts at %d', (full, rate) => {
  expect(listPaces({}, full)[0].rate).toBe(rate)
})

test('a stated rate and a stated number of jobs are never changed', () => {
  expect(listPaces({ rate: 300 }, 1)).toEqual([{ rate: 300, jobs: 600 }])
  expect(listPaces({ rate: 5, jobs: 7 }, 1e6)).toEqual([{ rate: 5, jobs: 7 }])
  expect(new Set(listPaces({ jobs: 7 }, 1e6).map(({ jobs }) => jobs))).toEqual(new Set([7]))
})
