/** The runs of `compare` and `sweep` are lean, which must change none of their figures. */

import { applyMitigation, MITIGATIONS, totalsOf } from '@fourtwelve/comparison'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { expect, test } from 'vitest'
import { acrossClusters, load, READ, WRITE } from './run-comparison.ts'

const SHORT = { duration: '2s', lag: '300ms' }

const WORKLOADS = {
  vault: [
    load('job', SHORT),
    load('jwt', SHORT),
    load('hand-over', SHORT),
    load('job', { ...SHORT, client: 'hvac,go' }),
    load(acrossClusters(WRITE, READ), { duration: SHORT.duration }),
  ],
  openbao: [
    load('write-and-read', { ...SHORT, dialect: 'openbao' }),
    load('hand-over', { ...SHORT, dialect: 'openbao' }),
  ],
}

const CASES = Object.entries(MITIGATIONS).flatMap(([dialect, all]) => all.map((one) => [dialect, one.name, one]))

test.each(CASES)('%s, %s: a lean run has the same totals and fingerprint', (dialect, _, mitigation) => {
  const workload = WORKLOADS[dialect].reduce((found, one) => found ?? applyMitigation(mitigation, one), null)
  expect(workload, 'add a workload to which this mitigation applies').not.toBeNull()
  const [full, lean] = [false, true].map((isLean) => {
    const kinds = new Set()
    const run = runWorkload(workload, { isLean, observe: ({ kind }) => kinds.add(kind) })
    expect([kinds.has('call'), kinds.has('reply')]).toEqual([!isLean, !isLean])
    return totalsOf(run, workload)
  })
  expect(full.jobs).toBeGreaterThan(0)
  expect(lean).toEqual(full)
})
