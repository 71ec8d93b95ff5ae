/** `given.approles`, `login`, `repeat` and the keys that steps and flows share. */

import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { JsonObject } from '@fourtwelve/protocol'
import { formatProblem, listPlannedFaults, parseScenario, type Setting } from '@fourtwelve/scenario'
import { checkGivenReplies, givenRequests } from '@fourtwelve/scenario/simulated'
import { goodScenario } from './read-valid-file.ts'
import { failures, simulateText } from './simulate-text.ts'

const POLICIES = { app: 'path "secret/data/app" { capabilities = ["read", "update"] }' }
const SECRETS = { 'secret/data/app': { color: 'blue' } }
const USERS = { ann: { password: 'p${w}', token_policies: ['app'] } }
const GIVEN = { policies: POLICIES, users: USERS, secrets: SECRETS, approles: { ci: { token_policies: ['app'] } } }
const HEAD = `given: ${JSON.stringify(GIVEN)}\ntopology: { standbys: 2 }\nduration: 1s\n`
const READ = 'get: secret/data/app'

const inSteps = (rows: string, more = ''): string => `${HEAD}${more}\nsteps: [${rows}]`
const inFlow = (rows: string, more = '', client = 'arrival: once'): string =>
  `${HEAD}${more}\nclients: [{ name: a, routing: n0, ${client}, flow: [${rows}] }]`
const BOTH = [
  ['steps', inSteps],
  ['a flow', inFlow],
] as const

const listStatuses = (text: string): readonly number[] => simulateText(text).replies.map(({ status }) => status)

function listProblems(text: string, set: readonly Setting[] = []): readonly string[] {
  const read = parseScenario(text, { file: 'f', set })
  return 'problems' in read ? read.problems.map(formatProblem) : []
}

describe('a file in short forms', () => {
  const node = fc.constantFrom('n0', 'n1', 'n2', 'active', 'standby')
  const times = fc.integer({ min: 1, max: 3 })
  const ms = fc.integer({ min: 1, max: 60 })
  const request = fc.record({
    kind: fc.constantFrom('ci', 'ann', 'get', 'put', 'root'),
    node,
    times,
    pause: fc.oneof(fc.constant(0), ms),
  })
  const single = fc.oneof({ arbitrary: request, weight: 3 }, { arbitrary: fc.record({ wait: ms }), weight: 1 })
  const group = fc.record({ times, members: fc.array(single, { minLength: 1, maxLength: 3 }) })
  const script = fc.tuple(request, fc.array(fc.oneof(single, group), { maxLength: 3 })).map((parts) => parts.flat())

  const PLAIN_REQUESTS = {
    ci: { post: 'auth/approle/login', body: { role_id: 'ci', secret_id: 'ci' } },
    ann: { post: 'auth/userpass/login/ann', body: { password: 'p$${w}' } },
    get: { get: 'secret/data/app' },
    put: { put: 'secret/data/app', body: { data: { color: 'red' } } },
    root: { get: 'sys/mounts', token: 'root' },
  }
  const isLogin = (kind: string): boolean => kind === 'ci' || kind === 'ann'

  const writeShort = (item): JsonObject => {
    if ('wait' in item) return { wait: `${item.wait}ms` }
    if ('members' in item) return { repeat: item.times, steps: item.members.map(writeShort) }
    return {
      ...(isLogin(item.kind) ? { login: item.kind } : PLAIN_REQUESTS[item.kind]),
      node: item.node,
      ...(item.times > 1 && { repeat: item.times }),
      ...(item.pause > 0 && { pause: `${item.pause}ms` }),
    }
  }

  /** Writes what a user had to write without the short forms. It shares no code with the expansion. */
  function writePlain(items, isFlow: boolean): JsonObject[] {
    const rows: JsonObject[] = []
    let [token, waited] = ['root', 0]
    const wait = (time: number): unknown => (isFlow ? (waited += time) : time > 0 && rows.push({ wait: `${time}ms` }))
    const add = (item): void => {
      if ('wait' in item) return void wait(item.wait)
      for (let pass = 0; pass < item.times; pass += 1) {
        if ('members' in item) {
          item.members.forEach(add)
          continue
        }
        wait(item.pause)
        if (isLogin(item.kind)) token = `t${rows.length}`
        rows.push({
          ...(isLogin(item.kind) ? { token: 'none', save: { [token]: 'auth.client_token' } } : { token }),
          ...PLAIN_REQUESTS[item.kind],
          node: { active: 'n0', standby: 'n1' }[item.node] ?? item.node,
          ...(isFlow && { pause: `${waited}ms` }),
        })
        waited = 0
      }
    }
    items.forEach(add)
    return rows
  }

  test('gives the same history as the same file in plain requests', () => {
    const roleRequests = [
      { post: 'sys/auth/approle', body: { type: 'approle' } },
      { post: 'auth/approle/role/ci', body: { role_id: 'ci', token_policies: ['app'] } },
      { post: 'auth/approle/role/ci/custom-secret-id', body: { secret_id: 'ci' } },
    ]
    const plainGiven = { policies: POLICIES, users: USERS, secrets: SECRETS, requests: roleRequests }
    const statuses = new Set<number>()
    const property = fc.property(script, script, ms, fc.nat(1_000), (ofSteps, ofFlow, lag, seed) => {
      const simulate = (given: object, steps: object, flow: object) => {
        const client = { name: 'a', arrival: { rate: '20/s' }, retry: { waits: ['20ms'] }, flow }
        const cluster = { seed, lag: `${lag}ms`, topology: { standbys: 2 }, duration: '100ms' }
        return simulateText(JSON.stringify({ ...cluster, given, steps, clients: [client] }))
      }
      const short = simulate(GIVEN, ofSteps.map(writeShort), ofFlow.map(writeShort))
      const plain = simulate(plainGiven, writePlain(ofSteps, false), writePlain(ofFlow, true))
      expect(JSON.stringify(short.history)).toBe(JSON.stringify(plain.history))
      for (const { status } of short.replies) statuses.add(status)
    })
    fc.assert(property, { seed: 160, numRuns: 25 })
    expect([...statuses]).toEqual(expect.arrayContaining([200, 412]))
  })
})

