/**
 * Sends requests to one address of a real cluster.
 *
 * Invariants:
 * - It connects to this address only: it follows no redirect, and uses no proxy.
 * - No more than `rate` requests begin in any second.
 * - The `errors` of a reply never contain the request's token, even if the server repeats it.
 */

import { asObject, parseJson, type JsonObject, type JsonValue, type Method } from '@fourtwelve/protocol'
import { oneLine, truncate } from '@fourtwelve/text'
import { Agent, request as requestHttp, type IncomingMessage } from 'node:http'
import { Agent as TlsAgent, request as requestHttps } from 'node:https'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Credentials, TlsSettings } from './settings.ts'

const RESPONSE_MS_MAX = 10_000
const RESPONSE_BYTES_MAX = 2 ** 20
const ERROR_LENGTH_MAX = 200

export const NOT_SENT = 'it was not sent'

export interface Request {
  readonly method: Exclude<Method, 'LIST'>
  /** The URL-encoded path after `/v1/`. */
  readonly path: string
  /** A list of values is sent as one header line for each value. */
  readonly headers?: Readonly<Record<string, string | string[]>>
  readonly body?: object
  readonly credentials?: Credentials
  /** Opens a new connection for the request, because a TCP load balancer keeps each connection on one node. */
  readonly isNewConnection?: boolean
  readonly signal?: AbortSignal | undefined
  readonly timeoutMs?: number
  readonly responseBytesMax?: number
  /**
   * If this returns true when the rate limit lets the request go, it is not sent. Unlike `signal`, this never aborts a
   * request that is in flight.
   */
  readonly isObsolete?: () => boolean
  /** Is called if the rate limit has delayed the request. */
  readonly onDelay?: () => void
}

/** The times, from `performance.now`, between which the server handled a request. */
export interface Timed {
  readonly sentAt: number
  readonly receivedAt: number
}

export interface Reply extends Timed {
  readonly status: number
  /** The parsed body, or an empty object if the body is not a JSON object. */
  readonly body: JsonObject
  /** The header `X-Vault-Index`. */
  readonly index: string | null
  readonly retryAfter: string | null
  readonly location: string | null
  /** The headers `X-Ratelimit-`, which a server sends only if `sys/quotas/config` says so. */
  readonly quota: { readonly limit: number; readonly remaining: number; readonly resetSeconds: number } | null
}

export interface Failure {
  readonly error: string
  /** If this is false, the request failed before its connection was established, so the server cannot have it. */
  readonly hasConnected?: boolean
}

export interface Endpoint {
  readonly address: string
  /** Sends a request. The promise never rejects: a network error is returned as a Failure. */
  send(request: Request): Promise<Reply | Failure>
  countRequests(): number
  readRate(): number
  setRate(rate: number): void
  close(): void
}

export function createEndpoint(address: string, tls: TlsSettings, firstRate: number): Endpoint {
  let rate = firstRate
  const isTls = address.startsWith('https:')
  const secure = {
    secureContext: tls.context,
    rejectUnauthorized: !tls.skipsVerification,
    ...(tls.serverName === null ? {} : { servername: tls.serverName }),
  }
  const createAgent = (keepAlive: boolean): Agent =>
    isTls ? new TlsAgent({ ...secure, keepAlive }) : new Agent({ keepAlive })
  const [kept, fresh] = [createAgent(true), createAgent(false)]
  const waitForTurn = limitRate(() => rate)
  let requests = 0
  return {
    address,
    async send(request) {
      await waitForTurn(request)
      if (request.isObsolete?.() === true) return { error: NOT_SENT }
      requests += 1
      const agent = request.isNewConnection === true ? fresh : kept
      let hasConnected = false
      try {
        return await exchange(address, agent, request, () => (hasConnected = true))
      } catch (error) {
        return { error: describeError(error), hasConnected }
      }
    },
    countRequests: () => requests,
    readRate: () => rate,
    setRate: (next) => void (rate = next),
    close() {
      kept.destroy()
      fresh.destroy()
    },
  }
}

function limitRate(readRate: () => number): (request: Request) => Promise<void> {
  const begins: number[] = []
  let queue = Promise.resolve()
  let waits = 0
  const takeTurn = async ({ isObsolete, onDelay }: Request, waitsBefore: number): Promise<void> => {
    if (isObsolete?.() === true) return
    const oldest = begins.splice(0, begins.length + 1 - readRate()).at(-1)
    const due = oldest === undefined ? 0 : oldest + 1000
    for (; performance.now() < due; waits += 1) await sleep(due - performance.now())
    if (waits > waitsBefore) onDelay?.()
    begins.push(performance.now())
  }
  return (request) => {
    const waitsBefore = waits
    return (queue = queue.then(() => takeTurn(request, waitsBefore)))
  }
}

