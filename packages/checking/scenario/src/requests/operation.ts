/**
 * Runs one operation of a client: a request with the retries and redirects that @fourtwelve/client decides on.
 *
 * Unless `cluster.isLean` is set, every attempt adds a `call` and a `reply` to the history. An operation ends at the
 * client's timeout at the latest.
 */

import {
  decide,
  EMPTY_MEMORY,
  keepsOnlyLast,
  policyFor,
  prepare,
  remember,
  type ClientPolicy,
  type IndexMemory,
} from '@fourtwelve/client'
import type { SendResult, Random, Cluster } from '@fourtwelve/runtime-contract'
import {
  callRecord,
  clusterOf,
  getOrCreate,
  isBehind,
  micros,
  replyRecord,
  type ClusterName,
  type Micros,
  type NodeId,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { createDeadlines, type Deadlines } from './deadlines.ts'

/** The index values that a client remembers. Sessions can share one. */
export interface SessionMemory {
  states: IndexMemory
  /**
   * A separate memory for each cluster, created on first use if the client's policy has
   * `sharedBy: 'session-in-cluster'`.
   */
  byCluster: Map<ClusterName, SessionMemory> | null
}

export const createMemory = (): SessionMemory => ({ states: EMPTY_MEMORY, byCluster: null })

export interface Session {
  readonly name: string
  readonly policy: ClientPolicy
  readonly random: Random
  /**
   * Chooses the wait after an attempt, from 0 for the shortest to 1 for the longest. Without this function, `random`
   * chooses. `tries` counts the attempts since the last redirect.
   */
  readonly chooseJitter?: (tries: number) => number
  readonly deadlines: Deadlines
  readonly memory: SessionMemory
}

export const createSession = (
  cluster: Cluster,
  name: string,
  policy: ClientPolicy,
  {
    memory = createMemory(),
    random = cluster.random(`client ${name}`),
  }: Partial<Pick<Session, 'memory' | 'random'>> = {},
): Session => ({ name, policy, random, deadlines: createDeadlines(cluster, policy), memory })

function findMemory({ policy: { index }, memory }: Session, node: NodeId): SessionMemory {
  if (index.kind === 'forget' || index.sharedBy !== 'session-in-cluster') return memory
  memory.byCluster ??= new Map()
  return getOrCreate(memory.byCluster, clusterOf(node), () => createMemory())
}

/** The last ids of attempts and operations in a run. */
export interface RunCounters {
  attempts: number
  operations: number
}

export interface OperationEnd {
  /** The operation's id, which is `op` in the history. */
  readonly operation: number
  readonly began: Micros
  readonly ended: Micros
  readonly attempts: number
  readonly met412: boolean
  /** The target of the last redirect that the client has followed. */
  readonly redirectedTo: NodeId | null
  /** The result of the last attempt, or null if the client timed out. */
  readonly last: SendResult | null
}

type AttemptCause = 'first' | 'retry' | 'redirect'

export interface Attempt {
  readonly request: VaultRequest
  readonly result: SendResult
  readonly cause: AttemptCause
  readonly began: Micros
  readonly ended: Micros
}

/** The result of an attempt that is in flight at the client's timeout. */
const GIVEN_UP: SendResult = { kind: 'lost', reason: 'the client gave up at its own deadline' }

/** A load balancer without a healthy node closes the connection `after` a delay. The history names `node` for that. */
export interface Refusal {
  readonly node: NodeId
  readonly after: Micros
}

export type Route = NodeId | Refusal

export const nodeOfRoute = (route: Route): NodeId => (typeof route === 'string' ? route : route.node)

const REFUSED: SendResult = { kind: 'lost', reason: 'the load balancer has no healthy node' }

/** `route` returns the node for an attempt. */
export function runOperation(
  cluster: Cluster,
  counters: RunCounters,
  session: Session,
  route: () => Route,
  template: VaultRequest,
  onAttempt: (attempt: Attempt) => void,
  done: (end: OperationEnd) => void,
): void {
  const began = cluster.now()
  const operation = ++counters.operations
  const firstRoute = route()
  const memory = findMemory(session, nodeOfRoute(firstRoute))
  const request = prepare(session.policy, memory.states, template)
  const policy = policyFor(session.policy, request)
  const isRecorded = cluster.isLean !== true
  const remembers = isRecorded && sendsAllReceived(policy, memory.states, template)
  let redirectedTo: NodeId | null = null
  let redirects = 0
  let attempts = 0
  /** Attempts since the last redirect. */
  let tries = 0
  let met412 = false
  /** Ends the attempt that is in flight. */
  let finish: ((result: SendResult) => void) | null = null
  let isOver = false

  const end = (last: SendResult | null): void => {
    isOver = true
    endDeadline()
    done({ operation, began, ended: cluster.now(), attempts, met412, redirectedTo, last })
  }
  const endDeadline = session.deadlines.begin(() => {
    finish?.(GIVEN_UP)
    end(null)
  })

  const attempt = (cause: AttemptCause): void => {
    if (isOver) return
    const id = ++counters.attempts
    attempts += 1
    tries = cause === 'retry' ? tries + 1 : 1
    const routed = cause === 'first' ? firstRoute : (redirectedTo ?? route())
    const node = nodeOfRoute(routed)
    const call = { id, operation, attempt: attempts, session: session.name, node, request, remembers }
    const sent = cluster.now()
    if (isRecorded) cluster.record(callRecord(sent, call))
    const finishThis = (result: SendResult): void => {
      finish = null
      if (isRecorded) cluster.record(replyRecord(cluster.now(), { id, request }, result))
      onAttempt({ request, result, cause, began: sent, ended: cluster.now() })
    }
    finish = finishThis
    const receive = (result: SendResult): void => {
      if (finish !== finishThis) return
      finishThis(result)
      next(result)
    }
    if (typeof routed === 'string') cluster.send(node, id, request, receive)
    else cluster.after(routed.after, () => receive(REFUSED))
  }

  const next = (result: SendResult): void => {
    const reply = result.kind === 'reply' ? result.value.reply : null
    const status = reply === null ? 'lost' : reply.status
    if (reply !== null && isBehind(reply)) met412 = true
    if (reply !== null) memory.states = remember(policy.index, memory.states, reply.index)
    const elapsed = micros(cluster.now() - began)
    const to = reply?.redirectTo
    const redirect = to === undefined ? {} : { redirect: { to, followed: redirects } }
    const retryAfter = reply?.headers?.['Retry-After']
    const unit = Math.min(session.chooseJitter?.(tries) ?? session.random.unit(), 1 - Number.EPSILON)
    const decision = decide(policy, { number: tries, elapsed, status, retryAfter, ...redirect }, unit)
    switch (decision.kind) {
      case 'done':
        return end(result)
      case 'redirect':
        redirects += 1
        redirectedTo = decision.to
        return attempt('redirect')
      case 'retry':
        return cluster.after(decision.after, () => attempt('retry'))
      case 'timed-out':
        // There is nothing to do, because the session's `deadlines` will end the operation at its timeout.
        return
    }
  }

  attempt('first')
}

/**
 * Returns whether the request must cover every index that its session has received. That is not so for a Proxy, which
 * can lose an index when merging those of other sessions, nor for a client that keeps only the last index. On OpenBao,
 * a request's own index replaces the remembered one.
 */
const sendsAllReceived = ({ index, inconsistent }: ClientPolicy, memory: IndexMemory, request: VaultRequest): boolean =>
  index.kind === 'remember' &&
  index.sharedBy === 'session' &&
  !keepsOnlyLast(index.merge, memory) &&
  (inconsistent === undefined || request.index.length === 0)
