/** Tests the lag limit of a job that waits for a hand-over, while another job or an outage interrupts it. */

import { dryRun, findLagLimit } from '@fourtwelve/comparison'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { expect, test } from 'vitest'
import { jobs, load, LOGIN, READ, run } from './run-comparison.ts'

const TRANSIT = [{ put: 'sys/mounts/transit', body: { type: 'transit' } }, { put: 'transit/keys/k' }]
const ENCRYPT = { post: 'transit/encrypt/k', body: { plaintext: 'aGk=' }, save: { c: 'data.ciphertext' } }
const LATE = { ...ENCRYPT, pause: '700ms' }
const DECRYPT = { post: 'transit/decrypt/k', body: { ciphertext: '${c}' } }
const WAIT = { get: 'secret/data/db', after: 'a' }
const GIVE = { put: 'secret/data/x', body: { data: { a: 'b' } }, hand_over: 'a' }
const ROTATE = { post: 'transit/keys/k/rotate' }
const ROTATOR = { name: 'rotator', arrival: { rate: '1/s' }, flow: [ROTATE] }

function describeJobs(
  flow,
  { give = GIVE, giver = { arrival: { rate: '7/s' } }, others = [ROTATOR], faults, ...app } = {},
) {
  const clients = [
    ...others,
    { name: 'giver', ...giver, flow: [give] },
    { name: 'app', arrival: { per_hand_over: 1 }, routing: 'random', flow, ...app },
  ]
  return jobs([], { clients, requests: TRANSIT, faults })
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
  ['before its wait', [LATE, DECRYPT, WAIT], undefined],
  ['right after its wait', [{ ...LATE, after: 'a' }, DECRYPT], 'shared-data'],
  ['one request after its wait', [{ ...WAIT, pause: '700ms' }, ENCRYPT, DECRYPT], 'shared-data'],
])('a job that encrypts %s survives no lag, unless it stays on one node', async (_, flow, doubt) => {
  const [random, sticky] = ['random', 'sticky'].map((routing) => describeJobs(flow, { routing }))
  expect(countFailedJobs(random)).toBeGreaterThan(0)
  expect(await findLimit(random)).toEqual({ limit: 0, weakness: 'shared-data' })
  expect(countFailedJobs(sticky)).toBe(0)
  expect(await findLimit(sticky)).toEqual({ limit: 'any', doubt, isLimitUnknown: doubt && true })
})

test('a pause before the decryption covers that much lag', async () => {
  const file = describeJobs([
    { ...LATE, after: 'a' },
    { ...DECRYPT, pause: '500ms' },
  ])
  expect(countFailedJobs(file)).toBe(0)
  expect(await findLimit(file)).toEqual({ limit: 500_000, weakness: 'shared-data' })
})

const WITH_TOKEN = [{ ...ENCRYPT, after: 'a' }, DECRYPT].map((request) => ({ ...request, token: 'tok' }))

test('the limit on one node is unknown if the job receives a new token', async () => {
  const give = {
    post: 'auth/token/create',
    body: { type: 'batch', policies: ['ci'] },
    save: LOGIN.save,
    hand_over: 'a',
  }
  expect(await findLimit(describeJobs(WITH_TOKEN, { routing: 'sticky', give }))).toMatchObject({ isLimitUnknown: true })
})

test('a received token that expires soon does not hide the rotation', async () => {
  const body = { type: 'batch', ttl: '45s', policies: ['ci'] }
  const give = { post: 'auth/token/create', pause: '700ms', body, save: LOGIN.save, hand_over: 'a' }
  const slow = { name: 'slow', arrival: { rate: '1/s' }, flow: [{ get: 'secret/data/db', pause: '30s' }] }
  expect((await findLimit(describeJobs(WITH_TOKEN, { give, others: [ROTATOR, slow] }))).limit).toBeLessThan(5000)
})

test('jobs that rotate behind a shared Proxy are not said to fail', async () => {
  const options = {
    others: [],
    giver: { arrival: { rate: '1/s', executor: 'poisson' }, sessions: 2 },
    mitigation: 'proxy-forward',
  }
  const file = describeJobs([{ ...ROTATE, after: 'a' }, ENCRYPT, DECRYPT], options)
  expect(await findLimit(file)).toMatchObject({ limit: 'any', isLimitUnknown: true })
})

test('a loop can interrupt the readers of its earlier jobs', async () => {
  const options = {
    others: [],
    give: { ...ROTATE, hand_over: 'a' },
    giver: { arrival: { closed: true, think: '100ms' } },
  }
  const file = describeJobs([{ ...ENCRYPT, after: 'a', pause: '2s' }, DECRYPT], options)
  expect(countFailedJobs(file)).toBeGreaterThan(0)
  expect(await findLimit(file)).toMatchObject({ isLimitUnknown: true })
})

test.each([
  ['before its wait', [LOGIN, READ, WAIT], GIVE],
  ['after a late hand-over', [{ ...LOGIN, after: 'a' }, READ], { ...GIVE, pause: '4500ms' }],
])('a job that logs in %s fails during a cut that outlasts its retries', async (_, flow, give) => {
  const findDuring = (lasts) => {
    const faults = [{ do: 'cut', target: 'n0->n2', at: '5s', for: lasts }]
    return findLimit({ ...describeJobs(flow, { others: [], give, faults, mitigation: 'go' }), duration: '20s' })
  }
  expect(await findDuring('4s')).toEqual({ limit: 0, weakness: 'outage' })
  expect((await findDuring('500ms')).limit).toBeGreaterThanOrEqual(1_500_000)
})
