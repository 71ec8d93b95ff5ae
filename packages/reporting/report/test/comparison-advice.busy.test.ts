/** Tries to get an all-clear for jobs that go wrong, and reads the advice as a user does. */

import { comparisonJson, comparisonMarkdown, comparisonText, writeAdvice } from '@fourtwelve/report'
import { PLAIN } from '@fourtwelve/text'
import { describe, expect, test } from 'vitest'
import { compare, jobs, LOGIN, READ, WRITE } from '../../../checking/comparison/test/run-comparison.ts'

async function advise(source, flags) {
  const { workload, ...comparison } = await compare(source, flags)
  const report = {
    ...comparison,
    scenario: workload,
    workload: 'jobs',
    runtime: 'simulation',
    acrossClusters: null,
    command: 'npx fourtwelve compare',
  }
  const text = comparisonText(report, PLAIN, { rows: 'named', isVerbose: true }).replaceAll(/\s+/g, ' ')
  return { ...comparison, advice: writeAdvice(report), json: comparisonJson(report), text, report }
}

const OLD_READ = { get: 'secret/data/db' }
const withClients = (clients, rest = {}) => ({ ...jobs([], rest), clients })
const createClient = (name, flow, rest = {}) => ({ name, arrival: { rate: '10/s' }, routing: 'random', flow, ...rest })
const handOver = (write, read, rest) =>
  withClients(
    [
      createClient('writer', [{ ...write, hand_over: 'it' }]),
      createClient('reader', [LOGIN, { token: 'tok', ...read, after: 'it' }], {
        arrival: { per_hand_over: 1, ahead: '1s' },
      }),
    ],
    rest,
  )
const OLD_WRITE = { ...WRITE, token: 'root' }

test("index headers in each client do not help a hand-over, and the writer's index, a Proxy or the active node does", async () => {
  const only =
    'none,new-token-forwarding,fast-read-your-writes,agent-retry,sticky,proxy-retry,writers-index,active-only'
  const { json, text } = await advise('hand-over', { only })
  expect(json.rows.flatMap((row) => (row.verdict === 'safe' ? row.mitigation : [])).sort()).toEqual([
    'active-only',
    'proxy-retry',
    'writers-index',
  ])
  for (const row of json.rows.filter(({ verdict }) => verdict !== 'safe')) {
    expect(row).toMatchObject({ old_value: 0, failed: 0, wrong_share: row.missed_hand_over_share })
    expect(row.by_client.map(({ name, wrong_share: share }) => [name, share > 0])).toEqual([
      ['writer', false],
      ['reader', true],
    ])
  }
  expect(text).toMatch(/client wrong today with active-only reader \d+% none of 50 writer none of 50/)
  // The table shows that a client's own index leaves writes missed, and the advice names an index that is shared.
  for (const name of ['fast-read-your-writes', 'agent-retry'])
    expect(text).toMatch(new RegExp(`${name} none of \\d+ none of \\d+ \\d+(?: ±\\d+)?%`))
  expect(text).toContain('To keep reads on the standbys: proxy-retry')
})

test.each([
  ['a secret', OLD_WRITE, READ, []],
  [
    'a listing',
    { ...OLD_WRITE, post: 'secret/data/app/${session}' },
    { list: 'secret/metadata/app', token: 'root' },
    [],
  ],
  [
    'a rotated key',
    { post: 'transit/keys/k/rotate' },
    { get: 'transit/keys/k' },
    [{ put: 'sys/mounts/transit', body: { type: 'transit' } }, { put: 'transit/keys/k' }],
  ],
])('a hand-over of %s that the sample never misses holds only up to its pause', async (_, write, read, requests) => {
  const file = handOver(write, { ...read, pause: '200ms' }, { lag: '150ms', duration: '1s', requests })
  const { json } = await advise(file, { only: 'none', duration: '1s' })
  expect(json.rows).toMatchObject([{ wrong_share: 0, verdict: 'no-margin', holds_up_to_ms: 200 }])
})

test('an all-clear says what was not played, and reports stale reads that no job depends on', async () => {
  const file = withClients([createClient('writer', [OLD_WRITE]), createClient('poller', [OLD_READ])])
  const { advice } = await advise(file, { only: 'none,active-only' })
  expect(advice.headline).toBe('Recommended: no change')
  expect(advice.scope).toMatch(
    /It does not cover new tokens, .* another job's write.* \d+ of \d+ requests with stale data/,
  )
})

