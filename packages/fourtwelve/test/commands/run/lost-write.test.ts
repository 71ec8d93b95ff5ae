/** The example of a stale job says if its write was lost. */

import { expect, test } from 'vitest'
import { command } from '../../memory-io.ts'

const writeJobs = (last: string): string => `
lag: 1s
duration: 1s
clients:
  - name: job
    arrival: once
    flow:
      - { node: n0, put: secret/data/new, body: { data: { v: 1 } } }
      - { node: n1, ${last} }
expect: { thresholds: { wrong_jobs: [count==0] } }
`

test.each([
  ['delete: secret/data/new', true],
  ['get: secret/data/new, expect: { status: [200, 404] }', false],
])('after { %s }, run says that nothing has changed: %s', async (last, isLost) => {
  const { code, out } = await command(['run', 'job.yaml'], { files: { 'job.yaml': writeJobs(last) } })
  expect([code, out.includes('stale: n1 did not have the write yet')]).toEqual([3, true])
  expect(out.includes('and changed nothing')).toBe(isLost)
})
