/** Checks what a standby on Consul storage answers during faults (docs/vault/replication.md#consul-storage). */

import { expect, test } from 'vitest'
import { failures, simulateText } from './simulate-text.ts'

const write = (v: number, node = 'n0') => ({
  node,
  put: 'secret/data/app',
  body: { data: { v } },
  save: { written: 'index' },
  expect: { status: 200, within: '1ms' },
})
const read = (v: number, node = 'n1', servedBy = node) => ({
  node,
  get: 'secret/data/app',
  expect: { status: 200, served_by: servedBy, body: { 'data.data.v': v } },
})
const REDIRECTED = { node: 'n1', get: 'secret/data/app', expect: { status: 200, served_by: 'n0', forwarded: false } }

function simulateSteps(steps: readonly object[], file: object = {}) {
  const simulated = simulateText(
    JSON.stringify({
      topology: { standbys: 2 },
      lag: '1m',
      server: { switches: { storage: 'consul' } },
      given: { secrets: { 'secret/data/app': { v: 0 } } },
      steps,
      ...file,
    }),
  )
  expect(simulated.invariants.flatMap(({ counterexample }) => counterexample?.explanation ?? [])).toEqual([])
  return simulated
}

test.each([
  [
    'a dead standby delays no write, and sees it after a restart',
    [{ kill: 'n1' }, write(1), { restart: 'n1' }, { wait_until: 'applied', node: 'n1' }, write(2), read(2)],
  ],
  [
    'a paused standby delays no write, and sees it when it resumes',
    [{ pause: 'n1' }, write(1), { resume: 'n1' }, read(1)],
  ],
  ['a standby with a slow disk delays no write', [{ slow_disk: { node: 'n1', by: '1s' } }, write(1), read(1)]],
  [
    'a standby that is cut off serves reads until it lacks a write',
    [{ cut: 'n0->n1' }, read(0), write(1), REDIRECTED, { heal: 'n0->n1' }, read(1)],
  ],
  ['a standby that reaches no other node redirects', [{ cut: 'n0->n1' }, { cut: 'n1->n2' }, REDIRECTED]],
  ['a standby that reaches only the active node serves reads', [{ cut: 'n1->n2' }, write(1), read(1)]],
  ['a standby serves reads after a crash of the active node', [write(1), read(1), { kill: 'n0' }, read(1)]],
  ['a standby serves reads while the active node is paused', [write(1), read(1), { pause: 'n0' }, read(1)]],
  [
    'sys/health does not wait for a write',
    [
      { slow_disk: { node: 'n1', by: '1s' } },
      write(1),
      { node: 'n1', get: 'sys/health', expect: { status: 473, within: '1ms' } },
    ],
  ],
  [
    'X-Vault-Index gets a 412 until the lag has passed',
    [write(1), { ...read(1), index: 'written', expect: 412 }, { wait: '1m' }, { ...read(1), index: 'written' }],
  ],
])('%s', (_, steps) => {
  expect(failures(simulateSteps(steps))).toEqual([])
})

test('a standby forwards a request if it has not caught up after half an election timeout', () => {
  const { run } = simulateSteps([{ slow_disk: { node: 'n1', by: '1m' } }, write(1), read(1, 'n1', 'n0')], {
    server: { switches: { storage: 'consul', forwarded_reply_wait: 'off' }, election_timeout: '4s' },
  })
  expect(run.steps.at(-1)).toMatchObject({ verdict: 'pass', reply: { forwarded: 'plain-standby' } })
  expect(run.steps.at(-1)?.reply?.took).toBeCloseTo(2_000_000, -4)
})

test('a standby does not deny a write whose commit it has missed in a crash', () => {
  const { replies } = simulateSteps([write(1), { kill: 'n0' }, { node: 'n1', get: 'secret/data/app' }])
  expect(replies.map(({ status }) => status).slice(0, 2)).toEqual([200, 307])
})

test("the answer of the active node suffices, although it is the standby's only peer among four", () => {
  const cuts = ['n2', 'n3', 'n4'].map((peer) => ({ cut: `n1->${peer}` }))
  expect(failures(simulateSteps([...cuts, write(1), read(1)], { topology: { standbys: 4 } }))).toEqual([])
})

test('a standby of a secondary sees the writes of its own cluster at once, and those of the primary after the lag', () => {
  const simulated = simulateSteps(
    [
      { node: 'west/n0', post: 'auth/token/create', token: 'root', save: { mine: 'auth.client_token' }, expect: 200 },
      { node: 'west/n1', get: 'auth/token/lookup-self', token: 'mine', expect: { status: 200, served_by: 'west/n1' } },
      write(1, 'east/n0'),
      read(1, 'east/n1'),
      read(0, 'west/n1'),
      { wait_until: 'applied', node: 'west/n0' },
      read(1, 'west/n1'),
    ],
    {
      topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } },
      lag: { default: '1m', links: { 'east->west': '1s' } },
    },
  )
  expect(failures(simulated)).toEqual([])
  expect(simulated.run.measurements.counts().stale_reads).toBe(1)
})
