/**
 * Turns a request of a scenario into one that stays in the run's sandbox, or refuses it, and gives the names of the
 * scenario back to the response. The plan and the run use the same function, so each request is checked twice.
 */

import { isJsonObject, type JsonObject, type JsonValue, type VaultRequest } from '@fourtwelve/protocol'
import { valueAt } from '@fourtwelve/scenario'
import type { IssuedKind } from './credentials.ts'
import { isAuthMount } from './layout.ts'
import { moveMountRequest } from './mount-requests.ts'
import { readBody, Refusal, requireKeys, requirePlainPath } from './refusal.ts'
import { limitTtl, ROOT, type ScenarioRequest, type SandboxedRequest, type SandboxState } from './state.ts'
import { moveSystemRequest } from './system-requests.ts'
import { moveTokenRequest } from './token-requests.ts'

const QUERY_KEYS = [
  'version',
  'list',
  'depth',
  'standbyok',
  'perfstandbyok',
  'standbycode',
  'performancestandbycode',
  'haunhealthycode',
]

/** Rewrites a request for the sandbox, or throws Refusal. Returns null for a row of `given` that needs no request. */
export function moveRequest(request: VaultRequest, state: SandboxState, isGiven: boolean): SandboxedRequest | null {
  const moved = movePlainRequest(request, state, isGiven)
  if (moved === null || request.wrapTtl === '') return moved
  // The run must read the responses to the user's token, to learn what it has to remove.
  if (moved.sender === 'user') throw new Refusal('its response may not be wrapped: remove `wrap_ttl`')
  return { ...moved, wrapTtl: limitTtl(request.wrapTtl, state.layout) }
}

function movePlainRequest(request: VaultRequest, state: SandboxState, isGiven: boolean): SandboxedRequest | null {
  const { layout, credentials } = state
  requirePlainPath(request.path)
  requireKeys(request.query, QUERY_KEYS, 'query parameter')
  if (request.headerNamespace !== '') throw new Refusal('it has a header that is not allowed')
  if (request.token !== null && request.token !== ROOT) credentials.find('token', request.token)
  const isWrite = ['POST', 'PUT', 'PATCH'].includes(request.method)
  const asked: ScenarioRequest = { ...layout.split(request.path), request, body: readBody(request), isWrite, isGiven }
  const { namespace, path, body } = asked
  if (isGiven && isWrite && path.startsWith('sys/namespaces/')) {
    layout.addNamespace(namespace, path.slice('sys/namespaces/'.length))
    return null
  }
  const [isOfTokens, isOfCubbyhole] = [path.startsWith('auth/token/'), /^cubbyhole(?:\/|$)/.test(path)]
  if (request.token === null && (isOfTokens || isOfCubbyhole))
    throw new Refusal("it has no token, so a proxy could add its own and reach that token's data: name a token")
  if (isOfTokens) return moveTokenRequest(asked, state)
  if (isOfCubbyhole) return { path, body }
  if (/^(?:sys|identity)(?:\/|$)/.test(path)) return moveSystemRequest(asked, state)
  const moved = layout.move(asked)
  const mount = layout.findMount(moved)
  if (mount === null) throw new Refusal('the scenario has no mount there: enable one in `given`')
  return moveMountRequest(asked, moved, mount, state)
}

/** Maps each field of the response in which the server may issue a value to the kind of that value. */
export function listIssued({ path, mount, wrapTtl, unwraps }: SandboxedRequest): Readonly<Record<string, IssuedKind>> {
  if (wrapTtl !== undefined)
    return { 'wrap_info.token': 'token', 'wrap_info.accessor': 'accessor', 'wrap_info.wrapped_accessor': 'accessor' }
  const created = { 'auth.client_token': 'token', 'auth.accessor': 'accessor', 'auth.entity_id': 'entity' } as const
  if (unwraps !== undefined) return { ...created, 'data.secret_id': 'secret-id', 'data.role_id': 'secret-id' }
  if (path.startsWith('auth/token/'))
    return { ...created, 'data.id': 'token', 'data.accessor': 'accessor', 'data.entity_id': 'entity' }
  if (mount === undefined || !isAuthMount(mount)) return {}
  if (path.startsWith('sys/')) return { 'data.accessor': 'mount-accessor' }
  return { ...created, 'data.secret_id': 'secret-id', 'data.role_id': 'secret-id' }
}

export function restoreBody(moved: SandboxedRequest, body: JsonObject, state: SandboxState): JsonObject {
  const { credentials, layout } = state
  for (const [place, kind] of Object.entries(listIssued(moved))) {
    const real = valueAt(body, place.split('.'))
    if (typeof real !== 'string' || real === '') continue
    const isNewToken = place === 'auth.client_token'
    const alias = credentials.add(kind, real, isNewToken ? moved.alias : undefined)
    const policies = valueAt(body, ['auth', 'token_policies'])
    if (isNewToken && !(Array.isArray(policies) && policies.includes(layout.defaultPolicy)))
      state.withoutDefault.add(alias)
  }
  return restoreNames(moved, body, state, (text) => credentials.hide(text))
}

/** Returns what `restoreBody` returns, but with the credentials that the server has issued. Never print the result. */
export const revealBody = (moved: SandboxedRequest, body: JsonObject, state: SandboxState): JsonObject =>
  restoreNames(moved, body, state, (text) => state.credentials.reveal(text))

function restoreNames(
  moved: SandboxedRequest,
  body: JsonObject,
  { layout, policyTexts }: SandboxState,
  replaceCredentials: (text: string) => string,
): JsonObject {
  // Vault lists the default policy in a token, but not in a role.
  const isRole = moved.path.startsWith(`auth/${layout.prefix}/`) && moved.login === undefined
  const restore = (value: JsonValue): JsonValue => {
    if (typeof value === 'string') return policyTexts.get(value) ?? layout.restore(replaceCredentials(value))
    if (isJsonObject(value)) return restoreObject(value)
    if (!Array.isArray(value)) return value
    return (value as readonly JsonValue[]).filter((item) => !isRole || item !== layout.defaultPolicy).map(restore)
  }
  const restoreObject = (object: JsonObject): JsonObject =>
    Object.fromEntries(Object.entries(object).map(([key, value]) => [key, restore(value)]))
  return restoreObject(body)
}
