/**
 * Formats the layout that all commands print: what was run, the results, warnings and hints, and the verdict. The
 * verdict comes last, because users look at the last line when a command ends.
 */

import { count, oneLine, textWidth, wrapText, type Paint, type TextStyle, formatNumber } from './text.ts'

/** The result of a command or of one check. `unknown` means that it could not decide between `pass` and `fail`. */
export type Status = 'pass' | 'fail' | 'unknown'

/** A group of output lines that belong together. Sections are printed with a blank line between them. */
export type Section = readonly string[]

/** A hint is one line of text, or a purpose with its command on the next line. */
export type Hint = string | { readonly purpose: string; readonly command: string }

export interface Screen {
  /** A line or two that say what was run. */
  readonly subject: Section
  /** The tables and lists that show the result. */
  readonly results: readonly Section[]
  /** Sentences that can change the reader's decision. They are printed with and without `--verbose`. */
  readonly warnings?: readonly string[]
  /** Sentences that only inform, and never change a verdict. */
  readonly notes?: readonly string[]
  /** Suggestions for what the user can do next. A hint is never wrapped, so that a command in it can be copied. */
  readonly hints?: readonly Hint[]
  /**
   * The last lines of the output. They come from `formatVerdict`, or state the answer of a command that neither passes
   * nor fails.
   */
  readonly verdict: Section
}

const MARKS: Readonly<Record<Status, string>> = { pass: '✓', fail: '✗', unknown: '?' }
const INDENT = '  '
const GAP = '  '

export function formatScreen(
  { subject, results, warnings = [], notes = [], hints = [], verdict }: Screen,
  style: TextStyle,
): string {
  const remarks = [
    ...warnings.flatMap((warning) => formatWarning(warning, style)),
    ...notes.flatMap((note) => formatNote(note, style)),
    ...hints.map((hint) => formatHint(hint, style)),
  ]
  return joinSections([subject, ...results, remarks, verdict])
}

export const joinSections = (sections: readonly Section[]): string =>
  sections
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n')

function choosePaint(status: Status, style: TextStyle): Paint {
  if (status === 'pass') return style.green
  return status === 'fail' ? style.red : style.yellow
}

/** Returns the tick, cross or other mark that begins a row of a list. */
export const formatMark = (status: Status, style: TextStyle): string => choosePaint(status, style)(MARKS[status])

/** Formats the last lines of a command, such as `FAIL  2 of 20 jobs failed`. Each of several reasons begins a line. */
export function formatVerdict(status: Status, reasons: string | readonly string[], style: TextStyle): Section {
  const [paint, prefix] = [choosePaint(status, style), status.toUpperCase() + GAP]
  return [reasons]
    .flat()
    .flatMap((text, at) =>
      wrapAfter(at === 0 ? prefix : ' '.repeat(prefix.length), text, style, (word) => style.bold(paint(word))),
    )
}

/** The lines after the first are flags to paste, so they are not wrapped. */
export function formatWarning(text: string, style: TextStyle): Section {
  const [first = '', ...flags] = text.split('\n')
  return [...wrapAfter('warning: ', first, style, style.yellow), ...flags]
}

export const formatNote = (text: string, style: TextStyle): Section => wrapAfter('note: ', text, style, style.dim)

export const formatHint = (hint: Hint, style: TextStyle): string =>
  `${style.dim('hint:')} ${typeof hint === 'string' ? oneLine(hint) : `${hint.purpose}:\n${INDENT}${oneLine(hint.command)}`}`

/**
 * Formats an indented two-column list, with labels on the left and their texts on the right. If a label has several
 * texts, each text starts on a new line.
 */
export function formatLabeled(rows: readonly (readonly [string, ...string[]])[], style: TextStyle): Section {
  const width = Math.max(0, ...rows.map(([label]) => label.length))
  return rows.flatMap(([label, ...texts]) =>
    texts.flatMap((text, at) =>
      wrapAfter(INDENT + (at === 0 ? label : '').padEnd(width) + GAP, text, style, style.dim),
    ),
  )
}

/** Formats a count with its total, such as `2 of 20 jobs`. */
export const countOutOf = (part: number, total: number, noun: string): string =>
  `${formatNumber(part)} of ${count(total, noun)}`

/** Wraps the text beside a prefix, and aligns its later lines with the first. */
function wrapAfter(prefix: string, text: string, style: TextStyle, paintPrefix: Paint): Section {
  const word = prefix.trim()
  const painted = word === '' ? prefix : prefix.replace(word, () => paintPrefix(word))
  return wrapText(text, textWidth(style, prefix.length)).map(
    (line, at) => (at === 0 ? painted : ' '.repeat(prefix.length)) + line,
  )
}
