/**
 * Parses and escapes paths and queries like Go's net/url and net/http, for compatibility with Vault.
 * Decoders take text with one character for each byte, as Node.js reads it from HTTP, and return Unicode.
 */

const BAD_ESCAPE = /%(?![0-9A-Fa-f]{2})/
const ESCAPE = /%([0-9A-Fa-f]{2})/g
const NOT_PLAIN = /[^\x20-\x24\x26-\x7e]/

/** Decodes `%XX`. Null if an escape is invalid. Invalid UTF-8 becomes U+FFFD. */
export function unescape(text: string): string | null {
  if (!NOT_PLAIN.test(text)) return text
  if (BAD_ESCAPE.test(text)) return null
  const bytes = text.replace(ESCAPE, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 16)))
  return Buffer.from(bytes, 'latin1').toString('utf8')
}

export interface Query {
  readonly values: ReadonlyMap<string, readonly string[]>
  /** Whether an invalid pair was skipped. */
  readonly isMalformed: boolean
}

/** Parses a query like Go's `url.ParseQuery`, which skips a pair that has a semicolon or an invalid escape. */
export function parseQuery(text: string): Query {
  const values = new Map<string, string[]>()
  let isMalformed = false
  for (const pair of text.split('&')) {
    if (pair === '') continue
    const equals = pair.indexOf('=')
    const name = unescapeWord(equals === -1 ? pair : pair.slice(0, equals))
    const value = equals === -1 ? '' : unescapeWord(pair.slice(equals + 1))
    if (pair.includes(';') || name === null || value === null) {
      isMalformed = true
      continue
    }
    const before = values.get(name)
    if (before === undefined) values.set(name, [value])
    else before.push(value)
  }
  return { values, isMalformed }
}

const unescapeWord = (text: string): string | null => unescape(text.replaceAll('+', ' '))

/** Cleans a decoded path like Go's ServeMux: removes `//`, `.` and `..`, and keeps a slash at the end. */
export function cleanPath(path: string): string {
  const kept: string[] = []
  for (const segment of path.split('/')) {
    if (segment === '..') kept.pop()
    else if (segment !== '' && segment !== '.') kept.push(segment)
  }
  const clean = `/${kept.join('/')}`
  return path.endsWith('/') && clean !== '/' ? `${clean}/` : clean
}

/** Escapes a path like Go's `URL.EscapedPath`. */
export const escapePath = (path: string): string => escapeBytes(path, 'utf8', /[^\w\-.~$&+,/:;=@]/g)

/** Escapes what is not printable ASCII, like `http.Redirect`. */
export const escapeNonAscii = (text: string): string => escapeBytes(text, 'latin1', /[^\x20-\x7e]/g)

const escapeBytes = (text: string, encoding: BufferEncoding, unwanted: RegExp): string =>
  Buffer.from(text, encoding)
    .toString('latin1')
    .replace(unwanted, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`)
