/** A natural guess is refused, with the correction in the user's own names and values. */

import { parseScenario } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import * as fc from 'fast-check'
import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { correctGuesses } from '../dist/guesses/correct-guesses.js'
import { problemLines } from './read-valid-file.ts'

const GIVEN = 'given: { approles: { ci: {} } }\n'
const writeTop = (keys: string): string => `${keys}\nsteps: [{ get: a, node: n1 }]`
const writeStep = (step: string): string => `${GIVEN}steps: [{ get: a, node: n1 }, { ${step} }]`
const writeClient = (keys: string): string => `${GIVEN}duration: 9s\nclients: [{ name: c, flow: [get: a], ${keys} }]`
const writeLoad = (keys: string): string => `${writeClient('arrival: once')}\n${keys}`

/** Each row has a guess, and the text that the error must give for it. */
const GUESSES: readonly [string, (text: string) => string, readonly [string, string][]][] = [
  [
    'file',
    writeTop,
    [
      ['nodes: 3', 'topology: { standbys: 2 }'],
      ['lag: { min: 1s, max: 2s }', 'lag: 1s..2s'],
      ['lag: { base: 1s, jitter: 100ms }', 'lag: 900ms..1.1s'],
      ['lag: [2s]', 'lag: { n1: 2s }'],
    ],
  ],
  [
    'given',
    (keys) => writeTop(`given: { ${keys} }`),
    [
      [
        'kubernetes: { roles: { pod: { audience: a, policies: [app] } } }',
        'approles: { pod: { token_policies: [app] } }',
      ],
    ],
  ],
  ['arrival', writeClient, [['arrival: { burst: 150, at: 1s }', 'arrival: once, sessions: 150']]],
  [
    'rate',
    (keys) => writeClient(`arrival: { ${keys} }`),
    [
      ['rate: 600/m', 'rate: 600/min'],
      ['every: 250ms', 'rate: 4/s'],
    ],
  ],
  [
    'burst',
    (keys) => writeClient(`arrival: once, ${keys}`),
    [
      ['jobs: 30', 'sessions: 30'],
      ['client: python', 'client: hvac'],
    ],
  ],
  [
    'link',
    (keys) => writeLoad(`faults: [{ at: 1s, do: hold, ${keys} }]`),
    [['target: standbys', 'target: active->n1']],
  ],
  ['role', (keys) => writeTop(`given: { approles: { ${keys} } }`), [['ci: [app]', 'ci: { token_policies: [app] }']]],
  [
    'step',
    writeStep,
    [
      ['method: POST, path: /v1/a', 'post: a'],
      ['request: GET /v1/a', 'get: a'],
      ['logout: self', 'post: auth/token/revoke-self'],
      ['sleep: 1s', 'wait: 1s'],
      ['wait: { for: 1s }', 'wait: 1s'],
      ['wait_for: n1', 'wait_until: applied, node: n1'],
      ['login: { approle: ci }', 'login: ci'],
      ['login: approle, role: ci', 'login: ci'],
      ['approle: ci', 'login: ci'],
      ['fault: kill, node: n0', 'kill: n0'],
      ['failover: true', 'step_down: active'],
      ['partition: n1', 'cut: active->n1'],
    ],
  ],
  [
    'request',
    (keys) => writeStep(`get: a, ${keys}`),
    [
      ['on: follower', 'node: standby'],
      ['headers: { X-Vault-Inconsistent: fail, x-vault-forward: active-node }', 'inconsistent: fail, forward: true'],
      ['wait: 1s', 'pause: 1s'],
      ['repeat: { times: 3, every: 1s }', 'repeat: 3, pause: 1s'],
      ['save: t', 'save: { t: auth.client_token }'],
      ['status: 412', 'expect: 412'],
      ['expect: [200, 412]', 'expect: { status: [200, 412] }'],
      ['retries: 3', 'retry: { max: 3 }'],
      ['retry: [1s, 2s]', 'retry: { waits: [1s, 2s] }'],
    ],
  ],
  [
    'retry',
    (keys) => writeStep(`get: a, retry: { ${keys} }`),
    [
      ['attempts: 3', 'max: 2'],
      ['backoff: exponential', 'factor: 2'],
      ['backoff: [1s, 2s]', 'waits: [1s, 2s]'],
      ['backoff_factor: 0.1', 'min: 100ms, factor: 2'],
      ['initial: 50ms', 'min: 50ms'],
      ['on: 412', 'on: [412]'],
      ['statuses: [412, 5xx, timeout]', 'on: [412, 500, 502, 503, 504, 0]'],
    ],
  ],
  [
    'client',
    writeClient,
    [
      ['rate: 20', 'arrival: { rate: 20/s }'],
      ['every: 2s', 'arrival: { rate: 30/min }'],
      ['arrival: poisson, rate: 5/s', 'arrival: { rate: 5/s, executor: poisson }'],
      ['count: 50', 'arrival: once, sessions: 50'],
      ['arrival: { rate: 5/s, count: 10 }', 'arrival: { rate: 5/s }, flows_max: 10'],
    ],
  ],
  [
    'fault',
    (keys) => writeLoad(`faults: [{ at: 1s, ${keys} }]`),
    [
      ['kill: leader', 'do: kill, target: active'],
      ['type: failover', 'do: step-down'],
    ],
  ],
  [
    'expect',
    (keys) => writeLoad(`expect: { ${keys} }`),
    [
      ['failures: 0', 'thresholds: { failed_jobs: [count==0] }'],
      [
        'thresholds: [failed_jobs < 5%, latency p99 < 1s]',
        'thresholds: { failed_jobs: [rate<5%], latency: [p(99)<1s] }',
      ],
    ],
  ],
  [
    'threshold',
    (keys) => writeLoad(`expect: { thresholds: { ${keys} } }`),
    [
      ['wrong_jobs: rate<5%', 'wrong_jobs: [rate<5%]'],
      ['job_time: { p95: 1s }', 'job_time: [p(95)<=1s]'],
      ['success_rate: ">99.9%"', 'failed_jobs: [rate<0.1%]'],
    ],
  ],
]

