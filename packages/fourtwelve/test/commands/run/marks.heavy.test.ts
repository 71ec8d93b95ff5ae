/** `run` shows what each request really got, in the same words for steps, jobs, summaries and pages. */

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { FIRST_SEED, leaveRunsToCi } from '../../../../../test/kit/random-runs.ts'
import { command } from '../../memory-io.ts'

const GIVEN = `
lag: 300ms
given:
  secrets: { secret/data/db: { password: old } }
  users: { ci: { password: pw } }
`
const list = (items: readonly string[]): string => `[${items.map((item) => `{ ${item} }`).join(', ')}]`
const asSteps = (items: readonly string[]): string => `${GIVEN}steps: ${list(items)}\n`
const asJobs = (items: readonly string[], arrival = 'once'): string =>
  `${GIVEN}duration: ${arrival === 'once' ? 1 : 10}s\nclients: [{ name: app, arrival: ${arrival}, flow: ${list(items)} }]
expect: { thresholds: { wrong_jobs: [count==0] } }\n`
const run = (file: string, ...flags: string[]) => command(['run', 's.yaml', ...flags], { files: { 's.yaml': file } })
const runJson = async (file: string) => JSON.parse((await run(file, '--json')).out)
const inOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ')

const WRITE = 'node: n0, put: secret/data/db, body: { data: { password: new } }'
const READ = 'node: n1, get: secret/data/db, expect: 200'
const LOST_DELETION = [
  'node: n0, put: secret/data/new, body: { data: { v: 1 } }',
  'node: n1, delete: secret/data/new, expect: 204',
]
const CHANGE_USER = 'node: n0, post: auth/userpass/users/ci, body: { token_ttl: 60 }'
const LOGIN = 'node: n1, post: auth/userpass/login/ci, token: none, body: { password: pw }, expect: 200'
const create = (name: string, rest = ''): string =>
  `node: n0, post: auth/token/create, body: { policies: [root], ttl: 1h }, save: { ${name}: auth.client_token, ${name}_accessor: auth.accessor }${rest}`
const use = (name: string): string => `node: n1, get: sys/mounts, token: ${name}`
const REVOKE = 'node: n0, post: auth/token/revoke-self, token: t'
const TOKENS = [create('t'), create('child', ', token: t'), 'wait: 1s']

