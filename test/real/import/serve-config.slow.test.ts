/** `serve` starts with the settings of a real server's configuration. */

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { BIN } from '../../../packages/fourtwelve/test/start-process.ts'
import { createFolder, saveFile } from '../../kit/folders.ts'
import { startTool } from '../../kit/programs.ts'
import { send } from '../../kit/requests.ts'
import { eventually } from '../../kit/waiting.ts'

test('serve names the node that answered, and uses neither the listener nor the storage path', async () => {
  const folder = createFolder('fourtwelve-config-')
  const [data, ready] = [join(folder, 'data'), join(folder, 'ready.json')]
  const config = saveFile(
    'vault.hcl',
    `storage "raft" { path = "${data}" }
    listener "tcp" { address = "127.0.0.1:1" }
    enable_response_header_hostname = true
    enable_response_header_raft_node_id = true
    replication { allow_forwarding_via_header = true }`,
  )
  const flags = ['--config', config, '--port', '0', '--root-token', 'root', '--ready-file', ready]
  const { end, printed } = startTool([process.execPath, BIN, 'serve', ...flags])
  const { addresses } = await eventually(() => JSON.parse(readFileSync(ready, 'utf8')) as { addresses: { n1: string } })
  const ask = async (headers: object) => {
    const response = await send(addresses.n1, 'sys/mounts', { headers: { 'X-Vault-Token': 'root', ...headers } })
    return [response.status, response.headers.get('X-Vault-Hostname'), response.headers.get('X-Vault-Raft-Node-ID')]
  }
  expect(await ask({})).toEqual([200, 'n1', 'n1'])
  expect(await ask({ 'X-Vault-Forward': 'active-node' })).toEqual([200, 'n0', 'n0'])
  expect(printed.errors).toContain('Ignored: storage.path, listener.')
  expect(existsSync(data)).toBe(false)
  await end('SIGTERM')
})