async function exchange(address: string, agent: Agent, request: Request, onConnect: () => void): Promise<Reply> {
  const {
    method,
    path,
    body,
    credentials,
    signal,
    timeoutMs = RESPONSE_MS_MAX,
    responseBytesMax = RESPONSE_BYTES_MAX,
  } = request
  const isTls = agent instanceof TlsAgent
  const headers = {
    'User-Agent': 'fourtwelve',
    'X-Vault-Request': 'true',
    ...request.headers,
    ...(body === undefined ? {} : { 'Content-Type': `application/${method === 'PATCH' ? 'merge-patch+' : ''}json` }),
    ...(credentials === undefined ? {} : { 'X-Vault-Token': credentials.token }),
    ...(typeof credentials?.namespace === 'string' ? { 'X-Vault-Namespace': credentials.namespace } : {}),
  }
  let sentAt = performance.now()
  const outgoing = (isTls ? requestHttps : requestHttp)(`${address}/v1/${path}`, { method, agent, headers, signal })
  // `sentAt` leaves out the handshake, because the server reads its state only after that.
  outgoing.once('socket', (socket) => {
    if (!socket.connecting) return onConnect()
    socket.prependOnceListener(isTls ? 'secureConnect' : 'connect', () => {
      sentAt = performance.now()
      onConnect()
    })
  })
  const timer = setTimeout(() => outgoing.destroy(new Error(`no response in ${timeoutMs / 1000}s`)), timeoutMs)
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      outgoing.on('response', resolve).on('error', reject)
      // A response that switches the protocol ends the request without either event.
      outgoing.on('close', () => reject(new Error('the connection was closed')))
      outgoing.end(body === undefined ? undefined : JSON.stringify(body))
    })
    const receivedAt = performance.now()
    const parsed = parseBody(await readBody(response, responseBytesMax), credentials?.token)
    const { 'x-vault-index': index, 'retry-after': retryAfter = null, location = null } = response.headers
    const status = response.statusCode ?? 0
    return {
      status,
      body: parsed,
      index: typeof index === 'string' ? index : null,
      retryAfter,
      location,
      quota: readQuota(response),
      sentAt,
      receivedAt,
    }
  } finally {
    clearTimeout(timer)
  }
}

function readQuota({ headers }: IncomingMessage): Reply['quota'] {
  const [limit = NaN, remaining = NaN, resetSeconds = NaN] = ['limit', 'remaining', 'reset'].map((name) =>
    // A gateway may send a point in time as the reset, which has more digits.
    Number(/^\d{1,9}$/.exec(String(headers[`x-ratelimit-${name}`]))?.[0]),
  )
  return Number.isNaN(limit + remaining + resetSeconds) ? null : { limit, remaining, resetSeconds }
}

async function readBody(response: IncomingMessage, bytesMax: number): Promise<string> {
  let text = ''
  for await (const part of response.setEncoding('utf8') as AsyncIterable<string>) {
    text += part
    if (text.length > bytesMax) throw new Error('the response is too large for a Vault')
  }
  return text
}

/** Parses a response, and removes the token from its errors. A load balancer's HTML or empty body becomes `{}`. */
function parseBody(text: string, token: string | undefined): JsonObject {
  const body = asObject(parseJson(text))
  if (!Array.isArray(body['errors'])) return body
  const errors = body['errors'].map(readErrorText)
  return { ...body, errors: token === undefined ? errors : errors.map((error) => error.replaceAll(token, '(token)')) }
}

/** Vault's errors are texts, but those of a gateway may be objects. */
function readErrorText(error: JsonValue): string {
  const { message, detail } = asObject(error)
  return [error, message, detail].find((text) => typeof text === 'string') ?? JSON.stringify(error)
}

/** Describes a reply in one line, such as `403 permission denied`. */
export function describeReply(reply: Reply | Failure): string {
  if ('error' in reply) return reply.error
  const { status, body } = reply
  if (status >= 300 && status < 400) return `${status}, a redirect, which is not followed`
  const errors = Array.isArray(body['errors']) ? body['errors'].join('; ') : ''
  return truncate(oneLine(`${status} ${errors.replace(/^\d+ errors? occurred:\s*\* /, '')}`), ERROR_LENGTH_MAX)
}

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, 'connection refused'],
  [/ENOTFOUND|EAI_AGAIN/, 'no host has this name'],
  [
    /CERTIFICATE_REQUIRED|certificate required/,
    'it wants a client certificate: set VAULT_CLIENT_CERT and VAULT_CLIENT_KEY',
  ],
  [/alert (?:bad certificate|unknown ca)/, 'it refuses the client certificate: check VAULT_CLIENT_CERT'],
  [/SELF_SIGNED|UNABLE_TO_(?:VERIFY|GET_ISSUER)/, 'an unknown authority has signed its certificate: set VAULT_CACERT'],
  [/ALTNAME_INVALID/, 'its certificate is for another name: use that name, or set VAULT_TLS_SERVER_NAME to it'],
  [/wrong version number|packet length too long/, 'it does not speak TLS: try http://'],
]

function describeError(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error)
  const code = error instanceof Error && 'code' in error ? String(error.code) : ''
  const advice = ADVICE.find(([pattern]) => pattern.test(`${code} ${message}`))
  return advice?.[1] ?? truncate(oneLine(message === '' ? code : message), ERROR_LENGTH_MAX)
}

export const encodePath = (path: string): string => path.split('/').map(encodeURIComponent).join('/')
