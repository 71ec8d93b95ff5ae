/** Clients that keep their connections while the active node steps down, behind a Service and behind HAProxy. */

import type { Snippet } from '@fourtwelve/comparison'
import { once } from 'node:events'
import { Agent, get, type IncomingMessage } from 'node:http'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, onTestFinished } from 'vitest'
import { send } from '../../kit/requests.ts'
import { eventually } from '../../kit/waiting.ts'
import { SECRET } from './cluster.ts'
import { startHaproxy } from './haproxy.ts'

export interface Nodes {
  /** The first node is active at the start. */
  readonly addresses: readonly string[]
  readonly token: string
  /** Stops the first node from applying writes. */
  readonly holdFirst: () => unknown
}

/** Stands in for a Kubernetes Service, or for an NLB that fails open: only new connections go to a new target. */
async function startService(target: string) {
  const service = { target, url: '' }
  const sockets = new Set<Socket>()
  const server = createServer((client) => {
    const node = connect(Number(new URL(service.target).port), '127.0.0.1')
    for (const socket of [client, node]) sockets.add(socket.on('error', () => socket.destroy()))
    client.pipe(node).pipe(client)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  service.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return service
}

function createAgent() {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 })
  onTestFinished(() => agent.destroy())
  return agent
}

async function readText(url: string, agent: Agent, headers: Readonly<Record<string, string>>) {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`${url}/v1/${SECRET}`, { agent, headers }, resolve).on('error', reject)
  })
  return (await response.toArray()).join('')
}

/**
 * The secret is blue before the step-down. The new active node makes it red while the former one is held. Returns the
 * color that each client then reads.
 */
export async function readAfterStepDown({ addresses, token, holdFirst }: Nodes, haproxySnippet: Snippet) {
  const [first = '', ...others] = addresses
  const headers = { 'X-Vault-Token': token }
  const write = async (address: string, color: string) =>
    expect((await send(address, SECRET, { token, body: { data: { color } } })).status).toBe(200)
  await eventually(() => write(first, 'blue'))

  const service = await startService(first)
  const [kept, closed] = [createAgent(), createAgent()]
  const readers: Record<string, () => Promise<string>> = {
    service: () => readText(service.url, kept, headers),
    'service, Connection: close': () => readText(service.url, closed, { ...headers, Connection: 'close' }),
  }
  const balancers = []
  for (const mode of ['http', 'tcp'] as const) {
    const haproxy = await startHaproxy(addresses, null, { mode, tls: 'none' }, haproxySnippet.text)
    await eventually(() => expect(haproxy.listDown()).toHaveLength(others.length))
    const agent = createAgent()
    readers[`haproxy ${mode}`] = async () => (await haproxy.read(SECRET, { agent, headers })).text
    balancers.push(haproxy)
  }
  const readAll = async () => {
    const colors: Record<string, string | undefined> = {}
    for (const [name, read] of Object.entries(readers))
      colors[name] = await eventually(async () => (await read()).match(/blue|red/)?.[0] ?? expect.fail(name))
    return colors
  }
  expect(new Set(Object.values(await readAll()))).toEqual(new Set(['blue']))

  await send(first, 'sys/step-down', { token, body: {} })
  service.target = await eventually(async () => {
    const statuses = await Promise.all(others.map(async (address) => (await send(address, 'sys/health')).status))
    return others[statuses.indexOf(200)] ?? expect.fail('no other node is active')
  })
  for (const haproxy of balancers) await eventually(() => expect(haproxy.listDown()).toContain('n0'))
  await readAll()
  await holdFirst()
  await write(service.target, 'red')
  return readAll()
}

const CURED = { 'service, Connection: close': 'red', 'haproxy http': 'red', 'haproxy tcp': 'red' }
export const STALE_BEHIND_SERVICE = { ...CURED, service: 'blue' }
export const FRESH_EVERYWHERE = { ...CURED, service: 'red' }
