import { findLagLimit, dryRun } from '@fourtwelve/comparison'
import { milliseconds } from '@fourtwelve/protocol'
import { expect, it } from 'vitest'
import { jobs, load, LOGIN, READ, run } from './run-comparison.ts'

function findLimit(file) {
  const workload = load(file)
  return findLagLimit(workload, { jobTime: dryRun(workload).time, run })
}

const client = (name, flow, rest = {}) => ({ name, flow, arrival: { rate: '1/s' }, routing: 'random', ...rest })
const TRANSIT = [{ put: 'sys/mounts/transit', body: { type: 'transit' } }, { put: 'transit/keys/k' }]
const together = (...clients) => jobs([], { clients, requests: TRANSIT })

const READ_VERSION = { get: 'secret/data/db', save: { v: 'data.metadata.version' } }
const CHECK_AND_SET = [READ_VERSION, { put: 'secret/data/db', body: { options: { cas: '${v}' }, data: { a: 'b' } } }]
const LOOP = { arrival: { closed: true, think: '1s' } }
const ROTATOR = client('rotator', [{ post: 'transit/keys/k/rotate' }])
const ENCRYPT = { post: 'transit/encrypt/k', body: { plaintext: 'aGk=' }, save: { c: 'data.ciphertext' } }
const DECRYPT = { post: 'transit/decrypt/k', body: { ciphertext: '${c}' } }
const CREATE = [{ put: 'secret/data/${session}', body: { options: { cas: 0 }, data: { a: 'b' } } }]

const IS_FREE = { get: 'secret/data/lock', expect: 404 }
const TAKE = { post: 'secret/data/lock', body: { options: { cas: 0 }, data: { by: 'app' } } }
const RELEASE = { delete: 'secret/metadata/lock' }
const PUT = { put: 'secret/data/db', body: { data: { password: 'x' } } }
const loop = (...flow) => together(client('app', flow, LOOP))
const renewAndRead = (pause, untilRenewal = '24s') =>
  jobs(
    [
      { post: 'auth/token/renew-self', token: 'tok', pause: untilRenewal },
      { ...READ, pause },
    ],
    {
      user: { token_ttl: '30s' },
      server: { replication: { allow_forwarding_via_token: 'new_token' } },
    },
  )

const BATCH = jobs([READ], { user: { token_type: 'batch' }, client: { mitigation: 'read-your-writes' } })
const withCut = (cut, mitigation = 'go') =>
  jobs([READ], { client: { mitigation }, faults: [{ do: 'cut', target: 'n0->n2', ...cut }] })

it.each([
  ['a lock that is held', loop(IS_FREE, TAKE, { ...RELEASE, pause: '500ms' }), 1000, 'shared-data'],
  ['a lock that is released at once', loop(IS_FREE, TAKE, RELEASE), 1000, 'shared-data'],
  ["a check of a lock's metadata", loop({ ...IS_FREE, get: RELEASE.delete }, TAKE, RELEASE), 1000, 'shared-data'],
  ['a secret that is deleted and restored', loop({ get: PUT.put }, { delete: PUT.put }, PUT), 1000, 'shared-data'],
  ['the middle pause of a list', renewAndRead(['1s', '15s', '7s']), 7000, 'timing'],
  ['check-and-set in a loop', together(client('app', CHECK_AND_SET, LOOP)), 1000, 'shared-data'],
  [
    'a rotation before a late encryption',
    together(ROTATOR, client('app', [{ ...ENCRYPT, pause: '700ms' }, DECRYPT])),
    0,
    'shared-data',
  ],
  ["a user's first login", { ...BATCH, given: { ...BATCH.given, requests: [] } }, 3000, 'first-login'],
  ['a cut that outlasts the retries', withCut({ at: '1s', for: '4s' }), 0, 'outage'],
  ['a repeated cut', withCut({ every: '5s', for: { min: '1ms', max: '4s' } }), 0, 'outage'],
])('lowers the limit for %s', async (_, file, ms, weakness) => {
  expect(await findLimit(file)).toEqual({ limit: milliseconds(ms), weakness })
})

it.each([
  ['a lock that no job reads', loop(TAKE, PUT, { ...RELEASE, pause: '500ms' })],
  ['a lock on the active node', together(client('app', [IS_FREE, TAKE, RELEASE], { ...LOOP, routing: 'active-only' }))],
  ['pauses that the token outlasts without its renewal', renewAndRead(['1s', '1500ms'])],
  ['a user that has logged in before', BATCH],
  ['a job that only encrypts beside a rotation', together(ROTATOR, client('app', [ENCRYPT]))],
  [
    'a reader that accepts any version',
    together(client('app', [READ_VERSION]), client('writer', [{ put: 'secret/data/db', body: { data: {} } }])),
  ],
  ['check-and-set on the active node', together(client('app', CHECK_AND_SET, { routing: 'active-only' }))],
  ['clients with numbered names', together(client('cache', CREATE), client('cache-2', CREATE))],
])('finds no limit for %s', async (_, file) => {
  expect(await findLimit(file)).toEqual({ limit: 'any' })
})