describe('a step', () => {
  test.each([
    [[WRITE, READ], ['stale-read'], 'stale read: n1 lacked the write'],
    [LOST_DELETION, ['stale-read', 'changed-nothing'], 'stale read, changed nothing: n1 lacked the write'],
    [[...TOKENS, REVOKE, `${use('t')}, expect: 200`], ['revoked-token'], 'revoked token still worked: n1 lacked'],
    [[CHANGE_USER, LOGIN], ['outdated-role'], 'credentials from an outdated role: n1 lacked'],
  ])('keeps its check mark, and gets its marks in the text, the JSON and the page: %#', async (steps, marks, text) => {
    const { code, out, files } = await run(asSteps(steps), '--report', 'r.html')
    expect(code).toBe(0)
    expect(out).toMatch(new RegExp(`✓ .*\\n +${text}`))
    expect(files.get('r.html')).toContain(`<td>${text.charAt(0).toUpperCase()}${text.slice(1, text.indexOf(':'))}: n1 `)
    expect((await runJson(asSteps(steps))).steps.at(-1)).toMatchObject({ verdict: 'pass', marks })
  })

  const revoke = (how: string, body: string): string => `node: n0, post: auth/token/${how}, body: { ${body} }`
  test.each([
    [true, revoke('revoke', "token: '${t}'"), use('t')],
    [true, revoke('revoke-accessor', "accessor: '${t_accessor}'"), use('t')],
    [true, REVOKE, use('child')],
    [false, revoke('revoke-orphan', "token: '${t}'"), use('child')],
    [false, revoke('revoke', "token: '${child}'"), use('t')],
    [false, REVOKE, 'node: n1, get: sys/seal-status, token: t'],
  ])('has used a revoked token (%s) after { %s } in { %s }', async (isMarked, revocation, request) => {
    const { steps } = await runJson(asSteps([...TOKENS, revocation, request]))
    expect(steps.at(-1)).toMatchObject({ status: 200, marks: isMarked ? ['revoked-token'] : [] })
  })

  test('has used a revoked token of `given` after a revocation by its accessor', async () => {
    const given = '{ post: auth/token/create, save: { t: auth.client_token, a: auth.accessor } }'
    const steps = list([revoke('revoke-accessor', "accessor: '${a}'"), use('t')])
    const { steps: results } = await runJson(`lag: 300ms\ngiven: { requests: [${given}] }\nsteps: ${steps}`)
    expect(results.at(-1)).toMatchObject({ status: 200, marks: ['revoked-token'] })
  })

  const allow = (name: string, policy = 'app'): string =>
    `node: n0, put: sys/policies/acl/${policy}, body: { policy: 'path "secret/data/${name}" { capabilities = ["read"] }' }`
  const APP = 'node: n0, post: auth/token/create, body: { policies: [app] }, save: { t: auth.client_token }'
  test.each([
    ['other', [allow('db')], 403, ['denied-by-lag']],
    ['other', ['hold: n0->n1', allow('db'), 'wait: 1s'], 403, ['denied-by-lag']],
    ['other', [allow('third')], 403, []],
    ['other', [allow('db', 'unrelated')], 403, []],
    ['other', [allow('db'), allow('other')], 403, []],
    ['other', [allow('db'), REVOKE], 403, []],
    ['db', [allow('other')], 200, ['outdated-policy']],
    ['db', ['node: n0, delete: sys/policies/acl/app'], 200, ['outdated-policy']],
    ['db', [allow('*')], 200, []],
  ])('with a policy for %s is marked only if lag decides its permission: %#', async (name, changes, status, marks) => {
    const file = asSteps([allow(name), APP, 'wait: 1s', ...changes, 'node: n1, get: secret/data/db, token: t'])
    expect((await runJson(file)).steps.at(-1)).toMatchObject({ status, marks })
    const { files } = await run(file, '--report', 'r.html')
    expect(/<td>(Denied because|Withdrawn permission)/.test(files.get('r.html') ?? '')).toBe(marks.length > 0)
  })

  test.each([
    ['own', ['denied-by-lag']],
    ['none', []],
  ])('is denied because of lag only if the standby lacks its token %s', async (token, marks) => {
    const custom = 'node: n0, post: auth/token/create, body: { id: mine }, save: { own: auth.client_token }'
    expect((await runJson(asSteps([custom, use(token)]))).steps.at(-1)).toMatchObject({ status: 403, marks })
  })

  const ROLE = 'auth/approle/role/r/secret-id'
  const APPROLE = [
    'post: sys/auth/approle, body: { type: approle }',
    'post: auth/approle/role/r, body: { token_ttl: 1h }',
  ]
  test.each([
    [
      true,
      'put: secret/data/lookup-table, body: { data: { a: b } }',
      'post: secret/destroy/lookup-table, body: { versions: [1] }',
    ],
    [
      true,
      'post: auth/token/create, save: { a: auth.accessor }',
      "post: auth/token/revoke-accessor, body: { accessor: '${a}' }",
    ],
    [
      false,
      `post: ${ROLE}, body: {}, save: { s: data.secret_id }`,
      `post: ${ROLE}/lookup, body: { secret_id: '\${s}' }`,
    ],
    [false, 'post: identity/entity, body: { name: e }', 'post: identity/lookup/entity, body: { name: e }'],
    [false, 'put: secret/data/db, body: { data: {} }', 'put: secret/data/db, body: { data: {}, options: { cas: 2 } }'],
  ])('has changed nothing (%s) after { %s } in { %s }', async (isLost, write, request) => {
    const setup = APPROLE.map((step) => `node: n0, ${step}`)
    const { steps } = await runJson(asSteps([...setup, 'wait: 1s', `node: n0, ${write}`, `node: n1, ${request}`]))
    expect(steps.at(-1).marks).toEqual(isLost ? ['stale-read', 'changed-nothing'] : ['stale-read'])
  })

  test('has no mark after the standby has caught up', async () => {
    const { steps } = await runJson(asSteps([...TOKENS, WRITE, CHANGE_USER, REVOKE, 'wait: 1s', READ, LOGIN, use('t')]))
    expect(steps.flatMap(({ marks }) => marks)).toEqual([])
  })

  test('is marked as a stale read exactly if stale_reads counts it', async () => {
    const requests = ['a', 'b'].flatMap((name) => [
      `put: secret/data/${name}, body: { data: { v: 1 } }`,
      `put: secret/data/${name}, body: { data: { v: 2 }, options: { cas: 1 } }`,
      `get: secret/data/${name}`,
      `delete: secret/data/${name}`,
    ])
    const request = fc.constantFrom(...requests, 'list: secret/metadata', 'get: auth/userpass/users/ci')
    const step = fc.oneof(
      {
        weight: 4,
        arbitrary: fc.tuple(request, fc.constantFrom('n0', 'n1')).map(([one, node]) => `${one}, node: ${node}`),
      },
      fc.constantFrom('wait: 200ms', CHANGE_USER, LOGIN),
    )
    let marked = 0
    const property = fc.asyncProperty(fc.array(step, { minLength: 4, maxLength: 40, size: 'max' }), async (items) => {
      const { steps, counters } = await runJson(asSteps(items))
      const { out } = await run(asSteps(items))
      expect(steps.filter(({ marks }) => marks.includes('stale-read'))).toHaveLength(counters.stale_reads)
      expect(out.match(/^ +stale read[:,]/gm) ?? []).toHaveLength(counters.stale_reads)
      marked += counters.stale_reads
    })
    await fc.assert(property, { numRuns: leaveRunsToCi(15), seed: FIRST_SEED })
    expect(marked).toBeGreaterThan(0)
  })

  test('shows the data that it has read with --verbose, but no token', async () => {
    const custom = 'node: n0, post: auth/token/create, body: { id: my-own-id }, save: { own: auth.client_token }'
    const store = "node: n0, put: secret/data/t, body: { data: { a: '${t}', b: '${own}' } }"
    const reads = ['secret/data/t', 'auth/token/lookup-self'].map((path) => `node: n0, get: ${path}`)
    const file = asSteps([WRITE, READ, create('t'), custom, store, ...reads])
    const { out } = await run(file, '--verbose')
    expect(out).toContain('data: {"password":"old"} (version 1)')
    expect(out.match(/ data:/g)).toHaveLength(3)
    expect(out.replaceAll(/\s/g, '')).not.toMatch(/my-own-id|hvs\.[\w-]{5}/)
    expect((await run(file)).out).not.toContain('data: ')
  })
})

