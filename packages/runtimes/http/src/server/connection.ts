/**
 * One connection of a client: reads its requests, and sends the responses.
 *
 * Invariants:
 * - Requests are handled one after the other, as in Go, so responses are in their order.
 * - A client always gets a response, or its connection is closed. A response after the timeout is ignored.
 * - After rejecting a request that it cannot read, the server discards input for about LINGER_MS before it closes, so
 *   that the client can receive the error.
 */

import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { TLSSocket } from 'node:tls'
import { MICROS_PER_MS, SNAPSHOT_MIB_MAX, type Micros } from '@fourtwelve/protocol'
import { errorResponse, textResponse, writeResponse, type HttpResponse } from './http-response.ts'
import { LINGER_MS, type ServerLimits } from './options.ts'
import { RequestReader, type AdmitSnapshot, type HttpRequest, type ReadResult } from './request-reader.ts'

/** Sends the response, or closes the connection without one if it is null. Only the first call has an effect. */
export type Respond = (response: HttpResponse | null) => void

export interface Peer {
  /** When the client closed its side of the connection, by `performance.now()`; null while that is open. */
  readonly closedAt: number | null
  /** The client's TLS certificate in DER, if the server asked for one and the client presented it. */
  readonly certificate?: Buffer | undefined
}

export interface ConnectionOptions {
  readonly limits: ServerLimits
  readonly handle: (
    request: HttpRequest,
    respond: Respond,
    remoteAddress: string,
    remotePort: number,
    peer: Peer,
  ) => void
  /**
   * Decides whether to accept a snapshot above the body limit. A load balancer omits this, because it cannot check
   * tokens.
   */
  readonly admitSnapshot?: AdmitSnapshot
  /** Returns the response to a request that was not handled in time. */
  readonly timedOut: (request: HttpRequest) => HttpResponse
  /** The headers that are added to every response, as alternating names and values. */
  readonly commonHeaders: readonly string[]
}

/** While a response is pending, the socket is paused once more than this many bytes of later requests are buffered. */
const READ_AHEAD_MAX = 65_536

const ERRORS: Readonly<
  Record<Exclude<ReadResult['kind'], 'request' | 'incomplete' | 'expects-continue'>, HttpResponse>
> = {
  invalid: textResponse(400, '400 Bad Request'),
  'no-host': textResponse(400, '400 Bad Request: missing required Host header'),
  'headers-too-large': textResponse(431, '431 Request Header Fields Too Large'),
  // This is Vault's error text. Vault stops reading a body at the limit, and then fails to parse it.
  'body-too-large': errorResponse(413, 'error parsing JSON'),
  'snapshot-needs-node': errorResponse(
    413,
    'the snapshot is too large for the load balancer: send it to the active node, which sys/leader names',
  ),
  'snapshot-too-large': errorResponse(
    413,
    `a snapshot has at most ${SNAPSHOT_MIB_MAX} MiB: restore one that fourtwelve has saved`,
  ),
}
const TIMEOUT = textResponse(408, '408 Request Timeout')

/** What a connection waits for. A connection that is `taken over` has become a WebSocket. */
type Phase = 'request' | 'rest of request' | 'response' | 'drain' | 'end' | 'taken over'

export class Connection {
  readonly #socket: Duplex
  readonly #options: ConnectionOptions
  readonly #reader: RequestReader
  readonly #remoteAddress: string
  readonly #remotePort: number
  readonly #peer: { -readonly [Key in keyof Peer]: Peer[Key] }
  #phase: Phase = 'request'
  /** When the phase began, by `performance.now()`. */
  #since = performance.now()
  /** The request that is currently being handled. */
  #request: HttpRequest | null = null
  #served = 0
  /** Whether the client has closed its side of the connection. */
  #hasEnded = false
  #isClosing = false

