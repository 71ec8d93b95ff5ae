/** A limit on real time that a busy machine misses is no bug, so its error is one for the user. */

import { UserError } from '@fourtwelve/text'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { realTime } from '../dist/machine/real-time.js'
import { createRunningTime } from '../dist/machine/running-time.js'
import { startNodeThread } from '../dist/threads/node-thread.js'
import { createNodeThreads } from '../dist/threads/node-threads.js'

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  vi.spyOn(realTime, 'after').mockImplementation((ms, onTimeout) => {
    const timer = setTimeout(onTimeout, ms)
    return () => clearTimeout(timer)
  })
})
afterEach(() => void vi.useRealTimers().restoreAllMocks())

const ignore = () => undefined

function startThread(code: string) {
  const entry = new URL(`data:text/javascript,import { parentPort } from 'node:worker_threads'; ${code}`)
  const setup = { id: 'n1', runningTime: { numbers: createRunningTime(1), thread: 0 } }
  return startNodeThread(entry, { setup, extra: null }, ignore, ignore, ignore, ignore)
}

test('a node may take a minute to start', async () => {
  const started = startThread(`parentPort.on('message', () => parentPort.postMessage({ kind: 'ready' }))`)
  vi.advanceTimersByTime(60_000)
  await expect(started).resolves.toHaveProperty('kill')
  vi.useRealTimers().restoreAllMocks()
  await (await started).kill()
})

test('a node that does not start gives an error with advice', async () => {
  const failed = startThread(`parentPort.on('message', () => {})`).catch((error) => error)
  vi.advanceTimersByTime(120_000)
  expect(await failed).toBeInstanceOf(UserError)
  expect((await failed).message).toMatch(/^n1 did not start within 120 s\. The machine may be too busy/)
})

test.each([
  [['n0', 'n1'], 'The machine may be too busy'],
  [['n0'], 'a majority of the nodes must be running'],
])('without an election among %j of three nodes, the error says that %s', async (running, advice) => {
  const threads = createNodeThreads(['n0', 'n1', 'n2'], ignore)
  for (const id of running) await threads.start(id, async () => ({ send: async () => ({ role: 'standby' }) }))
  const failed = threads.leader(['n0', 'n1', 'n2']).catch((error) => error)
  await vi.advanceTimersByTimeAsync(60_000)
  expect(await failed).toBeInstanceOf(UserError)
  expect((await failed).message).toContain(advice)
})

test.each([
  ['is a candidate in a later term', { term: 4, leader: null }],
  ['has not heard from it', { term: 3, leader: null }],
  ['follows it in an earlier term', { term: 2, leader: 'n1' }],
])('an active node is not reported while another node %s', async (_, late) => {
  const nodes = ['n0', 'n1', 'n2']
  const follow = (leader: string, term: number) =>
    nodes.map((node) => ({ node, term, leader, role: node === leader ? 'active' : 'standby' }))
  let statuses = follow('n1', 3).with(0, { node: 'n0', role: 'standby', ...late })
  const threads = createNodeThreads([...nodes, 'n3'], ignore)
  for (const [at, id] of nodes.entries()) await threads.start(id, async () => ({ send: async () => statuses[at] }))
  const leader = threads.leader([...nodes, 'n3'])
  await vi.advanceTimersByTimeAsync(20)
  statuses = follow('n0', 4)
  await vi.advanceTimersByTimeAsync(20)
  expect(await leader).toBe('n0')
})
