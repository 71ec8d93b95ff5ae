/** Reads from audit entries which version of a KV version 2 secret a request asked for, and which version it got. */

import { asObject, asText, type JsonObject } from '@fourtwelve/protocol'
import { digest } from './digest.ts'
import type { LoggedRequest } from './logged-request.ts'
import { isKv, isUndeletion, isVersionedData, type Operation } from './operation.ts'

/** The value that replaces the version number of a response if the read found no secret. */
export const NOTHING_FOUND = -1
/** The value that replaces the requested version number if a read asks for the latest version. */
export const LATEST = 0
/**
 * The most hashed version parameters whose version number is remembered. The number of any further hash stays unknown.
 */
const HASHES_MAX = 50_000

/**
 * Returns the KV version 2 version number in an entry's response, NOTHING_FOUND if a read found no secret, or NaN if
 * the entry does not show the version.
 */
export function readVersion(entry: JsonObject, operation: Operation): number {
  if (entry['type'] !== 'response' || !isVersionedData(operation)) return NaN
  const response = asObject(entry['response'])
  const data = asObject(response['data'])
  const isRead = operation.action === 'read'
  // A 404 for a deleted version has the version's metadata but null data, so the client did not get that version.
  if (isRead && data['data'] === null) return NaN
  const version = (isRead ? asObject(data['metadata']) : data)['version']
  // Some log pipelines turn numbers into text.
  if (typeof version === 'number' || /^\d+$/.test(asText(version))) return Number(version)
  // Only a response without any data means that the secret is missing. The 404 for a deleted or expired version still
  // has metadata, and a wrapped response has no data although the secret exists.
  return isRead && Object.keys(data).length === 0 && response['wrap_info'] == null ? NOTHING_FOUND : NaN
}

/**
 * Returns whether a change is visible in the version that a later read of the secret returns. A write of metadata, for
 * example, leaves the version as it is.
 */
export const showsInVersion = ({ version, operation }: Pick<LoggedRequest, 'version' | 'operation'>): boolean =>
  version > 0 || (operation.action === 'delete' && isKv(operation)) || isUndeletion(operation)

/**
 * Works out which version a read asked for. OpenBao logs the 3 of `?version=3` only as a hash, but the response to any
 * successful read with the same hash reveals the number.
 */
export class VersionNames {
  readonly #versions = new Map<number, number>()

  /**
   * Records the version that a read asked for and the version that it got (`answered`). Returns a key for `resolve`:
   * the requested version itself, or a negative number if the log has only its hash.
   */
  add(request: JsonObject, operation: Operation, answered: number): number {
    if (operation.action !== 'read' || !isVersionedData(operation)) return LATEST
    const given = asObject(request['data'])['version']
    const named = /[?&]version=(\d+)/.exec(asText(request['request_uri']))?.[1] ?? given ?? LATEST
    if (Number(named) >= LATEST) return Number(named)
    const hash = -digest(asText(named))
    const known = this.#versions.get(hash)
    // If one hash is answered with different versions, it must be `?version=0`, which asks for the latest version.
    if (answered > 0 && (known !== undefined || this.#versions.size < HASHES_MAX))
      this.#versions.set(hash, (known ?? answered) === answered ? answered : LATEST)
    return hash
  }

  /**
   * Returns the requested version for a key from `add`, or NaN if it is a hash whose number no response has revealed.
   */
  resolve(name: number): number {
    return name >= LATEST ? name : (this.#versions.get(name) ?? NaN)
  }
}
