/**
 * Finds the route, the operation, the parameters and the required index of a request when it arrives at a node.
 * Invariant: nothing is decided here. The active node resolves a forwarded request again, with its own mounts and
 * index.
 */

import { walIndex, type JsonObject, type Method, type VaultRequest } from '@fourtwelve/protocol'
import { weakBool } from '@fourtwelve/vault-sdk/formats'
import { isStateMissing, readIndexHeaders, requiredByToken } from '../auth/index-checks.ts'
import type {
  PathTraits,
  RequestedOperation,
  RequestId,
  RequestOrigin,
  ResolvedRequest,
  Unsupported,
} from '../messages/resolved-request.ts'
import { explainUnsupported, unsupportedPath, unsupportedPlugin } from '../mounts/unsupported.ts'
import { route, type Route } from '../router/router.ts'
import type { NodeState } from '../state/node-state.ts'
import type { Turn } from '../state/turn.ts'

/** A resolved request whose route includes the handlers of its path. */
export interface RoutedRequest extends ResolvedRequest {
  readonly route: Route | null
  /** Whether this node is a standby on Consul storage that could not confirm that it has every acknowledged write. */
  readonly mayLackWrites?: boolean
}

export const FROM_CLIENT: RequestOrigin = { kind: 'client' }

export function resolveRequest(
  { node, crypto }: Turn,
  id: RequestId,
  http: VaultRequest,
  origin: RequestOrigin,
): RoutedRequest {
  // OpenBao's recursive listing would otherwise succeed as a read, without any keys.
  const isScan = node.config.dialect === 'openbao' && http.method === 'GET' && http.query['scan'] === 'true'
  const asked = isScan ? 'unsupported' : operationOf(http)
  const found = route(node, http.path, asked === 'list')
  const states = readIndexHeaders(node, crypto, http.index)
  const given = givenIn(http)
  let required = requiredByToken(node, crypto, http.token)
  for (const state of states) required = Math.max(required, Number(state?.localIndex ?? 0))
  return {
    id,
    origin,
    http,
    route: found,
    operation: found?.spec?.nodeLocal === true ? plainOperationOf(http.method, found.spec) : asked,
    given,
    // Most paths capture nothing, and a copy would cost more than the rest of the routing.
    data: found === null || Object.keys(found.params).length === 0 ? given : { ...given, ...found.params },
    applied: node.localIndex,
    required: walIndex(required),
    isStateMissing: isStateMissing(node, states),
    unsupported: isScan
      ? { name: 'SCAN', error: explainUnsupported(node.catalog, 'SCAN') }
      : unsupportedIn(node, http, found, given),
    // `noteTokenCheck` sets this field in a copy of the request. V8 copies faster if the field already exists.
    tokenKeys: undefined,
  }
}

function unsupportedIn(node: NodeState, http: VaultRequest, to: Route | null, given: JsonObject): Unsupported | null {
  const name = nameUnsupported(node, http, to, given)
  return name === null ? null : { name, error: explainUnsupported(node.catalog, name) }
}

function nameUnsupported(node: NodeState, http: VaultRequest, to: Route | null, given: JsonObject): string | null {
  if (to?.isAbsent === true) return null
  if (to?.spec == null) return unsupportedPath(node.catalog, node, http.path, to?.mount ?? null)
  const { enables, findUnsupported } = to.spec
  if (enables !== undefined) return unsupportedPlugin(node.catalog, enables, given['type'])
  return findUnsupported?.(node, http, to.params) ?? null
}

/** Returns the parameters of a request: the body for POST, PUT and PATCH, and the query for other methods. */
function givenIn({ method, body, query }: VaultRequest): JsonObject {
  if (method === 'POST' || method === 'PUT' || method === 'PATCH') return body.kind === 'json' ? body.value : NO_DATA
  if (method !== 'GET' || readOrList(query['list']) !== 'list') return query
  const { list: _, ...parameters } = query
  return parameters
}

const NO_DATA: JsonObject = {}

/** Maps the HTTP method and the query to Vault's operation (Vault 1.14.8, http/logical.go). */
function operationOf({ method, query }: VaultRequest): RequestedOperation {
  switch (method) {
    case 'GET':
      return (query['help'] ?? '') === '' ? readOrList(query['list']) : 'help'
    case 'LIST':
      return 'list'
    case 'POST':
    case 'PUT':
      return 'write'
    case 'PATCH':
      return 'patch'
    case 'DELETE':
      return 'delete'
    case 'HEAD':
    case 'OPTIONS':
      return 'unsupported'
  }
}

/** `sys/health` and similar are plain HTTP handlers, which ignore `?list=`. */
function plainOperationOf(method: Method, { allowsHead }: PathTraits): RequestedOperation {
  if (method === 'DELETE') return 'delete'
  const isRead = method === 'GET' || (method === 'HEAD' && allowsHead === true)
  return isRead ? 'read' : method === 'POST' || method === 'PUT' ? 'write' : 'unsupported'
}

function readOrList(list: string | readonly string[] | undefined): RequestedOperation {
  const value = typeof list === 'object' ? list[0] : list
  if (value === undefined) return 'read'
  const isList = weakBool('', value)
  return 'error' in isList ? 'bad-list-parameter' : isList.value ? 'list' : 'read'
}

const CHANGES: ReadonlySet<RequestedOperation> = new Set(['write', 'delete', 'patch'])

/**
 * Classifies a request, so that the simulation can choose its service time. A write that needs no token counts as a
 * login, which is a kind of its own because it checks credentials.
 */
export function workKind(node: NodeState, http: VaultRequest): 'read' | 'write' | 'login' {
  if (!CHANGES.has(operationOf(http))) return 'read'
  const spec = route(node, http.path)?.spec
  // An operation with `writesIf`, such as encrypting, rarely writes.
  if (spec?.operations.write?.writesIf !== undefined) return 'read'
  return spec?.unauthenticated === true ? 'login' : 'write'
}
