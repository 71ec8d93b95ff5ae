/** Checks that no request to a simulated cluster goes to a proxy from the environment, which is a mock here. */

import { simulate } from '@fourtwelve/test-cluster/fixture'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, onTestFinished, test, vi } from 'vitest'

const HAS_PROXIES = process.allowedNodeEnvironmentFlags.has('--use-env-proxy')

async function startProxy() {
  const received: unknown[] = []
  const server = http.createServer((request, response) => response.end(void received.push(request.url)))
  server.on('connect', (request, socket) =>
    socket.end('HTTP/1.1 502 Bad Gateway\r\n\r\n', () => received.push(request.url)),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return { address, received, env: { http_proxy: address, https_proxy: address, no_proxy: 'other.invalid' } }
}

async function get(url: string, agent?: http.Agent): Promise<string> {
  const [response] = await once((url.startsWith('https') ? https : http).get(url, { agent }), 'response')
  return text(response)
}

test('no_proxy has the simulated domain during a run', async () => {
  const { env } = await startProxy()
  onTestFinished(() => void vi.unstubAllEnvs())
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
  const during = await simulate({}, ({ url }) => get(`${url}/v1/sys/leader`).then(() => process.env['no_proxy']))
  expect([during, process.env['no_proxy']]).toEqual(['other.invalid,.fourtwelve.invalid', 'other.invalid'])
})

if (HAS_PROXIES) {
  test.each([false, true])('an agent with proxyEnv bypasses its proxy, with tls: %s', async (tls) => {
    const { env, received } = await startProxy()
    const agent = new (tls ? https : http).Agent({ proxyEnv: env })
    expect(await simulate({ tls }, ({ url }) => get(`${url}/v1/sys/leader`, agent))).toContain('ha_enabled')
    expect(received).toEqual([])
  })

  test('a request to another host still goes through the proxy', async () => {
    const { address, env, received } = await startProxy()
    const agent = new http.Agent({ proxyEnv: env })
    await simulate({}, ({ url }) => Promise.all([get(`${url}/v1/sys/leader`), get(`${address}/other`, agent)]))
    // Only a request for a proxy has the whole URL as its target.
    expect(received).toEqual([`${address}/other`])
  })

  test('fetch and node:http bypass the proxy of --use-env-proxy', async () => {
    const { env, received } = await startProxy()
    const program = `
      import { simulate } from '@fourtwelve/test-cluster/fixture'
      import { get } from 'node:http'
      await simulate({}, async ({ url }) => {
        await (await fetch(url + '/v1/sys/leader')).text()
        await (await new Promise((done) => get(url + '/v1/sys/leader', done))).toArray()
      })`
    await promisify(execFile)(process.execPath, ['--use-env-proxy', '--input-type=module', '--eval', program], {
      cwd: fileURLToPath(new URL('.', import.meta.url)),
      env,
    })
    expect(received).toEqual([])
  })
}

if ('setGlobalProxyFromEnv' in http)
  test.each(['before', 'during'])('fetch and node:http bypass setGlobalProxyFromEnv %s the run', async (when) => {
    const { env, received } = await startProxy()
    if (when === 'before') onTestFinished(http.setGlobalProxyFromEnv(env))
    await simulate({}, async ({ url }) => {
      if (when === 'during') onTestFinished(http.setGlobalProxyFromEnv(env))
      await (await fetch(`${url}/v1/sys/leader`)).text()
      await get(`${url}/v1/sys/leader`)
    })
    expect(received).toEqual([])
  })
