/** Commands of the control API that are interrupted by a node that exits, or by a port in use. */

import { createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { startCluster, type TestCluster } from 'fourtwelve'
import { describe, expect, test } from 'vitest'
import { createSharedFolder } from '../../../../test/kit/folders.ts'
import { leaveToLong } from '../../../../test/kit/long-tests.ts'
import { send } from '../../../../test/kit/requests.ts'
import { createToken, tokenStatus } from '../vault-calls.ts'

const folder = createSharedFolder('fourtwelve-interrupted-')

function listen(address: string): Promise<Server> {
  const { hostname, port } = new URL(address)
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy())
    server.once('error', reject)
    server.listen(Number(port), hostname, () => resolve(server))
  })
}

describe('a node that exits', () => {
  test('during a status request is reported as not running, and later commands succeed', async () => {
    const cluster = await startCluster({ standbys: 1, config: { election_timeout: '5s' } })
    const states = async (): Promise<void> => {
      for (let at = 0; at < 40; at++) {
        const response = await send(cluster.controlAddress, '/status')
        expect(response.status).toBe(200)
      }
    }
    try {
      for (let round = 0; round < 3; round++) {
        const requests = [states(), states()]
        expect((await send(cluster.controlAddress, '/kill', { body: { node: 'n1' } })).status).toBe(200)
        await Promise.all(requests)
        expect(await cluster.status()).toMatchObject({ nodes: [{ running: true }, { running: false }] })
        expect((await send(cluster.controlAddress, '/restart', { body: { node: 'n1' } })).status).toBe(200)
      }
    } finally {
      await cluster.stop()
    }
  })
})

leaveToLong(() =>
  describe('a reset that cannot restart a node', () => {
    test('reports the node, and keeps later writes', async () => {
      const options = { standbys: 2, lag: '0s', dataDir: join(folder, 'data'), rootToken: 'root' }
      let token = ''
      const first: TestCluster = await startCluster(options)
      try {
        await first.hold('n1')
        await first.kill('n2')
        const other = await listen(first.address('n2'))
        await expect(first.reset()).rejects.toThrow(/done, but these nodes did not start: n2 \(.*EADDRINUSE/)
        expect(await first.status()).toMatchObject({
          nodes: [{ running: true }, { running: true }, { running: false }],
          links: [{ held: false }, { held: false }],
        })
        const history = await first.history()
        expect(history[0]).toMatchObject({ kind: 'run', cluster: (await first.status())['cluster_id'] })
        token = await createToken(first.address('n0'), 'root')
        await new Promise((closed) => other.close(closed))
      } finally {
        await first.stop()
      }
      const second = await startCluster(options)
      try {
        await second.waitUntilApplied('n2')
        for (const address of second.addresses) expect(await tokenStatus(address, token)).toBe(200)
      } finally {
        await second.stop()
      }
    })
  }),
)
