/** `probe` under rate limit quotas, which it shares with the other clients of its source address. */

import { startCluster } from 'fourtwelve'
import { describe, expect, test } from 'vitest'
import { ask, BAO, startRealCluster, VAULT } from '../../../../test/kit/real-servers.ts'
import { send } from '../../../../test/kit/requests.ts'
import { eventually } from '../../../../test/kit/waiting.ts'
import { lacks } from '../../../../test/kit/skip.ts'
import { probe, watchNode, type Seen } from './probing.ts'

const QUOTA = 'sys/quotas/rate-limit/all'

describe.concurrent('probe', () => {
  for (const binary of [VAULT, BAO])
    test.skipIf(lacks(binary, 'version'))(`gets no client of a real ${binary} blocked`, async (context) => {
      await using cluster = await startRealCluster(binary, {
        standbys: 0,
        raft: () => ({ performance_multiplier: '1' }),
      })
      const { address, token } = cluster.active
      const readAsOther = async () => (await send(address, 'sys/mounts', { token })).status
      await ask(cluster.active, 'PUT', QUOTA, { rate: 12, block_interval: '10m' })
      expect((await probe([address, '--duration', '3s', '--json'], {}, [])).json).toMatchObject({
        rate: 5,
        quota_stop: null,
      })
      expect(await readAsOther()).toBe(200)

      // This also ends the exemption of sys/health.
      await ask(cluster.active, 'PUT', 'sys/quotas/config', { enable_rate_limit_response_headers: true })
      const { json } = await probe([address, '--duration', '2s', '--rate', '200', '--json'])
      expect(json).toMatchObject({ quota_stop: null, slowed_by_quota: true })
      expect(await readAsOther()).toBe(200)

      await ask(cluster.active, 'PUT', QUOTA, { rate: 10, interval: '10m', block_interval: '10m' })
      expect(await probe([address])).toMatchObject({ code: 4, text: expect.stringContaining('was nearly used up') })
      expect(await readAsOther()).toBe(200)

      await ask(cluster.active, 'PUT', 'sys/quotas/config', { enable_rate_limit_response_headers: false })
      await ask(cluster.active, 'PUT', QUOTA, { rate: 10, interval: '10m' })
      const watched = await watchNode(context, address)
      const { code, text } = await probe([watched.address, '--duration', '1h'])
      expect([code, watched.requests.length]).toEqual([2, 11])
      expect(text).toMatch(/list sys\/quotas.*A quota ended the probe.*rate limit quota exceeded.*block_interval/)
    })

  test('sends only the removal of its key after the first refusal, and keeps what it has measured', async (context) => {
    await using cluster = await startCluster({ standbys: 1, lag: '50ms' })
    let [writes, removals] = [0, 0]
    const refuse = ({ method }: Seen) => {
      if (method === 'POST') return ++writes >= 4 ? 429 : null
      return method === 'DELETE' && writes > 0 && ++removals <= 2 ? 429 : null
    }
    const [active, standby] = await Promise.all(
      ['n0', 'n1'].map((node) => watchNode(context, cluster.address(node), { refuse })),
    )
    const words = [active.address, standby.address, '--write', 'secret/data/canary', '--duration', '1h', '--json']
    const { code, json } = await probe(words, { VAULT_TOKEN: cluster.token })
    expect({ code, writes, removals, ...json }).toMatchObject({
      code: 2,
      writes: 3,
      removals: 3,
      outcome: 'rate-limited',
      lag: expect.anything(),
      quota_stop: { address: active.address },
      key: { removed: true },
    })
    // One status request may have been under way.
    const after = active.requests.slice(active.requests.findLastIndex(({ method }) => method === 'POST') + 1)
    expect([writes, after.filter(({ method }) => method !== 'DELETE').length <= 1]).toEqual([4, true])
    await eventually(async () =>
      expect(
        (await send(cluster.address('n0'), 'secret/metadata/canary?list=true', { token: cluster.token })).status,
      ).toBe(404),
    )
  })

  test('says how rough a short lag is at the default rate, and how to measure it exactly', async () => {
    await using cluster = await startCluster({ standbys: 1, lag: '20ms' })
    const nodes = ['n0', 'n1'].map((node) => cluster.address(node))
    const { code, text } = await probe([...nodes, '--duration', '4s', '--save', 'lag.json', '--verbose'], {}, [])
    expect(text).toContain('Inferred: ')
    expect([code, text]).toEqual([0, expect.stringContaining('lags by roughly')])
    expect(text).toMatch(/--lag \d+ms\.\./)
    expect(text).toMatch(/vault list sys\/quotas\/rate-limit.*At 5 requests a second, the median may be off by \d+ms/)
    expect(text).toContain(`probe ${nodes.join(' ')} --rate 50 --save lag.json`)
  })
})
