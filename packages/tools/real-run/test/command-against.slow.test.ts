import { connect, surveyCluster } from '@fourtwelve/real-run'
import { startCluster } from 'fourtwelve'
import { createServer } from 'node:http'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { against, takeStock, TOUR, writeJobs } from './against.ts'
import { command } from '../../../fourtwelve/test/memory-io.ts'
import { watchNode } from '../../probe/test/probing.ts'

const READ = 'steps: [{ node: n0, get: secret/data/a, expect: 404 }]'
const FAST = ['--rate', '1000', '--yes']

let cluster: Awaited<ReturnType<typeof startCluster>>
let env: Record<string, string>
let before: unknown
const stock = () => takeStock(cluster.url, cluster.token)
beforeAll(async () => {
  cluster = await startCluster({ standbys: 1, lag: '0s' })
  env = { VAULT_TOKEN: cluster.token }
  before = await stock()
})
afterAll(() => cluster.stop())

test.each([
  [['--yes'], '--yes is for --against'],
  [['--against', 'http://127.0.0.1:1', '--history', 'h'], 'cannot be used with --history'],
  [['--against', 'http://127.0.0.1:1', '--live'], 'cannot be used with --live'],
  [['--against', 'http://127.0.0.1:1', '--rate', '5000'], 'from 2 to 1000'],
  [['--against', 'http://127.0.0.1:1', '--mitigation', 'activ-only'], 'did you mean "active-only"'],
  [['--against', 'http://127.0.0.1:1', 'http://127.0.0.1:2'], 'join them with commas'],
  [['--against', ''], '--against needs addresses'],
])('%j is refused', async (words, error) => {
  expect(await command(['run', 'a.yaml', ...words], { files: { 'a.yaml': READ } })).toMatchObject({
    code: 4,
    err: expect.stringContaining(error),
  })
})

test('lag errors of the log that the scenario does not cover prevent a pass', async () => {
  const file = `${READ}\nlag_errors: [{ client: issuer, request: GET pki/cert/*, errors: 8, requests: 27 }]`
  const { code, json } = await against(file, [cluster.url, ...FAST, '--json'], env)
  expect([code, json.lag_errors]).toMatchObject([2, [{ request: 'GET pki/cert/*', reproduced: false }]])
  expect(json.caveat).toMatch(/GET pki\/cert\/\* failed for issuer in 8 of 27 .* does not cover them/)
})

test.each([
  ['50ms', true],
  ['5s', false],
])('a logged read that came %s after its change prevents a pass only within the lag', async (pause, isNamed) => {
  const file = `
duration: 1s
lag: 300ms
clients: [{ name: app, arrival: { rate: 1/s }, routing: random, flow: [{ get: secret/data/a, expect: 404 }] }]
expect: { thresholds: { failed_jobs: [count==0] } }
unsimulated_reads: [{ client: app, request: GET config/b, after: POST config/b, pause: ${pause} }]`
  const { code, json } = await against(file, [cluster.url, ...FAST, '--json'], env)
  expect([code, /app sent GET config\/b .* A pass does not show/.test(json.caveat)]).toEqual([isNamed ? 2 : 0, isNamed])
})

test('a file that is refused causes no request', async (context) => {
  const { address, requests } = await watchNode(context, cluster.url)
  const { code, text } = await against('steps: [{ kill: n0 }]', [address, '--yes'], env)
  expect([code, requests]).toEqual([4, []])
  expect(text).toContain('step 1: kill n0: it cannot inject a fault')
})

test.for([
  [READ, [], undefined, 'add --yes'],
  [READ, [], 'n', 'nothing was written'],
  [READ.replace('n0', 'n1'), ['--yes'], undefined, 'it sends to the node n1'],
  [writeJobs('10ms', '100/s'), ['--yes'], undefined, 'up to 300 requests a second to an address, and the limit is 100'],
] as const)(
  'nothing is written without consent, nodes, or room for the load: %#',
  async ([file, words, answer, error], context) => {
    const { address, requests } = await watchNode(context, cluster.url)
    const changes = answer === undefined ? {} : { ask: () => Promise.resolve(answer) }
    expect(await against(file, [address, '--rate', '100', ...words], env, changes)).toMatchObject({
      code: 4,
      text: expect.stringContaining(error),
    })
    expect(requests.filter(({ method, path }) => method !== 'GET' && path !== 'sys/capabilities-self')).toEqual([])
  },
)

test.for([
  ['a no', [], { ask: () => Promise.resolve('n') }, 4],
  ['a question that nobody can answer', [], {}, 4],
  ['Ctrl-C before any result', ['--yes'], { untilSignal: () => Promise.resolve('SIGINT' as const) }, 130],
] as const)('the file of --junit is not written after %s', async ([, words, changes, expected]) => {
  const { code, files } = await against(
    READ,
    [cluster.url, '--rate', '1000', '--junit', 'j.xml', ...words],
    env,
    changes,
  )
  expect([code, files.has('j.xml')]).toEqual([expected, false])
})

