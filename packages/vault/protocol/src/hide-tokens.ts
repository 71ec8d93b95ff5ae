/** Shortens the tokens in text that people read, so that none can be used. */

import type { JsonValue } from './json.ts'

/** Matches tokens, including those with legacy prefixes. A token that is already shortened does not match. */
const TOKEN = /\b(?:hv[sbr]\.[\w.-]{5,}|[sbr]\.\w{20}[\w.-]*)/g
const TOKEN_FIELDS: ReadonlySet<string> = new Set(['client_token', 'token', 'secret_id'])
const SHOWN_LENGTH = 8

/**
 * Shortens a token to `hvs.CAES…`. A token without the prefix `hv` is hidden entirely, because it may be very short.
 */
const shorten = (token: string): string => `${token.startsWith('hv') ? token.slice(0, SHOWN_LENGTH) : ''}…`

/** A word consists of these characters. A dot joins two words, as in `dev.example.com`, but may also end a sentence. */
const WORD = String.raw`[\p{L}\p{N}_-]`

/** Matches `token` where it stands whole. JSON's `\n` and a URL's `%2F` end a word, although they end in a letter. */
const matchWhole = (token: string): RegExp =>
  new RegExp(
    String.raw`(?:(?<!${WORD}\.?)|(?<=\\[nrt]|%[\dA-F]{2}))${token.replaceAll(/[$()*+./?[\\\]^{|}]/g, '\\$&')}(?!\.?${WORD})`,
    'gu',
  )

/** A token with a custom ID has no prefix, so it is found only if it is among the `known` tokens. */
export const hideTokens = (text: string, known: readonly string[]): string =>
  known
    .reduce((rest, token) => (rest.includes(token) ? rest.replaceAll(matchWhole(token), shorten) : rest), text)
    .replaceAll(TOKEN, shorten)

/** Formats a body as JSON, without the values of the fields that hold tokens. In a lookup, `id` is such a field. */
export const formatWithoutTokens = (body: JsonValue): string =>
  JSON.stringify(body, function (this: object, name, value: unknown) {
    const isToken = TOKEN_FIELDS.has(name) || (name === 'id' && 'accessor' in this && 'policies' in this)
    return isToken && typeof value === 'string' && value !== '' ? shorten(value) : value
  })
