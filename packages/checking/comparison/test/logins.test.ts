import { CHANGES } from '@fourtwelve/comparison'
import { expect, it } from 'vitest'
import { createKey, signToken } from '../../../vault/sdk/test/formats/jose/sign-token.ts'
import { CHILD, DATABASE_JOBS, jobs, load, LOGIN, READ, run } from './run-comparison.ts'

it.each([
  ['renew their token', jobs([{ post: 'auth/token/renew-self', token: 'tok' }])],
  ['create child tokens', jobs([CHILD])],
  ['cannot be revoked', jobs([{ post: 'auth/token/revoke-self', token: 'tok' }])],
  ['periodic', jobs([READ], { user: { token_period: '1h' } })],
  ['limited use count', jobs([READ], { user: { token_num_uses: 10 } })],
  [
    'tuned to service tokens',
    jobs([READ], { requests: [{ put: 'sys/auth/userpass/tune', body: { token_type: 'service' } }] }),
  ],
  ['batch tokens already', jobs([READ], { user: { token_type: 'batch' } })],
  [
    'no job logs in',
    jobs([], { client: { flow: [{ post: 'secret/data/auth/x/login', body: { data: { a: 'b' } } }] } }),
  ],
])('batch tokens do not apply: %s', (reason, file) => {
  expect(CHANGES.batch.apply(load(file)).reason).toContain(reason)
})

const writeLines = (source) =>
  CHANGES.batch
    .code(load(source))
    .map(({ text }) => text)
    .join('\n')

it('names the namespace, the mount and the role that a login used', () => {
  const role = 'admin/auth/ci/machines/role/deploy'
  const file = jobs([], {
    requests: [
      { put: 'sys/namespaces/admin' },
      { put: 'admin/sys/auth/ci/machines', body: { type: 'approle' } },
      { put: role, body: { role_id: 'r' } },
      { put: `${role}/custom-secret-id`, body: { secret_id: 's' } },
    ],
    client: { flow: [{ ...LOGIN, post: 'admin/auth/ci/machines/login', body: { role_id: 'r', secret_id: 's' } }] },
  })
  expect(CHANGES.batch.apply(load(file))).not.toHaveProperty('reason')
  expect(writeLines(file)).toMatch(/=admin\n.*=auth\/ci\/machines\/role\/deploy\n/)
  expect(writeLines(jobs([READ]))).toContain('auth/userpass/users/ci')
  expect(writeLines('jwt')).toContain('auth/jwt/role/YOUR_ROLE')
})

it('chooses a TTL that covers the job, and is never longer than that of the role', () => {
  expect(writeLines(jobs([READ]))).toContain('token_ttl=10m')
  expect(writeLines(jobs([{ ...READ, pause: '12m' }], { user: { token_ttl: '2h' } }))).toContain('token_ttl=30m')
  expect(writeLines(jobs([READ], { user: { token_ttl: '1m' } }))).toContain('token_ttl=1m')
})

it('names the price for jobs that hold leases', () => {
  expect(CHANGES.batch.cost(load(DATABASE_JOBS))).toContain('The leases of these jobs')
})

const jwtJobs = (role) =>
  jobs([], {
    requests: [
      { put: 'sys/auth/jwt', body: { type: 'jwt' } },
      { put: 'auth/jwt/config', body: { jwt_validation_pubkeys: KEY.publicPem } },
      ...['ci', 'cd'].map((name) => ({
        put: `auth/jwt/role/${name}`,
        body: { role_type: 'jwt', user_claim: 'sub', bound_subject: 'app', token_policies: 'ci', ...role },
      })),
      { put: 'auth/jwt/login', body: jwtLogin('ci').body },
    ],
    client: { flow: [jwtLogin('ci'), READ] },
  })
const KEY = createKey('ES256')
const JWT = signToken('ES256', KEY.privateKey, { sub: 'app', job_id: '1', project: '2', iat: 1, exp: 4e9 })
const jwtLogin = (role) => ({ ...LOGIN, post: 'auth/jwt/login', body: { role, jwt: JWT } })

it('counts a write and a wait for each batch login whose role maps a claim of the job', async () => {
  const runOnce = async (claim, flags) => {
    const workload = load(jwtJobs({ claim_mappings: { [claim]: 'mapped' } }), flags)
    const { activeLoad, times } = await run(CHANGES.batch.apply(workload))
    return { activeLoad, slowest: times.at(-1), cost: CHANGES.batch.cost(workload) }
  }
  const [same, changing] = [await runOnce('project'), await runOnce('job_id')]
  expect(changing.activeLoad).toBeGreaterThan(3 * same.activeLoad)
  expect([same.slowest < 100_000, changing.slowest > 100_000]).toEqual([true, true])
  expect(changing.cost).toMatch(/Every login still writes.*job_id/)
  expect(same.cost).not.toContain('Every login')
  expect(await runOnce('job_id', { 'server.switches.alias_metadata': 'compared' })).toEqual(same)
})

it('says that logins write when two roles share an alias, and nothing of the kind for userpass', () => {
  const file = jwtJobs({})
  file.clients.push({ ...file.clients[0], name: 'deploy', flow: [jwtLogin('cd'), READ] })
  expect(CHANGES.batch.cost(load(file))).toContain('share an alias')
  expect(CHANGES.batch.cost(load(jobs([READ])))).not.toContain('alias')
})
