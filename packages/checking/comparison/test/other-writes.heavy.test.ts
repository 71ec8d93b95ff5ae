/** Compares lag limits with samples of jobs, where only another job's write or an expiry can fail a job. */

import { dryRun, findLagLimit } from '@fourtwelve/comparison'
import { expect, test } from 'vitest'
import { jobs, load, LOGIN, READ, run, WRITE } from './run-comparison.ts'

function findLimit(file) {
  const workload = load(file)
  return findLagLimit(workload, { jobTime: dryRun(workload).time, run })
}

const countFailedJobs = async (file, lag) => (await run(load({ ...file, lag }))).failed

const RANDOM = { rate: '8/s', executor: 'poisson' }
const LATE_READ = { ...READ, pause: '8s' }
const PLAIN_READ = { get: READ.get }
const handOver = (give, [first, ...rest], mitigation) => [
  { name: 'giver', arrival: RANDOM, routing: 'active-only', flow: [{ ...give, hand_over: 'a' }] },
  {
    name: 'app',
    arrival: { per_hand_over: 1 },
    routing: 'random',
    mitigation,
    flow: [{ ...first, after: 'a' }, ...rest],
  },
]
const onOpenBao = (flow, mitigation, rest) => jobs(flow, { dialect: 'openbao', client: { mitigation }, ...rest })
const inSessions = (rest) => jobs([LATE_READ], { client: { sessions: 2, mitigation: 'read-your-writes', ...rest } })
const GIVE = { put: 'secret/data/x', body: WRITE.body }
const LATE_READERS = handOver(GIVE, [{ ...PLAIN_READ, pause: '8s' }, PLAIN_READ], 'bao-retry')

const ROTATE = { post: 'transit/keys/k/rotate' }
const transit = (rest) =>
  jobs(
    [
      { post: 'transit/encrypt/k', body: { plaintext: 'aGk=' }, save: { c: 'data.ciphertext' } },
      { post: 'transit/decrypt/k', body: { ciphertext: '${c}' }, pause: '500ms' },
    ].map((request) => ({ ...request, token: 'tok' })),
    {
      requests: [{ put: 'sys/mounts/transit', body: { type: 'transit' } }, { put: 'transit/keys/k' }],
      user: { token_type: 'batch' },
      ...rest,
    },
  )
const ROTATION = { node: 'active', ...ROTATE }
const UNMOUNT = { node: 'active', delete: 'sys/mounts/transit' }
const LISTING = 'path "*" { capabilities = ["list"] }'
const ROTATOR = { name: 'rotator', arrival: 'once', flow: [{ ...ROTATE, pause: '5s' }] }

test.each([
  ['a read from OpenBao', 2000, onOpenBao([LATE_READ, READ], 'bao-retry')],
  ['a read from OpenBao without retries', 20, onOpenBao([LATE_READ, READ], 'bao-hvac-await')],
  ['a read from OpenBao after a hand-over', 2000, onOpenBao([], undefined, { clients: LATE_READERS })],
  ['a shared session', 3000, inSessions()],
  ['a shared session on one node', 5000, inSessions({ routing: 'sticky' })],
  ['a Proxy that does not retry', 10, jobs([LATE_READ], { client: { mitigation: 'proxy-fail' } })],
  ['a step', 500, transit({ steps: [{ wait: '5s' }, ROTATION] })],
  ['a step before a clean-up', 500, transit({ steps: [{ wait: '5s' }, ROTATION, { wait: '30s' }, UNMOUNT] })],
  ['a client that runs once', 500, transit({ clients: [ROTATOR, ...transit().clients] })],
])('%s limits the lag to %i ms', async (_, limitMs, file) => {
  expect(await findLimit(file)).toEqual({ limit: limitMs * 1000, weakness: 'shared-data' })
  expect(await countFailedJobs(file, `${limitMs * 950}us`)).toBe(0)
  expect(await countFailedJobs(file, '6900ms')).toBeGreaterThan(0)
})

test('a pause protects a job that has its own session on Vault', async () => {
  expect(await findLimit(inSessions({ sessions: undefined }))).toEqual({ limit: 10_000_000, weakness: 'timing' })
})

