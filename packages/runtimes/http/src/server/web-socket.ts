/**
 * Implements the WebSocket connection to a client that subscribes to event notifications. The `ws` library is loaded
 * only when the first such connection opens.
 *
 * Invariant: sending never blocks. A subscriber with more than UNSENT_BYTES_MAX of unsent events is disconnected.
 */

import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Subscriber } from '@fourtwelve/runtime-contract'
import type { WebSocket } from 'ws'
import type { HttpRequest } from './request-reader.ts'

/**
 * A subscriber with more than this many bytes of buffered events is disconnected. What the operating system buffers
 * does not count.
 */
const UNSENT_BYTES_MAX = 1024 * 1024
/**
 * The maximum size of a message from a subscriber. A subscriber has no reason to send any, so a larger one closes the
 * connection.
 */
const RECEIVED_BYTES_MAX = 1024
/** The interval between pings, the same as in Vault. Pings keep a load balancer from closing an idle connection. */
const PING_INTERVAL_MS = 30_000
const NORMAL_CLOSURE = 1000
/** A close frame has room for a reason of this many bytes (RFC 6455, section 5.5), and `ws` throws for a longer one. */
const REASON_BYTES_MAX = 123
const ELLIPSIS = '...'

export function isWebSocketRequest({ method, headers }: HttpRequest): boolean {
  if (method !== 'GET') return false
  for (let at = 0; at < headers.length; at += 2)
    if (headers[at] === 'upgrade' && headers[at + 1]?.toLowerCase() === 'websocket') return true
  return false
}

export class WebSocketSubscriber implements Subscriber {
  readonly #closed: Promise<void>
  readonly #request: HttpRequest
  #onClosed = (): void => undefined
  #webSocket: WebSocket | null = null
  /**
   * Buffers the events that the node sends before the handshake is complete. It becomes null if they exceed the limit,
   * and the connection is then dropped.
   */
  #early: string[] | null = []
  #earlyBytes = 0
  #endReason: string | null = null

  constructor(request: HttpRequest) {
    this.#request = request
    this.#closed = new Promise((resolve) => (this.#onClosed = resolve))
  }

  onClosed(listener: () => void): void {
    void this.#closed.then(listener)
  }

  send(json: string): void {
    const message = `${json}\n`
    if (this.#webSocket === null) {
      this.#earlyBytes += message.length
      if (this.#earlyBytes > UNSENT_BYTES_MAX) this.#early = null
      this.#early?.push(message)
    } else if (this.#webSocket.bufferedAmount > UNSENT_BYTES_MAX) this.#webSocket.terminate()
    else this.#webSocket.send(message)
  }

  end(reason: string): void {
    this.#endReason = reason
    this.#webSocket?.close(NORMAL_CLOSURE, fitReason(reason))
  }

  /**
   * Completes the WebSocket handshake on `socket`, and adds `headers` to the response. If `socket` is null, the
   * subscription is treated as closed.
   */
  open(socket: Duplex | null, headers: readonly string[] = []): void {
    if (socket === null) return this.#onClosed()
    socket.once('close', this.#onClosed)
    this.#shakeHands(socket, headers).catch(() => socket.destroy())
  }

  async #shakeHands(socket: Duplex, headers: readonly string[]): Promise<void> {
    const { WebSocketServer } = await import('ws')
    const server = new WebSocketServer({ noServer: true, clientTracking: false, maxPayload: RECEIVED_BYTES_MAX })
    server.on('headers', (lines) => lines.push(...toPairs(headers).map(([name, value]) => `${name}: ${value}`)))
    // `ws` expects a request object from node:http, which our server does not use. These are the only fields that `ws`
    // reads.
    const request: Pick<IncomingMessage, 'method' | 'url' | 'headers'> = {
      method: this.#request.method,
      url: this.#request.target,
      headers: Object.fromEntries(toPairs(this.#request.headers)),
    }
    server.handleUpgrade(request as IncomingMessage, socket, Buffer.alloc(0), (webSocket) => this.#begin(webSocket))
    socket.resume()
  }

  #begin(webSocket: WebSocket): void {
    const pings = setInterval(() => webSocket.ping(), PING_INTERVAL_MS).unref()
    webSocket.on('close', () => clearInterval(pings))
    webSocket.on('error', () => webSocket.terminate())
    // Disconnect a client that sends pings but does not read, because the buffered pongs would fill our memory.
    webSocket.on('ping', () => {
      if (webSocket.bufferedAmount > UNSENT_BYTES_MAX) webSocket.terminate()
    })
    this.#webSocket = webSocket
    if (this.#early === null) return webSocket.terminate()
    for (const message of this.#early.splice(0)) webSocket.send(message)
    if (this.#endReason !== null) this.end(this.#endReason)
  }
}

/** Shortens a reason to fit a close frame. The cut is between characters, because a client rejects invalid UTF-8. */
function fitReason(reason: string): string {
  if (Buffer.byteLength(reason) <= REASON_BYTES_MAX) return reason
  const { read } = new TextEncoder().encodeInto(reason, new Uint8Array(REASON_BYTES_MAX - ELLIPSIS.length))
  return reason.slice(0, read) + ELLIPSIS
}

const toPairs = (headers: readonly string[]): (readonly [string, string])[] =>
  headers.flatMap((name, at) => (at % 2 === 0 ? [[name, headers[at + 1] ?? ''] as const] : []))

export const toWebSocketUrl = (url: string): string => url.replace(/^http/, 'ws')