describe('given.approles', () => {
  const withRole = (role: string, rows: string): string => `given: { approles: { ci: ${role} } }\nsteps: [${rows}]`

  test.each([
    ['{}', '{ role_id: ci, secret_id: ci }'],
    ['{ role_id: r, secret_id: "s${x}" }', '{ role_id: r, secret_id: "s$${x}" }'],
    ['{ bind_secret_id: false, secret_id_bound_cidrs: [127.0.0.1/32] }', '{ role_id: ci }'],
  ])('the role %s takes the credentials %s, and so does `login`', (role, body) => {
    expect(listStatuses(withRole(role, `{ post: auth/approle/login, body: ${body} }, { login: ci }`))).toEqual([
      200, 200,
    ])
  })

  test('applies the fields of the role', () => {
    const rows = '{ login: ci, expect: { body: { auth.token_type: batch } } }, { login: ci, expect: 400 }'
    expect(failures(simulateText(withRole('{ token_type: batch, secret_id_num_uses: 1 }', rows)))).toEqual([])
  })

  test("an error of Vault names the user's own entry", () => {
    const { given } = goodScenario(
      'given:\n  approles: { ci: {} }\n  requests: [{ put: sys/auth/approle }]\nsteps: [{ login: ci }]',
    )
    const requests = givenRequests(given)
    const ok = { reply: { status: 204, body: null } }
    const failAt = (at: number, error: string) => () =>
      checkGivenReplies(requests, [...Array(at).fill(ok), { reply: { status: 400, body: { errors: [error] } } }])
    expect(failAt(1, 'bad')).toThrow(/:2:\d+: given\.approles\.ci: POST auth\/approle\/role\/ci returned 400/)
    expect(failAt(3, 'path is already in use at approle/')).toThrow(
      /:3:\d+: given\.requests\.0: .*remove this request, because `approles` enables/,
    )
  })
})

