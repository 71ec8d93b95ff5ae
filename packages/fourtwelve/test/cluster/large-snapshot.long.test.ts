import { randomBytes } from 'node:crypto'
import { expect, onTestFinished, test } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { startCluster } from '../../dist/index.js'

test('three nodes restore the largest snapshot that is saved, and a larger one is refused', async () => {
  // This is the default of `serve`.
  const cluster = await startCluster({ standbys: 2, config: { election_timeout: '5s' } })
  onTestFinished(() => cluster.stop())
  const data = { text: randomBytes(750_000).toString('base64') }
  const write = async (n: number) =>
    expect((await send(cluster.url, `secret/data/${n}`, { token: cluster.token, body: { data } })).status).toBe(200)
  const path = 'sys/storage/raft/snapshot'

  for (let n = 0; n < 268; n++) await write(n)
  const saved = await send(cluster.url, path, { token: cluster.token })
  expect(saved.status).toBe(200)
  const archive = saved.bytes
  await write(268)
  const refused = await send(cluster.url, path, { token: cluster.token })
  expect([refused.status, refused.text]).toEqual([500, expect.stringContaining('at most 256 MiB')])

  expect((await send(cluster.url, 'sys/mounts/secret', { method: 'DELETE', token: cluster.token })).status).toBe(204)
  expect((await send(cluster.url, path, { token: 'wrong', body: archive })).status).toBe(403)
  const restored = await send(cluster.url, path, { token: cluster.token, body: archive })
  expect([restored.status, restored.text]).toEqual([204, ''])
  expect((await send(cluster.url, 'secret/data/267', { token: cluster.token })).body).toMatchObject({ data: { data } })
  expect((await send(cluster.url, 'secret/data/268', { token: cluster.token })).status).toBe(404)
})
