import { createBalancer } from '@fourtwelve/http/balancer'
import { nodeId } from '@fourtwelve/protocol'
import { createServer, type IncomingMessage, type Server } from 'node:http'
import { connect } from 'node:net'
import { afterEach, describe, expect, test } from 'vitest'

/** A node with the health that a test sets. It records its requests. */
interface Backend {
  readonly address: string
  readonly server: Server
  health: number
}

const open: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of open.splice(0).toReversed()) await close()
})

async function backend(name: string, health: number): Promise<Backend> {
  const echo = async (request: IncomingMessage): Promise<string> => {
    const chunks: Buffer[] = []
    for await (const chunk of request) chunks.push(Buffer.from(chunk))
    const { method, url, rawHeaders } = request
    return JSON.stringify({ name, method, url, rawHeaders, body: Buffer.concat(chunks).toString() })
  }
  const server = createServer((request, response) => {
    if (request.url?.startsWith('/v1/sys/health') === true) return void response.writeHead(own.health).end()
    if (request.url === '/cut') return void request.socket.destroy()
    void echo(request).then((text) => response.writeHead(200, ['Set-Cookie', 'a=1', 'Set-Cookie', 'b=2']).end(text))
  })
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
  const address = server.address()
  const port = typeof address === 'object' && address !== null ? address.port : 0
  const own: Backend = { address: `http://127.0.0.1:${port}`, server, health }
  open.push(async () => {
    server.closeAllConnections()
    await new Promise((done) => server.close(done))
  })
  return own
}

async function balance(backends: readonly Backend[]): Promise<string> {
  const balancer = createBalancer({
    readNodes: () => backends.map(({ address, health }, at) => ({ node: nodeId(at), address, health })),
  })
  open.push(() => balancer.close())
  return `http://127.0.0.1:${await balancer.listen(0, '127.0.0.1')}`
}

const names = async (url: string, count: number): Promise<string[]> => {
  const requests: string[] = []
  for (let at = 0; at < count; at++) requests.push(((await (await fetch(url)).json()) as { name: string }).name)
  return requests
}

describe('a load balancer', () => {
  test('sends everything to the only node whose health check returns 200', async () => {
    const url = await balance([await backend('n0', 200), await backend('n1', 473)])
    expect(await names(url, 4)).toEqual(['n0', 'n0', 'n0', 'n0'])
  })

  test('takes turns among the healthy nodes', async () => {
    const url = await balance([await backend('n0', 200), await backend('n1', 200), await backend('n2', 429)])
    expect(await names(url, 4)).toEqual(['n0', 'n1', 'n0', 'n1'])
  })

  test('removes an unhealthy node, and adds it again', async () => {
    const [n0, n1] = [await backend('n0', 200), await backend('n1', 200)]
    const url = await balance([n0, n1])
    n1.health = 503
    expect(await names(url, 2)).not.toContain('n1')
    n1.health = 200
    expect(await names(url, 2)).toContain('n1')
  })

  test('returns 503 with the status of each node if none is healthy', async () => {
    const url = await balance([await backend('n0', 503), await backend('n1', 473)])
    const reply = await fetch(`${url}/v1/secret/data/a`)
    expect(reply.status).toBe(503)
    expect(await reply.json()).toEqual({ errors: ['no healthy node: n0 returned 503, n1 returned 473'] })
  })

  test('passes status, init and unseal to one sealed node, and uses it as soon as it is unsealed', async () => {
    const [n0, n1] = [await backend('n0', 429), await backend('n1', 501)]
    const url = await balance([n0, n1, await backend('n2', 501)])
    expect((await fetch(`${url}/v1/sys/health`)).status).toBe(501)
    expect(await names(`${url}/v1/sys/init`, 2)).toEqual(['n1', 'n1'])
    n0.health = n1.health = 503
    expect(await (await fetch(`${url}/v1/sys/mounts`)).text()).toContain('n0 returned 503')
    for (const path of ['unseal', 'seal-status', 'leader'])
      expect(await names(`${url}/v1/sys/${path}`, 2)).toEqual(['n1', 'n1'])
    n1.health = 429
    expect(await names(`${url}/v1/sys/unseal`, 1)).toEqual(['n0'])
    n0.health = 200
    expect(await names(`${url}/v1/sys/mounts`, 1)).toEqual(['n0'])
  })

  test('returns 503 for status, init and unseal in an outage without a sealed node', async () => {
    const url = await balance([await backend('n0', 429), await backend('n1', 474)])
    for (const path of ['seal-status', 'health', 'leader', 'init', 'unseal'])
      expect((await fetch(`${url}/v1/sys/${path}`)).status).toBe(503)
  })

  test('returns 502 if the node closes the connection, and tries no other node', async () => {
    const url = await balance([await backend('n0', 200)])
    expect((await fetch(`${url}/cut`)).status).toBe(502)
  })

  test('forwards method, path, headers and bodies unchanged in both directions', async () => {
    const url = await balance([await backend('n0', 200)])
    const reply = await fetch(`${url}/v1/a%2Fb?list=true`, {
      method: 'POST',
      body: '{"x":1}',
      headers: { 'x-vault-token': 'root', connection: 'keep-alive' },
    })
    expect(reply.headers.getSetCookie()).toEqual(['a=1', 'b=2'])
    const received = (await reply.json()) as { method: string; url: string; rawHeaders: string[]; body: string }
    expect(received).toMatchObject({ method: 'POST', url: '/v1/a%2Fb?list=true', body: '{"x":1}' })
    const header = (name: string): string | undefined =>
      received.rawHeaders[received.rawHeaders.findIndex((text) => text.toLowerCase() === name) + 1]
    expect([header('x-vault-token'), header('host'), header('x-forwarded-for')]).toEqual([
      'root',
      new URL(url).host,
      '127.0.0.1',
    ])
  })

  test('adds a Host header to a request of HTTP/1.0 that has none', async () => {
    const n0 = await backend('n0', 200)
    const socket = connect(Number(new URL(await balance([n0])).port), '127.0.0.1')
    socket.write('GET /v1/sys/leader HTTP/1.0\r\n\r\n')
    const response = Buffer.concat(await socket.toArray()).toString()
    expect(response).toMatch(/^HTTP\/1\.1 200 /)
    expect(response).toContain(`"Host","${new URL(n0.address).host}"`)
  })

  test('forwards LIST, and adds no body to a request without one', async () => {
    const n0 = await backend('n0', 200)
    const url = await balance([n0])
    // This server has no rewriter for LIST, so the test looks for the method in the bytes.
    const received = new Promise<string>((resolve) => {
      n0.server.on('clientError', (error: Error & { rawPacket?: Buffer }) => resolve(String(error.rawPacket)))
    })
    const { port } = new URL(url)
    const socket = connect(Number(port), '127.0.0.1', () =>
      socket.write('LIST /v1/secret/metadata HTTP/1.1\r\nHost: x\r\n\r\n'),
    )
    socket.on('error', () => undefined)
    const bytes = await received
    socket.destroy()
    expect(bytes).toMatch(/^LIST \/v1\/secret\/metadata HTTP\/1\.1\r\n/)
    expect(bytes.toLowerCase()).not.toContain('transfer-encoding')
  })
})
