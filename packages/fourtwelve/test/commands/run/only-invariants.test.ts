/** `expect.only_invariants` lets steps and jobs fail, and is refused wherever it would hide another check. */

import { expect, test } from 'vitest'
import { flatten, runJson, runOn } from './files.ts'

const KEY = 'expect: { only_invariants: true }'
const MISSING = 'node: n0, get: secret/data/a'
const CLIENT = 'duration: 1s\nclients: [{ name: a, arrival: once, flow: [{ get: secret/data/a }] }]'
const UNSENT = `steps: [{ ${MISSING}, save: { t: data.token } }, { node: n0, get: sys/auth, token: t }]`

test.each([
  [`steps: [{ ${MISSING} }]`, 1],
  [UNSENT, 1],
  [CLIENT, 3],
])('%s passes with the key, and otherwise exits with %i', async (text, code) => {
  const withKey = (value) => runJson(`${text}\n${KEY.replace('true', value)}`)
  expect([await withKey('true'), await withKey('false')]).toMatchObject([{ code: 0 }, { code }])
})

test('a run without a request does not pass', async () => {
  expect(await runJson(`steps: [{ wait: 1s }]\n${KEY}`)).toMatchObject({ code: 2 })
})

test('a pass cites no unlucky runs, because they check no invariants', async () => {
  const text = `lag: 0s..1s\n${CLIENT.replace('get: secret/data/a', 'get: sys/auth')}`
  const [plain, withKey] = [await runOn(text, 'run'), await runOn(`${text}\n${KEY}`, 'run')]
  expect(flatten(plain.out)).toContain('unlucky runs, at lags up to 1s.')
  expect([withKey.code, flatten(withKey.out)]).toEqual([0, expect.not.stringMatching(/unlucky/)])
})

test.each([
  [UNSENT, 'FAIL 1 of 2 steps failed, and 1 could not be sent.'],
  [
    'steps: [{ kill: n1 }, { node: n1, get: sys/auth, save: { t: data.token }, expect: 0 }, { node: n0, get: sys/auth, token: t }]',
    'FAIL 1 of 2 steps could not be sent.',
  ],
])('without the key, %s ends with "%s"', async (text, verdict) => {
  const { code, out } = await runOn(text, 'run')
  expect([code, flatten(out)]).toEqual([1, expect.stringContaining(verdict)])
})

test('a step that was not sent says so', async () => {
  const { out } = await runOn(`${UNSENT}\n${KEY}`, 'run')
  expect(flatten(out)).toContain('not sent: no earlier step has saved t')
})

test.each([
  `steps: [{ ${MISSING}, expect: 200 }]\n${KEY}`,
  `${CLIENT.replace('data/a', 'data/a, expect: 200')}\n${KEY}`,
  `${CLIENT}\nexpect: { only_invariants: true, thresholds: { failed_jobs: [count==0] } }`,
  `${CLIENT}\nexpect: { only_invariants: true, live: { thresholds: { failed_jobs: [count==0] } } }`,
  `${CLIENT}\nexpect: { only_invariants: true, must_happen: [failed_jobs == 0] }`,
])('%s is refused with its line', async (text) => {
  expect(await runOn(text, 'run')).toMatchObject({
    code: 4,
    err: expect.stringMatching(/^a\.yaml:\d:.*only_invariants/),
  })
})

test.each([
  ['fuzz', '--seeds', '1..2'],
  ['compare'],
  ['sweep', '--over', 'lag=1s,2s'],
  ['bench', '--check'],
  ['run', '--against', 'http://127.0.0.1:1'],
])('%s refuses the key', async (...argv) => {
  const { code, out, err } = await runOn(`${CLIENT}\n${KEY}`, ...argv)
  expect([code, flatten(out + err)]).toEqual([
    4,
    expect.stringContaining('expect.only_invariants works only for `run`'),
  ])
})
