/** Workloads share the initial state of their clusters, which must change no run. */

import { runWorkload } from '@fourtwelve/scenario/simulated'
import { expect, test } from 'vitest'
import { acrossClusters, load, READ, WRITE } from './run-comparison.ts'

const SHORT = { duration: '1s', lag: '300ms' }

function record(workload, bootstrapCache) {
  const history = []
  const { fingerprint } = runWorkload(workload, { bootstrapCache, observe: (one) => history.push(one) })
  return { fingerprint, history }
}

test('a run has the same history and fingerprint without a cache, when it fills one, and when it reads one', () => {
  const job = load('job', SHORT)
  const workloads = [
    job,
    { ...job, seed: 2 },
    { ...job, server: { ...job.server, epoch: 1 } },
    { ...job, given: { ...job.given, secrets: [] } },
    load('job', { ...SHORT, standbys: '3' }),
    load(acrossClusters(WRITE, READ), { duration: SHORT.duration }),
  ]
  const cache = new Map()
  const uncached = workloads.map((workload) => record(workload, undefined))
  for (const _ of ['fills', 'reads']) {
    expect(workloads.map((workload) => record(workload, cache))).toEqual(uncached)
    expect(cache.size).toBe(workloads.length)
  }
})
