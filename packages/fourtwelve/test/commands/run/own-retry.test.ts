/** A client's `retry` is what runs, and `run` shows its waits or warns that it has no effect. */

import { expect, test } from 'vitest'
import { flatten, listFound, runJson, runOn } from './files.ts'

const NEW_TOKEN = `{ post: auth/token/create, node: n0, body: { policies: [default] }, save: { mine: auth.client_token } },
  { get: auth/token/lookup-self, node: n1, token: mine }`

const writeFile = (client: string, keys = '', flow = NEW_TOKEN): string =>
  `${keys}\nduration: 1s\nclients: [{ name: app, arrival: once, ${client}, flow: [${flow}] }]`

test.each([
  ['mitigation: fast-retry, retry: { max: 5, min: 10ms }', '300ms', '400ms'],
  ['mitigation: hvac-retry, retry: { max: 5 }', '2.9s', '3.1s'],
])('with %s, a job survives a lag of %s, but not of %s', async (client, short, long) => {
  const countFailed = async (lag: string) => (await runJson(writeFile(client), '--lag', lag)).counters.failed_jobs
  expect([await countFailed(short), await countFailed(long)]).toEqual([0, 1])
})

test.each([
  ['mitigation: none', 'app (preset none) does not retry.'],
  ['mitigation: go', 'waits of 1s..1.5s and 2s..3s. It gives up after 3s..4.5s.'],
  ['mitigation: fast-retry', '400ms, 800ms and 1s (35 times). It gives up after 36.55s.'],
  ['mitigation: fast-retry, retry: { max: 3, min: 10ms }', 'waits of 10ms, 20ms and 40ms. It gives up after 70ms.'],
  ['mitigation: hvac-retry', 'It never retries POST, LIST and PATCH requests.'],
  ['mitigation: java-retry, retry: { min: 20s }', 'waits of 20s (2 times). It times out after 1m'],
  ['mitigation: go, retry: { max: 100, min: 9000d }', 'before its first retry.'],
])('--verbose shows the waits of %s', async (client, text) => {
  expect(flatten((await runOn(writeFile(client), 'run', '--verbose')).out)).toContain(text)
})

test.each([
  ['none', 'new-token-forwarding', 'new-token-forwarding'],
  ['go', 'new-token-forwarding', 'new-token-forwarding+go'],
  ['go', 'fast-retry', 'fast-retry'],
  ['go', 'none', 'go'],
  ['none', 'none', 'none'],
])('--verbose shows the preset %s with --mitigation %s as %s', async (preset, added, shown) => {
  const { out } = await runOn(writeFile(`mitigation: ${preset}`), 'run', '--verbose', '--mitigation', added)
  expect(/^\s*mitigation +(\S+)$/m.exec(out)?.[1], out).toBe(shown)
})

test.each([
  ['the preset none makes no retries: add `max`', writeFile('retry: { min: 10ms }')],
  ['the preset go-no-retry makes no retries', writeFile('client: gitlab, retry: { max_wait: 1s }')],
  ['no effect with `max: 0`', writeFile('mitigation: go, retry: { max: 0, min: 1s }')],
  ['never retries POST', writeFile('mitigation: hvac-retry, retry: { max: 5 }', '', '{ post: auth/token/create }')],
  ['these standbys return 429', writeFile('mitigation: fast-retry, retry: { max: 5 }', 'dialect: openbao')],
  ['times out after 1m', writeFile('mitigation: go, retry: { min: 1m }')],
  ['java-retry waits at most 1s', writeFile('mitigation: java-retry, retry: { max_wait: 5s }')],
  ['hvac-retry waits at most 400ms', writeFile('mitigation: hvac-retry, retry: { max_wait: 30s }')],
  ['every wait is 1s', writeFile('mitigation: go, retry: { min: 2s, max_wait: 1s }')],
])('a `retry` without effect gets the warning %j', async (warning, text) => {
  const found = listFound(await runJson(text), 'retry-without-effect')
  expect(found).toEqual([expect.stringMatching(/^warning: a\.yaml:\d/)])
  expect(found[0]).toContain(warning)
})

test.each([
  ['retry: { max: 3 }', ''],
  ['retry: { max: 3 }', 'dialect: openbao'],
  ['retry: { min: 10ms }', 'client: go'],
  ['sessions: 2, retry: { min: 10ms }', 'client: [hvac, go]'],
  ['mitigation: go, retry: { max: 0 }', ''],
  ['mitigation: hvac-retry, retry: { max: 5 }', ''],
  ['mitigation: hvac-retry, retry: { max_wait: 300ms }', ''],
  ['mitigation: hvac-retry, retry: { max: 5, max_wait: 30s }', ''],
  ['mitigation: fast-retry, retry: { max_wait: 5s }', ''],
  ['mitigation: go, retry: { max_wait: 30s }', ''],
])('%s with %j gets no warning', async (client, keys) => {
  expect((await runJson(writeFile(client, keys))).err).toBe('')
})

test('--mitigation has a note only if it replaces a `retry`', async () => {
  const note = async (name: string) =>
    listFound(await runJson(writeFile('retry: { max: 3 }'), '--mitigation', name), 'replaced')
  expect(await note('go')).toEqual([expect.stringContaining('note: --mitigation go replaces the `retry` of app')])
  expect(await note('new-token-forwarding')).toEqual([])
})
