/** Turns a request that the sandbox has allowed into HTTP, with the real token in place of its alias. */

import { inconsistentValues, type VaultRequest } from '@fourtwelve/protocol'
import { encodePath, type Request } from '@fourtwelve/real-cluster'
import { ROOT, type SandboxedRequest, type SandboxState } from '../sandbox/state.ts'
import { STATUS_PATH } from '../sandbox/system-requests.ts'
import type { Operator } from './operator.ts'

/** The real tokens that stand for the scenario's root token. */
export type Senders = Readonly<Record<'root' | NonNullable<SandboxedRequest['sender']>, string>>

export function writeRequest(
  {
    state,
    senders,
    operator,
  }: { readonly state: SandboxState; readonly senders: Senders; readonly operator: Operator },
  request: VaultRequest,
  moved: SandboxedRequest,
): Request {
  const { method, token, index, forward } = request
  const namespace = STATUS_PATH.test(moved.path) ? null : operator.user.namespace
  const query = new URLSearchParams(
    Object.entries(request.query).flatMap(([key, values]) =>
      [values].flat().map((value): [string, string] => [key, value]),
    ),
  )
  // Like Vault's own client, this sends a GET with `list=true`, because some proxies do not know the method LIST.
  if (method === 'LIST') query.set('list', 'true')
  const real =
    token === null ? null : token === ROOT ? senders[moved.sender ?? 'root'] : state.credentials.find('token', token)
  const inconsistent = inconsistentValues(request)
  return {
    method: method === 'LIST' ? 'GET' : method,
    path: encodePath(moved.path) + (query.size === 0 ? '' : `?${query.toString()}`),
    headers: {
      ...(index.length === 0 ? {} : { 'X-Vault-Index': [...index] }),
      ...(inconsistent.length === 0 ? {} : { 'X-Vault-Inconsistent': [...inconsistent] }),
      ...(forward === '' ? {} : { 'X-Vault-Forward': forward }),
      ...(moved.wrapTtl === undefined ? {} : { 'X-Vault-Wrap-TTL': moved.wrapTtl }),
      ...(namespace === null ? {} : { 'X-Vault-Namespace': namespace }),
    },
    ...(['POST', 'PUT', 'PATCH'].includes(method) ? { body: moved.body } : {}),
    ...(real === null ? {} : { credentials: { token: real, namespace } }),
  }
}
