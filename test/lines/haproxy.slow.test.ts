import { LINES } from '@fourtwelve/comparison'
import type { TestCluster } from 'fourtwelve'
import { Agent, get, type IncomingMessage, type RequestOptions } from 'node:http'
import { describe, expect, onTestFinished, test } from 'vitest'
import { lacks } from '../skip.ts'
import { holdStandby, logIn, RED, SECRET, startLinesCluster } from './cluster.ts'
import { eventually, saveFile, send, startServer } from './tools.ts'

const NODES = ['n0', 'n1', 'n2']

const startHaproxy = (cluster: TestCluster, mode: string, lines: string) =>
  startServer((address) => {
    const config = `
defaults
  mode ${mode}
  balance roundrobin
  timeout connect 10s
  timeout check 10s
  timeout client 5m
  timeout server 5m
frontend clients
  bind ${address}
  default_backend vault
backend vault
${lines}
${NODES.map((node) => `  server ${node} ${new URL(cluster.address(node)).host} inter 200ms`).join('\n')}
`
    return ['haproxy', '-db', '-f', saveFile('haproxy.cfg', config)]
  })

/** Reads on a new connection, unless `options` has an agent. */
async function read(url: string, token: string, options: RequestOptions = {}) {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`${url}/v1/${SECRET}`, { agent: false, headers: { 'X-Vault-Token': token }, ...options }, resolve).on(
      'error',
      reject,
    )
  })
  await response.toArray()
  return `${String(response.headers['x-fourtwelve-node'])} ${response.statusCode}`
}

async function readOften(url: string, token: string, options: RequestOptions = {}) {
  const results = new Set<string>()
  for (let count = 0; count < 2 * NODES.length; count++) results.add(await read(url, token, options))
  return [...results]
}

describe.skipIf(lacks('haproxy', '-v')).each(['http', 'tcp'])('HAProxy in mode %s', (mode) => {
  test('uses only the active node, and moves an open connection after a step-down', async () => {
    await using cluster = await startLinesCluster({ standbys: 2 })
    await holdStandby(cluster)
    const token = await logIn(cluster.url)
    expect(await readOften((await startHaproxy(cluster, mode, '')).url, token)).toContain('n1 412')

    const { url } = await startHaproxy(cluster, mode, LINES.activeOnly.text)
    await eventually(async () => expect(await readOften(url, token)).toEqual(['n0 200']))

    const agent = new Agent({ keepAlive: true, maxSockets: 1 })
    onTestFinished(() => agent.destroy())
    expect(await read(url, token, { agent })).toBe('n0 200')
    await cluster.release('n1')
    await cluster.stepDown()
    await eventually(async () => expect(await read(url, token, { agent })).toMatch(/^n[12] 200$/))
  })

  test('keeps each address on one node, and still uses the standbys', async () => {
    await using cluster = await startLinesCluster({ standbys: 2, lag: '300ms' })
    await cluster.waitUntilApplied('all')
    const { url } = await startHaproxy(cluster, mode, LINES.sticky.text)
    const token = await logIn(url)
    await send(url, SECRET, token, RED)
    expect((await send(url, SECRET, token)).data).toMatchObject(RED)

    await cluster.waitUntilApplied('all')
    const results = new Set<string>()
    for (let host = 1; host <= 20; host++) {
      results.add((await readOften(url, token, { localAddress: `127.0.0.${host}` })).join())
    }
    expect([...results].sort()).toEqual(NODES.map((node) => `${node} 200`))
  })
})
