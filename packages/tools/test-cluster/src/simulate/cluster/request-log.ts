/** The requests of a program, and what has become of each. */

import { isDeepStrictEqual } from 'node:util'
import { MICROS_PER_MS, type Micros } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import type { SimulatedRequest } from '../options/options.ts'

export interface LoggedRequest {
  /** From 1. */
  readonly number: number
  readonly sentAt: Micros
  /** Both are empty for a connection that was refused. */
  readonly method: string
  readonly path: string
  node: string | null
  /** Null while the client waits for the response. */
  endedAt: Micros | null
  status: number | null
  /** The error of the response, or why there is none. */
  note: string
  isStale: boolean
  /** Whether a lag or a fault has kept it from its result, so that it has to be sent again. */
  hasFailed: boolean
  /** Whether it needs something that fourtwelve does not simulate. */
  isUnsupported: boolean
  /** The fields that a write sends, or that a read has returned. */
  fields: Readonly<Record<string, unknown>> | null
  /** Whether a node has executed the request successfully, even if the response was then lost. */
  isExecuted: boolean
}

/** Its status is its result. */
export const HEALTH_PATH = 'sys/health'

export const isWrite = ({ method }: LoggedRequest): boolean => !['GET', 'LIST', 'HEAD', ''].includes(method)

/** Returns the fields of a JSON body, without the envelopes that are named `data`. */
export function readFields(body: unknown): LoggedRequest['fields'] {
  if (Buffer.isBuffer(body)) return readFields(tryJson(body.toString()))
  if (typeof body !== 'object' || body === null) return null
  return readFields('data' in body ? body.data : null) ?? { ...body }
}

/** Lists, for each field that `failed` has sent, whether `other` has the same value. */
const compareFields = (failed: LoggedRequest, other: LoggedRequest): readonly boolean[] =>
  Object.entries(failed.fields ?? {}).map(([key, value]) => isDeepStrictEqual(value, other.fields?.[key]))

/**
 * A retry sends the same fields, but may have new values, such as a timestamp or a generated password. So a write is
 * another write only if all its values are new, although no time has passed and the program has not read the path.
 */
function isRetry(failed: LoggedRequest, later: LoggedRequest, log: readonly LoggedRequest[]): boolean {
  const keys = Object.keys(failed.fields ?? {})
  if (!isWrite(failed) || keys.length === 0) return true
  if (!keys.every((key) => Object.hasOwn(later.fields ?? {}, key))) return false
  if (compareFields(failed, later).includes(true) || later.sentAt - failed.sentAt >= MICROS_PER_MS) return true
  return log.slice(failed.number, later.number).some((each) => !isWrite(each) && each.path === failed.path)
}

/** Checks whether a read can have shown the program that its failed write needs no retry. */
function confirms(failed: LoggedRequest, read: LoggedRequest): boolean {
  // A program can check a write in many ways, such as with a list of mounts.
  if (failed.isExecuted) return true
  if (read.path !== failed.path) return false
  if (failed.method === 'DELETE') return read.status === 404
  const equal = compareFields(failed, read)
  return equal.length > 0 && !equal.includes(false)
}

export const publishRequests = (log: readonly LoggedRequest[]): readonly SimulatedRequest[] =>
  log
    .filter(({ method }) => method !== '')
    .map(({ sentAt, node, method, path, status, isStale }) => ({
      time: sentAt / MICROS_PER_MS,
      node,
      method,
      path,
      status,
      stale: isStale,
    }))

/** Checks whether `other` has got the result that `failed` was sent for. */
function makesUpFor(failed: LoggedRequest, other: LoggedRequest, log: readonly LoggedRequest[]): boolean {
  // A client may send two attempts at once, and end the slower one, so the times count as well as the order.
  if (other.hasFailed || (other.number < failed.number && (other.endedAt ?? 0) <= failed.sentAt)) return false
  // A refused connection has no path, so any later result makes up for it.
  if (failed.method === '') return other.number > failed.number
  if (other.method === failed.method) return other.path === failed.path && isRetry(failed, other, log)
  if (!isWrite(failed)) return false
  // The program has withdrawn the write. KV version 2 deletes a secret through its metadata.
  if (other.method === 'DELETE') return [failed.path, failed.path.replace('/data/', '/metadata/')].includes(other.path)
  return !isWrite(other) && confirms(failed, other)
}

/** Returns the last failed request that no other request has made up for. */
export const findAbandoned = (log: readonly LoggedRequest[]): LoggedRequest | undefined =>
  log.findLast(
    (request) =>
      request.hasFailed && request.path !== HEALTH_PATH && !log.some((other) => makesUpFor(request, other, log)),
  )
