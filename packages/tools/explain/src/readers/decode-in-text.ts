/** Decodes the one token or index header that a text is or contains. */

import { decodeIndex, type DecodedIndex } from './decode-index.ts'
import { AUDIT_HASH_ERROR, decodeToken, type DecodedToken } from './decode-token.ts'
import { findIndexes, findTokens, unquote } from './find-values.ts'

export function findAndDecodeToken(pasted: string): DecodedToken {
  const text = unquote(pasted)
  const [token, ...others] = findTokens(text)
  const whole = decodeToken(withoutName(pasted, 'x-vault-token:'))
  if (!('error' in whole)) return whole
  if (others.length > 0) return { error: describeSeveral('tokens') }
  if (token !== undefined) return decodeToken(token)
  const [header] = findIndexes(text)
  if (header !== undefined) return decodeToken(header)
  if (text.includes('hmac-sha256:')) return { error: AUDIT_HASH_ERROR }
  return isProse(pasted, 'x-vault-token:') ? { error: describeNone('token') } : whole
}

export function findAndDecodeIndex(pasted: string): DecodedIndex {
  const text = unquote(pasted)
  const [header, ...others] = findIndexes(text)
  const whole = decodeIndex(withoutName(pasted, 'x-vault-index:'))
  if (!('error' in whole)) return whole
  if (others.length > 0) return { error: describeSeveral('index headers') }
  const found = header ?? findTokens(text)[0]
  if (found !== undefined) return decodeIndex(found)
  return isProse(pasted, 'x-vault-index:') ? { error: describeNone('X-Vault-Index header') } : whole
}

function withoutName(pasted: string, name: string): string {
  const text = pasted.trim()
  return text.slice(0, name.length).toLowerCase() === name ? text.slice(name.length).trim() : text
}

const isProse = (pasted: string, name: string): boolean => /\s/.test(withoutName(pasted, name))

const describeSeveral = (values: string): string =>
  `the text has several different ${values}: pass one of them, or pass the text to \`fourtwelve explain\``

const describeNone = (value: string): string =>
  `the text has no ${value}. For an error message or a log, use \`fourtwelve explain\``
