/**
 * Tests that a run cannot pass through lucky routes, waits or timing of an outage, and that a failure names its cause.
 */

import { describe, expect, test } from 'vitest'
import { command } from '../../memory-io.ts'
import { simulateInThisThread } from '../../this-thread.ts'
import { flatten, repeat, runJson, runOn } from './files.ts'

simulateInThisThread()

const LOGIN = {
  post: 'auth/userpass/login/ci',
  token: 'none',
  body: { password: 'pw' },
  save: { mine: 'auth.client_token' },
}
const READ = { get: 'secret/data/app', token: 'mine' }
const WRITE = { put: 'secret/data/${session}', token: 'mine', body: { data: { a: 'b' } } }
const READ_BACK = { get: WRITE.put, token: 'mine' }
const AS_ROOT = [WRITE, READ_BACK].map((request) => ({ ...request, token: 'root' }))
const SHORT_RETRIES = { mitigation: 'java-retry', retry: { max: 10, min: '25ms' } }
const TWO_CLUSTERS = { topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } } }

const write = (keys, client = {}) =>
  JSON.stringify({
    lag: '1s',
    topology: { standbys: 2 },
    duration: '1s',
    given: {
      policies: { app: 'path "secret/*" { capabilities = ["read", "create", "update"] }' },
      users: { ci: { password: 'pw', token_policies: ['app'] } },
      secrets: { 'secret/data/app': { color: 'blue' } },
    },
    clients: [{ name: 'ci', arrival: { rate: '1/s' }, flow: [LOGIN, READ], ...client }],
    ...keys,
  })
const expecting = (thresholds) => ({ expect: { thresholds } })
const readText = async (text, ...flags) => flatten((await runOn(text, 'run', ...flags)).out)

/** Returns the result for the first seed whose own jobs are not harmed. */
async function runLucky(text, ...flags) {
  for (let seed = 1; seed <= 50; seed += 1) {
    const result = await runJson(text, '--seed', String(seed), ...flags)
    if (result.counters.wrong_jobs === 0) return result
  }
  throw new Error('every seed harms a job')
}