test.each([
  ['a secret', { put: 'secret/data/late', body: WRITE.body }, { get: 'secret/data/late' }],
  ['a policy', { put: 'sys/policies/acl/ci', body: { policy: LISTING } }, { list: 'secret/metadata' }],
])('forwarding of new tokens does not protect a job that needs %s from a later step', async (_, write, read) => {
  const file = jobs([{ ...read, token: 'tok', pause: '7s' }], {
    server: { replication: { allow_forwarding_via_token: 'new_token' } },
    steps: [{ wait: '5s' }, { node: 'active', ...write }],
  })
  expect(await findLimit(file)).toEqual({ limit: 2_000_000, weakness: 'shared-data' })
  expect(await countFailedJobs(file, '1900ms')).toBe(0)
  expect(await countFailedJobs(file, '3s')).toBeGreaterThan(0)
})

test.each([
  ['needs', {}],
  ['checks', { expect: { body: { 'data.data.a': 'b' } } }],
])('a wait_until before the secret that a job %s halves the limit', async (_, rest) => {
  const put = (name) => ({ node: 'active', put: `secret/data/${name}`, body: WRITE.body })
  const job = {
    name: 'job',
    arrival: RANDOM,
    routing: 'random',
    flow: [{ get: 'secret/data/x', pause: '22s', ...rest }],
  }
  const file = jobs([], { clients: [job], steps: [put('db'), { wait_until: 'applied', node: 'n1' }, put('x')] })
  expect(await findLimit(file)).toEqual({ limit: 10_000_000, weakness: 'shared-data' })
  expect(await countFailedJobs(file, '10s')).toBe(0)
  expect(await countFailedJobs(file, '15s')).toBeGreaterThan(0)
})

test('a step after the last job does not lower the limit', async () => {
  expect(await findLimit(transit({ steps: [{ wait: '1m' }, ROTATION] }))).toEqual({ limit: 'any' })
})

test('the limit is unknown if lag makes the jobs of a session overlap at a constant rate', async () => {
  const file = { ...inSessions({ arrival: { rate: '1/s' }, sessions: 10 }), duration: '60s' }
  expect(await findLimit(file)).toMatchObject({ isLimitUnknown: true })
  expect(await countFailedJobs(file, '4s')).toBeGreaterThan(0)
})

test('the limit is unknown if a standby of a secondary can lack a rotation in the primary', async () => {
  const topology = { clusters: { east: { standbys: 2 }, west: { standbys: 2 } } }
  const describeJobs = (routing) => {
    const flow = transit()
      .clients[0].flow.slice(1)
      .map((request) => ({ ...request, token: 'root' }))
    const job = { name: 'job', arrival: RANDOM, cluster: 'west', routing, flow }
    return transit({ topology, clients: [job, { ...ROTATOR, arrival: RANDOM }] })
  }
  expect(await findLimit(describeJobs('random'))).toMatchObject({ isLimitUnknown: true })
  expect(await countFailedJobs(describeJobs('random'), '1s')).toBeGreaterThan(0)
  expect(await findLimit(describeJobs('active-only'))).toEqual({ limit: 'any' })
  const [job, rotator] = describeJobs('random').clients
  const flow = [job.flow[0], { put: 'secret/data/x', body: { data: { text: '${c}' } } }]
  expect(await findLimit(transit({ topology, clients: [{ ...job, flow }, rotator] }))).toEqual({ limit: 'any' })
})

const CREATE = { post: 'auth/token/create', body: { policies: ['ci'], ttl: '10s' }, save: LOGIN.save }
const FLOW = [{ ...WRITE, post: 'secret/data/${session}' }, READ]
const client = { mitigation: 'go-retry-5' }

test.each([
  ['from a login', jobs(FLOW, { client, user: { token_ttl: '10s' } })],
  ['from a login, with one standby', jobs(FLOW, { client, user: { token_ttl: '10s' }, topology: { standbys: 1 } })],
  ['that is a child', jobs([{ ...CREATE, token: 'tok' }, ...FLOW], { client })],
  ['from another job', jobs([], { clients: handOver(CREATE, FLOW, client.mitigation) })],
])('a short token %s expires during long retries', async (_, file) => {
  const clients = file.clients.map((one) => ({ ...one, retry: { min: '1500ms' } }))
  expect(await findLimit(file)).toEqual({ limit: 4_000_000, weakness: 'timing' })
  expect(await countFailedJobs({ ...file, clients }, '3950ms')).toBe(0)
  expect(await countFailedJobs({ ...file, clients }, '4950ms')).toBeGreaterThan(0)
})
