/** A cluster that looks ready accepts requests. */

import { readFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { startCluster } from 'fourtwelve'
import { expect, test } from 'vitest'
import { createFolder } from '../kit/folders.ts'
import { send } from '../kit/requests.ts'
import { serve } from '../kit/serve.ts'
import { restore, save } from '../kit/snapshots.ts'
import { eventually } from '../kit/waiting.ts'
import { runs } from '../kit/random-runs.ts'
import { shouldSkip } from '../kit/skip.ts'

test('after a start from a data directory, every node knows the active node, and accepts a write', async () => {
  const options = { dataDir: createFolder('fourtwelve-reopened-'), rootToken: 'root', standbys: 4 }
  for (let start = 0; start < runs(2); start++) {
    await using cluster = await startCluster(options)
    for (const address of cluster.addresses) {
      expect((await send(address, 'sys/leader')).body).toMatchObject({ leader_address: cluster.url })
      expect((await send(address, 'secret/data/a', { token: 'root', body: { data: {} } })).status).toBe(200)
    }
  }
})

test('a node accepts a foreign snapshot as soon as it is healthy, and the ready file follows', async () => {
  await using source = await startCluster({ standbys: 0, storage: 'memory' })
  const snapshot = await save(source)
  for (let round = 0; round < runs(1); round++) {
    const dataDir = createFolder('fourtwelve-early-')
    const first = await startCluster({ dataDir, standbys: 0, rootToken: 'root' })
    await first.stop()
    const { url } = first
    const file = join(dataDir, 'ready.json')
    const flags = ['--standbys=0', '--root-token=root', '--control-port=0', '--data-dir', dataDir, '--ready-file', file]
    const restoreEarly = async (): Promise<void> => {
      await eventually(async () => expect((await send(url, 'sys/health')).status).toBe(200), { interval: 1 })
      const response = await restore({ url, token: 'root' }, snapshot, '-force')
      expect(response.status, response.text).toBe(204)
    }
    const [{ end }] = await Promise.all([serve({}, ...flags, '--port', new URL(url).port), restoreEarly()])
    const { cluster_id } = await source.status()
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ cluster_id, root_token: null })
    await end('SIGTERM')
  }
})

const hasIpv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'))

test.skipIf(shouldSkip(hasIpv6 ? null : 'this machine lacks the address ::1'))(
  'the load balancer reaches nodes on an IPv6 address',
  async () => {
    const { ready } = await serve({}, '--host', '::1', '--balancer', 'plain', '--standbys', '0')
    expect(ready.balancer).toContain('//[::1]:')
    expect((await send(ready.balancer ?? '', 'sys/health')).status).toBe(200)
  },
)
