/** Finds tokens and index headers in text, also where a terminal has colored or wrapped them. */

import { decodeIndex, OPENBAO_START, VAULT_START } from './decode-index.ts'
import { decodeToken } from './decode-token.ts'
import { sliceText } from './slice-text.ts'

/** At most this many different tokens, and as many headers, are decoded from one text. */
export const VALUES_MAX: number = 1_000
/**
 * A wrapped value is joined from at most this many lines, which is enough for a header of 150 characters in a narrow
 * pane.
 */
const WRAPPED_LINES_MAX = 8
/** A limit on a value's length keeps the search linear. Vault's longest batch tokens are far shorter. */
const VALUE_LENGTH_MAX = 8_192

const ESCAPE = String.fromCodePoint(0x1b)
const COLORS = new RegExp(`(?:${ESCAPE}|\\\\u001b|\\\\x1b)\\[[\\d;]{0,20}[mK]`, 'gi')

/** Removes colors, and undoes the quoting that a log applies to a message inside JSON. */
export const unquote = (text: string): string => sliceText(text).map(unquoteSlice).join('')

const unquoteSlice = (text: string): string =>
  text
    .replaceAll(COLORS, '')
    .replaceAll(/\r\n?|\\{1,4}[nr]/g, '\n')
    .replaceAll(/\\{1,4}t|[\u00A0\uFFFD]/g, ' ')
    .replaceAll(/\\{1,7}(["'/])/g, '$1')
    .replaceAll(/%3D|\\u003d/gi, '=')

/** Matches a token's namespace suffix. It needs exactly five characters, so a word after a period rarely matches. */
const NAMESPACE = String.raw`(?:\.[0-9A-Za-z]{5}(?![\w-]))?`
const TOKEN = new RegExp(
  String.raw`(?<![0-9A-Za-z])hv[sbr]\.[\w-]{8,${VALUE_LENGTH_MAX}}${NAMESPACE}|` +
    // `s.` also begins a method call in a stack trace, which has lower-case words and rarely a digit.
    String.raw`(?<![\w.])(?:[sr]\.(?![A-Z]?[a-z]{2,24}(?:[A-Z][a-z]{2,24}){0,8}\b)[0-9A-Za-z]{24}(?![\w(-])|b\.AAAA[\w-]{40,${VALUE_LENGTH_MAX}})${NAMESPACE}`,
  'g',
)
const INDEX = new RegExp(
  String.raw`(?<![\w+/])(?:${VAULT_START}|${OPENBAO_START})[0-9A-Za-z+/]{8,${VALUE_LENGTH_MAX}}={0,2}`,
  'g',
)

/** A line break, with the indentation and the borders that a table or Terraform puts around it. */
const BREAK = String.raw`[ \t|│\\]{0,200}\n[ \t|│>]{0,200}`
const TOKEN_REST = new RegExp(String.raw`${BREAK}([\w-]{1,${VALUE_LENGTH_MAX}})`, 'y')
const INDEX_REST = new RegExp(String.raw`${BREAK}([0-9A-Za-z+/]{1,${VALUE_LENGTH_MAX}}={0,2}|={1,2})`, 'y')

/**
 * Returns the first `VALUES_MAX` distinct tokens in a text, including damaged ones. Call `unquote` on the text first.
 */
export const findTokens = (text: string): readonly string[] =>
  findValues(text, TOKEN, TOKEN_REST, (token) => !('error' in decodeToken(token)) && !isWrappedAtRootLength(token))

/** The first line of a wrapped token can be exactly as long as a root token. */
const isWrappedAtRootLength = (token: string): boolean => /^hvs\.CAES[0-9A-Za-z]{20}$/.test(token)

/**
 * Returns the first `VALUES_MAX` distinct index headers in a text, including damaged ones. Call `unquote` on the text
 * first.
 */
export const findIndexes = (text: string): readonly string[] =>
  findValues(text, INDEX, INDEX_REST, (header) => !('error' in decodeIndex(header)))

function findValues(text: string, start: RegExp, rest: RegExp, isWhole: (value: string) => boolean): readonly string[] {
  const found = new Set<string>()
  for (const { 0: first, index } of text.matchAll(start)) {
    if (found.size === VALUES_MAX) break
    if (found.has(first)) continue
    found.add(listUnwrapped(text, first, index + first.length, rest).find(isWhole) ?? first)
  }
  return [...found]
}

/** Returns the candidates for a wrapped value: `first` alone, and joined with one or more of the following lines. */
function listUnwrapped(text: string, first: string, end: number, rest: RegExp): readonly string[] {
  const joined = [first]
  rest.lastIndex = end
  while (joined.length < WRAPPED_LINES_MAX) {
    const part = rest.exec(text)?.[1]
    if (part === undefined) break
    joined.push(`${joined.at(-1)}${part}`)
  }
  return joined
}