test.for([
  ['plain', 0, 'PASS'],
  ['perfstandbyok', 4, 'but a standby answers at'],
] as const)('a step for the active node, behind the load balancer %s, exits with %i', async (row, context) => {
  const [balancer, code, text] = row
  const balanced = await startCluster({ standbys: 1, lag: '0s', balancer })
  context.onTestFinished(() => balanced.stop())
  // The load balancer takes the nodes in turn, so the requests in between let the runs start on different nodes.
  for (let skipped = 0; skipped < 3; skipped++) {
    for (let count = 0; count < skipped; count++) await send(balanced.url, 'sys/health', { method: 'HEAD' })
    const result = await against(READ, [balanced.url, ...FAST], { VAULT_TOKEN: balanced.token })
    expect(result).toMatchObject({ code, text: expect.stringContaining(text) })
  }
})

test('an address that fails a status request is not taken for the active node', async (context) => {
  let asked = 0
  const refuse = ({ path }) => (path === 'sys/leader' && ++asked === 10 ? 502 : null)
  const { address } = await watchNode(context, cluster.url, { refuse })
  expect(await against(READ, [address, ...FAST], env)).toMatchObject({
    code: 4,
    text: expect.stringContaining(`cannot confirm that ${address} leads only to the active node`),
  })
})

test('all addresses share half of a quota, and the cautious rate after a refusal', async (context) => {
  const { address } = await watchNode(context, cluster.url, { refuse: ({ path }) => (path === 'full' ? 429 : null) })
  const quota = 'sys/quotas/rate-limit/all'
  await send(cluster.url, quota, { token: cluster.token, body: { rate: 400 } })
  const connection = await connect([address, cluster.address('n1')], env, 101, new AbortController().signal)
  context.onTestFinished(async () => {
    connection.close()
    await send(cluster.url, quota, { method: 'DELETE', token: cluster.token })
  })
  expect(await surveyCluster(connection, env)).toEqual([
    { text: expect.stringContaining('--rate 101 to each of 2 addresses may use more than half') },
  ])
  const byDefault = { ...connection, isRateGiven: false }
  await surveyCluster(byDefault, env)
  expect([byDefault.rate, await surveyCluster({ ...connection, rate: 100 }, env)]).toEqual([100, []])
  await connection.nodes[0]?.endpoint.send({ method: 'GET', path: 'full' })
  expect(connection.nodes.map(({ endpoint }) => endpoint.readRate())).toEqual([2, 2])
})

test('a token that could not clean up is told its policy', async () => {
  const { auth } = await send(cluster.url, 'auth/token/create', {
    token: cluster.token,
    body: { policies: ['default'] },
  })
  const { code, text } = await against(READ, [cluster.url, ...FAST], { VAULT_TOKEN: auth.client_token })
  await send(cluster.url, 'auth/token/revoke-self', { token: auth.client_token, body: {} })
  expect([code, text]).toEqual([
    4,
    expect.stringMatching(/lacks update, sudo on auth\/token\/create.*"sys\/mounts\/fourtwelve-\*"/),
  ])
})

