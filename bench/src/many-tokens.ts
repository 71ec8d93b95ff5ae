/** One live node with many tokens: its memory, its restart, and whether it stalls when many of them end at once. */

import { setTimeout as sleep } from 'node:timers/promises'
import { startCluster, type ClusterProcess } from './cluster-process.ts'
import { ask, forMs, forRequests, playRound, type Server } from './load.ts'
import { countTokens, create, LOOKUP, withNewToken } from './requests.ts'
import { showProgress } from './result.ts'
import { rounded, type Row, type Section } from './row.ts'

const POLL_MS = 100
const EXPIRY_MS_MAX = 120_000
const IDLE_MS = 2000

/** Two fifths of the tokens are revoked, and as many expire. The targets are for 250,000. */
export async function measureManyTokens(tokens: number): Promise<Section> {
  const ending = Math.round(0.4 * tokens)
  showProgress(`creating ${rounded(tokens)} tokens`)
  const first = await startCluster({ standbys: 0 })
  const parent = await withNewToken(first.active, create({ policies: ['root'] }))
  // After these, the code is compiled and the history is full: only tokens take more memory.
  await playRound(first.active, create({ ttl: '24h' }), forRequests(tokens - 2 * ending))
  const bytes = first.memoryBytes()
  await playRound(parent, create({ ttl: '24h' }), forRequests(ending))
  await playRound(first.active, create({ ttl: '1h' }), forRequests(ending))
  const bytesEach = (first.memoryBytes() - bytes) / (2 * ending)
  const stored = await countTokens(first.active)
  await first.stop()

  showProgress('restarting')
  const began = performance.now()
  const cluster = await startCluster({ standbys: 0, data: first.data })
  const { active } = cluster
  await expectTokens(active, stored)
  const restartSeconds = (performance.now() - began) / 1000

  showProgress('revoking')
  await playRound(active, LOOKUP, forMs(IDLE_MS), 1)
  const idleMs = await slowestDuring(active, sleep(IDLE_MS))
  const revokeMs = await slowestDuring(
    active,
    ask(active, { path: 'auth/token/revoke', body: { token: parent.token } }),
  )
  await expectTokens(active, stored - ending - 1)
  const expireMs = await slowestDuring(active, expireDownTo(cluster, stored - 2 * ending - 1))
  const stall = {
    unit: 'ms',
    target: { atMost: 50 },
    reason: 'A response waits for the flush of the deletions before it, or while V8 compacts the heap.',
  } as const
  const rows: readonly Row[] = [
    {
      name: 'memory for each token',
      value: bytesEach,
      unit: 'bytes',
      target: { atMost: 1024 },
      reason: 'Resident memory includes garbage that V8 has not collected yet.',
    },
    {
      name: 'restart',
      value: restartSeconds,
      unit: 's',
      target: { atMost: 2 },
      reason: 'One thread decodes and stores four keys for each token, then queues every lease.',
    },
    { name: 'stall: idle', value: idleMs, unit: 'ms' },
    { name: `stall: ${rounded(ending)} revoked`, value: revokeMs, ...stall },
    { name: `stall: ${rounded(ending)} expire`, value: expireMs, ...stall },
  ]
  return { title: `One node with ${rounded(tokens)} tokens. Stall: the slowest lookup meanwhile.`, rows }
}

/** In milliseconds, of lookups that follow each other. */
async function slowestDuring(server: Server, work: Promise<unknown>): Promise<number> {
  let isDone = false
  const [{ maxMs }] = await Promise.all([
    playRound(server, LOOKUP, () => !isDone, 1),
    work.finally(() => (isDone = true)),
  ])
  return maxMs
}

/** The clock jumps, so that all tokens of one hour expire at the same moment. */
async function expireDownTo(cluster: ClusterProcess, left: number): Promise<void> {
  await cluster.inject('clock-skew', { node: 'n0', by: '2h' })
  const hasTime = forMs(EXPIRY_MS_MAX)
  while (hasTime() && (await countTokens(cluster.active)) > left) await sleep(POLL_MS)
  await expectTokens(cluster.active, left)
}

async function expectTokens(server: Server, expected: number): Promise<void> {
  const found = await countTokens(server)
  if (found !== expected) throw new Error(`the node has ${found} tokens instead of ${expected}`)
}
