/** Only a KV version 2 mount that is enabled while a standby runs is not ready there at once. */

import { startCluster, type TestCluster } from 'fourtwelve'
import { expect, test } from 'vitest'
import { createFolder } from '../kit/folders.ts'
import { send } from '../kit/requests.ts'

const OPTIONS = { standbys: 1, lag: '0ms', given: { requests: [{ put: 'sys/mounts/given', body: { type: 'kv-v2' } }] } }

const readConfigs = (cluster: TestCluster, mounts: readonly string[]) =>
  Promise.all(
    ['n0', 'n1'].flatMap((node) =>
      mounts.map(
        async (mount) => (await send(cluster.address(node), `${mount}/config`, { token: cluster.token })).status,
      ),
    ),
  )

test('secret/ and given mounts are ready at the start and after a reset', async () => {
  await using cluster = await startCluster(OPTIONS)
  expect(await readConfigs(cluster, ['secret', 'given'])).toEqual([200, 200, 200, 200])
  for (const mount of ['secret', 'given'])
    await send(cluster.url, `sys/mounts/${mount}`, { method: 'DELETE', token: cluster.token })
  await cluster.waitUntilApplied('all')
  await cluster.reset()
  expect(await readConfigs(cluster, ['secret', 'given'])).toEqual([200, 200, 200, 200])
})

test('a stored mount is ready when its data directory is opened', async () => {
  const dataDir = createFolder('fourtwelve-mounts-')
  const options = { standbys: 2, lag: '0ms', rootToken: 'root', dataDir }
  const first = await startCluster(options)
  await first.hold('n1')
  await send(first.address('n0'), 'sys/mounts/stored', { token: 'root', body: { type: 'kv-v2' } })
  await first.stop()
  await using cluster = await startCluster(options)
  await cluster.waitUntilApplied('all')
  expect(await readConfigs(cluster, ['stored'])).toEqual([200, 200])
})
