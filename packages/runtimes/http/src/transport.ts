/**
 * The HTTP client: sends a VaultRequest to a node of a live cluster. It does not follow redirects and does not retry.
 * Invariant: each request has one result. It is `lost` if the connection fails, and may have been executed.
 */

import { Pool, type Dispatcher } from 'undici'
import type { SendResult } from '@fourtwelve/runtime-contract'
import {
  inconsistentValues,
  isJsonObject,
  type JsonValue,
  type NodeId,
  type RequestBody,
  type VaultReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { escapePath } from './server/go-url.ts'
import { API_PREFIX } from './server/request-target.ts'
import { CLIENT_ADDRESS_HEADER, parseDebugHeaders, REDIRECT_HEADER } from './wire/debug-headers.ts'

export interface Transport {
  /** Calls `onResult` once, never synchronously. */
  send(node: NodeId, request: VaultRequest, onResult: (result: SendResult) => void): void
  /** Closes all connections. Pending requests are lost. */
  close(): Promise<void>
}

export interface TransportOptions {
  /** The CA certificate of the nodes, in PEM. */
  readonly ca?: string
  /** The maximum number of connections to one node. The default is `CONNECTIONS_MAX`. */
  readonly connectionsMax?: number
}

/** The default limit of connections to one node. Further requests wait for a free connection. */
const CONNECTIONS_MAX = 256
/** The client waits longer than a node's own timeout, `max_request_duration`, which is 90 s by default. */
const RESPONSE_TIMEOUT_MS = 120_000

/**
 * Creates the client. `addressOf` returns a node's URL, such as `http://127.0.0.1:8200`. If it returns null, the
 * request is reported as lost.
 */
export function createTransport(addressOf: (node: NodeId) => string | null, options: TransportOptions = {}): Transport {
  const pools = new Map<string, Pool>()
  const poolOf = (address: string): Pool => {
    const existing = pools.get(address)
    if (existing !== undefined) return existing
    const pool = new Pool(address, {
      connections: options.connectionsMax ?? CONNECTIONS_MAX,
      headersTimeout: RESPONSE_TIMEOUT_MS,
      bodyTimeout: RESPONSE_TIMEOUT_MS,
      ...(options.ca === undefined ? {} : { connect: { ca: options.ca } }),
    })
    pools.set(address, pool)
    return pool
  }
  return {
    send(node, request, onResult) {
      const address = addressOf(node)
      if (address === null) return queueMicrotask(() => onResult({ kind: 'lost', reason: `${node} has no address` }))
      sendHttp(poolOf(address), node, request).then(onResult, (error: Error) =>
        onResult({ kind: 'lost', reason: error.message }),
      )
    },
    async close() {
      await Promise.all([...pools.values()].map((pool) => pool.destroy()))
      pools.clear()
    },
  }
}

async function sendHttp(pool: Pool, node: NodeId, request: VaultRequest): Promise<SendResult> {
  const { statusCode, headers, body } = await pool.request({
    // undici accepts the method LIST, although its type does not include it.
    method: request.method as Dispatcher.HttpMethod,
    path: targetOf(request),
    headers: headersOf(request),
    body: bodyText(request.body),
  })
  const header = (name: string): string | undefined => {
    const value = headers[name]
    return typeof value === 'object' ? value[0] : value
  }
  const redirectTo = header(REDIRECT_HEADER.toLowerCase())
  const retryAfter = header('retry-after')
  const reply = {
    status: statusCode,
    index: header('x-vault-index') ?? null,
    ...bodyOf(await body.text(), header('content-type') ?? ''),
    ...(retryAfter === undefined ? {} : { headers: { 'Retry-After': retryAfter } }),
    ...(redirectTo === undefined ? {} : { redirectTo: redirectTo as NodeId }),
  }
  return { kind: 'reply', value: { reply, served: parseDebugHeaders(node, header) } }
}

function targetOf({ path, headerNamespace, query }: VaultRequest): string {
  const pairs = Object.entries(query).flatMap(([name, given]) =>
    (typeof given === 'string' ? [given] : given).map(
      (value) => `${encodeURIComponent(name)}=${encodeURIComponent(value)}`,
    ),
  )
  return `${API_PREFIX}${escapePath(path.slice(headerNamespace.length))}${pairs.length === 0 ? '' : `?${pairs.join('&')}`}`
}

/** Returns the request's headers as alternating names and values, because `X-Vault-Index` may be repeated. */
function headersOf(request: VaultRequest): string[] {
  const headers = ['X-Vault-Request', 'true', ...request.index.flatMap((value) => ['X-Vault-Index', value])]
  headers.push(CLIENT_ADDRESS_HEADER, request.remoteAddress)
  if (request.headerNamespace !== '') headers.push('X-Vault-Namespace', request.headerNamespace)
  if (request.token !== null) headers.push('X-Vault-Token', request.token)
  for (const value of inconsistentValues(request)) headers.push('X-Vault-Inconsistent', value)
  if (request.forward !== '') headers.push('X-Vault-Forward', request.forward)
  if (request.noForwarding) headers.push('X-Vault-No-Request-Forwarding', 'true')
  if (request.wrapTtl !== '') headers.push('X-Vault-Wrap-TTL', request.wrapTtl)
  if (request.method === 'PATCH') headers.push('Content-Type', 'application/merge-patch+json')
  return headers
}

function bodyText(body: RequestBody): string | null {
  switch (body.kind) {
    case 'none':
      return null
    case 'json':
      return JSON.stringify(body.value)
    case 'bad':
      return '{'
    case 'snapshot':
      throw new Error('only a server has a snapshot as a body: send JSON')
  }
}

/** Throws for a body with the content type of JSON that is not a JSON object. */
function bodyOf(text: string, type: string): Pick<VaultReply, 'body' | 'text'> {
  if (text === '') return { body: null }
  if (!type.startsWith('application/json')) return { body: null, text: { type, body: text } }
  const value = JSON.parse(text) as JsonValue
  if (!isJsonObject(value)) throw new Error(`the response is not a JSON object: ${text.slice(0, 100)}`)
  return { body: value }
}
