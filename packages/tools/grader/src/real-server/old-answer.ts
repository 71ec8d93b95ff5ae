/**
 * Detects a stale read on a real server by comparing responses, because a real server does not report which storage
 * keys a read has used.
 */

import type { HttpResponse } from '@fourtwelve/http'
import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { isDeepStrictEqual } from 'node:util'
import { fieldOf, parseBody } from '../gateway/exchanges.ts'

/**
 * Returns whether `old`, a response from an older copy of the storage, differs from the up-to-date response.
 *
 * `before` and `after` are two up-to-date responses to the same request, taken before and after `old`. Fields that
 * differ between these two, such as a ciphertext or a TTL, are random or depend on the time, and are ignored.
 */
export const isOutdated = (old: HttpResponse, before: HttpResponse, after: HttpResponse): boolean =>
  differs(readAnswer(old), readAnswer(before), readAnswer(after))

const readAnswer = ({ status, body }: HttpResponse): JsonValue => ({ status, body: parseBody(body) ?? String(body) })

function differs(old: JsonValue, before: JsonValue, after: JsonValue): boolean {
  if (isDeepStrictEqual(before, after)) return !isDeepStrictEqual(old, before)
  if (Array.isArray(before) && Array.isArray(after) && Array.isArray(old))
    return before.some((item: JsonValue, at) => differs(old[at] ?? null, item, after[at] ?? null))
  if (!isJsonObject(before)) return false
  return Object.keys(before).some((name) => differs(fieldOf(old, name), fieldOf(before, name), fieldOf(after, name)))
}
