import { SNIPPETS } from '@fourtwelve/comparison'
import { existsSync } from 'node:fs'
import { get, type IncomingMessage } from 'node:http'
import { describe, expect, test } from 'vitest'
import { saveFile } from '../../kit/folders.ts'
import { freePort, startServer } from '../../kit/real-servers.ts'
import { lacks } from '../../kit/skip.ts'
import { SECRET, startSnippetCluster } from './cluster.ts'

/** Debian builds it apart. */
const STREAM_MODULE = '/usr/lib/nginx/modules/ngx_stream_module.so'
const TEMPORARY = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`)

describe.skipIf(lacks('nginx', '-v')).each(['http', 'stream'])('nginx, in the block %s', (block) => {
  test('keeps a client on one node only with the lines', async () => {
    await using cluster = await startSnippetCluster({ standbys: 2 })
    await cluster.waitUntilApplied('all')
    const servers = ['n0', 'n1', 'n2'].map((node) => `server ${new URL(cluster.address(node)).host};`).join(' ')
    async function listNodes(lines: string) {
      const address = `127.0.0.1:${await freePort()}`
      const pass = block === 'http' ? 'location / { proxy_pass http://vault; }' : 'proxy_pass vault;'
      const balancer = `upstream vault { ${lines} ${servers} } server { listen ${address}; ${pass} }`
      await startServer((ready) => {
        const config = `${existsSync(STREAM_MODULE) ? `load_module ${STREAM_MODULE};` : ''}
          daemon off; master_process off; pid nginx.pid; events {}
          http { access_log off; ${TEMPORARY.join(' ')} server { listen ${ready}; return 200; } ${block === 'http' ? balancer : ''} }
          ${block === 'stream' ? `stream { ${balancer} }` : ''}`
        return ['nginx', '-e', 'stderr', '-p', '.', '-c', saveFile('nginx.conf', config)]
      })
      const nodes = new Set<unknown>()
      for (let count = 0; count < 6; count++) {
        const options = { agent: false, headers: { 'X-Vault-Token': cluster.token } }
        const response = await new Promise<IncomingMessage>((resolve, reject) =>
          get(`http://${address}/v1/${SECRET}`, options, resolve).on('error', reject),
        )
        expect(response.resume().statusCode).toBe(200)
        nodes.add(response.headers['x-fourtwelve-node'])
      }
      return nodes
    }
    expect((await listNodes('')).size).toBe(3)
    expect((await listNodes(SNIPPETS.nginxSticky.text)).size).toBe(1)
  })
})
