/**
 * Parses the target of a request line into a path below `/v1/` and a query, as Go and Vault do
 * (Vault 1.14.8, http/handler.go).
 */

import { isUnprintable, type VaultRequest } from '@fourtwelve/protocol'
import { cleanPath, escapeNonAscii, escapePath, parseQuery, unescape } from './go-url.ts'

export type Target =
  /** `rawQuery`: the query as sent, without the question mark. */
  | { readonly kind: 'vault'; readonly path: string; readonly query: VaultRequest['query']; readonly rawQuery: string }
  /** The path has an invalid escape, so Go rejects the request line. */
  | { readonly kind: 'malformed' }
  /** The path has an unprintable character, such as a control character. */
  | { readonly kind: 'unprintable' }
  /** The path is not below `/v1/`. */
  | { readonly kind: 'elsewhere' }
  /** The path is not in its normal form, as with `//` or `/../`, and is redirected to `location`. */
  | { readonly kind: 'unclean'; readonly location: string }

export const API_PREFIX = '/v1/'

/** Go's router redirects `/v1/sys` to `/v1/sys/`. */
const SYS = `${API_PREFIX}sys`

const SCHEME_AND_HOST = /^[A-Za-z][A-Za-z0-9+.-]*:\/\/[^/?]*/
const NO_QUERY = {}

export function readTarget(url: string): Target {
  const target = url.startsWith('/') ? url : url.replace(SCHEME_AND_HOST, '')
  const queryAt = target.indexOf('?')
  const rawQuery = queryAt === -1 ? '' : target.slice(queryAt + 1)
  const rawPath = queryAt === -1 ? target : target.slice(0, queryAt)
  const path = unescape(rawPath)
  if (path === null) return { kind: 'malformed' }
  if (isUnprintable(path)) return { kind: 'unprintable' }
  if (!path.startsWith(API_PREFIX)) return { kind: 'elsewhere' }
  if (path === SYS) return { kind: 'unclean', location: locationOf(`${SYS}/`, rawQuery) }
  // Go cleans the path as it was sent, so an escaped dot or slash stays.
  if (rawPath.includes('//') || rawPath.includes('/.')) {
    const clean = cleanPath(rawPath)
    if (clean !== rawPath) return { kind: 'unclean', location: locationOf(unescape(clean) ?? clean, rawQuery) }
  }
  return { kind: 'vault', path: path.slice(API_PREFIX.length), query: queryOf(rawQuery), rawQuery }
}

/** Builds the Location of a redirect from a decoded path and a raw query. */
export const locationOf = (path: string, rawQuery: string): string =>
  escapePath(path) + (rawQuery === '' ? '' : `?${escapeNonAscii(rawQuery)}`)

function queryOf(rawQuery: string): VaultRequest['query'] {
  if (rawQuery === '') return NO_QUERY
  const pairs = [...parseQuery(rawQuery).values].map(([name, values]) => {
    const [first = ''] = values
    return [name, values.length === 1 ? first : values] as const
  })
  return Object.fromEntries(pairs)
}
