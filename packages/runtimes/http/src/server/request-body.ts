/**
 * Reads the body of a request (Vault 1.14.8, http/logical.go).
 * Differs from Vault in integers above 2^53, which lose their last digits.
 */

import { isJsonObject, NO_BODY, parseJson, type JsonValue, type RequestBody } from '@fourtwelve/protocol'
import { parseQuery } from './go-url.ts'
import { JSON_DEPTH_MAX } from './options.ts'
import { mediaType } from './request-headers.ts'

/** Parses JSON or a form. `bad-form` gets 400 `error parsing form data` before the node sees the request. */
export function readBody(bytes: Buffer, contentType: string): RequestBody | 'bad-form' {
  const text = bytes.toString('utf8')
  if (isForm(text, contentType)) return readForm(bytes.toString('latin1'))
  return readJson(text)
}

export function readJson(text: string): RequestBody {
  if (!/[^ \t\r\n]/.test(text)) return NO_BODY
  let value = parseJson(text)
  if (value === undefined) value = parseJson(cutFirstObject(text))
  if (value === undefined) return { kind: 'bad' }
  if (value === null) return NO_BODY
  if (!isJsonObject(value) || exceedsLimits(JSON_DEPTH_MAX, value)) return { kind: 'bad' }
  return { kind: 'json', value }
}

/**
 * Returns the text up to the end of the first JSON object, or '' if no object ends. Go's decoder ignores whatever
 * follows the first value.
 */
function cutFirstObject(text: string): string {
  let depth = 0
  let isQuoted = false
  for (let at = 0; at < text.length; at++) {
    const char = text[at]
    if (char === '"') isQuoted = !isQuoted
    else if (isQuoted) at += char === '\\' ? 1 : 0
    else if (char === '{') depth += 1
    else if (char === '}' && --depth === 0) return text.slice(0, at + 1)
  }
  return ''
}

/** A body that looks like JSON is not treated as a form, because curl sends the form content type by default. */
const isForm = (text: string, contentType: string): boolean =>
  !/^[ \t\r\n]*[{[]/.test(text) && mediaType(contentType) === 'application/x-www-form-urlencoded'

function readForm(text: string): RequestBody | 'bad-form' {
  const { values, isMalformed } = parseQuery(text)
  if (isMalformed) return 'bad-form'
  if (values.size === 0) return NO_BODY
  return { kind: 'json', value: Object.fromEntries([...values].map(([name, given]) => [name, given.join(',')])) }
}

/**
 * Returns whether a value is nested more deeply than `depth`, or contains a number such as 1e999, which is parsed as
 * Infinity and would be read back as null.
 */
export function exceedsLimits(depth: number, value: JsonValue): boolean {
  if (typeof value === 'number') return !Number.isFinite(value)
  if (typeof value !== 'object' || value === null) return false
  return depth === 0 || Object.values(value).some((inner) => exceedsLimits(depth - 1, inner))
}
