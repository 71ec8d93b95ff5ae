import { expect, test } from 'vitest'
import { createMask } from '../../dist/masking/mask.js'
import { command } from '../memory-io.ts'

const maskValue = (path: string, value: string): string => {
  const set = [[path, value] as const]
  return createMask({ set }).flags({ set }).set[0][1]
}

test.each([
  'given.users.ci.password',
  'given.approles.ci.secret_id',
  'given.secrets.secret/data/app.color',
  'given.requests.0.body.a',
  'values.name',
  'steps.0.query.a',
  'steps.1.steps.0.steps.2.expect.body.a',
  'steps.0.expect.matches.a',
  'clients.app.flow.0.body.a.b',
  'clients.app.flow.1.steps.0.body.a',
])('masks any text or number at %s', (path) => {
  for (const value of ['a', 'batch', '1234', '{broken']) expect(maskValue(path, value)).toBe('REDACTED-1')
})

test.each([
  'given.users.password.token_ttl',
  'given.policies.password',
  'clients.query.routing',
  'steps.0.save.body',
  'steps.0.save.secret_id',
  'clients.app.flow.0.login',
  'name',
])('keeps what looks like a secret at %s', (path) => {
  expect(maskValue(path, 'password=Hunter2Pass')).toBe('password=Hunter2Pass')
})

test.each([
  [
    'given',
    '{ users: { ci: { password: a, policies: [a] } }, approles: { ci: { secret_id: b } }, secrets: { x: { y: [a] } } }',
    '{"users":{"ci":{"password":"REDACTED-1","policies":["a"]}},"approles":{"ci":{"secret_id":"REDACTED-2"}},"secrets":{"x":{"y":["REDACTED-1"]}}}',
  ],
  [
    'clients',
    '[{ flow: [{ repeat: 2, steps: [{ login: ci, body: { a: b, c: "${saved}", d: true } }] }] }]',
    '[{"flow":[{"repeat":2,"steps":[{"login":"ci","body":{"a":"REDACTED-1","c":"${saved}","d":true}}]}]}]',
  ],
  ['clients.app', '{ routing: random }', '{ routing: random }'],
  ['steps.0.body.a', 'b # Hunter2', 'REDACTED-1'],
])('masks only the secret places inside the value of %s', (path, value, masked) => {
  expect(maskValue(path, value)).toBe(masked)
})

test('the copy of the file gets the same placeholder at its secret places, and keeps all else', () => {
  const write = (secret: string, block: string): string =>
    `# pw\nname: pw\nsteps:\n  - body: { a: &one ${secret}, b: other }\n  - body:\n      a: ${block}\n      b: *one\n`
  const mask = createMask({ set: [['values.a', 'pw']] })
  expect(mask.file(write('pw', '|-\n        pw'))).toBe(write('"REDACTED-1"', '"REDACTED-1"'))
})

test.each([
  ['batch', 'use batch tokens: token_type = "batch"', 'use batch tokens: token_type = "batch"'],
  ['batch', 'expected type to be "a", got "batch"', 'expected type to be "a", got "REDACTED-1"'],
  ['sunshine', 'got "pg://app:sunshine@db"', 'got "pg://app:REDACTED-1@db"'],
  ['admin', 'to be "a", not admin; {"admin":1}', 'to be "a", not admin; {"admin":1}'],
  ['412', 'expected status 200, got 412', 'expected status 200, got 412'],
  ['412', 'expected pin to be 1, got 412', 'expected pin to be 1, got REDACTED-1'],
  ['app', 'app failed at GET secret/data/app', 'app failed at GET secret/data/REDACTED-1'],
  ['"1"', '--shard 1/1 --stalls 1/1h works at 0.1/s and 1/s.', '--shard 1/1 --stalls 1/1h works at 0.1/s and 1/s.'],
  ['"1"', 'GET kv/1 and 1/data/app', 'GET kv/REDACTED-1 and REDACTED-1/data/app'],
  ['jobs', '39 jobs/s at secret/data/jobs', '39 jobs/s at secret/data/REDACTED-1'],
  ['123456', 'took 0.1234567 for 123456.', 'took 0.1234567 for REDACTED-1.'],
  ['Hunter2Pass', 'no user hunter2pass, no Hunter2…', 'no user REDACTED-1, no REDACTED-1…'],
  ['shop-eu-1', 'run shop-eu-1.yaml --set values.a=shop-eu-1', 'run shop-eu-1.yaml --set values.a=REDACTED-1'],
])('with the secret %s, %j becomes %j', (secret, text, masked) => {
  expect(createMask({ set: [['values.a', secret]] }).text(text)).toBe(masked)
})

test('a common word is masked inside the text of a response', () => {
  const mask = createMask({ set: [['given.secrets.a.b', 'sunshine']] })
  expect(mask.data({ body: { url: 'pg://app:sunshine@db' } })).toEqual({ body: { url: 'pg://app:REDACTED-1@db' } })
})

test.each(['Zq7abc #def', '*Zq7', '{Zq7}', 'Zq7: a', '0077', 'true'])(
  'the password %s is taken as it is',
  async (text) => {
    const login = `{ post: auth/userpass/login/ci, token: none, body: { password: '${text}' } }`
    const files = { 'a.yaml': `given: { users: { ci: { password: none } } }\nsteps: [${login}]` }
    for (const value of [text, `"${text}"`])
      expect(await command(['run', 'a.yaml', '--set', `given.users.ci.password=${value}`], { files })).toMatchObject({
        code: 0,
      })
  },
)