test('a hand-over that the reader does not read counts as not played', async () => {
  const { advice } = await advise(handOver({ ...OLD_WRITE, post: 'secret/data/other' }, READ), { only: 'none' })
  expect(advice.scope).toMatch(/It does not cover .*another job's write.* The jobs of reader read nothing/)
})

const observe = (flow, old, rest) =>
  withClients([createClient('deploy', flow, { observed: { jobs: 132, old_reads: old, missing_reads: 0 } })], rest)

test.each([76, 1])(
  '%i old reads that the jobs do not explain rule out all that leaves reads to standbys',
  async (old) => {
    const { json, text } = await advise(observe([OLD_READ], old), { only: 'none,new-token-forwarding,active-only' })
    expect(Object.fromEntries(json.rows.map((row) => [row.mitigation, row.verdict]))).toEqual({
      none: 'unconfirmed',
      'new-token-forwarding': 'unconfirmed',
      'active-only': 'safe',
    })
    expect(json.observed).toMatchObject([{ name: 'deploy', old_reads: old, predicted_reads: [0, 0], agrees: false }])
    expect(text).toMatch(
      new RegExp(`warning: The audit log disagrees .* deploy had ${old} old or missing.* Recommended: active-only`),
    )
  },
)

test('old reads that the jobs do not explain count although the same jobs also fail with 412', async () => {
  const { best, json } = await advise(observe([LOGIN, READ], 76), { only: 'none,new-token-forwarding,active-only' })
  expect([best, json.rows.find((row) => row.mitigation === 'new-token-forwarding').verdict]).toEqual([
    'active-only',
    'unconfirmed',
  ])
})

describe('lag errors of the log', () => {
  const only = 'none,fast-read-your-writes,active-only'
  const logged = (row, lag = '1s') =>
    withClients(
      [
        createClient('app', [
          { post: 'secret/data/${session}', body: { data: { a: 1 } }, node: 'n0' },
          { get: 'secret/data/${session}' },
          { get: 'secret/data/absent', expect: { status: 404 } },
        ]),
      ],
      { lag, lag_errors: [{ client: 'app', errors: 30, requests: 60, ...row }] },
    )
  const verdicts = ({ rows }) => only.split(',').map((name) => rows.find((row) => row.mitigation === name).verdict)

  test('that the simulation reproduces leave the verdicts to it', async () => {
    const step = { client: 'app', request: 'GET secret/data/${session}' }
    const { json, advice } = await advise(logged({ request: 'GET pki/cert/*', simulated_as: [step] }), { only })
    expect([json.lag_errors[0].reproduced, advice.doubt]).toEqual([true, ''])
    expect(verdicts(json)).toEqual(['not-enough', 'safe', 'safe'])
  })

  test.each([
    ['a request that no flow has', { request: 'GET pki/cert/*' }],
    ['another client', { request: 'GET secret/data/*', client: 'other' }],
    ['an error that the flow expects', { request: 'GET secret/data/absent' }],
    ['a request that does not fail in the simulation', { request: 'POST secret/data/*' }],
  ])('in %s leave only the active node safe', async (_, row) => {
    const { json, text, report } = await advise(logged(row), { only })
    expect(verdicts(json)).toEqual(['not-enough', 'unconfirmed', 'safe'])
    expect(text).toMatch(/Recommended: active-only .* this also covers the errors in the log/)
    expect(json.lag_errors).toMatchObject([{ ...row, predicted_errors: 0, reproduced: false }])
    for (const shown of [text, json.recommendation.text, comparisonMarkdown(report).replaceAll('\\', '')])
      expect(shown).toContain(`does not reproduce: ${row.request} failed for ${row.client ?? 'app'} in 30 of 60`)
  })
})

test('a job depends on every writer of its chain', async () => {
  const arrival = { per_hand_over: 1 }
  const file = withClients([
    createClient('rotate', [{ ...OLD_WRITE, hand_over: 'rotated' }]),
    createClient('approve', [{ ...OLD_WRITE, post: 'secret/data/ok', after: 'rotated', hand_over: 'approved' }], {
      arrival,
    }),
    createClient('deploy', [{ ...OLD_READ, after: 'approved', pause: '300ms' }], { arrival }),
  ])
  const { json, advice } = await advise(file, { only: 'none', duration: '1s' })
  expect(json.rows).toMatchObject([{ wrong_share: 0, holds_up_to_ms: 300 }])
  expect(advice.scope).toContain("This result covers jobs that read another job's write")
})

test('the unluckiest job keeps the session name that its user is named after', async () => {
  const login = { ...LOGIN, post: 'auth/userpass/login/${session}' }
  const file = withClients([createClient('ci', [login, READ], { sessions: 1, routing: 'active-only' })])
  expect((await advise(file, { only: 'none', duration: '1s' })).json.rows).toMatchObject([{ holds_at_any_lag: true }])
})

test('the log counts although --only leaves out today, or nothing safe may change', async () => {
  const file = observe([OLD_READ], 76)
  expect((await advise(file, { only: 'go' })).advice.headline).toBe('Not confirmed by the log: go')
  const { advice } = await advise(file, { only: 'none,active-only', can_change: 'role' })
  expect([advice.headline, advice.warnings[0]]).toEqual([
    expect.stringMatching(/^Not safe as it is$/),
    expect.stringMatching(/^active-only would be safe/),
  ])
})

test.each([
  [0, false],
  [88, true],
  [264, false],
])('a prediction of old values agrees with %i of them in the log: %s', async (old, agrees) => {
  const { json } = await advise(observe([OLD_WRITE, OLD_READ], old, { dialect: 'openbao', lag: '50ms' }), {
    only: 'none',
  })
  expect(json.observed[0].agrees).toBe(agrees)
})

test('a clean log leaves an all-clear', async () => {
  const { advice, text } = await advise(observe([OLD_READ], 0), { only: 'none' })
  expect([advice.headline, advice.doubt]).toEqual(['Recommended: no change', ''])
  expect(text).toContain('observed predicted deploy none of 100 0 in 132 jobs none')
})

test('the price of active-only includes a failover, and names a choice that keeps reads going', async () => {
  const { json, advice } = await advise('job', { only: 'none,active-only,agent-retry' })
  const { today_ms: today, recommended_ms: then, keeps_reads: other } = json.recommendation.failover
  expect([then > 5000, then > 3 * today, other]).toEqual([true, true, { mitigation: 'agent-retry', ms: today }])
  expect(advice.cost).toMatch(
    /replace machines.* clients with a token cannot read for \d+ s \(today.* With agent-retry, which is also safe, clients with a token/,
  )
})

test('with one standby, a crash takes the majority, and with none there is no failover', async () => {
  const run = (standbys) => advise('job', { only: 'active-only', standbys })
  expect((await run('1')).advice.cost).toContain('cannot read until it is back')
  expect((await run('0')).json.recommendation.failover).toBeNull()
})

test('the table names the clients of the file, however many there are', async () => {
  const names = ['a', 'b', 'c', 'd', 'e', 'billing']
  const clients = names.map((name) =>
    createClient(name, name === 'billing' ? [LOGIN, READ] : [OLD_READ], { client: 'hvac' }),
  )
  const { text } = await advise(withClients(clients, { duration: '2s' }), { only: 'none,active-only' })
  expect(text).toMatch(/with active-only billing \d+% none of 20 a none of 20/)
})

test('a warning appears only under advice that it concerns', async () => {
  const lag = '{ dist: lognormal, median: 206ms, sigma: 1 }'
  const warn = async (only) =>
    (await advise('write-and-read', { dialect: 'openbao', lag, client: 'go', only, duration: '2s' })).advice
  expect(await warn('active-only')).toMatchObject({
    warnings: [],
    text: expect.stringMatching(/^At a lag of about 210 ms,/),
  })
  expect((await warn('await-state')).warnings.join()).toMatch(/wait of await-state.*Go client/)
})

test.each([
  ['ruby', 'vault-ruby-retry-20'],
  ['java', 'java-retry'],
  ['other', 'retry-per-client'],
])('jobs in %s can help themselves, with %s', async (client, best) => {
  const flags = { lag: '300ms', client, can_change: 'jobs', only: `none,vault-ruby-retry,${best}` }
  expect(await compare('login-and-read', flags)).toMatchObject({ best, verdict: 'safe' })
})

test('the advice says if the log of a node is missing', async () => {
  const source = withClients([createClient('reader', [{ ...OLD_READ, token: 'root' }])])
  const warning = 'audit log is missing'
  expect((await advise(source, { only: 'none', guessed: 'nodes' })).text).toContain(warning)
  expect((await advise(source, { only: 'none' })).text).not.toContain(warning)
})
