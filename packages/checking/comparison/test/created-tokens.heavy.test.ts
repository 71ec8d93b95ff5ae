import {
  compareAcrossClusters,
  findObstacle,
  lineOf,
  listChanges,
  listParts,
  parseMitigation,
  tryMitigation,
  writeCode,
} from '@fourtwelve/comparison'
import { expect, it } from 'vitest'
import { CHILD, compare, jobs, load, LOGIN, READ, run, WRITE } from './run-comparison.ts'

const BATCH = parseMitigation('batch')
const create = (body = {}, rest = {}) => ({
  ...CHILD,
  token: 'root',
  body: { policies: ['ci'], ttl: '2h', ...body },
  ...rest,
})
const file = (flow, rest = {}) => jobs([], { client: { flow }, ...rest })
const withRole = (role, body = {}) =>
  file([create(body, { post: 'auth/token/create/ci' }), READ], {
    requests: [{ put: 'auth/token/roles/ci', body: role }],
  })
const PLAIN = file([create(), READ])
const ORPHAN = file([create({}, { post: 'auth/token/create-orphan' }), READ])
const REVOKE = { post: 'auth/token/revoke-self', token: 'tok' }
const WRAPPED = file([
  create({}, { wrap_ttl: '1m', save: { tok: 'wrap_info.token' } }),
  { ...CHILD, post: 'sys/wrapping/unwrap' },
  READ,
])

it.each([
  ['a child', PLAIN],
  ['an orphan', ORPHAN],
  ['a wrapped token', WRAPPED],
  ['a token of a role', withRole({ token_period: 0 })],
  ['the request of the CLI', file([create({ type: 'service', num_uses: 0, period: '0s', explicit_max_ttl: '0s' })])],
])('changes only the type of %s', (_, source) => {
  const workload = load(source)
  const [first, ...rest] = workload.clients[0].flow
  expect(tryMitigation(BATCH, workload).clients[0].flow).toEqual([
    { ...first, body: { ...first.body, type: 'batch' } },
    ...rest,
  ])
})

it.each([
  ['cannot be renewed', file([create(), { post: 'auth/token/renew-self', token: 'tok' }])],
  ['cannot be revoked', file([create(), REVOKE])],
  ['revoke-self returns 400', file([create(), { ...REVOKE, expect: { status: [204, 400] } }])],
  ['cannot create more tokens', file([create(), CHILD])],
  ['cubbyhole', file([create(), { put: 'cubbyhole/a', token: 'tok', body: { a: 'b' } }])],
  ['root tokens', file([create({ policies: undefined })])],
  ['accessor', file([create({}, { save: { accessor: 'auth.accessor' } })])],
  [
    'covers only service tokens',
    file([create()], { steps: [{ node: 'n0', put: 'sys/leases/revoke-prefix/auth/token/create' }] }),
  ],
  ['with num_uses', file([create({ explicit_max_ttl: '0s', num_uses: 3 })])],
  ['with period', file([create({ period: '1h' })])],
  ['with explicit_max_ttl', file([create({ explicit_max_ttl: '3h' })])],
  ['with id', file([create({ id: 'of-${session}' })])],
  ['sets token_num_uses', withRole({ token_num_uses: 5 })],
  ['sets period', withRole({ period: '1h' })],
  ['sets token_explicit_max_ttl', withRole({ token_explicit_max_ttl: 60 })],
  ['allows only service tokens', withRole({ token_type: 'service' })],
  ['batch tokens already', withRole({ token_type: 'default-batch' })],
  ['batch tokens already', file([create({ type: 'batch' })])],
  ['imported', jobs([], { client: { flow: [create()], observed: { jobs: 9, old_reads: 0, missing_reads: 0 } } })],
])('does not apply: %s', (reason, source) => {
  expect(tryMitigation(BATCH, load(source)).reason).toContain(reason)
})

it('is a change of the jobs, with advice of its own', () => {
  const workload = load(PLAIN)
  expect([lineOf(BATCH, workload), listParts(BATCH, workload)]).toEqual(['type=batch', ['jobs']])
  expect(writeCode(BATCH, workload)).toMatchObject([
    { text: 'vault write auth/token/create type=batch policies=ci ttl=2h' },
  ])
  expect(listChanges(BATCH, workload)[0].cost(workload)).toMatch(/TTL of up to 2h.*revoke its parent/)
  expect(findObstacle(BATCH, load(PLAIN, { can_change: 'role' }))).toContain('change of the jobs')
  expect(findObstacle(BATCH, load(PLAIN, { client: 'terraform' }))).toContain('Terraform')
})

it('leaves created tokens alone if a job logs in', () => {
  const workload = load(file([LOGIN, create(), READ]))
  expect(tryMitigation(BATCH, workload).clients).toEqual(workload.clients)
  expect(listParts(BATCH, workload)).toEqual(['role'])
})

it('works across clusters only for orphans', async () => {
  const works = async (source) => (await compareAcrossClusters([BATCH], load(source), run)).token.has('batch')
  expect([await works(PLAIN), await works(ORPHAN)]).toEqual([false, true])
})

it('is safe at any lag for a job that only reads, but loses to a change that keeps tokens revocable', async () => {
  const { rows, best } = await compare(PLAIN, { only: 'none,batch,new-token-forwarding' })
  expect([rows.batch.limit, best]).toEqual(['any', 'new-token-forwarding'])
})

const LATER = { ...READ, pause: '300ms' }
const POLICY = { put: 'sys/policy/new', body: { policy: 'path "*" { capabilities = ["read"] }' } }

it.each([
  ['own write', file([create(), WRITE, LATER])],
  ['new policy', file([POLICY, create({ policies: ['new'] }), LATER])],
  [
    'new parent',
    file([create({}, { token: 'parent', pause: '300ms' }), READ], {
      values: { parent: 'parent' },
      steps: [{ node: 'n0', post: 'auth/token/create', body: { id: 'parent', policies: ['ci'] } }],
    }),
  ],
])('is safe only while a standby has the %s of a job', async (_, source) => {
  const { rows } = await compare(source, { only: 'batch' })
  expect(rows.batch.limit).toBeLessThan(400_000)
})
