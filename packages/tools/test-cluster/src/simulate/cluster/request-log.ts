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
  /** How many timers of the program had fired when it was sent. */
  readonly timersFired: number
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

/** A retry sends the same fields. It may have new values, such as a timestamp, after a wait or another read. */
function isRetry(failed: LoggedRequest, later: LoggedRequest, log: readonly LoggedRequest[]): boolean {
  if (!isWrite(failed) || isDeepStrictEqual(failed.fields, later.fields)) return true
  if (!Object.keys(failed.fields ?? {}).every((key) => Object.hasOwn(later.fields ?? {}, key))) return false
  const between = log.slice(failed.number, later.number)
  return later.timersFired > failed.timersFired || between.some((each) => !isWrite(each) && each.path === failed.path)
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
  // The program has read that the write was executed.
  return other.path === failed.path && failed.fields !== null && isDeepStrictEqual(other.fields, failed.fields)
}

/** Returns the last failed request that no other request has made up for. */
export const findAbandoned = (log: readonly LoggedRequest[]): LoggedRequest | undefined =>
  log.findLast(
    (request) =>
      request.hasFailed && request.path !== HEALTH_PATH && !log.some((other) => makesUpFor(request, other, log)),
  )
