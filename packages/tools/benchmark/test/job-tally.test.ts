import { expect, test } from 'vitest'
import { JobTally } from '../dist/forwarding/job-tally.js'

const QUICK = { totalMs: 2, waitedMs: 0, isDone: true, rejections: 0, isForwarded: false }

/** Returns the figures of 200 jobs, of which `number` differ from a quick job. */
function summarize(number, difference) {
  const tally = new JobTally()
  for (let nth = 0; nth < 200; nth++) tally.add(nth < number ? { ...QUICK, ...difference } : QUICK)
  return tally.summarize()
}

test.each([
  ['one job is late', 1, { totalMs: 423 }, false, false],
  ['a few jobs wait for a retry', 10, { totalMs: 1210, waitedMs: 1200 }, false, false],
  ['all jobs wait for the lag', 200, { totalMs: 105, waitedMs: 100 }, false, false],
  ['all jobs fail', 200, { isDone: false }, false, false],
  ['a stall delays a few reads', 10, { totalMs: 423 }, false, true],
  ['a stall delays a few forwarded reads', 10, { totalMs: 423, waitedMs: 100 }, false, true],
  ['most jobs queue and fail', 120, { totalMs: 65, isDone: false }, true, true],
  ['most reads queue', 120, { totalMs: 65 }, true, true],
  ['the machine stalls for seconds', 1, { totalMs: 3001 }, true, true],
])('marks only what the machine has distorted if %s', (_, number, difference, isOverloaded, isP99Disturbed) => {
  expect(summarize(number, difference)).toMatchObject({ isOverloaded, isP99Disturbed })
})

test('a disturbed p99 stays a number, beside an unchanged median', () => {
  expect(summarize(10, { totalMs: 423 })).toMatchObject({ p50Ms: expect.closeTo(2, 1), p99Ms: expect.closeTo(423, 0) })
})