it('calls the limit unknown if the copies of a job fail without lag, unless no standby answers them', async () => {
  const createOnce = (routing) =>
    findLimit(together(client('app', [TAKE, { get: TAKE.post }], { arrival: 'once', routing })))
  expect(await createOnce('random')).toMatchObject({ isLimitUnknown: true })
  expect(await createOnce('active-only')).toEqual({ limit: 'any' })
})

it('finds a limit that a higher lag hides, because the standby then lacks the token and forwards', async () => {
  const file = renewAndRead('1s', '26s')
  // The waits for a first login and for the renewal make the read come after the token's first TTL.
  const { limit } = await findLimit({ ...file, given: { ...file.given, requests: [] } })
  expect(limit).toBe(milliseconds(2000))
})

it("calls the limit unknown if a reader waits for the index of another job's write, but not if it forwards", async () => {
  const read = (mitigation) =>
    findLimit({ ...together(client('app', [{ get: PUT.put }], { ...LOOP, mitigation }), ROTATOR), dialect: 'openbao' })
  expect(await read('bao-await')).toMatchObject({ isLimitUnknown: true })
  expect(await read('bao-forward')).toEqual({ limit: 'any' })
})

it('calls the limit unknown if lag can make a job hold its lock until the next job starts', async () => {
  const file = together(client('app', [TAKE, PUT, RELEASE]))
  expect(await findLimit(file)).toMatchObject({ isLimitUnknown: true })
  expect(await findLimit({ ...file, server: { disable_performance_standby: true } })).toEqual({ limit: 'any' })
})

it('calls the limit unknown if the shared index of a Proxy can delay a renewal', async () => {
  const file = renewAndRead('1s')
  const clients = [{ ...file.clients[0], mitigation: 'proxy-retry' }]
  expect(await findLimit({ ...file, clients })).toMatchObject({ isLimitUnknown: true })
})

it('keeps a limit for retries that outlast a cut', async () => {
  const { limit } = await findLimit(withCut({ at: '1s', for: '500ms' }))
  expect(limit).toBeGreaterThanOrEqual(milliseconds(1500))
})

it('calls the limit unknown if a delay can make the jobs of a client overlap and conflict', async () => {
  expect(await findLimit(together(client('app', CHECK_AND_SET)))).toMatchObject({ isLimitUnknown: true })
})

it('calls the limit unknown if a standby can forward the encryption and answer the decryption', async () => {
  const sticky = (flow) => findLimit(together(ROTATOR, client('app', flow, { routing: 'sticky' })))
  expect(await sticky([LOGIN, ENCRYPT, DECRYPT])).toMatchObject({ isLimitUnknown: true })
  expect(await sticky([ENCRYPT, DECRYPT])).toEqual({ limit: 'any' })
})

it('calls the limit unknown if the last retry can reach a killed node', async () => {
  const file = withCut({ do: 'kill', target: 'n2', at: '1s', for: '500ms' })
  expect(await findLimit(file)).toMatchObject({ isLimitUnknown: true })
})

it('adds up the waits on two standbys, which outlast a short token', async () => {
  const read = (routing) =>
    findLimit(
      jobs([READ, { ...READ, pause: ['0s', '2800ms'] }], {
        user: { token_ttl: '5s' },
        client: { routing },
        server: { replication: { allow_forwarding_via_token: 'new_token' } },
      }),
    )
  expect(await read('random')).toEqual({ limit: milliseconds(1000), weakness: 'timing' })
  expect(await read('sticky')).toEqual({ limit: milliseconds(2000), weakness: 'timing' })
})

it('names what makes a limit unknown', async () => {
  const renew = { post: 'auth/token/renew-self', token: 'tok', pause: ['1s', '4s', '5s'] }
  const short = jobs([renew, { ...READ, pause: ['5500ms', '3s', '100ms'] }], { user: { token_ttl: '6s' } })
  expect(await findLimit(short)).toMatchObject({ doubt: 'expiry' })
  expect(await findLimit(together(client('app', CHECK_AND_SET)))).toMatchObject({ doubt: 'shared-data' })
})

it('adds the longest wait before a retry to the wait for a login', async () => {
  const file = jobs([READ, { ...READ, pause: '2800ms' }], { user: { token_ttl: '5s' }, client: { mitigation: 'go' } })
  expect((await findLimit(file)).limit).toBe(milliseconds(600))
})
