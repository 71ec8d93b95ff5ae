/** The values of literals: strings without quotes and escapes, heredocs without marks and indent. */

import { END, type TextCursor } from './cursor.ts'
import type { Dialect, HclLiteral, Position, Token } from './syntax.ts'

/** Null if the token is not a literal. The literal `null` is an empty string, as in Vault. */
export function literalOf(token: Token, dialect: Dialect, position: Position): HclLiteral | null {
  switch (token.type) {
    case 'NUMBER':
    case 'FLOAT':
    case 'BOOL':
      return { kind: 'literal', type: token.type, value: token.text, position }
    case 'STRING':
      return { kind: 'literal', type: 'STRING', value: unquote(token.text, dialect), position }
    case 'HEREDOC':
      return { kind: 'literal', type: 'HEREDOC', value: heredocText(token.text), position }
    case 'NULL':
      return { kind: 'literal', type: 'STRING', value: '', position }
    case 'ILLEGAL':
    case 'EOF':
    case 'COMMENT':
    case 'IDENT':
    case 'LBRACK':
    case 'RBRACK':
    case 'LBRACE':
    case 'RBRACE':
    case 'COMMA':
    case 'COLON':
    case 'PERIOD':
    case 'ASSIGN':
    case 'ADD':
    case 'SUB':
      return null
  }
}

/** Removes the quotes and resolves the escapes. In HCL, text inside `${ }` stays unchanged. */
export function unquote(quoted: string, dialect: Dialect): string {
  const body = quoted.slice(1, -1)
  if (dialect === 'json') return unescape(body)
  let text = ''
  let at = 0
  for (let open = body.indexOf('${'); open >= 0; open = body.indexOf('${', at)) {
    const close = closingBrace(body, open + 2)
    text += unescape(body.slice(at, open)) + body.slice(open, close)
    at = close
  }
  return text + unescape(body.slice(at))
}

/** Returns the position after the `}` that closes the `{` before `from`, or the end of the text if there is none. */
function closingBrace(body: string, from: number): number {
  let open = 1
  for (let at = from; at < body.length; at++) {
    const char = body.charAt(at)
    if (char === '{') open++
    if (char === '}' && --open === 0) return at + 1
  }
  return body.length
}

const ESCAPE = /\\(?:x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|([0-7]{3})|(.))/gsu
const NAMED: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
}
const REPLACEMENT = '\uFFFD'

const unescape = (body: string): string =>
  body.replace(ESCAPE, (_, byte?: string, short?: string, long?: string, octal?: string, named?: string): string => {
    if (named !== undefined) return NAMED[named] ?? named
    const code = octal === undefined ? Number.parseInt(byte ?? short ?? long ?? '', 16) : Number.parseInt(octal, 8)
    return isCharacter(code) ? String.fromCodePoint(code) : REPLACEMENT
  })

const isCharacter = (code: number): boolean => code <= 0x10ffff && (code < 0xd800 || code > 0xdfff)

const LETTER_OR_DIGIT = /^[A-Za-z_0-9\p{L}\p{Nd}]$/u

/**
 * Skips a heredoc (`<<EOT`, lines of text, and a line with `EOT`), of which `<` has been read. Returns an error, or
 * null.
 */
export function passHeredoc(cursor: TextCursor): string | null {
  if (cursor.next() !== '<') return "heredoc expected second '<', didn't see it"
  const start = cursor.at
  let char = cursor.next()
  if (char === '-') char = cursor.next()
  while (LETTER_OR_DIGIT.test(char)) char = cursor.next()
  if (char === END) return 'heredoc not terminated'
  if (char !== '\n') return 'invalid characters in heredoc anchor'
  const mark = cursor.since(start).slice(0, -1)
  const anchor = mark.startsWith('-') ? mark.slice(1) : mark
  if (anchor === '') return 'zero-length heredoc anchor'
  return passLines(cursor, anchor, mark.length)
}

/** The closing line is never shorter than the mark, so only an indented `EOT` closes `<<-EOT`. */
function passLines(cursor: TextCursor, anchor: string, shortest: number): string | null {
  let lineStart = cursor.at
  for (;;) {
    const char = cursor.next()
    if (char === END) return 'heredoc not terminated'
    if (char !== '\n') continue
    const line = cursor.since(lineStart).slice(0, -1)
    if (line.length >= shortest && isClosingLine(line, anchor)) return null
    lineStart = cursor.at
  }
}

function isClosingLine(line: string, anchor: string): boolean {
  const unindented = line.replace(/^[\t\n\v\f\r ]*/, '')
  return unindented.startsWith(anchor) && /^\r*$/.test(unindented.slice(anchor.length))
}

/** With `<<-`, the closing line's indent is removed from every line, if every line has it. */
function heredocText(token: string): string {
  const firstLine = token.indexOf('\n')
  const mark = token.slice(2, firstLine)
  const indented = mark.startsWith('-')
  const anchorLength = mark.length - (indented ? 1 : 0)
  const text = token.slice(firstLine + 1, token.length - anchorLength - 1)
  if (!indented) return text
  const lines = text.split('\n')
  const indent = lines.at(-1) ?? ''
  if (!lines.every((line) => line.startsWith(indent))) return withoutEndBlanks(text)
  return [...lines.slice(0, -1).map((line) => line.slice(indent.length)), ''].join('\n')
}

/**
 * Removes trailing spaces and tabs. A regular expression would be slow, because it tries every run of blanks in the
 * text.
 */
function withoutEndBlanks(text: string): string {
  let end = text.length
  while (end > 0 && (text.charAt(end - 1) === ' ' || text.charAt(end - 1) === '\t')) end--
  return text.slice(0, end)
}
