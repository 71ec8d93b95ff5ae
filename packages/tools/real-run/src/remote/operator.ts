/**
 * Sends the requests with which a run sets up and cleans up a real cluster. These requests are retried after a
 * temporary error, whatever the retry policy of the scenario's clients is. A request that may already have taken effect
 * is retried only if it is idempotent.
 */

import { isJsonObject, isSuccessStatus, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import {
  describeReply,
  isQuotaRefusal,
  isUnclearStatus,
  NOT_SENT,
  OWN_ANSWER,
  type Credentials,
  type Failure,
  type Reply,
  type Request,
} from '@fourtwelve/real-cluster'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Connection, RemoteNode } from './connect.ts'

const RETRY_MS = 100
/**
 * Matches the temporary errors for which the server did not execute the request, so that it is safe to retry later or
 * on another node.
 */
const NOT_YET =
  /^(?:307|412|429|503)\b|^connection refused|local node not active|pgrading from non-versioned|Waiting for the primary to upgrade/

export type Answer = Reply | Failure

export const isSuccess = (answer: Answer): answer is Reply => 'status' in answer && isSuccessStatus(answer.status)

/** Whether the outcome of a failed request is unknown: it may have taken effect, or may still do so. */
export const isDoubtful = (answer: Answer): boolean =>
  'error' in answer ? !['connection refused', NOT_SENT].includes(answer.error) : isUnclearStatus(answer.status)

/**
 * Whether a request should be retried, because it may succeed later. A refusal by a quota is not retried, because that
 * would use up more of the quota that the user's clients need.
 */
export const mayPassLater = (answer: Answer, isRepeatable: boolean): boolean =>
  !isQuotaRefusal(answer) && (NOT_YET.test(describeReply(answer)) || (isRepeatable && isDoubtful(answer)))

export const bodyOf = (answer: Answer): JsonObject => ('body' in answer ? answer.body : {})

export function readField(answer: Answer, part: 'data' | 'auth' | 'wrap_info', key: string): JsonValue | undefined {
  const fields = bodyOf(answer)[part]
  return isJsonObject(fields) ? fields[key] : undefined
}

/** Returns the keys in the response to a LIST request. A 404 gives an empty list, and any other failure gives null. */
export function readNames(answer: Answer): readonly string[] | null {
  if (!isSuccess(answer)) return 'status' in answer && answer.status === 404 ? [] : null
  const keys = readField(answer, 'data', 'keys')
  return Array.isArray(keys) ? (keys as readonly JsonValue[]).filter((key) => typeof key === 'string') : []
}

export interface Order extends Pick<Request, 'method' | 'path' | 'body' | 'headers' | 'responseBytesMax'> {
  /** Whether the path exists only in the root namespace. */
  readonly isOfRoot?: boolean
  /** The token to send. The default is the user's token, and null sends none. */
  readonly token?: string | null
  /** Whether the request is idempotent, so that it may be retried even if it may already have taken effect. */
  readonly isRepeatable?: boolean
  /** This function gets the response to each attempt, including those that are retried. */
  readonly onAnswer?: (answer: Answer) => void
}

export class Operator {
  readonly #connection: Connection
  readonly user: Credentials
  /**
   * The `X-Vault-Index` of the last write. It is sent with each request, so that a lagging standby behind a load
   * balancer does not answer from stale state.
   */
  lastIndex: string | null = null

  constructor(connection: Connection, user: Credentials) {
    this.#connection = connection
    this.user = user
  }

  /**
   * Sends a request to the active node, and after a temporary error to the other nodes in turn. It keeps retrying until
   * it gets a success or an error that must not be retried, or until `mayGoOn` returns false.
   */
  async send(order: Order, mayGoOn: () => boolean): Promise<Answer> {
    for (; ; await sleep(RETRY_MS)) {
      const answer = await this.sendOnce(order, mayGoOn)
      if (!mayPassLater(answer, order.isRepeatable === true) || !mayGoOn()) return answer
    }
  }

  /**
   * Sends a request to the active node, and after a temporary error to the other nodes in turn. It tries each node at
   * most once, and returns the last response or failure.
   */
  async sendOnce(order: Order, mayGoOn: () => boolean = () => true): Promise<Answer> {
    const { nodes, server } = this.#connection
    const forwarding = server.product === 'openbao' ? { 'X-Vault-Inconsistent': 'forward-active-node' } : {}
    let answer: Answer = { error: NOT_SENT }
    for (const node of nodes.toSorted((a, b) => Number(b.isActive) - Number(a.isActive))) {
      answer = await this.#sendTo(node, order, forwarding)
      order.onAnswer?.(answer)
      if (isSuccess(answer) && order.method !== 'GET') this.lastIndex = answer.index ?? this.lastIndex
      if (!mayPassLater(answer, order.isRepeatable === true) || !mayGoOn()) break
    }
    return answer
  }

  look(): Promise<boolean> {
    return this.#connection.look()
  }

  /**
   * Returns the user's namespace as the server writes it: empty for the root namespace, and otherwise with a trailing
   * slash.
   */
  readNamespace(): string {
    const names = (this.user.namespace ?? '').split('/').filter((name) => name !== '')
    return names.join() === 'root' ? '' : names.map((name) => `${name}/`).join('')
  }

  /**
   * Sends one read to a node, and asks it to answer from its own state without forwarding. The read carries the index
   * of the last write, so that a node which lacks that write can refuse it.
   */
  readOn(node: RemoteNode, path: string, token: string): Promise<Answer> {
    return this.#sendTo(node, { method: 'GET', path, token }, OWN_ANSWER)
  }

  #sendTo(
    { endpoint, isShared }: RemoteNode,
    order: Order,
    headers: Readonly<Record<string, string>>,
  ): Promise<Answer> {
    const { token = this.user.token, isRepeatable: _, onAnswer: __, isOfRoot = false, ...request } = order
    return endpoint.send({
      ...request,
      headers: {
        ...order.headers,
        ...headers,
        ...(this.lastIndex === null ? {} : { 'X-Vault-Index': this.lastIndex }),
      },
      ...(token === null ? {} : { credentials: { token, namespace: isOfRoot ? null : this.user.namespace } }),
      isNewConnection: isShared,
    })
  }
}

/**
 * Returns a function that is true for the next `ms` milliseconds, or until `signal` aborts. It serves as the `mayGoOn`
 * of `Operator.send`.
 */
export function allowMs(ms: number, signal?: AbortSignal): () => boolean {
  const end = performance.now() + ms
  return () => performance.now() < end && signal?.aborted !== true
}
