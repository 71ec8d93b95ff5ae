/**
 * Performs the requests and faults of a plan on a cluster. Requests depend only on the plan and the replies so far. A
 * second reply to a request throws.
 */

import type { SendResult, Cluster, Fault } from '@fourtwelve/runtime-contract'
import {
  callRecord,
  replyRecord,
  decodeIndexState,
  isIndexStateError,
  isJsonObject,
  linkId,
  micros,
  milliseconds,
  nodeId,
  vaultRequest,
  type JsonObject,
  type Micros,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { lagOf, type LinkFault, type NodeFault, type Plan, type RequestAction } from './plan.ts'
import { REQUESTS, type RequestKind } from './request-kinds.ts'

export interface ActionResults {
  /** By request. */
  readonly results: ReadonlyMap<number, SendResult>
  /** The number of requests so far. */
  sent(): number
  /** The time of the last action. Then all faults end. */
  readonly last: Micros
}

export function runActions(plan: Plan, cluster: Cluster): ActionResults {
  const results = new Map<number, SendResult>()
  const tokens: string[] = [cluster.rootToken]
  const indexes: string[] = []
  /** The highest X-Vault-Index of each session. */
  const memories = new Map<number, string>()
  let sent = 0

  const send = (action: RequestAction): void => {
    const id = ++sent
    const node = nodeId(action.node % cluster.nodes.length)
    const session = action.session ?? 0
    const remembers = session > 1
    const memory = memories.get(session)
    const tampered = action.request === 'tamper'
    const request = requestOf(action, id, tokens, remembers ? [] : indexes, remembers ? memory : undefined)
    const facts = { id, operation: id, attempt: 1, session: `s${session}`, node, request, remembers, tampered }
    cluster.record(callRecord(cluster.now(), facts))
    cluster.send(node, id, request, (result) => {
      if (results.has(id)) throw new Error(`request ${id} has two replies`)
      results.set(id, result)
      cluster.record(replyRecord(cluster.now(), { id, request }, result))
      if (result.kind === 'lost') return
      const token = tokenOf(result.value.reply.body)
      if (token !== null && !tokens.includes(token)) tokens.push(token)
      const { index } = result.value.reply
      if (index === null) return
      indexes.push(index)
      const known = memories.get(session)
      if (known === undefined || localOf(index) > localOf(known)) memories.set(session, index)
    })
  }

  const last = milliseconds(Math.max(0, ...plan.actions.map(({ at }) => at)))
  for (const action of plan.actions) {
    cluster.after(milliseconds(action.at), () => {
      if ('request' in action) send(action)
      else if ('nodeFault' in action) cluster.inject(nodeFaultOf(action, cluster.nodes.length))
      else if (plan.standbys > 0) cluster.inject(linkFaultOf(action, plan.standbys))
    })
  }
  cluster.after(last, () => endFaults(plan, cluster))
  return { results, sent: () => sent, last: micros(last) }
}

function endFaults({ actions, standbys }: Plan, cluster: Cluster): void {
  if (actions.some((action) => 'nodeFault' in action)) {
    for (const { node, running } of cluster.state()) {
      cluster.inject(running ? { kind: 'resume', node } : { kind: 'restart', node })
    }
  }
  for (let standby = 1; standby <= standbys; standby++) {
    for (const kind of ['heal', 'release'] as const) cluster.inject({ kind, link: linkId(nodeId(0), nodeId(standby)) })
  }
}

function nodeFaultOf({ target, nodeFault }: NodeFault, nodes: number): Fault {
  const node = nodeId(target % nodes)
  switch (nodeFault) {
    case 'promote':
    case 'backup':
    case 'restore':
      return { kind: nodeFault }
    case 'kill':
      return { kind: 'kill', node, loses: 'nothing' }
    case 'kill-unflushed':
      return { kind: 'kill', node, loses: 'unflushed' }
    case 'restart':
    case 'pause':
    case 'resume':
    case 'step-down':
      return { kind: nodeFault, node }
  }
}

function linkFaultOf({ link: ordinal, fault }: LinkFault, standbys: number): Fault {
  const link = linkId(nodeId(0), nodeId(1 + (ordinal % standbys)))
  if (typeof fault === 'string') return fault === 'cut' ? { kind: fault, link, one_way: false } : { kind: fault, link }
  return 'lag' in fault
    ? { kind: 'lag', link, lag: lagOf(fault.lag) }
    : { kind: 'hold', link, after: fault.holdAfter, rejections: null }
}

function localOf(index: string): number {
  const state = decodeIndexState(index)
  return isIndexStateError(state) ? 0 : Number(state.localIndex)
}

/** Changes one character in the middle: of the index, the id or the MAC. */
const tamper = (token: string, n: number): string => {
  const at = 8 + (n % Math.max(1, token.length - 16))
  return `${token.slice(0, at)}${token[at] === 'x' ? 'y' : 'x'}${token.slice(at + 1)}`
}

function requestOf(
  action: RequestAction,
  id: number,
  tokens: readonly string[],
  indexes: readonly string[],
  remembered: string | undefined,
): VaultRequest {
  const chosen = action.token ?? 0
  const token = (chosen === 0 ? tokens[0] : tokens.at(-chosen)) ?? tokens[0] ?? ''
  const other = tokens.at(-1 - chosen) ?? tokens[0] ?? ''
  const create = REQUESTS[action.request] as (other: string, n: number) => RequestKind
  // Without the root token, no later request would succeed.
  const wouldRevokeRoot =
    action.request.startsWith('revoke') && (action.request === 'revoke self' ? token : other) === tokens[0]
  const [method, path, body, version] = wouldRevokeRoot
    ? (REQUESTS['look up self']() as RequestKind)
    : create(other, id)
  const index =
    remembered !== undefined
      ? [remembered]
      : action.index === undefined
        ? []
        : action.index === 'bad'
          ? ['bad']
          : indexes.slice(-1 - action.index).slice(0, 2)
  return vaultRequest(method, path, {
    token: path.includes('/login/') ? null : action.request === 'tamper' ? tamper(token, id) : token,
    index,
    query: version === undefined ? {} : { version: String(version) },
    body: body === undefined ? { kind: 'none' } : { kind: 'json', value: body },
    forward: action.header === 'forward' ? 'active-node' : '',
    inconsistent: action.header === 'inconsistent' ? 'forward-active-node' : '',
  })
}

function tokenOf(body: JsonObject | null): string | null {
  const auth = body?.['auth']
  const token = isJsonObject(auth) ? auth['client_token'] : undefined
  return typeof token === 'string' && token !== '' ? token : null
}
