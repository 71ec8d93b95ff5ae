/** Decides whether a read reflects the writes that its job depends on. */

import {
  isEqualJson,
  isJsonObject,
  MICROS_PER_SECOND,
  missesWrite,
  NO_INDEX,
  parseDuration,
  sharesKey,
  textsOf,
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
  const isSame = last !== undefined && missed.every(({ request }) => request.path === path) && showsWrite(read, last)
  return isSame ? 'same-value' : 'old'
}

export const hasResult = ({ reply: { status, body } }: Exchange): boolean =>
  status < 300 && (body?.['data'] ?? body?.['auth'] ?? body?.['wrap_info'] ?? null) !== null

export const changesValue = ({ served }: Exchange): boolean => served.isUnchanged !== true

const POLICY_PATH = /(?:^|\/)sys\/polic(?:y|ies)\//

/**
 * Returns whether a standby has built a token or a leased secret from a role, user or mount that `write` changes
 * (docs/vault/requests.md#rpc). A write with a result, such as a new secret ID, changes no such setting. Neither does a
 * policy, because a token only names its policies.
 */
export const isBuiltFrom = ({ served }: Exchange, write: Exchange): boolean =>
  served.builtFrom !== undefined &&
  !hasResult(write) &&
  !POLICY_PATH.test(write.request.path) &&
  sharesKey({ ...served, keys: served.builtFrom }, write.served)

/** Decides whether the standby had applied those of `writes` from which it has built its response. */
export function judgeBuilt(built: Exchange, writes: readonly Exchange[]): ReadResult {
  const missed = writes.filter(
    (write) =>
      isBuiltFrom(built, write) &&
      missesWrite({ ...built.served, lastWritten: NO_INDEX, keys: built.served.builtFrom }, write.served),
  )
  if (missed.length === 0) return 'fresh'
  return missed.every((write) => showsWrite(built, write)) ? 'same-value' : 'old'
}

/** Judges any response. The response to a write is stale only if a standby has built it from outdated data. */
export function judgeResponse(exchange: Exchange, writes: readonly Exchange[]): ReadResult {
  const built = judgeBuilt(exchange, writes)
  if (built === 'old' || exchange.served.lastWritten !== NO_INDEX) return built
  const read = judgeRead(exchange, built === 'fresh' ? writes : writes.filter((one) => !isBuiltFrom(exchange, one)))
  return read === 'fresh' ? built : read
}

/** Returns whether a response shows every value that a write has sent, in its data or in the token that it grants. */
function showsWrite({ reply, request }: Exchange, { request: { method, path, body } }: Exchange): boolean {
  if (method === 'DELETE') return reply.status === 404
  if (body.kind !== 'json') return false
  if (request.path === path) return contains(reply.body?.['data'], body.value)
  // A write without values, such as a rotation, has an effect that no token shows.
  if (!isJsonObject(body.value) || isEqualJson(body.value, {})) return false
  const written = Object.fromEntries(Object.entries(body.value).map(([key, value]) => [key, readSetting(key, value)]))
  return listSettings(reply.body?.['auth']).some((one) => contains(one, written))
}

/** Returns a setting in the form in which a token shows it: policies as a sorted list, and a TTL in seconds. */
function readSetting(key: string, value: JsonValue): JsonValue {
  if (key === 'token_ttl' && typeof value === 'string') {
    const time = parseDuration(/^\d+$/.test(value) ? `${value}s` : value)
    return time === null ? value : time / MICROS_PER_SECOND
  }
  if (key !== 'policies' && key !== 'token_policies') return value
  const names = typeof value === 'string' ? value.split(',') : textsOf(value)
  return names.map((name) => name.trim()).toSorted()
}

/** Lists the settings of a role or user that explain a token. Vault adds the policy `default` if they lack it. */
function listSettings(auth: JsonValue | undefined): readonly JsonValue[] {
  if (!isJsonObject(auth)) return []
  const { lease_duration: token_ttl = null, token_type = null } = auth
  const all = textsOf(auth['token_policies']).toSorted()
  const lists = [all, all.filter((name) => name !== 'default')]
  return lists.map((policies) => ({ policies, token_policies: policies, token_ttl, token_type }))
}

const contains = (whole: JsonValue | undefined, part: JsonValue): boolean =>
  isJsonObject(whole) && isJsonObject(part)
    ? Object.entries(part).every(([key, value]) => contains(whole[key], value))
    : whole !== undefined && isEqualJson(whole, part)
