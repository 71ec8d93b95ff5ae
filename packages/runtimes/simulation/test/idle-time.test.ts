/** When a simulation skips idle time, and when it must not. */

import { seconds } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { runFile } from './long-waits.ts'

const CANARY = { replication: { replication_canary_write_interval_seconds: 1 } }
const HEALTH = { node: 'n1', get: 'sys/health' }
const CREATE = {
  node: 'n0',
  post: 'auth/token/create',
  body: { policies: ['default'], ttl: '500h' },
  save: { token: 'auth.client_token' },
}
const LOOK_UP = { node: 'n1', get: 'auth/token/lookup-self', token: 'token' }

const runBoth = (file: object) => [runFile(file, true), runFile(file, false)] as const

test('a run without a quiet minute keeps its fingerprint', () => {
  const [skipping, full] = runBoth({ steps: [{ wait: '59s' }, HEALTH, { wait: '59s' }, HEALTH] })
  expect(skipping.fingerprint).toBe(full.fingerprint)
})

test('after a quiet minute, shorter pauses are skipped too, in the same way each time', () => {
  const steps = [{ wait: '61s' }, HEALTH]
  const longer = { steps: [...steps, { wait: '30s' }, HEALTH] }
  const [skipping, full] = runBoth(longer)
  const before = runFile({ steps }, true).events
  expect(skipping.events - before).toBeLessThan((full.events - before) / 5)
  expect(runFile(longer, true).fingerprint).toBe(skipping.fingerprint)
})

test.each([
  ['a fault', { topology: { standbys: 2 }, steps: [{ kill: 'n2' }, { wait: '100s' }, HEALTH] }],
  ['a write that a standby has not applied', { lag: '101s', steps: [CREATE, { wait: '100s' }, HEALTH] }],
  [
    'a network that can lose a lease',
    { network: { replication: { dist: 'lognormal', median: '5ms', sigma: 2 } }, steps: [{ wait: '100s' }, HEALTH] },
  ],
])('nothing is skipped with %s', (_, file) => {
  const [skipping, full] = runBoth(file)
  expect(skipping.fingerprint).toBe(full.fingerprint)
})

test('a month costs little more than its first minute, and a token is revoked when it expires', () => {
  const steps = [CREATE, { wait: '360h' }, LOOK_UP, { wait: '360h' }, LOOK_UP]
  const { history, responses, events, violated } = runFile({ lag: '100ms', server: CANARY, steps }, true)
  expect(responses.map(({ status }) => status)).toEqual([200, 200, 403])
  const deleted = history.find((record) => JSON.stringify(record).includes('token-deleted'))
  expect(deleted?.t).toBe(seconds(500 * 3_600))
  expect(events).toBeLessThan(2 * runFile({ lag: '100ms', server: CANARY, steps: [{ wait: '60s' }] }, true).events)
  expect(violated).toEqual([])
})

test('after a skip, the canary is as old as the lag makes it, and a standby lags behind the next write', () => {
  const steps = [{ wait: '100h' }, { wait: '250ms' }, HEALTH, CREATE, LOOK_UP, { wait: '3s' }, LOOK_UP]
  const [health, , early, late] = runFile({ lag: '3s', server: CANARY, steps }, true).responses
  expect(health?.body?.['replication_primary_canary_age_ms']).toBe(3_250)
  expect([early?.status, late?.status]).toEqual([412, 200])
})

test('a planned fault begins on time during a pause', () => {
  const faults = [{ at: '50h', do: 'step-down' }]
  const { history } = runFile({ duration: '100h', faults, steps: [{ wait: '100h' }, HEALTH] }, true)
  expect(history.find(({ kind }) => kind === 'fault')?.t).toBe(seconds(50 * 3_600))
  expect(history.find(({ kind }) => kind === 'lead')?.t).toBeLessThan(seconds(50 * 3_600 + 1))
})

test.each([
  ['east/n0', 'primary/demote'],
  ['west/n0', 'secondary/promote'],
])('after %s got %s, both clusters notice the silence as without skipping', (node, action) => {
  const statuses = ['east/n0', 'west/n0'].map((each) => ({ node: each, get: 'sys/replication/status' }))
  const change = { node, post: `sys/replication/performance/${action}` }
  const [skipping, full] = runBoth({
    topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } },
    server: { election_timeout: '2s' },
    steps: [{ wait: '62s' }, change, { wait: '30s' }, ...statuses],
  })
  expect(skipping.responses[0]?.status).toBeLessThan(300)
  expect(skipping.responses).toEqual(full.responses)
})

const WRITE = { node: 'n0', put: 'secret/data/app', body: { data: { a: 'b' } }, save: { written: 'index' } }
const READ = { node: 'n0', get: 'secret/data/app', index: 'written' }

test('after a promotion, canaries end the 412 for an index of the former log, and then are skipped', () => {
  const steps = [{ wait: '50s' }, WRITE, { wait: '50s' }, WRITE, { promote: true }, { wait: '100h' }, READ]
  const { responses, warnings, events } = runFile({ server: CANARY, steps }, true)
  expect([responses.at(-1)?.status, warnings]).toEqual([200, 0])
  expect(events).toBeLessThan(50_000)
})

test('a 412 whose duration depends on skipped canaries gets one warning, and a 412 due to lag gets none', () => {
  const promoted = [{ wait: '1h' }, WRITE, { promote: true }, { wait: '1s' }, READ, READ]
  const lagging = [{ wait: '1h' }, CREATE, LOOK_UP]
  const runs = [promoted, lagging].map((steps) => runFile({ lag: '1s', server: CANARY, steps }, true))
  expect(runs.map(({ responses, warnings }) => [responses.at(-1)?.status, warnings])).toEqual([
    [412, 1],
    [412, 0],
  ])
})

test('a client that polls skips nothing in its first hour, and most of the time after it', () => {
  const poll = (count: number) => ({
    server: { election_timeout: '30s' },
    steps: Array.from({ length: count }, () => [{ wait: '59s' }, HEALTH]).flat(),
  })
  const [firstHour, full] = runBoth(poll(60))
  expect(firstHour.fingerprint).toBe(full.fingerprint)
  expect(runFile(poll(120), true).events).toBeLessThan(1.6 * full.events)
})
