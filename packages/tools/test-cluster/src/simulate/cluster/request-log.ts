/**
 * The log of the requests that a simulated program has sent, with their outcomes. Also finds the failed requests that
 * the program never retried successfully.
 */

import { isDeepStrictEqual } from 'node:util'
import { isReadMethod, isSuccessStatus, MICROS_PER_MS, type Micros } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import type { HttpRequest } from '@fourtwelve/http'
import type { SimulatedRequest } from '../options/options.ts'

export interface LoggedRequest {
  /** The request's position in the log, starting at 1. */
  readonly number: number
  readonly sentAt: Micros
  /** The HTTP method. `method` and `path` are both empty if the entry stands for a refused connection. */
  readonly method: string
  readonly path: string
  /** If the server has redirected `secret//app` to `secret/app`, this field holds the second path. */
  normalizedPath?: string
  /** The query, the namespace and the token distinguish requests to the same path. */
  scope?: readonly string[]
  node: string | null
  /** The time at which the request ended, or null while the client is still waiting for the response. */
  endedAt: Micros | null
  status: number | null
  /** The error message in the response, or the reason why there was no response. */
  note: string
  isStale: boolean
  skippedWrite?: true | undefined
  isForwarded: boolean
  /**
   * Whether the program is expected to retry the request. That is the case if it got no response, a redirect or a 5xx,
   * or if a lagging node or a planned fault rejected it.
   */
  hasFailed: boolean
  /** Whether the request needs a Vault feature that fourtwelve does not simulate. */
  isUnsupported: boolean
  /** The fields that a write sends, or that a read has returned. */
  fields: Readonly<Record<string, unknown>> | null
  /** The time at which a node returned 200 or 204, even if the client never got that response. Otherwise null. */
  executedAt: Micros | null
}

/**
 * The path of the health check. Its error statuses never count as failures, because the status code is how it reports a
 * node's state.
 */
export const HEALTH_PATH = 'sys/health'

/** A program asks these paths where to send its requests, and can do its work without a response. */
const OPTIONAL_PATHS: ReadonlySet<string> = new Set([HEALTH_PATH, 'sys/leader'])

const SCOPE_HEADERS: ReadonlySet<string | undefined> = new Set(['x-vault-namespace', 'x-vault-token', 'authorization'])

export const readScope = ({ target, headers }: HttpRequest): readonly string[] => [
  target,
  ...headers.filter((_, at) => at % 2 === 1 && SCOPE_HEADERS.has(headers[at - 1])),
]

export const isWrite = ({ method }: LoggedRequest): boolean => method !== '' && !isReadMethod(method)

/**
 * Returns the fields of a JSON body, or null if it is not an object. Nested `data` wrappers are removed, so
 * `{ data: { data: { a: 1 } } }` gives `{ a: 1 }`.
 */
export function readFields(body: unknown): LoggedRequest['fields'] {
  if (Buffer.isBuffer(body)) return readFields(tryJson(body.toString()))
  if (typeof body !== 'object' || body === null) return null
  return readFields('data' in body ? body.data : null) ?? { ...body }
}

/**
 * Returns one boolean for each field that `failed` sent, which says whether `other` has the same value in that field.
 */
const compareFields = (failed: LoggedRequest, other: LoggedRequest): readonly boolean[] =>
  Object.entries(failed.fields ?? {}).map(([key, value]) => isDeepStrictEqual(value, other.fields?.[key]))

/**
 * Returns whether `later`, a request with the same method and path, counts as a retry of `failed`.
 *
 * A retry of a write must send all the same fields, but may have new values, such as a timestamp or a generated
 * password. If every value is new, it counts only if at least 1 ms has passed or the program has read the path in
 * between. Otherwise it is taken for an unrelated write.
 */