describe('the table of steps', () => {
  /** Neighboring steps differ, so that the table does not fold them. */
  const fill = (steps: number): string[] =>
    Array.from({ length: steps }, (_, at) => `node: n0, put: cubbyhole/a${at}, body: { a: 1 }`)

  test('has all of 40 steps', async () => {
    expect((await run(asSteps(fill(40)))).out.match(/PUT cubbyhole\/a/g)).toHaveLength(40)
  })

  test('fits the screen with more steps, but keeps the failed and the marked ones', async () => {
    const steps = [...fill(20), WRITE, READ, ...fill(20), 'node: n0, get: secret/data/absent, expect: 200', ...fill(5)]
    const { out } = await run(asSteps(steps))
    expect(out).toMatch(/stale read: .*\n✗ .*absent.*\n.*expected status 200.*\n +\(steps \d+ to 22, 43 of 48;/)
    expect(out.split('\n').length).toBeLessThanOrEqual(24)
  })
})

describe('jobs', () => {
  test.each([
    [[WRITE, READ], 'read a stale value', 'stale read: n1'],
    [LOST_DELETION, 'sent a write that changed nothing', 'stale read, changed nothing: n1'],
    [[CHANGE_USER, LOGIN], 'got credentials from an outdated role', 'credentials from an outdated role: n1'],
  ])('are summarized by what happened to them: %#', async (flow, words, mark) => {
    const { out, files } = await run(asJobs(flow), '--report', 'r.html')
    for (const text of [`failed, 1 ${words};`, `app that ${words}:`, `FAIL 1 of 1 job ${words}.`, mark])
      expect(inOneLine(out)).toContain(text)
    expect(files.get('r.html')).toContain(`failed, but 1 ${words}.`)
    expect((await runJson(asJobs(flow))).counters.old_value_jobs).toBe(1)
  })

  test('that lose a deletion read no stale value on the page', async () => {
    const { files } = await run(asJobs(LOST_DELETION, '{ rate: 1/s }'), '--report', 'r.html')
    const page = files.get('r.html')?.replaceAll(/<script.*?<\/script>/gs, '')
    expect(page).toMatch(/aria-label="[^"]* sent a write that changed nothing/)
    expect(page).not.toContain('stale value')
  })

  test('whose failures the file allows do not count for the most common error', async () => {
    const client = (name: string, rate: number, request: string): string =>
      `name: ${name}, arrival: { rate: ${rate}/s }, flow: ${list([request])}`
    const clients = list([
      client('allowed', 5, 'get: sys/mounts, token: none'),
      client('web', 2, 'get: secret/data/absent'),
    ])
    const thresholds = "{ 'wrong_jobs{client:web}': [count==0], 'failed_jobs{client:allowed}': [rate<=1] }"
    const { out } = await run(`${GIVEN}duration: 1s\nclients: ${clients}\nexpect: { thresholds: ${thresholds} }`)
    expect(out).toContain('Most common error (2 of 2 failed jobs): 404')
  })

  test('have the same words in fuzz', async () => {
    const { out } = await command(['fuzz', 's.yaml', '--seeds', '1..1'], { files: { 's.yaml': asJobs(LOST_DELETION) } })
    expect(inOneLine(out)).toContain('make a job of app send a write that changes nothing')
    expect(out).not.toContain('stale value')
  })

  test('that poll a secret do not contradict the hint about their stale reads', async () => {
    const { out } = await run(`${asJobs([READ], '{ rate: 10/s }')}steps: ${list([WRITE])}`)
    expect(out).toContain('stale reads not counted')
    expect(out).not.toContain('0 read a stale value')
  })

  test('that fail get their most common error named, even if the first failure is another', async () => {
    const steps = list(['wait: 2s', 'node: n0, delete: sys/mounts/secret'])
    const { out } = await run(`${asJobs(['node: n0, get: secret/data/absent'], '{ rate: 1/s }')}steps: ${steps}`)
    expect(inOneLine(out)).toMatch(/absent 404 Most common error \([78] of 10 failed jobs\): 404 no handler for route/)
  })
})
