/**
 * The layout that all commands print: what was run, the result, warnings and hints, and last the verdict.
 * The verdict comes last, because that is where the eye is when a command ends.
 */

import { count, oneLine, textWidth, wrapText, type Paint, type TextStyle } from './text.ts'

/** `unchecked`: something failed that nobody asked to check. `unknown`: the command could not decide. */
export type Status = 'pass' | 'fail' | 'unchecked' | 'unknown'

/** Lines that belong together. Blank lines separate the sections of a screen. */
export type Section = readonly string[]

export interface Screen {
  /** Says what was run, in a line or two. */
  readonly subject: Section
  /** The tables and lists that show the result. */
  readonly results: readonly Section[]
  /** Sentences that can change the reader's decision. They are printed with and without `--verbose`. */
  readonly warnings?: readonly string[]
  /** What the reader can do next. A hint is never wrapped, so that a command in it can be copied. */
  readonly hints?: readonly string[]
  /** The lines of `formatVerdict`, or the answer of a command that neither passes nor fails. */
  readonly verdict: Section
}

const MARKS: Readonly<Record<Status, string>> = { pass: '✓', fail: '✗', unchecked: '!', unknown: '?' }
const INDENT = '  '
const GAP = '  '

export function formatScreen(
  { subject, results, warnings = [], hints = [], verdict }: Screen,
  style: TextStyle,
): string {
  const notes = [
    ...warnings.flatMap((warning) => formatWarning(warning, style)),
    ...hints.map((hint) => formatHint(hint, style)),
  ]
  return joinSections([subject, ...results, notes, verdict])
}

/** Joins the sections with blank lines, and leaves out the empty ones. */
export const joinSections = (sections: readonly Section[]): string =>
  sections
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n')

export function choosePaint(status: Status, style: TextStyle): Paint {
  if (status === 'pass') return style.green
  return status === 'fail' ? style.red : style.yellow
}

/** Returns the tick, cross or other mark that begins a row of a list. */
export const formatMark = (status: Status, style: TextStyle): string => choosePaint(status, style)(MARKS[status])

/** Formats the last lines of a command, such as `FAIL  2 of 20 jobs failed`. */
export function formatVerdict(status: Status, text: string, style: TextStyle): Section {
  const paint = choosePaint(status, style)
  return wrapAfter(status.toUpperCase() + GAP, text, style, (word) => style.bold(paint(word)))
}

export const formatWarning = (text: string, style: TextStyle): Section =>
  wrapAfter('warning: ', text, style, style.yellow)

export const formatHint = (text: string, style: TextStyle): string => `${style.dim('hint:')} ${oneLine(text)}`

/** Formats an indented list of labels and their texts. Each further text of a label begins a new line. */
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
  `${part.toLocaleString('en-US')} of ${count(total, noun)}`

/** Wraps the text beside a prefix, and aligns its later lines with the first. */
function wrapAfter(prefix: string, text: string, style: TextStyle, paintPrefix: Paint): Section {
  const word = prefix.trim()
  const painted = word === '' ? prefix : prefix.replace(word, () => paintPrefix(word))
  return wrapText(text, textWidth(style, prefix.length)).map(
    (line, at) => (at === 0 ? painted : ' '.repeat(prefix.length)) + line,
  )
}