describe.each(GUESSES)('in a %s', (_, writeFile, rows) => {
  test.each(rows)('`%s` gets one error, and `%s` in its place is valid', (guess, right) => {
    expect(problemLines(writeFile(guess))).toEqual([expect.stringContaining(`write \`${right}\``)])
    expect(problemLines(writeFile(right))).toEqual([])
  })
})

test.each([
  ['begin the `flow` with `{ login: ci }`', writeClient('arrival: once, role: ci')],
  ['`expect: { thresholds: { job_time: [max<2s] } }`', writeClient('arrival: once, timeout: 2s')],
  ['put `- ` before the first key of the client', 'duration: 9s\nclients: { name: c, arrival: once, flow: [get: a] }'],
  ['add `node: standby`', writeStep('wait_until: applied')],
  ['remove the `- ` before it', writeStep('expect: 412')],
  ['write `repeat: 2`, and put `steps` beside it', writeStep('loop: { times: 2, steps: [get: a] }')],
  ['put `{ login: ci }` before this request', writeStep('get: a, role: ci')],
])('a guess that needs more than a new key gets the advice: %s', (advice, text) => {
  expect(problemLines(text)).toEqual([expect.stringContaining(advice)])
})

test('the problems behind a guess are reported in the same round, at their own lines', () => {
  const text = `lag: { n2: 1s }
given: { secrets: { secret/app: { a: b } } }
clients:
  app:
    rate: 5/s
    steps:
      - { sleep: 1s }
      - { post: auth/approle/login, expct: 200 }`
  expect(problemLines(text)).toEqual([
    'f.yaml:1:1: duration: missing: clients need a duration, such as 60s',
    'f.yaml:1:12: lag.n2: unknown node "n2": the nodes are n0 and n1, so add `topology: { standbys: 2 }`',
    'f.yaml:2:33: given.secrets.secret/app: secret/ is KV version 2: use the path secret/data/app',
    'f.yaml:4:3: clients: must be a list: write `- name: app` for `app:`',
    'f.yaml:5:5: clients.app: unknown key "rate": write `arrival: { rate: 5/s }`',
    'f.yaml:6:5: clients.app: unknown key "steps": rename it to `flow`',
    'f.yaml:7:11: clients.app.steps.0: unknown key "sleep": write `wait: 1s`',
    expect.stringContaining('f.yaml:8:17: clients.app.steps.1.post: nothing enables auth/approle'),
    'f.yaml:8:37: clients.app.steps.1: unknown key "expct" (did you mean "expect"?)',
  ])
})

