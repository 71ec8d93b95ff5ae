/** Programs that have no lines to paste get their advice in words. */

import { applyMitigation, findObstacle, listMitigations, parseMitigation, writeCode } from '@fourtwelve/comparison'
import { expect, test } from 'vitest'
import { compare, load } from './run-comparison.ts'

test.each([
  ['retry-per-client', { client: 'spring' }, ['fast-retry'], 0, /Spring .*repeat any request that gets a 412/],
  ['retry-per-client', { client: 'other' }, ['fast-retry'], 0, /VaultSharp.*forwardInconsistent.*Jenkins/],
  [
    'retry-per-client',
    { client: 'hvac,spring' },
    ['hvac-retry-5', 'fast-retry'],
    1,
    /^There is no tested code for Spring/,
  ],
  ['retry-per-client', { client: 'hvac,cli' }, ['hvac-retry-5', 'go-retry-5'], 2, /^$/],
  ['index-per-client', { client: 'spring' }, ['fast-read-your-writes'], 0, /newest X-Vault-Index.*412/],
  ['index-forward', { client: 'spring', dialect: 'openbao' }, ['bao-hvac-forward'], 0, /forward-active-node\.$/],
  ['index-forward', { dialect: 'openbao' }, ['bao-hvac-forward'], 1, /^$/],
])('%s with %j simulates %j, and has %i snippets', (name, flags, presets, snippets, words) => {
  const [mitigation, workload] = [parseMitigation(name), load('job', flags)]
  expect(listMitigations(workload).map((one) => one.name)).toContain(name)
  expect(findObstacle(mitigation, workload)).toBeNull()
  expect(applyMitigation(mitigation, workload).clients.map((client) => client.mitigation)).toEqual(presets)
  expect(writeCode(mitigation, workload)).toHaveLength(snippets)
  expect(mitigation.changes[0].instructions(workload)).toMatch(words)
})

test('a retry of your own is better than a sleep, but more work than a sidecar', async () => {
  const flags = { client: 'other', lag: '300ms', duration: '1s', only: 'sleep,retry-per-client,agent-retry' }
  const { recommendation } = await compare('login-and-read', flags)
  const names = recommendation.order.map(({ mitigation }) => mitigation.name)
  expect(names).toEqual(['agent-retry', 'retry-per-client', 'sleep'])
})
