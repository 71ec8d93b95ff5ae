/** Finds the requests that refer to a token, a ciphertext or a mount that an earlier request has created. */

import { findEnabledMount, isUnwrap, type Operation } from '../log/operation.ts'
import { NO_VALUE } from '../log/references.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { hideIds } from '../log/safe-text.ts'
import { GAP_MAX } from './timing.ts'
import type { WriteIndex } from './write-index.ts'

/** What a request needs from an earlier one. `path` is the data that is stored at the request's own path. */
export type Need = 'path' | 'secret-id' | 'wrapping' | 'token' | 'ciphertext' | 'policy' | 'mount'

export interface Prerequisite {
  readonly need: Need
  /** The row of the request that depends on the write. */
  readonly row: number
  /** The row of the earlier request that created what is needed. */
  readonly write: number
}

/** Whether a request looks up or renews a token other than its own. */
export const namesOtherToken = ({ action, engine, key }: Operation): boolean =>
  engine === 'token' && (action === 'read' || action === 'update') && /^(?:lookup|renew)(?:-accessor)?$/.test(key)

function findWantedValue({ operation, named, token }: LoggedRequest): readonly [Need, number] | null {
  if (isUnwrap(operation)) return ['wrapping', named === NO_VALUE ? token : named]
  if (named === NO_VALUE) return null
  if (operation.engine === 'transit') return ['ciphertext', named]
  return namesOtherToken(operation) ? ['token', named] : null
}

/**
 * Finds the requests that use a token, a wrapping token or a ciphertext from a recent response, by matching their
 * hashes. `rows` must be sorted by time.
 */
export function findValueUses(log: RequestLog, rows: Uint32Array, writes: WriteIndex): readonly Prerequisite[] {
  // A decryption is at risk only if its key changed recently, because every standby has the older key versions.
  const usesNewKey = (request: LoggedRequest): boolean => {
    const [change] = writes.listBefore(request)
    return change !== undefined && request.began - change.ended <= GAP_MAX
  }
  const uses: (readonly [row: number, need: Need, value: number])[] = []
  const opened = new Set<number>()
  for (const row of rows) {
    const request = log.at(row)
    const wanted = findWantedValue(request)
    if (wanted === null || wanted[1] === NO_VALUE || opened.has(wanted[1])) continue
    // Once a wrapping token has been unwrapped, its later uses are ignored, because every node refuses them regardless
    // of lag.
    if (wanted[0] === 'wrapping' && request.refusal === null) opened.add(wanted[1])
    if (wanted[0] !== 'ciphertext' || usesNewKey(request)) uses.push([row, ...wanted])
  }
  const unmatched = new Set(uses.map(([, , value]) => value))
  const sources = new Map<number, number>()
  for (const row of uses.length === 0 ? [] : rows) {
    const { operation, issued, wrapping, returned } = log.at(row)
    // An accessor counts as new only if the response also issues a token. A renewal returns the accessor of an old
    // token.
    const isNew = issued !== NO_VALUE || operation.engine === 'transit'
    for (const value of [issued, wrapping, isNew ? returned : NO_VALUE])
      if (unmatched.delete(value)) sources.set(value, row)
  }
  return uses.flatMap(([row, need, value]) => {
    const write = sources.get(value)
    if (write === undefined || write === row) return []
    const [request, source] = [log.at(row), log.at(write)]
    // A token that decrypts its own ciphertext is skipped. It depends on the change of the key, and that dependency is
    // found by the path.
    const isOwnCiphertext = need === 'ciphertext' && source.token === request.token
    return isOwnCiphertext || request.began - source.ended > GAP_MAX ? [] : [{ need, row, write }]
  })
}

/**
 * Returns the requests to each new mount, up to and including the first one that was accepted. Accepted logins are left
 * out, and so are requests that come more than GAP_MAX milliseconds after the mount was enabled. `rows` must be sorted
 * by time.
 */
export function findMountUses(log: RequestLog, rows: Uint32Array): readonly Prerequisite[] {
  const unused = new Map<string, LoggedRequest>()
  const uses: Prerequisite[] = []
  for (const row of rows) {
    const request = log.at(row)
    const { operation, refusal, began } = request
    const enabled = findEnabledMount(operation)
    if (enabled !== null && refusal === null) unused.set(`${operation.namespace} ${enabled}`, request)
    if (unused.size === 0 || operation.engine === 'system') continue
    // Try each prefix of the path as the mount, because a node that lacks the mount cannot log where the mount's path
    // ends.
    const parts = `${hideIds(operation.mount)}/${operation.key}`.split('/')
    const place = parts
      .map((_, at) => `${operation.namespace} ${parts.slice(0, at + 1).join('/')}`)
      .find((candidate) => unused.has(candidate))
    const enabling = unused.get(place ?? '')
    if (place === undefined || enabling === undefined) continue
    const isRecent = began - enabling.ended <= GAP_MAX
    if (isRecent && operation.action !== 'login') uses.push({ need: 'mount', row, write: enabling.row })
    if (!isRecent || refusal === null) unused.delete(place)
  }
  return uses
}
