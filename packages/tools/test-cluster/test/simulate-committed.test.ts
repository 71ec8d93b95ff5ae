import { anyConditions, simulate, type SimulatedCluster, type SimulateOptions } from '@fourtwelve/test-cluster/fixture'
import fc from 'fast-check'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { FIRST_SEED } from '../../../../test/kit/random-runs.ts'
import { send } from '../../../../test/kit/requests.ts'
import { createClient, given } from './simulated-client.ts'

const APP = 'secret/data/app'
const readCount = ({ readCommitted }: SimulatedCluster, cluster?: string): number =>
  readCommitted(APP, { cluster }).data.count
const write = ({ url, token }: SimulatedCluster, count: number) => createClient(url, 10).write(token, count)

async function change(
  { addresses: [first = ''], token }: SimulatedCluster,
  method: string,
  path: string,
  body = {},
): Promise<void> {
  const response = await send(first, path, { method, token, body })
  expect(response.ok, response.text).toBe(true)
}

test('the read sees every acknowledged write under any faults, and does not change the run', async () => {
  const run = (options: SimulateOptions, reads: boolean) =>
    simulate({ ...options, given }, async (cluster) => {
      for (const count of [1, 2, 3]) {
        await write(cluster, count)
        if (reads) expect(readCount(cluster)).toBe(count)
      }
      const token = await createClient(cluster.url, 10).logIn()
      return [token, Math.random(), Date.now(), cluster.requests(), await cluster.history()]
    })
  const conditions = anyConditions({
    faults: ['step-down', 'crash', 'pause', 'partition', 'rate-limit', 'lost-response'],
    requests: 4,
  })
  const property = fc.asyncProperty(conditions, async (options) => {
    expect(await run(options, true)).toEqual(await run(options, false))
  })
  await fc.assert(property, { seed: FIRST_SEED, numRuns: 10 })
})

test.each<[string, (cluster: SimulatedCluster) => Promise<unknown>]>([
  ['all nodes are killed', (cluster) => Promise.all(['n0', 'n1', 'n2'].map((node) => cluster.kill(node)))],
  ['the active node loses the write in a restart', (cluster) => cluster.restart('n0')],
  ['the active node is sealed', (cluster) => cluster.condition('n0', 'sealed')],
  ['the root token is revoked', (cluster) => change(cluster, 'POST', 'auth/token/revoke-self')],
  [
    'a quota allows hardly any request',
    (cluster) => change(cluster, 'POST', 'sys/quotas/rate-limit/all', { rate: 0.1 }),
  ],
])('the read sees a write after %s', (_, disturb) =>
  simulate({ lag: '1m', given }, async (cluster) => {
    await cluster.slowDisk('n0', '100ms')
    await write(cluster, 1)
    await disturb(cluster)
    expect(readCount(cluster)).toBe(1)
  }),
)

test('the read does not see a write that no majority has stored, also after a restore', () =>
  simulate({ given }, async (cluster) => {
    await cluster.backup()
    await write(cluster, 1)
    await cluster.restore()
    for (const node of ['n1', 'n2']) await cluster.slowDisk(node, '100ms')
    const writing = write(cluster, 2)
    await sleep(50)
    expect(readCount(cluster)).toBe(0)
    await writing
    expect(readCount(cluster)).toBe(2)
  }))

test.each(['vault', 'openbao'] as const)(
  'on %s, it reads versions, lists and deletions, and returns copies',
  (dialect) =>
    simulate({ dialect, given }, async (cluster) => {
      const { readCommitted, listCommitted } = cluster
      await write(cluster, 1)
      readCommitted(APP).data.count = 7
      expect(readCommitted(APP)).toMatchObject({ data: { count: 1 }, metadata: { version: 2 } })
      expect(readCommitted(`${APP}?version=1`).data).toEqual({ count: 0 })
      expect(readCommitted('auth/userpass/users/ci').token_policies).toEqual(['app'])
      expect(listCommitted('auth/token/accessors')).toHaveLength(1)
      expect(['secret/metadata', 'secret/metadata/none/'].map((path) => listCommitted(path))).toEqual([['app'], []])
      await change(cluster, 'DELETE', APP)
      expect([readCommitted(APP), readCommitted('secret/data/none')]).toEqual([null, null])
    }),
)

test.each([
  ['ci%40example.com', 'ci@example.com'],
  ['a%20b+c', 'a b+c'],
  ['100%25', '100%'],
  ['why%3F', 'why?'],
  ['%C3%A9t%C3%A9', 'été'],
  ['été', 'été'],
  ['/a/../b', 'b'],
])('the path %s means what it means in a URL', (written, name) =>
  simulate({}, async (cluster) => {
    await change(cluster, 'POST', `secret/data/${written}/${written}`.replaceAll('//', '/'), { data: { name } })
    expect(cluster.readCommitted(`secret/data/${written}/${written}?version=%31`).data).toEqual({ name })
    expect(cluster.listCommitted(`secret/metadata/${written}`)).toEqual([name])
  }),
)

test('each of several clusters has its own committed data', () =>
  simulate({ clusters: 2, given }, async (cluster) => {
    await cluster.lag('east->west', '1s')
    await change(cluster, 'POST', APP, { data: { count: 1 } })
    expect([readCount(cluster), readCount(cluster, 'west')]).toEqual([1, 0])
    await sleep(2_000)
    expect(readCount(cluster, 'west')).toBe(1)
    expect(() => readCount(cluster, 'north')).toThrow('use one of east, west')
  }))

test.each([
  ['secret/app', 'Invalid path for a versioned K/V'],
  ['secrets/data/app', 'no handler for route'],
  ['/secret/data/app', 'without a leading slash'],
  ['/v1/secret/data/app', 'without /v1/'],
  ['secret/metadata?list=true', 'use listCommitted'],
  ['secret/data/100%', '%25 for a percent sign'],
  ['secret/data/a%0Ab', 'unprintable'],
  ['../sys/health', 'stays below /v1/'],
  [undefined, 'give a path'],
])('the path %s is an error, not a missing secret', async (path, message) => {
  await expect(simulate({ given }, ({ readCommitted }) => readCommitted(path))).rejects.toThrow(message)
})

test('a path that creates data is an error', async () => {
  const connection = {
    plugin_name: 'postgresql-database-plugin',
    connection_url: 'postgresql://db',
    allowed_roles: '*',
  }
  const requests = [
    { put: 'sys/mounts/database', body: { type: 'database' } },
    { put: 'database/config/pg', body: connection },
    { put: 'database/roles/app', body: { db_name: 'pg', creation_statements: 'CREATE ROLE ...' } },
  ]
  const run = simulate({ given: { requests } }, ({ readCommitted }) => readCommitted('database/creds/app'))
  await expect(run).rejects.toThrow('this path creates data')
})