test.each([
  writeTop('given: { users: { bob: hunter2 } }'),
  writeTop('given: { users: [{ name: bob, password: hunter2 }] }'),
  writeTop('given: { secrets: { secret/data/a: hunter2 } }'),
  writeStep('login: { role_id: hunter2, secret_id: hunter2 }'),
  writeStep('login: ci, secret_id: hunter2'),
  writeStep('write: secret/data/a, data: { key: hunter2 }'),
])('no correction quotes a secret: %#', (text) => {
  expect(problemLines(text).join()).toMatch(/^f\.yaml(?!.*hunter2)/)
})

test('an unknown key names the nearest keys', () => {
  expect(problemLines(writeTop('random_seed: 1'))).toEqual([
    expect.stringMatching(/unknown key "random_seed": the nearest keys are seed(, \w+){3}$/),
  ])
})

test('no rule matches a bundled scenario', () => {
  const folder = new URL('../../../../scenarios/', import.meta.url)
  const names = readdirSync(folder).filter((name) => name.endsWith('.yaml'))
  const findings = names.flatMap((name) =>
    correctGuesses(parse(readFileSync(new URL(name, folder), 'utf8')), () => false).findings.map((one) => ({
      name,
      ...one,
    })),
  )
  expect([names.length > 0, findings]).toEqual([true, []])
})

test('any value in place of a guess gives errors, and never an exception', () => {
  const rows = GUESSES.flatMap(([, writeFile, own]) => own.map(([guess]) => [writeFile, guess.split(':')[0]] as const))
  const word = fc.constantFrom(
    'steps',
    'times',
    'max',
    'name',
    'node',
    'p99',
    'jitter',
    'base',
    '1s',
    '-1s',
    '9999d',
    'n2',
    '__proto__',
  )
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(word, fc.constantFrom(null, true, 0, -1, 3, 1e300)),
      fc.array(tie('value'), { maxLength: 2 }),
      fc.dictionary(word, tie('value'), { maxKeys: 3 }),
    ),
  }))
  fc.assert(
    fc.property(fc.constantFrom(...rows), value, ([writeFile, key], guess) => {
      const parsed = parseScenario(`zzz: 1\n${writeFile(`${key}: ${JSON.stringify(guess)}`)}`, { file: 'f.yaml' })
      expect(parsed.problems.length).toBeGreaterThan(0)
    }),
    { numRuns: 100 },
  )
})

test.each([
  ['database: { roles: { ro: { default_ttl: 1h } } }', 'get: database/creds/ro'],
  ['transit: { keys: [pay] }', 'get: transit/keys/pay'],
  ['mounts: { team: { type: kv } }', 'put: team/a, body: { a: b }'],
])('the requests that replace `%s` work', (section, step) => {
  const writeFile = (given: string) => `given: { ${given} }\nsteps: [{ ${step} }]`
  const [, requests] = /instead: (.+)/.exec(problemLines(writeFile(section)).join('\n'))
  const { scenario } = parseScenario(writeFile(`requests: ${requests}`), { file: 'f.yaml' })
  expect(runWorkload(scenario).steps).toMatchObject([{ failures: [] }])
})

test('a guessed name for a unique value gets the name that exists', () => {
  const text = "duration: 1s\nclients: [{ name: c, arrival: once, flow: [{ get: 'a/${job}' }] }]"
  expect(problemLines(text)).toEqual([expect.stringContaining('write `${session}` for `${job}`')])
})

test('a login by another auth method is not silently turned into that of an AppRole', () => {
  const lines = problemLines(writeStep('login: { method: kubernetes, role: api }'))
  expect(lines).toContainEqual(expect.stringContaining('write `post: auth/kubernetes/login`'))
})
