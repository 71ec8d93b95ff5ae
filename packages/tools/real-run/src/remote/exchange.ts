/** One request of the scenario on its way to a real node, and its response on the way back. */

import type { SendResult } from '@fourtwelve/runtime-contract'
import {
  digestKey,
  epoch,
  isReadMethod,
  NO_INDEX,
  walIndex,
  type JsonObject,
  type ServeInfo,
  type VaultReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { moveRequest, restoreBody, revealBody } from '../sandbox/sandbox.ts'
import { ROOT, type SandboxedRequest } from '../sandbox/state.ts'
import type { RemoteNode } from './connect.ts'
import { bodyOf, isSuccess } from './operator.ts'
import type { RunContext } from './set-up.ts'
import type { WriteOrder } from './write-order.ts'
import { writeRequest, type Senders } from './write-request.ts'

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
    timeoutMs: SCENARIO_RESPONSE_MS_MAX,
    isObsolete: exchangeContext.isOver,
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
