/** A write that changes no value makes no role or user outdated. */

import { expect, test } from 'vitest'
import { runJson } from './files.ts'

const TOKEN_ROLE = 'put: auth/token/roles/ci, body: { allowed_policies: [VALUE] }'
const ROLES = [
  ['token role', '', TOKEN_ROLE, 'post: auth/token/create/ci'],
  [
    'user',
    '{ put: sys/auth/userpass, body: { type: userpass } }, ',
    'put: auth/userpass/users/ci, body: { password: pw, token_policies: [VALUE] }',
    'post: auth/userpass/login/ci, token: none, body: { password: pw }',
  ],
  [
    'AppRole',
    '{ put: sys/auth/approle, body: { type: approle } }, ',
    'put: auth/approle/role/ci, body: { role_id: r, bind_secret_id: false, token_bound_cidrs: [0.0.0.0/0], token_policies: [VALUE] }',
    'post: auth/approle/login, token: none, body: { role_id: r }',
  ],
]

async function countStale([, mount, write, use]: string[], value: string, writer = 'n0') {
  const { counters } = await runJson(`
topology: { standbys: 2 }
lag: { links: { n0->n1: 1m } }
duration: 3s
given: { requests: [${mount}{ ${write.replace('VALUE', 'app')} }] }
clients:
  - name: provision
    arrival: { rate: 1/s }
    flow: [{ ${write.replace('VALUE', value)}, node: ${writer} }, { ${use}, node: n1 }]`)
  expect(counters).toMatchObject({ jobs: 3, failed_jobs: 0 })
  return counters.old_value_jobs
}

test.each(ROLES)('an unchanged %s is not outdated, also if a standby forwards the write', async (...role) => {
  expect([await countStale(role, 'app'), await countStale(role, 'app', 'n2')]).toEqual([0, 0])
})

test.each(ROLES)(
  'a %s that the first job changes is also outdated for the jobs that repeat its write',
  async (...role) => {
    expect(await countStale(role, 'other')).toBe(3)
  },
)