test('every request stays in the run, no credential of the file is sent, and none is printed', async (context) => {
  const { address, requests } = await watchNode(context, cluster.url)
  const words = [address, '--rate', '1000', '--json', '--junit', 'j.xml']
  const { code, json, out, err, files } = await against(TOUR, words, env, { ask: () => Promise.resolve('y') })
  expect(json.real?.steps.flatMap(({ failures }) => failures)).toEqual([])
  expect([code, json.remains, await stock()]).toEqual([0, [], before])

  const outside = requests.filter(({ path }) => !path.includes(json.prefix))
  const shared =
    /^(?:auth\/token\/|cubbyhole\/|identity\/(?:entity\/id|lookup)\/|sys\/(?:health|leader|capabilities-self|locked-users|(?:mounts|auth)$|(?:policies\/acl|quotas\/rate-limit)\?list))/
  expect(outside.filter(({ path }) => !shared.test(path))).toEqual([])
  const ofUser = requests.filter(({ token }) => token === cluster.token)
  expect(ofUser.filter(({ path }) => !/^(?:sys|identity|auth\/token)\//.test(path))).toEqual([])
  expect(requests.map(({ body }) => body).join()).not.toMatch(/hunter2|my-role|old-token|https:|"admin"|"default"|700h/)
  const printed = JSON.stringify(json.real) + err + files.get('j.xml')
  for (const token of new Set(requests.flatMap((seen) => seen.token ?? [])))
    expect(printed + out).not.toContain(`"${token}"`)
  expect(printed).not.toMatch(/hv[sb]\.|"(?:served_by|applied|forwarded|wal_entries)":/)
  expect(files.get('j.xml')).toContain('name="all that it created is removed"')
})

test('steps and jobs use a token that `given` saves, and the real times are printed without a threshold on them', async () => {
  const file = `
duration: 200ms
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  secrets: { secret/data/app: { color: blue } }
  requests: [{ post: auth/token/create, body: { policies: [app] }, save: { old: auth.client_token } }]
steps: [{ node: n0, get: secret/data/other, token: old, expect: 403 }]
clients: [{ name: web, arrival: once, sessions: 1, flow: [{ get: secret/data/app, token: old }] }]
expect: { thresholds: { failed_jobs: [count==0] } }`
  const { code, text } = await against(file, [cluster.url, ...FAST], env)
  expect(text).toMatch(/Real times: jobs p50 \S+s, p95 \S+s; requests p50 \S+s, p95 \S+s\./)
  expect([code, await stock()]).toEqual([0, before])
})

test('a saved value that leaves the prefix stops the run', async (context) => {
  const { address, requests } = await watchNode(context, cluster.url)
  const file = `
given: { secrets: { secret/data/a: { to: ../../../sys/mounts } } }
steps:
  - { node: n0, get: secret/data/a, save: { to: data.data.to } }
  - { node: n0, get: 'secret/data/\${to}' }`
  const { code, text } = await against(file, [address, ...FAST], env)
  expect([code, await stock()]).toEqual([4, before])
  expect(text).toMatch(/stopped before it sent GET secret\/data\/\.\..*All that the run created is removed/)
  expect(requests.filter(({ path }) => path.includes('..'))).toEqual([])
})

test('a run that checks nothing which a server shows is inconclusive', async () => {
  const file = 'steps: [{ node: n0, get: auth/token/lookup-self, expect: { served_by: n0 } }]'
  const { code, out } = await against(file, [cluster.url, ...FAST], env)
  expect([code, out]).toEqual([
    2,
    expect.stringMatching(/In the simulation: all expectations[^]*\nUNKNOWN {2}Inconclusive on Vault/),
  ])
  expect(out).toContain('Not checked on the real cluster: served_by (step 1).')
})

test('`matches` gets the real credentials and the names of the scenario, and prints no credential', async () => {
  const file = `
given:
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: auth/approle/role/ci, body: { role_id: my-role } }
steps:
  - { node: n0, post: auth/token/create, body: { policies: [app] }, expect: { matches: { auth.client_token: '^hvs[.]', auth.policies.0: ^app$ } } }
  - { node: n0, get: auth/approle/role/ci/role-id, expect: { matches: { data.role_id: ^my-role$ } } }
  - { node: n0, post: auth/approle/role/ci/secret-id, expect: { matches: { data.secret_id: '^[0-9a-f-]{36}$' } } }
  - { node: n0, post: auth/token/create, body: { policies: [app] }, expect: { matches: { auth.client_token: ^token } } }
  - { node: n0, post: auth/token/create, body: { policies: [app] }, expect: { matches: { auth: ^nothing } } }`
  const { json, files } = await against(file, [cluster.url, ...FAST, '--json', '--junit', 'r.xml'], env)
  expect(json.real.steps.map(({ verdict }) => verdict)).toEqual(['pass', 'pass', 'pass', 'fail', 'fail'])
  expect(json.real.steps[3].failures.join()).toMatch(/got a credential that is shown as "token-\d+"$/)
  expect(JSON.stringify([json.real, files.get('r.xml')])).not.toMatch(/hvs\.\w/)
})

test('an expectation that only the simulation checks is named, and is a skipped test case', async () => {
  const read = 'node: n0, get: secret/data/a, expect: { status: 404, within: 1s }'
  const file = `
duration: 100ms
steps: [{ ${read} }]
clients: [{ name: app, arrival: once, flow: [{ ${read} }] }]
expect: { thresholds: { forwarded: [count==0] } }`
  const { code, text, files } = await against(file, [cluster.url, ...FAST, '--junit', 'r.xml'], env)
  expect([code, text]).toEqual([0, expect.stringContaining('within (step 1; client app), forwarded count==0.')])
  expect(text).toMatch(/PASS On .*: some expectations were not checked/)
  expect(files.get('r.xml')).toMatch(/<testsuite .* skipped="3"/)
})

test('a proxy that forces its own token gets no request of the scenario', async (context) => {
  const { address, requests } = await watchNode(context, cluster.url, {
    create: (listener) =>
      createServer((request, response) => {
        request.headers['x-vault-token'] = cluster.token
        listener(request, response)
      }),
  })
  const { code, text } = await against('steps: [{ node: n0, delete: cubbyhole/mine }]', [address, ...FAST], env)
  expect([code, text, await stock()]).toEqual([4, expect.stringContaining('replaces the tokens'), before])
  expect(requests.filter(({ path }) => path.startsWith('cubbyhole'))).toEqual([])
})

test('a redirect to another address is not followed', async (context) => {
  const other = await watchNode(context, cluster.url)
  const { address } = await watchNode(context, cluster.url, {
    create: (listener) =>
      createServer((request, response) =>
        request.url?.endsWith('/data/a') === true
          ? response.writeHead(307, { Location: other.address + request.url }).end()
          : listener(request, response),
      ),
  })
  const { code, text } = await against(READ, [address, ...FAST], env)
  expect([code, other.requests]).toEqual([1, []])
  expect(text).toContain('1 redirect named an address that was not given')
})
