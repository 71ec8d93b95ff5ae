/** Two live clusters with performance replication: what `serve --clusters 2` starts. */

import { INVARIANTS, createHistoryChecker } from '@fourtwelve/checker'
import { startCluster, type StartOptions, type TestCluster } from 'fourtwelve'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { until } from '../../../../test/kit/waiting.ts'
import { command } from '../memory-io.ts'
import { createToken, tokenStatus } from '../vault-calls.ts'

const dataDir = mkdtempSync(join(tmpdir(), 'fourtwelve-two-clusters-'))
const start = (config: StartOptions['config'] = {}): Promise<TestCluster> =>
  startCluster({ clusters: 2, standbys: 1, lag: '0s', rootToken: 'root', dataDir, storage: 'nosync', config })

let both: TestCluster
beforeAll(async () => {
  // However busy the machine is, no standby becomes active while another node restarts.
  both = await start({ election_timeout: '1m' })
})
afterAll(async () => {
  await both.stop()
  rmSync(dataDir, { recursive: true })
})

/** `west/n1` is a standby of the secondary. */
const at = (node: string): string => both.address(node)
const write = (node: string, color: string) =>
  send(at(node), 'secret/data/app', { token: 'root', body: { data: { color } }, redirect: 'manual' })
const read = async (node: string): Promise<unknown> =>
  (await send(at(node), 'secret/data/app', { token: 'root', redirect: 'manual' })).body.data?.['data']

describe('two clusters', () => {
  test('west rejects a service token of east: 412, and 403 once its own log is as long', async () => {
    for (let count = 0; count < 10; count++) await createToken(at('east/n0'), 'root')
    const token = await createToken(at('east/n0'), 'root')
    await both.waitUntilApplied('east/n1')
    expect([await tokenStatus(at('east/n1'), token), await tokenStatus(at('west/n0'), token)]).toEqual([200, 412])
    await until(async () => {
      await createToken(at('west/n0'), 'root')
      return (await tokenStatus(at('west/n0'), token)) !== 412
    })
    await both.waitUntilApplied('west/n1')
    expect([await tokenStatus(at('west/n0'), token), await tokenStatus(at('west/n1'), token)]).toEqual([403, 403])
  })

  test('west accepts an orphan batch token of east', async () => {
    const body = { type: 'batch', policies: ['default'] }
    const created = await send(at('east/n0'), 'auth/token/create-orphan', { token: 'root', body, redirect: 'manual' })
    const token = created.body.auth?.client_token ?? ''
    for (const address of both.addresses) expect(await tokenStatus(address, token)).toBe(200)
  })

  test('a write at a standby of west is executed in east, and comes back', async () => {
    const response = await write('west/n1', 'blue')
    expect([response.status, response.headers.get('x-fourtwelve-served-by')]).toEqual([200, 'east/n0'])
    expect([await read('east/n0'), await read('west/n1')]).toEqual([{ color: 'blue' }, { color: 'blue' }])
  })

  test('while the link between them is cut, west serves what it has, and nobody writes there', async () => {
    await write('west/n1', 'green')
    await both.cut('east->west')
    // It keeps the cut.
    await both.restart('west/n1')
    await both.waitUntilApplied('west/n1')
    expect((await write('west/n0', 'red')).status).toBe(500)
    expect((await write('east/n0', 'yellow')).status).toBe(200)
    expect([await read('west/n0'), await read('west/n1')]).toEqual([{ color: 'green' }, { color: 'green' }])
    await both.heal('east->west')
    await until(async () => JSON.stringify(await read('west/n0')) === '{"color":"yellow"}')
    await until(async () => (await write('west/n0', 'red')).status === 200)
  })

  test('holds what east writes, until it is released', async () => {
    await write('west/n1', 'white')
    await both.hold('east->west')
    await write('east/n0', 'black')
    expect(await read('west/n0')).toEqual({ color: 'white' })
    await both.release('east->west')
    await until(async () => JSON.stringify(await read('west/n1')) === '{"color":"black"}')
  })

  test('fourtwelve ctl shows both, and names their nodes', async () => {
    const ctl = async (...words: readonly string[]): Promise<string> =>
      (await command(['ctl', ...words, '--address', both.controlAddress])).out
    const out = await ctl('hold', 'west/standby')
    expect(out).toMatch(
      /^cluster +id +mode +primary\neast +[\da-f-]{36} +primary +-\nwest +[\da-f-]{36} +secondary +east\n/,
    )
    expect(out).toMatch(/\nwest\/n0->west\/n1 +0s +held\n/)
    expect(out).toMatch(/\neast->west +0s\n/)
    expect(await ctl('release')).not.toContain('held')
  })

  test('their history satisfies the invariants', async () => {
    const checks = createHistoryChecker(INVARIANTS)
    for (const record of await both.history()) checks.observe(record)
    expect(checks.verdicts().filter(({ verdict }) => verdict === 'violated')).toEqual([])
  })

  test('both continue from their data directory', async () => {
    await write('west/n1', 'pink')
    const token = await createToken(at('west/n0'), 'root')
    const { clusters } = await both.status()
    await both.stop()
    both = await start()
    expect((await both.status())['clusters']).toEqual(clusters)
    const west = await both.waitUntilActive(undefined, 'west')
    expect([await tokenStatus(at(west), token), await read(west)]).toEqual([200, { color: 'pink' }])
    await until(async () => (await write(west, 'gray')).status === 200)
    expect(await read(await both.waitUntilActive())).toEqual({ color: 'gray' })
  })
})

test.for(['plain', 'perfstandbyok', 'worst-case'] as const)(
  'a token of the first cluster always works through the load balancer %s',
  async (balancer, { onTestFinished }) => {
    const cluster = await startCluster({ clusters: 2, standbys: 0, lag: '0s', balancer })
    onTestFinished(() => cluster.stop())
    const token = await createToken(cluster.address('east/n0'), cluster.token)
    for (let count = 0; count < 4; count++) expect(await tokenStatus(cluster.url, token)).toBe(200)
  },
)
