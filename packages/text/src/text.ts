/** Colors and line breaks of printed text. */

export type Paint = (text: string) => string

/** How text is printed: the colors and the width of a terminal. */
export interface TextStyle {
  readonly columns: number
  readonly bold: Paint
  readonly dim: Paint
  readonly red: Paint
  readonly green: Paint
  readonly yellow: Paint
}

const unchanged: Paint = (text) => text

/** A style without colors and without a limit on the width of tables. */
export const PLAIN: TextStyle = {
  columns: Number.POSITIVE_INFINITY,
  bold: unchanged,
  dim: unchanged,
  red: unchanged,
  green: unchanged,
  yellow: unchanged,
}

/** Paragraphs stay between these two widths, because longer or shorter lines are hard to read. */
const TEXT_WIDTH_MAX = 100
const TEXT_WIDTH_MIN = 40

/** The width for paragraphs, after an indentation. */
export const textWidth = ({ columns }: Pick<TextStyle, 'columns'>, indent: number = 0): number =>
  Math.max(TEXT_WIDTH_MIN, Math.min(TEXT_WIDTH_MAX, columns) - indent)

/** Wraps a text into lines of at most `width` characters. A longer word gets a line of its own. */
export function wrapText(text: string, width: number): string[] {
  const lines: string[] = []
  let line = ''
  for (const word of oneLine(text).split(' ')) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line)
      line = ''
    }
    line = line === '' ? word : `${line} ${word}`
  }
  return [...lines, line]
}

/** If the second column of a table would be narrower than this, it moves below the first. */
const COLUMN_WIDTH_MIN = 18
const BELOW_INDENT = ' '.repeat(6)

/**
 * Wraps each line that is too long, and keeps its indentation. Items of a list (`- a`) and of a table (`a b`) continue
 * below their text. Commands (`$ a`) and indented YAML stay whole, because people copy them.
 */
export const wrapLines = (text: string, width: number): string =>
  text
    .split('\n')
    .flatMap((line) => {
      if (line.length <= width || /^\s*\$ |^ {2,8}(?:# |- \{|[a-z_]+: )/.test(line)) return [line]
      const start = /^\s*(?:- |\S+(?: \S+)*\s{2,})?/.exec(line)?.[0] ?? ''
      if (width - start.length < COLUMN_WIDTH_MIN) {
        const below = wrapText(line.slice(start.length), width - BELOW_INDENT.length).map((part) => BELOW_INDENT + part)
        return start.trim() === '' ? below : [start.trimEnd(), ...below]
      }
      const indent = ' '.repeat(start.length)
      return wrapText(line.slice(start.length), width - start.length).map(
        (part, at) => (at === 0 ? start : indent) + part,
      )
    })
    .join('\n')

/** Collapses whitespace, such as the newlines and tabs in Vault's errors, into single spaces. */
export const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim()

/** Formats a number with its noun, as in `1 step` or `2,000 steps`. */
export const count = (number: number, noun: string): string =>
  `${formatNumber(number)} ${noun}${number === 1 ? '' : 's'}`

/** Shortens a text to at most `length` characters. A shortened text ends in an ellipsis. */
export const truncate = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, length - 1)}…`

/** Joins words as in `a and b` or `a, b and c`. */
export const joinWords = (words: readonly string[]): string =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`

/** Formats a number like `12,345`. Small integers avoid `toLocaleString`, whose first call loads the locale's data. */
export const formatNumber = (number: number): string =>
  Number.isInteger(number) && number >= 0 && number < 1000 ? String(number) : number.toLocaleString('en-US')
