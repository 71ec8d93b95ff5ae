import { randomBytes } from 'node:crypto'
import { expect, onTestFinished, test } from 'vitest'
import { startCluster } from '../../dist/index.js'

test('three nodes restore the largest snapshot that is saved, and a larger one is refused', async () => {
  // This is the default of `serve`.
  const cluster = await startCluster({ standbys: 2, config: { election_timeout: '5s' } })
  onTestFinished(() => cluster.stop())
  const send = (method: string, path: string, body?: string | ArrayBuffer, token = cluster.token) =>
    fetch(`${cluster.url}/v1/${path}`, { method, body, headers: { 'X-Vault-Token': token } })
  const data = { text: randomBytes(750_000).toString('base64') }
  const write = async (n: number) =>
    expect((await send('POST', `secret/data/${n}`, JSON.stringify({ data }))).status).toBe(200)
  const path = 'sys/storage/raft/snapshot'

  for (let n = 0; n < 268; n++) await write(n)
  const saved = await send('GET', path)
  expect(saved.status).toBe(200)
  const archive = await saved.arrayBuffer()
  await write(268)
  const refused = await send('GET', path)
  expect([refused.status, await refused.text()]).toEqual([500, expect.stringContaining('at most 256 MiB')])

  expect((await send('DELETE', 'sys/mounts/secret')).status).toBe(204)
  expect((await send('POST', path, archive, 'wrong')).status).toBe(403)
  const restored = await send('POST', path, archive)
  expect([restored.status, await restored.text()]).toEqual([204, ''])
  expect(await (await send('GET', 'secret/data/267')).json()).toMatchObject({ data: { data } })
  expect((await send('GET', 'secret/data/268')).status).toBe(404)
})
