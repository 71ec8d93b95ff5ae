/**
 * A live standby keeps its lag through a failover or a cut. The simulation's `due-times.test.ts` checks the exact rule.
 * The bounds here only tell one lag from a wait that has started again.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { startCluster } from 'fourtwelve'
import { expect, test } from 'vitest'

type Cluster = Awaited<ReturnType<typeof startCluster>>

const LAG_MS = 10_000
const FAULT_AFTER_MS = 7_000

async function send(cluster: Cluster, node: string, method: string, name: string): Promise<number> {
  const response = await fetch(`${cluster.address(node)}/v1/secret/data/${name}`, {
    method,
    headers: { 'X-Vault-Token': cluster.token, 'X-Vault-No-Request-Forwarding': 'true' },
    redirect: 'manual',
    ...(method === 'POST' ? { body: '{"data":{}}' } : {}),
  })
  await response.arrayBuffer()
  return response.status
}

/** While n2 is cut off, it misses a write. Only n1 can therefore win an election. */
test.concurrent.for<[string, (cluster: Cluster) => Promise<unknown>]>([
  ['a short cut', (cluster) => cluster.heal('n0->n2')],
  ['a step-down', (cluster) => cluster.stepDown()],
  ['a crash of the active node', (cluster) => cluster.kill('n0')],
])('%s does not start the lag again', async ([, disturb], { onTestFinished }) => {
  const cluster = await startCluster({ standbys: 2, lag: `${LAG_MS}ms` })
  onTestFinished(() => cluster.stop())
  const firstSentAt = performance.now()
  expect(await send(cluster, 'n0', 'POST', 'first')).toBe(200)
  await sleep(FAULT_AFTER_MS)
  const secondSentAt = performance.now()
  expect(await send(cluster, 'n0', 'POST', 'second')).toBe(200)
  await sleep(100)
  await cluster.cut('n0->n2')
  expect(await send(cluster, 'n0', 'POST', 'missed')).toBe(200)
  await disturb(cluster)
  await expect.poll(() => send(cluster, 'n2', 'GET', 'first')).toBe(200)
  expect(performance.now()).toBeGreaterThan(firstSentAt + 0.9 * LAG_MS)
  expect(performance.now()).toBeLessThan(secondSentAt + 0.9 * LAG_MS)
})
