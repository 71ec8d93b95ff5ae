/**
 * A reverse proxy in front of the nodes. Its handler chooses the node of each request, and sees the response before the
 * client does.
 */

import { Agent as PlainAgent, request as plainRequest, type IncomingMessage, type RequestOptions } from 'node:http'
import { Agent as TlsAgent, request as tlsRequest } from 'node:https'
import type { NodeId } from '@fourtwelve/protocol'
import type { Peer, Respond } from './server/connection.ts'
import { errorResponse, type HttpResponse } from './server/http-response.ts'
import { createHttpServer, type HttpServer, type HttpServerOptions } from './server/http-server.ts'
import { DEFAULT_LIMITS } from './server/options.ts'
import type { HttpRequest } from './server/request-reader.ts'
import { isWebSocketRequest } from './server/web-socket.ts'
import { createTunnel } from './tunnel.ts'
import { CERTIFICATE_HEADER } from './wire/debug-headers.ts'

export interface Backend {
  readonly node: NodeId
  /** The node's base URL, such as `http://127.0.0.1:8200`. */
  readonly address: string
}

/**
 * Sends the request to a node, optionally with another body or target. Resolves with a 502 or 504 if the node does not
 * respond, and with null if its response breaks off.
 */
type Forward = (backend: Backend, body?: Buffer, target?: string) => Promise<HttpResponse | null>

export interface ProxyOptions {
  /** Produces the response to a request. A result of null closes the connection. */
  readonly handle: (request: HttpRequest, forward: Forward, peer: Peer) => Promise<HttpResponse | null>
  /** If the proxy asks for a client certificate, it passes the certificate to the node in a header. */
  readonly tls?: HttpServerOptions['tls']
  /**
   * Whether WebSockets are passed through. If not, a handshake reaches the node as a plain GET, which the node rejects
   * with an explanation.
   */
  readonly carriesWebSockets?: boolean
}

/** If a node's connection is silent for this long, the request is aborted. */
export const RESPONSE_TIMEOUT_MS = 60_000

export function createProxy({ handle, tls, carriesWebSockets = false }: ProxyOptions): HttpServer {
  const agents: Agents = {
    'http:': { agent: new PlainAgent({ keepAlive: true }), request: plainRequest },
    // The certificate is not verified, because the nodes are on this machine and it may be issued for another name.
    'https:': { agent: new TlsAgent({ keepAlive: true, rejectUnauthorized: false }), request: tlsRequest },
  }
  const server = createHttpServer({
    limits: DEFAULT_LIMITS,
    handle(request, respond, remoteAddress, _, peer) {
      const shown = peer.certificate?.toString('base64')
      const headers = shown === undefined ? request.headers : [...request.headers, CERTIFICATE_HEADER, shown]
      const isWebSocket = carriesWebSockets && isWebSocketRequest(request)
      const send: Forward = (backend, body = request.body, target = request.target) =>
        new Promise((done) =>
          forward({ ...request, headers, body, target, isWebSocket }, remoteAddress, done, backend, agents),
        )
      handle(request, send, peer).then(respond, (error: unknown) =>
        respond(errorResponse(502, `the request cannot be forwarded: ${String(error)}`)),
      )
    },
    timedOut: () => errorResponse(504, 'no response in time'),
    commonHeaders: [],
    tls,
  })
  return {
    listen: (port, host) => server.listen(port, host),
    async close() {
      await server.close()
      for (const { agent } of Object.values(agents)) agent.destroy()
    },
  }
}

type Agents = Readonly<
  Record<'http:' | 'https:', { readonly agent: PlainAgent; readonly request: typeof plainRequest }>
>

/** Headers that are not forwarded: those of a connection (RFC 9110 7.6.1), and those that each sender sets itself. */
const NOT_FORWARDED: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'te',
  'trailer',
  'upgrade',
  'expect',
  'transfer-encoding',
  'content-length',
  'date',
])

const UPGRADE_HEADERS: readonly string[] = ['Connection', 'Upgrade', 'Upgrade', 'websocket']

function forward(
  { method, target, headers, body, isWebSocket }: HttpRequest & { readonly isWebSocket: boolean },
  remoteAddress: string,
  respond: Respond,
  { node, address }: Backend,
  agents: Agents,
): void {
  const { host, hostname, port, protocol } = new URL(address)
  const { agent, request: send } = agents[protocol === 'https:' ? 'https:' : 'http:']
  const passed = endToEnd(headers)
  const options: RequestOptions = {
    agent,
    // A URL has brackets around an IPv6 address, which a socket does not accept.
    hostname: hostname.startsWith('[') ? hostname.slice(1, -1) : hostname,
    port,
    method,
    path: target,
    headers: [
      ...passed,
      // A request of HTTP/1.0 may lack the header Host, which HTTP/1.1 requires.
      ...(passed.some((name, at) => at % 2 === 0 && name.toLowerCase() === 'host') ? [] : ['Host', host]),
      ...(isWebSocket ? UPGRADE_HEADERS : []),
      'Content-Length',
      String(body.length),
      'X-Forwarded-For',
      remoteAddress,
    ],
    timeout: RESPONSE_TIMEOUT_MS,
  }
  const forwarded = send(options, (reply: IncomingMessage) => {
    const parts: Buffer[] = []
    reply.on('data', (part: Buffer) => parts.push(part))
    reply.on('end', () =>
      respond({ status: reply.statusCode ?? 502, headers: endToEnd(reply.rawHeaders), body: Buffer.concat(parts) }),
    )
    reply.on('error', () => respond(null))
  })
  if (isWebSocket) forwarded.on('upgrade', (reply, socket, received) => respond(createTunnel(reply, socket, received)))
  let isTimeout = false
  forwarded.on('timeout', () => {
    isTimeout = true
    forwarded.destroy(new Error('timeout'))
  })
  forwarded.on('error', (error: Error) =>
    respond(errorResponse(isTimeout ? 504 : 502, `no response from ${node}: ${error.message}`)),
  )
  forwarded.end(body)
}

/** Removes the headers that must not be forwarded from a list of alternating names and values. */
function endToEnd(raw: readonly string[]): string[] {
  const named = new Set(NOT_FORWARDED)
  for (let at = 0; at < raw.length; at += 2) {
    if (raw[at]?.toLowerCase() !== 'connection') continue
    for (const name of (raw[at + 1] ?? '').split(',')) named.add(name.trim().toLowerCase())
  }
  return raw.flatMap((name, at) => (at % 2 === 0 && !named.has(name.toLowerCase()) ? [name, raw[at + 1] ?? ''] : []))
}
