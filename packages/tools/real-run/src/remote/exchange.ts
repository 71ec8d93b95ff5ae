/** One request of the scenario on its way to a real node, and its response on the way back. */

import type { SendResult } from '@fourtwelve/runtime-contract'
import {
  digestKey,
  epoch,
  inconsistentValues,
  isReadMethod,
  NO_INDEX,
  walIndex,
  type JsonObject,
  type ServeInfo,
  type VaultReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { encodePath, type Request } from '@fourtwelve/real-cluster'
import { moveRequest, restoreBody, revealBody } from '../sandbox/sandbox.ts'
import { ROOT, type SandboxedRequest } from '../sandbox/state.ts'
import { STATUS_PATH } from '../sandbox/system-requests.ts'
import type { RemoteNode } from './connect.ts'
import { bodyOf, isSuccess } from './operator.ts'
import type { Senders, RunContext } from './set-up.ts'
import type { WriteOrder } from './write-order.ts'

/** This timeout exceeds the longest wait on a standby that `compare` recommends. */
const SCENARIO_RESPONSE_MS_MAX = 15_000

export interface ExchangeContext extends RunContext {
  readonly senders: Senders
  readonly order: WriteOrder
  /** `revealers` maps the body of each response to a function that returns it with its real credentials. */
  readonly revealers: WeakMap<JsonObject, () => JsonObject>
  readonly now: () => number
  readonly isOver: () => boolean
  readonly onForeignRedirect: () => void
  readonly onDelay: () => void
}

/** Sends a request of the scenario to a real node. If the sandbox forbids it, throws Refusal and sends nothing. */
export function exchange(
  exchangeContext: ExchangeContext,
  target: RemoteNode,
  request: VaultRequest,
): Promise<SendResult> {
  const moved = moveRequest(request, exchangeContext.state, false)
  if (moved === null) throw new Error('only a row of `given` needs no request')
  return send(exchangeContext, target, request, moved)
}

async function send(
  exchangeContext: ExchangeContext,
  target: RemoteNode,
  request: VaultRequest,
  moved: SandboxedRequest,
): Promise<SendResult> {
  const { state, inventory, operator, order, now } = exchangeContext
  const sentAt = now()
  const [settle, findShown] = [inventory.note(moved), order.begin(request.method, moved)]
  const answer = await target.endpoint.send({
    ...writeRequest(exchangeContext, request, moved),
    isNewConnection: target.isShared,
    onDelay: exchangeContext.onDelay,
  })
  settle(answer)
  if (moved.unwraps !== undefined && isSuccess(answer) && moved.unwraps !== ROOT)
    inventory.forgetWrappingToken(state.credentials.find('token', moved.unwraps))
  const shown = findShown(answer, now())
  if ('error' in answer) return { kind: 'lost', reason: answer.error }
  const hasWritten = isSuccess(answer) && !isReadMethod(request.method)
  if (hasWritten) operator.lastIndex = answer.index ?? operator.lastIndex
  const { status, index, retryAfter, location } = answer
  const next = exchangeContext.connection.nodes.find(({ endpoint }) => location?.startsWith(`${endpoint.address}/`))
  if (location !== null && next === undefined) exchangeContext.onForeignRedirect()
  const reply: VaultReply = {
    status,
    index,
    body: Object.keys(answer.body).length === 0 ? null : restoreBody(moved, bodyOf(answer), state),
    ...(retryAfter === null ? {} : { headers: { 'Retry-After': retryAfter } }),
    ...(next === undefined || status !== 307 ? {} : { redirectTo: next.node }),
  }
  if (reply.body !== null) exchangeContext.revealers.set(reply.body, () => revealBody(moved, bodyOf(answer), state))
  // The runner requires these fields, and a server sends none of them. Only `applied`, `lastWritten` and `keys` count
  // for a result: they are the times of WriteOrder, and the path. `keepObservable` drops every check of the others.
  const served: ServeInfo = {
    node: target.node,
    servedBy: exchangeContext.connection.nodes[0]?.node ?? target.node,
    applied: walIndex(shown),
    nodeApplied: NO_INDEX,
    required: NO_INDEX,
    epoch: epoch(0),
    forwarded: null,
    lastWritten: walIndex(hasWritten ? Math.max(1, sentAt) : 0),
    keys: [digestKey(request.path)],
    waitTimedOut: false,
  }
  return { kind: 'reply', value: { reply, served } }
}

function writeRequest(
  { state, senders, operator, isOver }: ExchangeContext,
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
    timeoutMs: SCENARIO_RESPONSE_MS_MAX,
    isObsolete: isOver,
  }
}