describe.each(BOTH)('in %s', (_, write) => {
  test('a login gives the later requests their token, unless they name another', () => {
    const mounts = 'get: sys/mounts'
    const rows = `{ ${mounts} }, { login: ann }, { ${READ} }, { ${mounts} }, { ${mounts}, token: root }`
    expect(listStatuses(write(rows))).toEqual([200, 200, 200, 403, 200])
  })

  test.each([
    ['is not expected', '', [200, 200, 400]],
    ['is possible', ', expect: { status: [200, 400] }', [200, 200, 400]],
    ['is expected', ', expect: 400', [200, 200, 400, 403]],
  ])('after a failed login that %s, no request has the root token or an earlier token', (__, expected, statuses) => {
    const rows = `{ login: ci }, { ${READ} }, { login: ci, body: { secret_id: wrong }${expected} }, { ${READ} }`
    expect(listStatuses(write(rows))).toEqual(statuses)
  })

  test('a request has its own `retry` and `mitigation`', () => {
    const read = `${READ}, node: standby`
    const rows = `{ login: ci }, { ${read}, retry: { waits: [10ms, 20ms] } }, { ${read} }, { ${read}, mitigation: go }`
    expect(listStatuses(write(rows, 'lag: 500ms'))).toEqual([200, 412, 412, 412, 412, 412, 200])
  })

  test('`wait_until` waits for a standby, between other waits', () => {
    const rows = `{ login: ci }, { wait: 100ms }, { wait_until: applied, node: n1 }, { wait: 1s }, { ${READ}, node: n1 }`
    const { calls, replies } = simulateText(write(rows, 'lag: 500ms'))
    expect(replies.map(({ status }) => status)).toEqual([200, 200])
    expect(Math.floor((calls[1].t - calls[0].t) / 100_000)).toBe(15)
  })

  test('`node: standby` is refused if it would leave out a slower standby', () => {
    const listWith = (lag: string) => listProblems(write(`{ wait: 1s }, { ${READ}, node: standby, repeat: 2 }`, lag))
    const error = expect.stringMatching(/\.1\.node: `standby` is always n1, but n2 lags more: write `node: n2`/)
    expect(['lag: { n2: 2s }', 'lag: { default: 2s, n1: 1s }'].map(listWith)).toEqual([[error], [error]])
    expect(['lag: { n1: 2s, n2: 50ms }', 'lag: { links: { n0->n2: 2s } }'].flatMap(listWith)).toEqual([])
  })

  test('`active` and `standby` follow a failover', () => {
    const pair = '{ get: sys/health, node: active }, { get: sys/health, node: standby, expect: 473 }'
    const more = 'faults: [{ at: 100ms, do: step-down }]'
    const { calls, replies } = simulateText(write(`{ repeat: 2, steps: [${pair}, { wait: 30s }] }`, more))
    expect(replies.map(({ status }) => status)).toEqual([200, 473, 200, 473])
    expect(calls.map(({ node }) => node)).toEqual(['n0', 'n1', expect.stringMatching(/n[12]/), 'n0'])
  })

  test.each([
    ['{ login: cj }', /login: `given` has no user or AppRole "cj": use ann, ci, or add approles: \{ cj:/],
    [
      `{ login: ci }, { ${READ}, token: ci }`,
      /1\.token: no request saves "ci": remove `token` to use the token of `login: ci`/,
    ],
    [`{ login: ci, ${READ} }`, /`get` and `login` exclude each other/],
    [
      `{ repeat: 3, steps: [{ wait: 1s }, { ${READ}, repeat: 2, token: x }] }`,
      /0\.steps\.1\.token: no earlier request saves "x"/,
    ],
    ['{ repeat: 3, steps: [{ get: secret/app }] }', /0\.steps\.0: secret\/ is KV version 2/],
    [`{ repeat: 2, steps: [{ repeat: 2, steps: [{ ${READ} }] }] }`, /a group cannot contain a group/],
    [`{ ${READ}, repeat: 1001 }`, /0\.repeat: .*1,?000/],
    [
      `{ repeat: 1000, steps: [{ ${READ}, repeat: 11 }] }`,
      /0\.repeat: the repeats give 11000 steps, but the limit is 10000/,
    ],
  ])("%s gets one error, at the user's own path", (rows, error) => {
    expect(listProblems(write(rows))).toEqual([expect.stringMatching(error)])
  })
})

test.each([
  [inSteps(`{ ${READ}, pause: [1s, 2s] }`), /steps run only once: write one duration, such as 1s/],
  [inSteps(`{ ${READ}, after: x }`), /hand-overs connect the jobs of `clients`/],
  [inSteps(`{ login: ci }, { ${READ} }`, 'lag: 1s'), /steps\.1: every step goes to the active node, which has no lag/],
  [inFlow('{ kill: n1 }'), /`kill` is a fault, which a job cannot inject/],
  [inFlow('{ pause: 1s }'), /rename it to `wait`/],
  [inFlow('{ wait: 1s }'), /a flow needs a request/],
  [inFlow(`{ ${READ}, repeat: 101 }`), /a job would send 101 requests, but the limit is 100/],
  [inFlow(`{ put: secret/data/app, hand_over: x, repeat: 2 }`), /a job hands over only once/],
  [inFlow(`{ wait: 1s }, { ${READ}, after: x }`), /give the request a `pause` instead/],
  [inFlow(`{ ${READ}, node: standby }`).replace('standbys: 2', 'standbys: 0'), /needs a standby/],
  [inSteps('{ login: ci }').replace('"ann"', '"ci"'), /"ci" is both a user and an AppRole/],
])('mistake %# gets its correction', (text, error) => {
  expect(listProblems(text)).toEqual([expect.stringMatching(error)])
})

test('an error has the line of the repeated request, or the --set that caused it', () => {
  const text = `steps:\n  - { ${READ}, repeat: 5 }\n  - repeat: 2\n    steps:\n      - { get: 'a/\${x}' }\n`
  expect(listProblems(text)).toEqual([expect.stringMatching(/^f:5:16: steps\.1\.steps\.0\.get: /)])
  expect(listProblems(text, [['steps.1.steps.0.get', 'a']])).toEqual([])
  expect(listProblems(text, [['steps.1.steps.0.get', 'b/${y}']])).toEqual([
    expect.stringMatching(/^--set steps\.1\.steps/),
  ])
})

test('a fault of the steps keeps the path that --set takes', () => {
  const scenario = goodScenario(inSteps(`{ ${READ}, repeat: 3 }, { lag: 1s..2s, link: n0->n1 }`))
  expect(listPlannedFaults(scenario).map(({ path }) => path)).toEqual(['steps.1'])
})

test("a wait after a job's last request delays the next job of a closed loop", () => {
  const { calls } = simulateText(inFlow(`{ ${READ} }, { wait: 300ms }`, '', 'arrival: { closed: true, think: 100ms }'))
  expect(calls.map(({ t }) => t - calls[0].t)).toEqual([0, 400_000, 800_000])
})

test('a wait in a flow adds to each value of a list of pauses', () => {
  const [{ flow }] = goodScenario(inFlow(`{ wait: 1s }, { ${READ}, pause: [1us, 2s] }`)).clients
  expect(flow).toMatchObject([{ pause: 1_000_001, longerPauses: [0, 1_999_999] }])
})

test('the writer and the reader of a hand-over keep their own tokens', () => {
  const { replies } = simulateText(`${HEAD}clients:
  - { name: w, arrival: once, routing: n0, flow: [{ login: ci, hand_over: x }, { post: auth/token/revoke-self }] }
  - { name: r, arrival: { per_hand_over: 1, ahead: 1s }, routing: n0, flow: [{ login: ci }, { ${READ}, after: x, pause: 1s, repeat: 2 }] }`)
  expect(replies.map(({ status }) => status)).toEqual([200, 200, 204, 200, 200])
})

test('a job that waits for a login does not continue as root', () => {
  const write = (ofLogin: string, ofRead: string): string => `${HEAD}lag: 1s\nclients:
  - { name: w, arrival: once, routing: n0, flow: [{ login: ci, hand_over: x${ofLogin} }] }
  - { name: r, arrival: { per_hand_over: 1 }, routing: n1, flow: [{ ${READ}, after: x${ofRead} }] }`
  expect(listProblems(write('', ''))).toEqual([expect.stringMatching(/clients\.1\.flow\.0: .* runs as root/)])
  expect(listStatuses(write(', save: { handed: auth.client_token }', ', token: handed'))).toEqual([200, 412])
  expect(listStatuses(write('', ', token: root'))).toEqual([200, 200])
})
