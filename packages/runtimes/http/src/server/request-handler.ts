/**
 * Handles one request: checks it in Vault's order (Vault 1.14.8, http/handler.go), passes it to the node, and sends
 * the response. What Vault rejects before it routes is rejected here. The node decides everything else.
 */

import type { SendResult } from '@fourtwelve/runtime-contract'
import {
  dialectOf,
  inconsistentFields,
  NO_BODY,
  SNAPSHOT_TYPE,
  type Dialect,
  type Method,
  type RequestBody,
  type VaultReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import {
  emptyResponse,
  errorResponse,
  jsonResponse,
  redirectToActive,
  redirectToClean,
  textResponse,
  type HttpResponse,
} from './http-response.ts'
import type { HttpServerOptions } from './http-server.ts'
import { readBody, readJson } from './request-body.ts'
import { HANDLED_FIRST, mediaType, pathInNamespace, readVaultHeaders, type VaultHeaders } from './request-headers.ts'
import { API_PREFIX, locationOf, readTarget, type Target } from './request-target.ts'
import { packSnapshot, readSnapshot, SNAPSHOT_PATHS } from './snapshot-archive.ts'
import { REDIRECT_HEADER, debugHeaders } from '../wire/debug-headers.ts'
import type { VaultServerOptions } from './options.ts'
import { readInlineAuth } from './inline-auth-headers.ts'
import { isWebSocketRequest, toWebSocketUrl, WebSocketSubscriber } from './web-socket.ts'

type BodyKind = 'none' | 'json' | 'any'

/** The methods that Vault accepts, and how it reads the body of each. */
const METHODS: ReadonlyMap<string, { readonly method: Method; readonly body: BodyKind }> = new Map([
  ['GET', { method: 'GET', body: 'none' }],
  ['LIST', { method: 'LIST', body: 'none' }],
  ['HEAD', { method: 'HEAD', body: 'none' }],
  ['OPTIONS', { method: 'OPTIONS', body: 'none' }],
  ['DELETE', { method: 'DELETE', body: 'none' }],
  ['POST', { method: 'POST', body: 'any' }],
  ['PUT', { method: 'PUT', body: 'any' }],
  ['PATCH', { method: 'PATCH', body: 'json' }],
])

const MERGE_PATCH = 'application/merge-patch+json'
const TIMED_OUT = errorResponse(500, '1 error occurred:\n\t* context deadline exceeded\n\n')

export function createRequestHandler(options: VaultServerOptions): HttpServerOptions['handle'] {
  const { nodeHeaders = [] } = options
  return (request, send, remoteAddress, remotePort) => {
    const headers = readVaultHeaders(request.headers, options.dialect)
    const respond = (response: HttpResponse, node: string = options.node): void =>
      send(withNamespace(headers, withNodeName(nodeHeaders, node, response)))

    const known = METHODS.get(request.method)
    if (known === undefined) return respond(errorResponse(405))
    const target = readTarget(request.target)
    if (target.kind !== 'vault') return respond(rejectTarget(target, known.method === 'GET', dialectOf(options)))
    if (known.method === 'PATCH' && !HANDLED_FIRST.has(target.path)) {
      const rejection = rejectPatchType(headers.contentType)
      if (rejection !== null) return respond(rejection)
    }
    const path = pathInNamespace(headers.namespace, target.path)
    // Ignore the body of a snapshot request in a namespace. Namespaces have no snapshots, and the body may be too large
    // to parse as JSON.
    const kind = path !== target.path && SNAPSHOT_PATHS.has(target.path) ? 'none' : known.body
    const body = readBodyFor(kind, path, request.body, headers.contentType)
    if (body === 'bad-form') return respond(errorResponse(400, 'error parsing form data'))
    if (!GO_BOOL.test(headers.policyOverride) && !HANDLED_FIRST.has(target.path))
      return respond(rejectPolicyOverride(headers.policyOverride))

    const { token, index, inconsistent, forward, noForwarding, wrapTtl } = headers
    const isWebSocket = options.carriesWebSockets === true && isWebSocketRequest(request)
    const subscriber = isWebSocket ? new WebSocketSubscriber(request) : undefined
    const inlineAuth = options.dialect === 'openbao' ? readInlineAuth(request.headers, headers) : null
    const vaultRequest: VaultRequest = {
      method: known.method,
      path,
      headerNamespace: path.slice(0, path.length - target.path.length),
      query: target.query,
      token,
      index,
      inconsistent: inconsistent[0] ?? '',
      forward,
      noForwarding,
      remoteAddress: addressOf(remoteAddress, headers, options),
      remotePort,
      userAgent: headers.userAgent,
      wrapTtl,
      body,
      ...(inconsistent.length === 0 || options.dialect !== 'openbao' ? null : inconsistentFields(inconsistent)),
      ...(headers.wrapFormat === 'jwt' ? { wrapsAsJwt: true } : {}),
      ...(headers.acceptsPrometheus ? { acceptsPrometheus: true } : null),
      ...(inlineAuth === null ? null : { inlineAuth }),
      ...(isWebSocket ? { isWebSocket } : null),
    }
    const onResult = (result: SendResult): void => {
      const isAccepted = result.kind === 'reply' && result.value.reply.status === 101
      if (!isAccepted) subscriber?.open(null)
      if (result.kind === 'lost') return send(null)
      const { reply, served } = result.value
      const debug = options.hasDebugHeaders ? debugHeaders(served) : []
      if (isAccepted && subscriber !== undefined)
        return respond({ status: 101, headers: debug, body: null, takeOver: subscriber.open.bind(subscriber) })
      const location = (address: string): string =>
        (isWebSocket && target.path.startsWith(SUBSCRIBE_PREFIX) ? toWebSocketUrl(address) : address) +
        locationOf(`${API_PREFIX}${target.path}`, target.rawQuery)
      const response = toHttp(reply, debug, location, options)
      if (reply.text?.type !== SNAPSHOT_TYPE) return respond(response, served.servedBy)
      packSnapshot(reply.text.body).then(
        (archive) => respond({ ...response, body: archive }, served.servedBy),
        (error: unknown) => respond(errorResponse(500, `the snapshot cannot be packed: ${String(error)}`)),
      )
    }
    options.serve(vaultRequest, onResult, subscriber)
  }
}

/** Returns the response to a request that takes longer than `max_request_duration`. */
export const timedOut: HttpServerOptions['timedOut'] = ({ headers }) =>
  withNamespace(readVaultHeaders(headers), TIMED_OUT)

/** Vault redirects to `ws://` only for this prefix, and so not if the URL begins with a namespace. */
const SUBSCRIBE_PREFIX = 'sys/events/subscribe/'

const withNamespace = ({ namespace }: VaultHeaders, response: HttpResponse): HttpResponse =>
  namespace === null ? response : { ...response, headers: [...response.headers, 'X-Vault-Namespace', namespace] }

/** Adds the headers that name the answering node. For a forwarded request, that is the active node, as in Vault. */
const withNodeName = (names: readonly string[], node: string, response: HttpResponse): HttpResponse =>
  names.length === 0
    ? response
    : { ...response, headers: [...response.headers, ...names.flatMap((name) => [name, node])] }

function readBodyFor(kind: BodyKind, path: string, bytes: Buffer, contentType: string): RequestBody | 'bad-form' {
  if (kind === 'none') return NO_BODY
  if (SNAPSHOT_PATHS.has(path)) return { kind: 'snapshot', unpack: () => readSnapshot(bytes) }
  return kind === 'json' ? readJson(bytes.toString('utf8')) : readBody(bytes, contentType)
}

/** Returns the response of Go's server or Vault's outer layers to a target that does not reach the node. */
function rejectTarget(target: Exclude<Target, { kind: 'vault' }>, isGet: boolean, dialect: Dialect): HttpResponse {
  switch (target.kind) {
    case 'malformed':
      return textResponse(400, '400 Bad Request')
    case 'unprintable':
      return emptyResponse(400)
    case 'elsewhere':
      return errorResponse(404)
    case 'unclean':
      return redirectToClean(dialect.cleanPathStatus, target.location, isGet)
  }
}

/** Matches the values that Go's `strconv.ParseBool` accepts, and the empty string. */
const GO_BOOL = /^(?:[01tTfF]|true|True|TRUE|false|False|FALSE)?$/

/**
 * Returns the error for a malformed `X-Vault-Policy-Override`. The header overrides Sentinel policies, which have no
 * effect here, so only its syntax is checked.
 */
function rejectPolicyOverride(value: string): HttpResponse {
  const cause = `cannot parse '' as bool: strconv.ParseBool: parsing ${JSON.stringify(value)}: invalid syntax`
  return errorResponse(400, `failed to parse X-Vault-Policy-Override header: ${cause}`)
}

/**
 * Refuses a PATCH with the wrong Content-Type. Vault requires no particular type for other methods (Vault 1.14.8,
 * http/logical.go).
 */
function rejectPatchType(contentType: string): HttpResponse | null {
  const type = mediaType(contentType)
  if (type === '') return errorResponse(400, 'mime: no media type')
  return type === MERGE_PATCH
    ? null
    : errorResponse(415, `PATCH requires Content-Type of ${MERGE_PATCH}, provided ${type}`)
}

/** Converts a node's reply to an HTTP response. `location` returns the request's URL at an address, for a redirect. */
function toHttp(
  reply: VaultReply,
  debug: readonly string[],
  location: (address: string) => string,
  { addressOf }: VaultServerOptions,
): HttpResponse {
  if (reply.redirectTo !== undefined) {
    const address = addressOf(reply.redirectTo)
    if (address === null) return errorResponse(503, 'no active Vault instance found')
    return redirectToActive(
      location(address),
      debug.length === 0 ? debug : [...debug, REDIRECT_HEADER, reply.redirectTo],
    )
  }
  const index = reply.index === null ? [] : ['X-Vault-Index', reply.index]
  const headers = index.concat(reply.headers === undefined ? [] : Object.entries(reply.headers).flat(), debug)
  if (reply.text === undefined) return jsonResponse(reply.status, reply.body, headers)
  const { type, body } = reply.text
  return { status: reply.status, headers: ['Content-Type', type, ...headers], body }
}

/**
 * Returns the client's IP address, without the prefix `::ffff:` that an IPv6 socket adds to IPv4 addresses. A debug
 * header can override the address.
 */
const addressOf = (
  remoteAddress: string,
  { clientAddress }: VaultHeaders,
  { hasDebugHeaders }: VaultServerOptions,
): string => (hasDebugHeaders ? clientAddress : null) ?? remoteAddress.replace(/^::ffff:/, '')
