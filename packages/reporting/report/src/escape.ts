/** Keeps users' text from becoming markup in Markdown or XML, or a formula in a spreadsheet. */

import { showControlCharacters } from '@fourtwelve/text'
import { stringify } from 'csv-stringify/sync'

/** A line break would end the paragraph or the row of a table. */
const joinLines = (text: string): string => showControlCharacters(text.replaceAll(/\r?\n/g, ' '))

/** An underscore inside a word is no markup, so that `max_retries` can stay readable. */
const INLINE_MARKUP = /[\\`*[\]<>|~&$#]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])/gu
/** GitHub links `@name`, `#1` and `GH-1` even after a backslash, so a space without width must follow the sign. */
const REFERENCE = /(?<![a-z\d])@(?=[a-z\d])|(?:#|\bGH-)(?=\d)/gi

/** Returns one line of GitHub's Markdown that shows the text as it is, in a paragraph, a heading or a table. */
export const escapeMarkdown = (text: string): string =>
  joinLines(text)
    .trim()
    .replaceAll(INLINE_MARKUP, '\\$&')
    .replaceAll(REFERENCE, '$&&#8203;')
    .replace(/^[-+=](?=[-=\s]|$)/, '\\$&')
    .replace(/^(\d+)([.)])(?=\s|$)/, '$1\\$2')

/** Returns a code span that no backtick in the text can end. In a table, the caller must also escape each `|`. */
export function formatCodeSpan(text: string): string {
  if (text === '') return ''
  const line = joinLines(text)
  const longestRun = (line.match(/`+/g) ?? []).reduce((longest: number, run) => Math.max(longest, run.length), 0)
  const delimiter = '`'.repeat(longestRun + 1)
  // Markdown removes one space from each end of a span, unless it has only spaces.
  const padding = /^[` ]|[` ]$/.test(line) && line.trim() !== '' ? ' ' : ''
  return `${delimiter}${padding}${line}${padding}${delimiter}`
}

/** The fence is longer than any run of backticks in the text, so that the text cannot end the block. */
export function formatCodeBlock(text: string): string {
  const fence = '`'.repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1)
  return `${fence}\n${text}\n${fence}`
}

export function formatMarkdownTable(
  columns: readonly { readonly title: string; readonly align?: 'left' | 'right' }[],
  rows: readonly (readonly string[])[],
): string {
  if (rows.length === 0) return ''
  const head = [columns.map(({ title }) => title), columns.map(({ align }) => (align === 'right' ? '---:' : '---'))]
  return [...head, ...rows.map((cells) => cells.map(escapeMarkdown))]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n')
}

type CsvValue = string | number | boolean | null

/** Writes RFC 4180. Text that a spreadsheet would run gets an apostrophe in front, and null is an empty field. */
export const formatCsv = (rows: readonly (readonly CsvValue[])[]): string =>
  stringify([...rows], {
    record_delimiter: 'windows',
    quoted_match: /[\r\n]/,
    escape_formulas: true,
    cast: { boolean: String, number: (value) => ({ value: String(value), escape_formulas: false }) },
  })

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  '\n': '&#10;',
}
/** Characters that XML 1.0 cannot hold, not even escaped: most controls, and halves of surrogate pairs. */
const NOT_XML = /[^\t\n\r\u{20}-\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/gu

export const escapeXml = (text: string): string =>
  text.replace(NOT_XML, '?').replaceAll(/[&<>"\n]/g, (character) => ENTITIES[character] ?? '')
