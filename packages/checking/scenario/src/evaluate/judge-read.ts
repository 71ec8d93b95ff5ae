/** Decides whether a read reflects the writes that its job depends on. */

import {
  isEqualJson,
  isJsonObject,
  missesWrite,
  type JsonValue,
  type ServedReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { valueAt } from '../requests/request.ts'

export interface Exchange extends ServedReply {
  readonly request: VaultRequest
}

/**
 * How up to date a read is. `fresh` means that it saw all the writes, and `old` that it returned a stale value.
 * `same-value` means that the node lacked a write, but returned the same value as that write had stored.
 */
type ReadResult = 'fresh' | 'same-value' | 'old'

/**
 * Decides whether `read` reflects `writes`. The writes must be in order, and must all have been acknowledged before the
 * read began.
 */
export function judgeRead(read: Exchange, writes: readonly Exchange[]): ReadResult {
  const { method, path, query } = read.request
  const last = method === 'GET' ? writes.findLast(({ request }) => request.path === path) : undefined
  const written = valueAt(last?.reply.body ?? null, ['data', 'version'])
  const version = valueAt(read.reply.body, ['data', 'metadata', 'version'])
  // Compare KV versions where possible. This also works for a real server, which does not report the storage keys that
  // it read.
  const hasVersions = typeof written === 'number' && typeof version === 'number'
  if (hasVersions && Number(query['version']) === version) return 'fresh'
  if (hasVersions && version < written) return 'old'
  const missed = writes.filter(
    (write) => !(hasVersions && write.request.path === path) && missesWrite(read.served, write.served),
  )
  if (missed.length === 0) return 'fresh'
  const isSame =
    last !== undefined && missed.every(({ request }) => request.path === path) && showsWrite(read, last.request)
  return isSame ? 'same-value' : 'old'
}

function showsWrite({ reply }: Exchange, { method, body }: VaultRequest): boolean {
  if (method === 'DELETE') return reply.status === 404
  return body.kind === 'json' && contains(reply.body?.['data'], body.value)
}

const contains = (whole: JsonValue | undefined, part: JsonValue): boolean =>
  isJsonObject(whole) && isJsonObject(part)
    ? Object.entries(part).every(([key, value]) => contains(whole[key], value))
    : whole !== undefined && isEqualJson(whole, part)
