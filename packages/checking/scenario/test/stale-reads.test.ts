/** The active node is the referee: a read on a held standby is stale exactly if its answer differs from that node's. */

import { expect, test } from 'vitest'
import { simulateText } from './simulate-text.ts'

const GIVEN = {
  policies: { app: 'path "secret/*" { capabilities = ["read"] }' },
  users: { ci: { password: 'pw' } },
  secrets: { 'secret/data/app/a': { color: 'blue' }, 'secret/data/other': { color: 'blue' } },
  requests: [
    { put: 'sys/mounts/transit', body: { type: 'transit' } },
    { put: 'transit/keys/k', body: {} },
    { put: 'sys/mounts/kv', body: { type: 'kv' } },
    { put: 'kv/a', body: { color: 'blue' } },
    { put: 'identity/group', body: { name: 'g' } },
  ],
}
const put = (path, body = {}) => ({ put: path, body })
const putSecret = (name) => put(`secret/data/${name}`, { data: { color: 'red' } })
const simulateFile = (file) => simulateText(JSON.stringify({ topology: { standbys: 1 }, given: GIVEN, ...file })).run

test.each([
  [putSecret('app/a'), { get: 'secret/data/app/a' }, true],
  [putSecret('app/a'), { get: 'secret/metadata/app/a' }, true],
  [putSecret('app/a'), { get: 'secret/data/other' }, false],
  [putSecret('app/a'), { list: 'secret/metadata/app' }, false],
  [putSecret('app/b'), { get: 'secret/data/app/b' }, true],
  [putSecret('app/b'), { list: 'secret/metadata/app' }, true],
  [putSecret('app/b'), { list: 'secret/metadata/' }, false],
  [putSecret('new/deep/b'), { list: 'secret/metadata/' }, true],
  [{ delete: 'secret/data/app/a' }, { get: 'secret/data/app/a' }, true],
  [{ delete: 'secret/metadata/app/a' }, { list: 'secret/metadata/' }, true],
  [put('secret/destroy/app/a', { versions: [1] }), { get: 'secret/data/app/a' }, true],
  [put('kv/a', { color: 'red' }), { get: 'kv/a' }, true],
  [put('transit/keys/k/rotate'), { get: 'transit/keys/k' }, true],
  [put('transit/keys/k/rotate'), put('transit/hmac/k', { input: 'YQ==' }), true],
  [put('transit/keys/k/rotate'), { list: 'transit/keys' }, false],
  [put('sys/policies/acl/app', { policy: '# nothing' }), { get: 'sys/policy/app' }, true],
  [put('auth/userpass/users/ci', { token_ttl: '1h' }), { get: 'auth/userpass/users/ci' }, true],
  [put('sys/mounts/more', { type: 'kv' }), { get: 'sys/mounts' }, true],
  [put('sys/mounts/more', { type: 'kv' }), { get: 'secret/data/other' }, false],
  [put('sys/mounts/kv/tune', { description: 'new' }), { get: 'sys/mounts/kv/tune' }, true],
  [{ delete: 'sys/mounts/kv' }, { get: 'kv/a' }, true],
  [put('identity/group/name/g', { policies: ['app'] }), { get: 'identity/group/name/g' }, true],
  [put('auth/token/create'), { list: 'auth/token/accessors' }, true],
  [put('auth/token/create'), { get: 'secret/data/other' }, false],
])('after %j, the read %j is stale: %s', (write, read, isStale) => {
  const steps = [
    { node: 'n0', client: 'writer', ...write },
    { node: 'n1', ...read },
    { node: 'n0', ...read },
  ]
  const run = simulateFile({ lag: '1m', steps })
  const [written, onStandby, onActive] = run.steps.map(({ reply }) => reply)
  expect([written.status < 300, onStandby.servedBy]).toEqual([true, 'n1'])
  expect(JSON.stringify(onStandby.body?.data) !== JSON.stringify(onActive.body?.data)).toBe(isStale)
  expect(run.measurements.counts().stale_reads).toBe(Number(isStale))
})

const READ = { get: 'secret/data/app/a' }

test('a read is not stale before the write is acknowledged, or once the standby has it', () => {
  // The write waits on n1 until that node has applied it, while n2 lags longer.
  const { measurements } = simulateFile({
    topology: { standbys: 2 },
    lag: { default: '1s', links: { 'n0->n2': '3s' } },
    duration: '1s',
    steps: [{ node: 'n1', ...putSecret('app/a') }],
    clients: ['500ms', '2s', '4s'].map((pause) => ({
      name: `after-${pause}`,
      arrival: 'once',
      flow: [{ ...READ, node: 'n2', pause }],
    })),
  })
  const count = (client) => measurements.value({ name: 'stale_reads', client }, { kind: 'count' })
  expect(['after-500ms', 'after-2s', 'after-4s'].map(count)).toEqual([0, 1, 0])
  expect(measurements.counts().wrong_jobs).toBe(0)
})

test('over Consul, no read is stale', () => {
  const steps = [
    { node: 'n0', ...putSecret('app/a') },
    { node: 'n1', ...READ },
  ]
  const run = simulateFile({ lag: '1m', server: { switches: { storage: 'consul' } }, steps })
  expect(run.measurements.counts().stale_reads).toBe(0)
})

test.each([
  ['west/n0', READ, '0s', 1],
  ['west/n1', { ...READ, forward: true }, '0s', 1],
  ['west/n1', READ, '2s', 0],
  ['west/n1', { list: 'auth/token/accessors' }, '0s', 0],
])('in a secondary, %s answers %j after %s with %i stale reads', (node, read, wait, stale) => {
  const run = simulateFile({
    topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } },
    lag: { links: { 'east->west': '1s' } },
    server: { replication: { allow_forwarding_via_header: true } },
    steps: [
      { node: 'east/n0', ...putSecret('app/a') },
      { node: 'east/n0', ...put('auth/token/create') },
      { wait },
      { node, ...read },
    ],
  })
  expect([run.steps.at(-1).reply.status, run.measurements.counts().stale_reads]).toEqual([200, stale])
})

test.each([
  [put('transit/keys/k/rotate'), { get: 'transit/keys/k' }, 1],
  [putSecret('app/b'), { list: 'secret/metadata/app' }, 1],
  [putSecret('app/b'), READ, 0],
  [put('kv/a', { color: 'blue' }), { get: 'kv/a' }, 0],
  [putSecret('app/a'), { ...READ, query: { version: 1 } }, 0],
])('a job that sends %j and then %j has %i old values', (write, read, old) => {
  const flow = [
    { node: 'n0', ...write },
    { node: 'n1', ...read },
  ]
  const run = simulateFile({ lag: '1m', duration: '1s', clients: [{ name: 'job', arrival: 'once', flow }] })
  expect(run.measurements.counts()).toMatchObject({ old_value_jobs: old, wrong_jobs: old, missed_hand_over_jobs: 0 })
})
