/** `expect.only_stated` turns off the implied checks, and no other. */

import { expect, test } from 'vitest'
import { flatten, runJson, runOn } from './files.ts'

const ONLY_STATED = 'expect: { only_stated: true, must_happen: [operations >= 1] }'
const MISSING = 'node: n0, get: secret/data/a'
const CLIENT = 'duration: 1s\nclients: [{ name: a, arrival: once, flow: [{ get: secret/data/a }] }]'
const UNSENT = `steps: [{ ${MISSING}, save: { t: data.token } }, { node: n0, get: sys/auth, token: t }]`

test.each([
  [`steps: [{ ${MISSING} }]`, 1],
  [UNSENT, 1],
  [CLIENT, 3],
])('%s passes with only_stated, and otherwise exits with %i', async (text, code) => {
  const withKey = (value) => runJson(`${text}\n${ONLY_STATED.replace('true', value)}`)
  expect([await withKey('true'), await withKey('false')]).toMatchObject([{ code: 0 }, { code }])
})

test('a step that was not sent says so', async () => {
  const { out } = await runOn(`${UNSENT}\n${ONLY_STATED}`, 'run')
  expect(flatten(out)).toContain('not sent: no earlier step has saved t')
})

test.each([
  [`steps: [{ ${MISSING}, expect: 200 }]\n${ONLY_STATED}`, 1],
  [`${CLIENT}\nexpect: { only_stated: true, thresholds: { failed_jobs: [count==0] } }`, 3],
  [`${CLIENT}\nexpect: { only_stated: true }`, 2],
])('%s exits with %i', async (text, code) => {
  expect(await runJson(text)).toMatchObject({ code })
})
