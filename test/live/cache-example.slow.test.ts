/** Runs the cache of docs/guides/events.md against a live cluster. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test } from 'vitest'
import { serveForEvents, type ServedCluster } from './events-cluster.ts'

const [, EXAMPLE] =
  /^```js\n([^]*?)^```/m.exec(readFileSync(new URL('../../docs/guides/events.md', import.meta.url), 'utf8')) ?? []

/** Changes the secret while the cache is subscribed at `node`, and returns what the cache prints. */
async function changeSecret(cluster: ServedCluster, node: string): Promise<string> {
  const program = `${EXAMPLE}socket.on('open', () => console.log('subscribed'))`
  const cache = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    env: { VAULT_ADDR: cluster.address(node), VAULT_TOKEN: 'root' },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => void cache.kill())
  const lines = createInterface(cache.stdout)
  await once(lines, 'line')
  const printed = once(lines, 'line')
  await cluster.send('POST', 'secret/data/app', { data: { password: 'new' } })
  return String(await printed)
}

test('the cache waits for a lagging standby if the event has an index', async () => {
  const cluster = await serveForEvents('--standbys=1', '--set=version=1.20.0+ent')
  await cluster.control('hold', { link: 'n1', rejections: 2 })
  expect(await changeSecret(cluster, 'n1')).toBe("{ password: 'new' }")
})

test('the cache reads without X-Vault-Index if the event has no index', async () => {
  expect(await changeSecret(await serveForEvents('--standbys=0'), 'n0')).toBe("{ password: 'new' }")
})