describe('an unlucky job', () => {
  test.each([
    ['takes turns', {}, SHORT_RETRIES, /n[12]/],
    ['keeps its connection', { dialect: 'openbao' }, { routing: 'sticky', sessions: 1, flow: AS_ROOT }, /n[12]/],
    ['reaches the one slow standby', { lag: { default: '1ms', links: { 'n0->n2': '1s' } } }, SHORT_RETRIES, /n2/],
    ['meets the top of a range', { lag: '0s..300ms' }, SHORT_RETRIES, /n[12]/],
    [
      'meets a spike',
      { lag: { default: '1ms', spikes: { every: '1h', add: '1s', for: '1s' } } },
      SHORT_RETRIES,
      /n[12]/,
    ],
    [
      'draws its shortest waits',
      { lag: '3050ms' },
      {
        mitigation: 'go',
        flow: [
          { ...LOGIN, node: 'n0' },
          { ...READ, node: 'n1' },
        ],
      },
      /n[12]/,
    ],
    [
      'draws its shortest pause',
      {},
      { routing: 'active-only', flow: [LOGIN, { ...READ, node: 'n1', pause: ['0s', ...Array(19).fill('2s')] }] },
      /n[12]/,
    ],
    [
      'returns to a standby that has its token',
      { lag: '100ms' },
      { mitigation: 'go', routing: 'sticky', flow: [LOGIN, READ, { ...WRITE, node: 'n0' }, READ_BACK] },
      /n[12]/,
    ],
  ])('that %s fails a file whose own jobs work', async (_, keys, client, standby) => {
    const result = await runLucky(write(keys, client))
    expect(result.code).toBe(3)
    expect(result.unlucky_job.requests.at(-1).node).toMatch(standby)
  })

  test('is found on a route that only the second of two independent clients has', async () => {
    const flow = [LOGIN, READ, { ...WRITE, node: 'n0' }, READ_BACK, { post: 'auth/token/revoke-self', token: 'mine' }]
    const clients = [
      { name: 'reader', arrival: { rate: '1/s' }, flow: [{ ...READ, token: 'root' }] },
      { name: 'ci', arrival: { rate: '1/s' }, mitigation: 'go', flow },
    ]
    const result = await runLucky(write({ lag: '100ms', clients }))
    expect([result.counters.wrong_jobs, result.code, result.unlucky_job.client]).toEqual([0, 3, 'ci'])
  })

  test('is found if an earlier 412 hides its stale read on every simple route', async () => {
    const text = write({ lag: '100ms' }, { mitigation: 'go', routing: 'random', flow: [LOGIN, READ, WRITE, READ_BACK] })
    const results = await Promise.all([1, 2, 3].map((seed) => runJson(text, '--seed', String(seed))))
    expect(results.map(({ code }) => code)).toEqual([3, 3, 3])
    expect(results.some(({ unlucky_job }) => unlucky_job !== undefined)).toBe(true)
  })

  test.each([
    ['retries that outlast the lag', {}, { ...SHORT_RETRIES, retry: { max: 40, min: '25ms' } }],
    ['a pause as long as the lag', {}, { flow: [LOGIN, { ...READ, pause: '1s' }] }],
    [
      'a 412 that outlasts its write too',
      { lag: '100ms' },
      { mitigation: 'go', flow: [{ ...LOGIN, node: 'n0' }, { ...WRITE, node: 'n0' }, READ_BACK] },
    ],
    [
      'a slow standby that its read avoids',
      { lag: { default: '20ms', links: { 'n0->n1': '1s' } } },
      { flow: [LOGIN, { ...READ, node: 'n2', pause: '50ms' }] },
    ],
    [
      'a slow link that it does not use',
      { ...TWO_CLUSTERS, lag: { default: '20ms', links: { 'east->west': '1s' } } },
      SHORT_RETRIES,
    ],
    ['a kept connection, whose standby waits for the login', {}, { routing: 'sticky', sessions: 1 }],
    ['a file that expects failed jobs', { duration: '9s', expect: { must_happen: ['failed_jobs >= 1'] } }, {}],
  ])('passes with %s', async (_, keys, client) => {
    expect(await readText(write(keys, client))).toMatch(/PASS .* also passed in \d+ unlucky runs/)
  })

  test('is shown with its requests and nodes, and its cause comes before the allowance', async () => {
    const out = await readText(write({}, SHORT_RETRIES))
    expect(out).toMatch(
      /A job of ci in an unlucky run.* n\d POST auth\/userpass\/login\/ci 200 .* n\d GET secret\/data\/app 412 .* n\d attempt 11 412/,
    )
    expect(out).toMatch(
      /with a lag of 1s, a job of ci failed on n\d\. .* its retries end after 250ms, so let it retry for longer\. To allow some/,
    )
  })

  test('is found after the first login, which a standby still forwards', async () => {
    const given = {
      ...JSON.parse(write({})).given,
      users: { ci: { password: 'pw', token_policies: ['app'], token_type: 'batch' } },
    }
    const client = { routing: 'sticky', sessions: 1, arrival: { rate: '20/s' }, flow: [LOGIN, WRITE, READ_BACK] }
    const result = await runJson(write({ dialect: 'openbao', duration: '3s', given }, client))
    expect([result.counters.wrong_jobs, result.code]).toEqual([0, 3])
  })

  test('takes its pauses from the same place in each list', async () => {
    const pausing = (pause) => write({}, { flow: [LOGIN, { get: READ.get, pause: ['0s', '1s'] }, { ...READ, pause }] })
    const results = await Promise.all(
      [
        ['1s', '0s'],
        ['900ms', '0s'],
      ].map((pause) => runJson(pausing(pause))),
    )
    expect(results.map(({ code }) => code)).toEqual([0, 3])
  })

  test.each([
    ['random', 3],
    ['active-only', 0],
  ])('with %s routing exits with %i if another client rotates its key', async (routing, code) => {
    const requests = [{ put: 'sys/mounts/transit', body: { type: 'transit' } }, { put: 'transit/keys/k' }]
    const encrypt = { post: 'transit/encrypt/k', body: { plaintext: 'aGk=' }, save: { c: 'data.ciphertext' } }
    const clients = [
      {
        name: 'app',
        routing,
        arrival: { rate: '1/s' },
        flow: [encrypt, { post: 'transit/decrypt/k', body: { ciphertext: '${c}' } }],
      },
      {
        name: 'rotator',
        routing: 'active-only',
        arrival: { rate: '1/min', executor: 'poisson' },
        flow: [{ post: 'transit/keys/k/rotate', pause: '500ms' }],
      },
    ]
    const result = await runJson(write({ lag: '20ms', duration: '3s', given: { requests }, clients }))
    expect([result.counters.wrong_jobs, result.code]).toEqual([0, code])
  })

  test('fails `fuzz` in a file that is too large to run', async () => {
    const { code, out } = await runOn(write({ duration: '240h' }, SHORT_RETRIES), 'fuzz', '--for', '1ms', '--jobs', '1')
    expect([code, flatten(out)]).toEqual([1, expect.stringMatching(/a job of ci fail/)])
  })

  test('can stay on the active node of a secondary', async () => {
    // The primary has the user's first login, which the secondary lacks.
    const client = { mitigation: 'go', routing: 'active-only', arrival: { rate: '5/s' }, flow: [LOGIN, READ] }
    const clients = ['east', 'west'].map((cluster) => ({ ...client, name: cluster, cluster }))
    const text = write({ ...TWO_CLUSTERS, duration: '10s', clients })
    expect(await readText(text, '--lag', '100ms')).toMatch(/west\/n0 GET .* 403 .* FAIL .* a user's first login/)
  })

  test('can miss a limit on the maximum', async () => {
    const text = write(expecting({ job_time: ['max<500ms'] }), { mitigation: 'go', routing: 'sticky', sessions: 1 })
    expect(await readText(text)).toMatch(/a job of ci on n[12] missed job_time max<500ms \(got 1\.\d+s\)/)
  })

  test('fails `fuzz`, which names the command that shows it', async () => {
    const text = write({}, SHORT_RETRIES)
    const { code, out } = await runOn(text, 'fuzz', '--seeds', '1..1', '--jobs', '1', '--json')
    expect([code, (await repeat(text, JSON.parse(out).repeat_command)).code]).toEqual([1, 3])
  })
})

describe('a file that allows some failed jobs', () => {
  // A job fails if its login reaches the active node and its three reads the standbys, which is 8 of 81 jobs.
  const client = { mitigation: 'vault-ruby-retry', arrival: { rate: '10/s' } }

  test('is judged by a longer run', async () => {
    const text = write(expecting({ failed_jobs: ['rate<5%'] }), client)
    const out = await readText(text, '--seed', String((await runLucky(text)).seed))
    expect(out).toMatch(/FAIL .* run of 40s, the jobs missed failed_jobs rate<5%/)
    const again = await repeat(text, out.match(/see what fails: (.*?) hint/)[1])
    expect(again.counters.failed_jobs / again.counters.jobs).toBeCloseTo(8 / 81, 1)
  })

  test('is not judged by the forced route', async () => {
    expect((await runJson(write(expecting({ failed_jobs: ['rate<20%'] }), client))).code).toBe(0)
  })

  test.each([
    ['rate<5%', { flows_max: 3 }, 3],
    ['rate<20%', { flows_max: 3 }, 0],
    ['rate<20%', { arrival: 'once' }, 2],
  ])('with %s and only the few jobs of %j exits with %i', async (limit, few, code) => {
    expect((await runJson(write(expecting({ failed_jobs: [limit] }), { ...client, ...few }))).code).toBe(code)
  })
})

describe('a single outage between two jobs', () => {
  const crash = (client) =>
    write(
      { lag: '0s', duration: '2m', faults: [{ at: '35s', do: 'kill', target: 'active', for: '10s' }] },
      { arrival: { rate: '2/min' }, routing: 'active-only', ...client },
    )

  test('fails with Poisson arrivals too, and the printed command shows the job', async () => {
    const text = crash({ arrival: { rate: '2/min', executor: 'poisson' } })
    const { code, counters, repeat_command } = await runJson(text)
    expect([code, counters.wrong_jobs]).toEqual([3, 0])
    expect((await repeat(text, repeat_command)).counters.failed_jobs).toBeGreaterThan(0)
  })

  test('fails although another client has met it', async () => {
    const file = JSON.parse(crash({}))
    const web = { ...file.clients[0], name: 'web', mitigation: 'go', retry: { max: 8 }, arrival: { rate: '1/s' } }
    const result = await runJson(JSON.stringify({ ...file, clients: [web, ...file.clients] }))
    expect([result.code, result.unlucky_job.client]).toEqual([3, 'ci'])
  })

  test('meets no job if it comes after the duration', async () => {
    const file = { ...JSON.parse(crash({})), faults: [], steps: [{ wait: '3m' }, { kill: 'active' }] }
    expect((await runJson(JSON.stringify(file))).code).toBe(0)
  })

  test('lets `compare` say that a threshold is missed', async () => {
    const text = JSON.stringify({ ...JSON.parse(crash({})), ...expecting({ job_time: ['max<1s'] }) })
    const { out } = await runOn(text, 'compare', '--only', 'go-retry-5', '--jobs', '1')
    expect(flatten(out)).toContain('job_time max<1s')
  })

  test('fails `fuzz`', async () => {
    expect((await runOn(crash({}), 'fuzz', '--seeds', '1..1', '--jobs', '1')).code).toBe(1)
  })
})

test.each([
  ['ci does not retry a 412, so give it retries', {}, {}],
  ['ci retries a 412, but its retries end after 250ms, so let it retry for longer', {}, SHORT_RETRIES],
  ['ci gives up at its timeout of 1m', { lag: '5m' }, { mitigation: 'go', retry: { max: 100 } }],
  [
    'the retries of ci do not cover a lost connection, which those of the preset go do, so use that preset or set `retry.on`',
    { lag: '0s', faults: [{ at: '0s', do: 'kill', target: 'n1', for: '1s' }] },
    { mitigation: 'vault-ruby-retry' },
  ],
  ['a lagging node answered without a write that the job needs', { dialect: 'openbao' }, {}],
])('a failure says that %s', async (cause, keys, client) => {
  const flow = [
    { ...LOGIN, node: 'n0' },
    { ...READ, node: 'n1' },
  ]
  const stale = [
    { ...WRITE, token: 'root', node: 'n0' },
    { ...READ_BACK, token: 'root', node: 'n1' },
  ]
  const text = write(keys, { flow: keys.dialect === undefined ? flow : stale, ...client })
  expect(await readText(text)).toContain(`FAIL 1 of 1 job failed. The cause is that ${cause}. To allow some`)
})

test('the errors of a failover count as one cause', async () => {
  const keys = { lag: '0s', duration: '4s', faults: [{ at: '0s', for: '20s', do: 'kill', target: 'active' }] }
  expect(
    await readText(write(keys, { mitigation: 'go', routing: 'random', arrival: { rate: '4/s' }, flow: [LOGIN] })),
  ).toMatch(/The cause is that ci retries (a 500 and a lost connection|a lost connection and a 500), but/)
})

test('the unlucky run that did harm has a history, a trace and a page of its own', async () => {
  const text = write(expecting({ job_time: ['p(95)<5s'] }), SHORT_RETRIES)
  const number = (await runJson(text)).repeat_command.split(' ').at(-1)
  const flags = ['--unlucky', number, '--history', 'h.ndjson', '--trace', '--report', 'r.html']
  const { code, out, files } = await runOn(text, 'run', ...flags)
  expect([code, flatten(out)]).toEqual([
    3,
    expect.stringMatching(/412.* Not checked: job_time p\(95\)<5s .* FAIL \d+ of \d+ jobs/),
  ])
  expect(files.get('h.ndjson')).toContain('"status":412')
  expect(files.get('r.html')).toContain(`--unlucky ${number}`)
  expect(await runOn(text, 'run', '--unlucky', number, '--live')).toMatchObject({ code: 4 })
})

test('a failure names no cause for a wrong password', async () => {
  const text = write({}, { mitigation: 'go', flow: [{ ...LOGIN, body: { password: 'wrong' } }, READ] })
  expect(await readText(text)).toContain('failed. To allow some')
})

test.each([
  ['secret/data/app', 0, 'PASS No step got an error'],
  ['secret/data/none', 1, 'FAIL 1 of 1 step failed'],
])('a step without `expect` that reads %s exits with %i', async (get, code, verdict) => {
  const ended = await runOn(write({ clients: undefined, duration: undefined, steps: [{ node: 'n0', get }] }), 'run')
  expect([ended.code, flatten(ended.out)]).toEqual([code, expect.stringContaining(verdict)])
})

test('a `fuzz` without a scenario is UNKNOWN, and `merge` accepts its part', async () => {
  const parts = await Promise.all(
    ['1/2', '2/2'].map((shard) => command(['fuzz', '--seeds', '1..1', '--shard', shard, '--jobs', '1', '--json'])),
  )
  const files = { 'a.json': parts[0].out, 'b.json': parts[1].out }
  const merged = await command(['merge', 'a.json', 'b.json'], { files })
  expect([...parts, merged].map(({ code }) => code)).toEqual([0, 2, 0])
})

test.each([
  ['secret/data/db', 3],
  ['secret/data/other', 0],
])('jobs that outlast the duration, and replace %s while later jobs read, give %i', async (path, code) => {
  const result = await runJson(`
lag: 3200ms
duration: 4s
network: { client: 5ms }
topology: { standbys: 2 }
given: { secrets: { secret/data/db: { by: nobody }, secret/data/other: { by: nobody } } }
clients:
  - { name: job, arrival: { rate: 1/s }, routing: random, flow: [
      { get: secret/data/db },
      { delete: ${path}, pause: 5s },
      { put: ${path}, body: { data: { by: job } } } ] }`)
  expect([result.code, result.counters.wrong_jobs]).toEqual([code, 0])
})

test.each([
  ['10ms..700ms', '0s', 3],
  ['{ default: 700ms, links: { n0->n2: 300ms } }', '350ms', 3],
  ['{ default: 700ms, links: { n0->n2: 300ms } }', '450ms', 0],
  ['700ms', '0s', 0],
])(
  'at a lag of %s, a text that n2 encrypts with a rotated key, and n1 decrypts after %s, gives %i',
  async (lag, pause, code) => {
    const result = await runJson(`
lag: ${lag}
duration: 2s
topology: { standbys: 2 }
given: { requests: [{ put: sys/mounts/transit, body: { type: transit } }, { put: transit/keys/k }] }
clients:
  - { name: job, arrival: { rate: 1/s }, routing: round-robin, flow: [
      { post: transit/encrypt/k, node: n2, body: { plaintext: aGk= }, save: { text: data.ciphertext } },
      { post: transit/decrypt/k, pause: ${pause}, body: { ciphertext: '\${text}' } } ] }
  - { name: rotator, arrival: { rate: 1/h }, routing: active-only, flow: [{ post: transit/keys/k/rotate }] }`)
    expect([result.code, result.counters.wrong_jobs]).toEqual([code, 0])
  },
)

test('further jobs start until a standby has applied a late deletion', async () => {
  const result = await runJson(`
lag: 2500ms
duration: 4s
given: { secrets: { secret/data/db: { by: nobody } } }
clients:
  - { name: app, arrival: { rate: 1/s }, routing: random, flow: [{ get: secret/data/db }] }
  - { name: admin, arrival: { rate: 1/min }, routing: active-only, flow: [
      { delete: secret/data/db, pause: 5200ms },
      { put: secret/data/db, pause: 500ms, body: { data: { by: admin } } } ] }`)
  expect([result.code, result.counters.wrong_jobs]).toEqual([3, 0])
})

test.each(['12s', '14s', '15s'])('a token that expires after %s fails no further job', async (ttl) => {
  const result = await runJson(`
lag: 500ms
duration: 4s
given:
  policies: { app: 'path "secret/*" { capabilities = ["create", "read", "update"] }' }
  requests: [{ post: auth/token/create, body: { policies: [app], ttl: ${ttl} }, save: { app: auth.client_token } }]
clients:
  - { name: app, arrival: { rate: 5/s }, routing: random, flow: [
      { put: secret/data/db, token: app, body: { data: { by: app } } },
      { get: secret/data/db, token: app, pause: 5s } ] }`)
  expect([result.code, result.counters.wrong_jobs]).toEqual([0, 0])
})
