/** What `run` checks in the response of a step, and how it explains a surprise. */

import { expect, test } from 'vitest'
import { readTextFile } from '@fourtwelve/files'
import { command } from '../../memory-io.ts'
import { flatten, runJson, runOn, writeLogins } from './files.ts'
import { readScenario } from '../../../dist/inputs/shipped-scenarios.js'

const CHECKED = '{ node: n0, get: sys/mounts, expect: 200 }'
const REFUSED = '{ node: n0, put: secret/data/a, body: { color: red } }'

test.each([
  [REFUSED, /✗ .*PUT secret\/data\/a +400/],
  ['{ node: n0, get: secret/data/a, expect: { within: 1s } }', /✗ .*GET secret\/data\/a +404/],
  ['{ kill: n1 }, { node: n1, get: sys/auth }', /✗ .*GET sys\/auth +no response/],
])('a long run with %s fails, and shows that step', async (steps, row) => {
  const text = `steps: [${`${CHECKED}, `.repeat(30)}${steps}]`
  const { code, out, files } = await runOn(text, 'run', '--junit', 'r.xml')
  expect([code, out, out]).toEqual([1, expect.stringMatching(/^FAIL {2}1 of 3\d steps/m), expect.stringMatching(row)])
  expect(files.get('r.xml')).toMatch(/name="step 3\d.*\n.*<failure/)
})

test('an expected error, and a success without `expect`, pass a strict run', async () => {
  const text = 'steps: [{ node: n0, get: secret/data/a, expect: 404 }, { node: n0, get: sys/mounts }]'
  expect(await runJson(text, '--strict')).toMatchObject({ code: 0, findings: [] })
})

test.each([
  ["data.id: '^hvs\\.'", []],
  ["data.ttl: '^\\d+$'", []],
  ["data.path: '^root'", ['expected data.path to match ^root, got "auth/token/root"']],
  ["data.nothing: '.*'", ['expected data.nothing to match .*, got none']],
])('matches: { %s } has the failures %j', async (matches, failures) => {
  const { steps } = await runJson(
    `steps: [{ node: n0, get: auth/token/lookup-self, expect: { matches: { ${matches} } } }]`,
  )
  expect(steps[0].failures).toEqual(failures)
})

test.each(["a: '(b'", "a: ''", ''])('matches: { %s } is refused with its line', async (matches) => {
  const { code, err } = await runOn(
    `steps:\n  - node: n0\n    get: sys/mounts\n    expect: { matches: { ${matches} } }`,
    'run',
  )
  expect([code, err]).toEqual([4, expect.stringMatching(/^a\.yaml:4:.*matches/)])
})

const CREATE = '{ node: n0, post: auth/token/create, save: { t: auth.client_token } }'
const USE = '{ node: n1, get: auth/token/lookup-self, token: t, expect: 412 }'
const REVOKE = '{ node: n0, post: auth/token/revoke-self, token: t }, { wait: 2s }'

test.each([
  [`steps: [${CREATE}, ${USE}]`, true],
  [`duration: 1s\nclients: [{ name: a, arrival: once, flow: [${CREATE}, ${USE}] }]`, true],
  [`steps: [${CREATE}, ${REVOKE}, ${USE}]`, false],
  [`server: { version: 1.9.4+ent }\nsteps: [${CREATE}, ${USE}]`, false],
])('the 403 in %j is blamed on a root token: %s', async (text, isBlamed) => {
  const out = flatten((await runOn(`lag: 1s\n${text}`, 'run')).out)
  expect([out.includes('403'), out.includes('n1 lacks this new root token')]).toEqual([true, isBlamed])
})

test.each([
  [1, '{ wait_until: active }', true],
  [1, '{ node: active, get: sys/mounts }', true],
  [2, '{ node: active, get: sys/mounts }', false],
])('with %i standbys, %s after a kill is blamed on the majority: %s', async (standbys, step, isBlamed) => {
  const { code, out } = await runOn(`topology: { standbys: ${standbys} }\nsteps: [{ kill: active }, ${step}]`, 'run')
  expect([code, flatten(out).includes('needs a majority of 2, but 1 of 2 nodes is running')]).toEqual([1, isBlamed])
})

test('a header in `save` gets the right form', async () => {
  const { err } = await runOn('steps: [{ node: n0, get: sys/mounts, save: { i: headers.X-Vault-Index } }]', 'run')
  expect(err).toContain('write save: { i: index }')
})

test.each(['token', 'index'])('%s without decode names that word, and does not print the value', async (name) => {
  const { code, err } = await command([name, 's.secret'])
  expect([code, err.includes(`${name} decode`), err.includes('s.secret')]).toEqual([4, true, false])
})

test.each([
  ['{ kill: n1 }', 0],
  ['{ wait: 1s }', 1],
])('after %s, a step that expects no response exits with %i', async (step, code) => {
  expect((await runJson(`steps: [${step}, { node: n1, get: sys/auth, expect: 0 }]`, '--strict')).code).toBe(code)
})

test('a limit on the time of a request does not make its 412 a success', async () => {
  const text = writeLogins('lag: 5s\nduration: 2s').replace('token: mine', 'token: mine, expect: { within: 5s }')
  const { code, counters } = await runJson(text, '--strict')
  expect([code, counters.failed_jobs]).toEqual([3, counters.failed_412])
})

test('a directory gets the pattern for its files', () => {
  const read = readScenario('mine', () => readTextFile('.'))
  expect(read.error).toMatch(/"mine.\*\.yaml"/)
})
