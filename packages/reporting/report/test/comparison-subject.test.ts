/** The first lines of `compare` say which jobs it has simulated, and at which lag. */

import { expect, test } from 'vitest'
import { jobs, load } from '../../../checking/comparison/test/run-comparison.ts'
import { describeWholeLag, summarizeJobs } from '../dist/compare/comparison-report.js'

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

test.each([
  ['a.yaml', [120, 120], 'Each row has 120 jobs like those in a.yaml.'],
  ['a.yaml', [130, 120], 'Each row has at least 120 jobs like those in a.yaml.'],
  ['job', [130, 120], 'At least 120 jobs log in'],
])('for %s, rows of %j jobs begin with "%s"', (workload, sizes, text) => {
  const results = sizes.map((size) => ({ totals: { jobs: size } }))
  expect(summarizeJobs({ workload, scenario: load(FILE), runtime: 'simulation', results })).toContain(text)
})