function isRetry(failed: LoggedRequest, later: LoggedRequest, log: readonly LoggedRequest[]): boolean {
  const keys = Object.keys(failed.fields ?? {})
  if (!isWrite(failed) || keys.length === 0) return true
  if (!keys.every((key) => Object.hasOwn(later.fields ?? {}, key))) return false
  if (compareFields(failed, later).includes(true) || later.sentAt - failed.sentAt >= MICROS_PER_MS) return true
  return log.slice(failed.number, later.number).some((each) => !isWrite(each) && each.path === failed.path)
}

/**
 * Returns whether the response to `read` could have shown the program that its failed write took effect, and so needs
 * no retry.
 */
function confirms(failed: LoggedRequest, read: LoggedRequest): boolean {
  // If the write was executed, accept any later read, because a program can verify a write in many ways, such as by
  // listing mounts.
  if (failed.executedAt !== null && (read.endedAt ?? 0) >= failed.executedAt) return true
  if (read.path !== failed.path) return false
  if (failed.method === 'DELETE') return read.status === 404
  const equal = compareFields(failed, read)
  return equal.length > 0 && !equal.includes(false)
}

export const publishRequests = (log: readonly LoggedRequest[]): readonly SimulatedRequest[] =>
  log
    .filter(({ method }) => method !== '')
    .map(({ sentAt, node, method, path, status, isStale, isForwarded }) => ({
      time: sentAt / MICROS_PER_MS,
      node,
      method,
      path,
      status,
      stale: isStale,
      forwarded: isForwarded,
    }))

/** Returns whether the request `other` makes up for the request `failed`, for example as a successful retry. */
function makesUpFor(failed: LoggedRequest, other: LoggedRequest, log: readonly LoggedRequest[]): boolean {
  if (other.hasFailed || other.endedAt === null) return false
  // An earlier request also counts if it was still open when `failed` was sent, because a client may send two attempts
  // at once and cancel the slower one.
  if (other.number < failed.number && other.endedAt <= failed.sentAt) return false
  // A refused connection has no path, so any later request that did not fail makes up for it.
  if (failed.method === '') return other.number > failed.number
  if (other.method === failed.method) return other.path === failed.path && isRetry(failed, other, log)
  if (!isWrite(failed)) return false
  // Deleting the path makes a failed write unnecessary. In KV version 2, a secret can be deleted through its metadata
  // path.
  if (other.method === 'DELETE') return [failed.path, failed.path.replace('/data/', '/metadata/')].includes(other.path)
  return !isWrite(other) && confirms(failed, other)
}

/**
 * Returns the last failed request that the program gave up on, or undefined if another request made up for every
 * failure.
 */
export const findAbandoned = (log: readonly LoggedRequest[]): LoggedRequest | undefined =>
  log.findLast((request) => {
    if (!request.hasFailed) return false
    const failed = { ...request, path: request.normalizedPath ?? request.path }
    return !OPTIONAL_PATHS.has(failed.path) && !log.some((other) => makesUpFor(failed, other, log))
  })

/** A 404 for a read and any status of a health check count as successes, because a client does not retry them. */
const hasSucceeded = (request: LoggedRequest): boolean =>
  request.status !== null &&
  (isSuccessStatus(request.status) || request.path === HEALTH_PATH || (request.status === 404 && !isWrite(request)))

/**
 * Returns whether the program has waited for an open request, and then repeated it with success. A client does that if
 * its timeout does not abort the request. No timeout is shorter than 1 ms. The repetition must be exact, because any
 * other request could follow a forgotten `await`.
 */
const isRepeated = (open: LoggedRequest, log: readonly LoggedRequest[]): boolean =>
  log
    .slice(open.number)
    .some(
      (later) =>
        later.sentAt - open.sentAt >= MICROS_PER_MS &&
        later.method === open.method &&
        later.path === open.path &&
        hasSucceeded(later) &&
        isDeepStrictEqual(later.scope, open.scope) &&
        (!isWrite(open) || isDeepStrictEqual(later.fields, open.fields)),
    )

/** Returns the first open request whose response the program still needs. */
export const findUnanswered = (
  open: ReadonlySet<LoggedRequest>,
  log: readonly LoggedRequest[],
): LoggedRequest | undefined => [...open].find((request) => !isRepeated(request, log))