  constructor(socket: Duplex & Partial<Pick<Socket, 'remoteAddress' | 'remotePort'>>, options: ConnectionOptions) {
    this.#socket = socket
    this.#options = options
    this.#peer = {
      closedAt: null,
      certificate: socket instanceof TLSSocket ? socket.getPeerX509Certificate()?.raw : undefined,
    }
    this.#reader = new RequestReader(options.limits, options.admitSnapshot)
    this.#remoteAddress = socket.remoteAddress ?? ''
    this.#remotePort = socket.remotePort ?? 0
    socket.on('data', (bytes: Buffer) => this.#receive(bytes))
    socket.on('end', () => {
      this.#hasEnded = true
      this.#peer.closedAt ??= performance.now()
      if (this.#phase === 'request' || this.#phase === 'rest of request') this.#waitForRest()
    })
    // The client has disconnected. The event `close` follows.
    socket.on('error', () => (this.#peer.closedAt ??= performance.now()))
  }

  /** Closes the connection after the response to the current request, or at once if it is idle or a WebSocket. */
  close(): void {
    this.#isClosing = true
    if (this.#phase === 'request' || this.#phase === 'taken over') this.#socket.destroy()
  }

  /**
   * Enforces the timeout of the current phase. The server calls this periodically. `stalledMs` is how long its thread
   * did not run since the last call, which does not count against the client.
   */
  checkTimeout(now: number, stalledMs: number): void {
    this.#since = Math.min(now, this.#since + stalledMs)
    const { limits, timedOut } = this.#options
    const isOver = (limit: Micros): boolean => now - this.#since > limit / MICROS_PER_MS
    switch (this.#phase) {
      case 'request':
        if (this.#served > 0 && isOver(limits.idle)) this.#socket.destroy()
        else if (this.#served === 0 && isOver(limits.readHeaders)) this.#endWith(TIMEOUT)
        return
      case 'rest of request':
        if (isOver(this.#reader.incompletePart === 'head' ? limits.readHeaders : limits.readRequest))
          this.#endWith(TIMEOUT)
        return
      case 'response':
        if (this.#request !== null && isOver(limits.response)) this.#respond(this.#request, timedOut(this.#request))
        return
      case 'drain':
        if (isOver(limits.idle)) this.#socket.destroy()
        return
      case 'taken over':
        return
      case 'end':
        if (now - this.#since > LINGER_MS) this.#socket.destroy()
    }
  }

  #begin(phase: Phase): void {
    this.#phase = phase
    this.#since = performance.now()
  }

  #receive(bytes: Buffer): void {
    if (this.#phase === 'end') return
    this.#reader.add(bytes)
    if (this.#phase !== 'response' && this.#phase !== 'drain') this.#readNext()
    else if (this.#reader.length > READ_AHEAD_MAX) this.#socket.pause()
  }

  #readNext(): void {
    const result = this.#reader.next()
    switch (result.kind) {
      case 'request': {
        const { request } = result
        this.#begin('response')
        this.#request = request
        // Defer the handling, so that the server first reads from all connections, then handles all requests, and then
        // writes. Avoiding system calls between requests almost halves the CPU time for a batch token.
        return void setImmediate(() => {
          // Skip the request if it has timed out in the meantime.
          if (this.#request === request)
            this.#options.handle(
              request,
              (response) => this.#respond(request, response),
              this.#remoteAddress,
              this.#remotePort,
              this.#peer,
            )
        })
      }
      case 'expects-continue':
        this.#socket.write('HTTP/1.1 100 Continue\r\n\r\n')
        return this.#waitForRest()
      case 'incomplete':
        return this.#waitForRest()
      case 'invalid':
      case 'no-host':
      case 'headers-too-large':
      case 'body-too-large':
      case 'snapshot-needs-node':
      case 'snapshot-too-large':
        return this.#endWith(ERRORS[result.kind])
    }
  }

  #waitForRest(): void {
    const part = this.#reader.incompletePart
    if (this.#hasEnded) return part === null ? this.#end() : this.#endWith(ERRORS.invalid)
    if (this.#socket.isPaused()) this.#socket.resume()
    const next = part === null ? 'request' : 'rest of request'
    // The time for a request starts with its first byte.
    if (this.#phase !== next) this.#begin(next)
  }

  #respond(request: HttpRequest, response: HttpResponse | null): void {
    if (this.#request !== request) return response?.takeOver?.(null, [])
    this.#request = null
    setImmediate(() => this.#write(request, response))
  }

  #write(request: HttpRequest, response: HttpResponse | null): void {
    this.#served += 1
    if (response === null) return void this.#socket.destroy()
    if (response.takeOver !== undefined) return this.#handOver(response.takeOver, response.headers)
    const isLast = request.isLast || this.#isClosing || (this.#hasEnded && this.#reader.length === 0)
    const connection = isLast ? 'close' : request.version === '1.0' ? 'keep-alive' : null
    this.#send(response, connection, request.method === 'HEAD')
    if (isLast) return this.#end()
    // Read the next request in a later iteration of the event loop, because a client may pipeline many requests whose
    // responses are ready immediately.
    if (this.#reader.length > 0) setImmediate(() => this.#continue())
    else this.#waitForRest()
  }

  /** A client must not send anything before it has the response to its WebSocket handshake (RFC 6455 4.1). */
  #handOver(takeOver: NonNullable<HttpResponse['takeOver']>, headers: readonly string[]): void {
    if (this.#isClosing || this.#hasEnded || this.#reader.length > 0) this.#socket.destroy()
    if (this.#socket.destroyed) return takeOver(null, [])
    this.#begin('taken over')
    this.#socket.removeAllListeners('data').pause()
    takeOver(this.#socket, [...headers, ...this.#options.commonHeaders])
  }

  /** Reads the next request, but first waits until a slow client has read its earlier responses. */
  #continue(): void {
    if (!this.#socket.writableNeedDrain) return this.#readNext()
    this.#begin('drain')
    this.#socket.once('drain', () => this.#readNext())
  }

  #endWith(error: HttpResponse): void {
    this.#send(error, 'close', false)
    this.#end()
  }

  #end(): void {
    this.#begin('end')
    this.#socket.end()
    this.#socket.resume()
  }

  #send(response: HttpResponse, connection: 'close' | 'keep-alive' | null, isHead: boolean): void {
    const { commonHeaders } = this.#options
    const headers = connection === null ? commonHeaders : [...commonHeaders, 'Connection', connection]
    writeResponse(this.#socket, response, headers, isHead)
  }
}
