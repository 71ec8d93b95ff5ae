import { CHANGES } from '@fourtwelve/comparison'
import { expect, it } from 'vitest'
import { CHILD, DATABASE_JOBS, jobs, load, LOGIN, READ } from './play.ts'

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
  expect(CHANGES.batch.price(load(DATABASE_JOBS))).toContain('The leases of these jobs')
})
