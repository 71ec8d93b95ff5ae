/** Tests the lag limit of a job that waits for a hand-over, while an unrelated job rotates its key. */

import { dryRun, findLagLimit } from '@fourtwelve/comparison'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { expect, test } from 'vitest'
import { jobs, load, LOGIN, run } from './run-comparison.ts'

const TRANSIT = [{ put: 'sys/mounts/transit', body: { type: 'transit' } }, { put: 'transit/keys/k' }]
const ENCRYPT = { post: 'transit/encrypt/k', body: { plaintext: 'aGk=' }, save: { c: 'data.ciphertext' } }
const LATE = { ...ENCRYPT, pause: '700ms' }
const DECRYPT = { post: 'transit/decrypt/k', body: { ciphertext: '${c}' } }
const WAIT = { get: 'secret/data/db', after: 'a' }
const GIVE = { put: 'secret/data/x', body: { data: { a: 'b' } }, hand_over: 'a' }

function describeJobs(flow, { routing = 'random', give = GIVE } = {}) {
  const clients = [
    { name: 'rotator', arrival: { rate: '1/s' }, flow: [{ post: 'transit/keys/k/rotate' }] },
    { name: 'giver', arrival: { rate: '7/s' }, flow: [give] },
    { name: 'app', arrival: { per_hand_over: 1 }, routing, flow },
  ]
  return jobs([], { clients, requests: TRANSIT })
}

function findLimit(file) {
  const workload = load(file)
  return findLagLimit(workload, { jobTime: dryRun(workload).time, run })
}

function countFailedJobs(file) {
  const { measurements } = runWorkload(load({ ...file, lag: '300ms', duration: '20s' }))
  return measurements.value({ name: 'failed_jobs', client: 'app' }, { kind: 'count' })
}

test.each([
  ['before its wait', [LATE, DECRYPT, WAIT]],
  ['right after its wait', [{ ...LATE, after: 'a' }, DECRYPT]],
  ['one request after its wait', [{ ...WAIT, pause: '700ms' }, ENCRYPT, DECRYPT]],
])('a job that encrypts %s survives no lag, unless it stays on one node', async (_, flow) => {
  const [random, sticky] = ['random', 'sticky'].map((routing) => describeJobs(flow, { routing }))
  expect(countFailedJobs(random)).toBeGreaterThan(0)
  expect(await findLimit(random)).toEqual({ limit: 0, weakness: 'shared-data' })
  expect(countFailedJobs(sticky)).toBe(0)
  expect(await findLimit(sticky)).toMatchObject({ limit: 'any' })
})

test('a pause before the decryption covers that much lag', async () => {
  const file = describeJobs([
    { ...LATE, after: 'a' },
    { ...DECRYPT, pause: '500ms' },
  ])
  expect(countFailedJobs(file)).toBe(0)
  expect(await findLimit(file)).toEqual({ limit: 500_000, weakness: 'shared-data' })
})

test('the limit on one node is unknown if the job receives a value, which may be a new token', async () => {
  const findStickyLimit = (give) =>
    findLimit(describeJobs([{ ...ENCRYPT, after: 'a' }, DECRYPT], { routing: 'sticky', give }))
  expect(await findStickyLimit({ ...LOGIN, hand_over: 'a' })).toMatchObject({ isLimitUnknown: true })
  expect(await findStickyLimit(GIVE)).toEqual({ limit: 'any' })
})
