/** The first lines of `compare` say which lag it has simulated. */

import { expect, test } from 'vitest'
import { jobs, load } from '../../../checking/comparison/test/run-comparison.ts'
import { describeWholeLag } from '../dist/compare/comparison-report.js'

const FILE = { ...jobs([]), topology: { standbys: 2 } }
const BOTH = { n1: '2s', n2: '50ms' }

test.each([
  [{ lag: BOTH }, '2s on standby n1 and 50ms on standby n2'],
  [{ lag: { n1: '2s' } }, '0s (2s on standby n1)'],
  [{ lag: { default: '50ms', ...BOTH } }, '50ms (2s on standby n1)'],
  [
    { lag: BOTH, faults: [{ at: '1s', do: 'step-down', target: 'active' }] },
    '0s (2s on standby n1, 50ms on standby n2), with the 1 fault of the file',
  ],
])('the lag of %j is %s', (keys, text) => {
  expect(describeWholeLag(load({ ...FILE, ...keys }))).toBe(text)
})
