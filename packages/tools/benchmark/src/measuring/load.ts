/**
 * Sends one request again and again over several connections, and measures the server: requests per second, CPU time
 * per request and latencies. It knows as much of HTTP as responses with a Content-Length need, because the generator
 * shares the machine with the server: a request costs it a quarter of what it costs an HTTP client.
 */

import { Latencies } from '@fourtwelve/scenario'
import { connect, isIP, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { urlToHttpOptions } from 'node:url'
import { watchCpu, type Process } from './cpu-time.ts'
import { isStall } from './overload.ts'

export interface Server extends Process {
  /** The base URL, such as `http://127.0.0.1:8200`. */
  readonly address: string
  readonly token: string
}

export interface Request {
  /** The path after `/v1/`. */
  readonly path: string
  /** The body of a POST, or null for a GET. */
  readonly body: object | null
  readonly headers?: Readonly<Record<string, string>>
}

export const CONNECTIONS = 64
const RESPONSE_MS_MAX = 60_000

/** This error means that a server in a benchmark returned an error, or did not answer. */
export class RequestError extends Error {
  /** Says only what failed, so that a caller can add its own advice on how to fix it. */
  readonly failure: string

  constructor(failure: string, advice?: string) {
    super(advice === undefined ? failure : `${failure}. ${advice}`)
    this.failure = failure
  }
}

/** Called before each request of a round: whether to send it. */
type Continues = () => boolean

export function forMs(ms: number): Continues {
  const end = performance.now() + ms
  return () => performance.now() < end
}

export function forRequests(requests: number): Continues {
  let left = requests
  return () => left-- > 0
}

export interface Round {
  readonly perSecond: number
  readonly cpuMicros: number
  readonly maxMs: number
  readonly hasStalled: boolean
  /** The latencies of the requests, in milliseconds. */
  readonly latencies: Latencies
}

/** Repeats a request, one at a time on each connection, and measures the server. Throws RequestError on a failure. */
export async function runRound(
  server: Server,
  request: Request,
  continues: Continues,
  connections: number = CONNECTIONS,
): Promise<Round> {
  const latencies = new Latencies()
  const readCpu = watchCpu(server)
  const began = performance.now()
  let answeredAt = began
  let hasStalled = false
  const record = (ms: number): void => {
    latencies.add(ms)
    const now = performance.now()
    hasStalled ||= isStall(now - answeredAt)
    answeredAt = now
  }
  await Promise.all(Array.from({ length: connections }, () => sendWhile(continues, server, request, record)))
  const seconds = (performance.now() - began) / 1000
  return {
    perSecond: latencies.count / seconds,
    cpuMicros: (readCpu() ?? 0) / latencies.count,
    maxMs: latencies.value({ kind: 'max' }),
    hasStalled: hasStalled || isStall(performance.now() - answeredAt),
    latencies,
  }
}

/** Sends one request, and returns the body of its response. */
export async function sendOne(server: Server, request: Request): Promise<string> {
  let body = ''
  await sendWhile(forRequests(1), server, request, (_, text) => (body = text.slice(text.indexOf('\r\n\r\n') + 4)))
  return body
}

function requestBytes({ address, token }: Server, { path, headers = {}, body: fields }: Request): Buffer {
  const body = fields === null ? null : JSON.stringify(fields)
  const lines = [
    `${body === null ? 'GET' : 'POST'} /v1/${path} HTTP/1.1`,
    `Host: ${new URL(address).host}`,
    `X-Vault-Token: ${token}`,
  ]
  for (const [name, value] of Object.entries(headers)) lines.push(`${name}: ${value}`)
  if (body !== null) lines.push('Content-Type: application/json', `Content-Length: ${Buffer.byteLength(body)}`)
  return Buffer.from(`${lines.join('\r\n')}\r\n\r\n${body ?? ''}`)
}

function sendWhile(
  continues: Continues,
  server: Server,
  request: Request,
  onResponse: (ms: number, text: string) => void,
): Promise<void> {
  const { address } = server
  const bytes = requestBytes(server, request)
  const url = new URL(address)
  const { port, protocol } = url
  const hostname = urlToHttpOptions(url).hostname ?? ''
  const isTls = protocol === 'https:'
  return new Promise((resolve, reject) => {
    const to = { host: hostname, port: port === '' ? (isTls ? 443 : 80) : Number(port) }
    const socket: Socket = isTls
      ? connectTls({ ...to, ...(isIP(hostname) === 0 ? { servername: hostname } : {}) })
      : connect(to)
    socket.setNoDelay(true)
    let sent = 0
    let received = ''
    const send = (): void => {
      sent = performance.now()
      if (continues()) return void socket.write(bytes)
      socket.destroy()
      resolve()
    }
    socket.on(isTls ? 'secureConnect' : 'connect', send)
    socket.setTimeout(RESPONSE_MS_MAX, () => socket.destroy(new Error(`no response for ${RESPONSE_MS_MAX / 1000} s`)))
    socket.on('error', ({ message, code }: NodeJS.ErrnoException) =>
      reject(
        new RequestError(
          `${address}: ${message || code}`,
          `Check the address${isTls ? ', or set NODE_EXTRA_CA_CERTS' : ''}.`,
        ),
      ),
    )
    socket.on('close', () => reject(new RequestError(`${address} closed a connection: this round is invalid`)))
    socket.on('data', (part: Buffer) => {
      received += part.toString('latin1')
      const length = responseLength(received)
      if (length === null || received.length < length) return
      if (Number.isNaN(length) || !received.startsWith('HTTP/1.1 20')) {
        const [status] = received.split('\r\n', 1)
        const what = Number.isNaN(length) ? 'no Content-Length' : received.slice(received.indexOf('\r\n\r\n')).trim()
        reject(new RequestError(`${address}/v1/${request.path} returned ${status}: ${what}`))
        return void socket.destroy()
      }
      onResponse(performance.now() - sent, received)
      received = ''
      send()
    })
  })
}

/**
 * Returns the response's total length in bytes, null while its headers are incomplete, or NaN if the length is unknown.
 */
function responseLength(received: string): number | null {
  const headersEnd = received.indexOf('\r\n\r\n')
  if (headersEnd < 0) return null
  const length = /\r\ncontent-length: (\d+)/i.exec(received.slice(0, headersEnd))?.[1]
  return headersEnd + 4 + (received.startsWith('HTTP/1.1 204') ? 0 : Number(length))
}
