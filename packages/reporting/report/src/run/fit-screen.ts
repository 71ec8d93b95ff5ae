/**
 * Fits the output of `run` into one terminal screen. The heading, warnings and verdict are never shortened, and the
 * tables share the remaining lines. Only steps and the results of a longer run may need more than the screen.
 */

import { sumBy } from '@fourtwelve/protocol'
import { formatScreen, PLAIN, textWidth, wrapText, type Screen, type Section, type TextStyle } from '@fourtwelve/text'
import type { Folded } from './fold-steps.ts'

/**
 * The number of lines that the output may use. A standard terminal has 24 lines, and the shell's prompt takes the last
 * one.
 */
const LINES_MAX = 23

/** A section of the output that can be shortened to fit the screen. */
interface FlexibleSection {
  /** The priority of the section. Sections with a lower rank get their share of the screen first. */
  readonly rank: number
  /** Formats the section in at most `room` lines. It returns no lines if the section cannot be shown in that space. */
  readonly format: (room: number) => Section
}

export interface FlexibleScreen extends Omit<Screen, 'results'> {
  readonly results: readonly FlexibleSection[]
}

export function fitScreen({ results, ...fixed }: FlexibleScreen, style: TextStyle): string {
  const { hints = [], warnings = [], notes = [], subject, verdict } = fixed
  // Count the screen lines that the warnings and hints take, including the extra lines where the terminal wraps a long
  // hint.
  const noteText = formatScreen(
    { subject: [], results: [], warnings, notes, hints, verdict: [] },
    { ...PLAIN, columns: style.columns },
  )
  const remarks = sumBy(noteText.split('\n'), (line) =>
    line === '' ? 0 : Math.max(1, Math.ceil(line.length / style.columns)),
  )
  let left = LINES_MAX - verdict.length - countWithGap(subject.length) - countWithGap(remarks)
  const fitted = new Map<FlexibleSection, Section>()
  for (const section of results.toSorted((a, b) => a.rank - b.rank)) {
    const lines = section.format(Math.max(0, left - 1))
    fitted.set(section, lines)
    left -= countWithGap(lines.length)
  }
  return formatScreen({ ...fixed, results: results.map((section) => fitted.get(section) ?? []) }, style)
}

const countWithGap = (lines: number): number => (lines === 0 ? 0 : lines + 1)

/**
 * Shortens a section to at most `room` lines. If lines are dropped, the last line says that `--verbose` shows the rest.
 * A section that must be shortened to fewer than two lines is left out.
 */
export function cutLines(lines: Section, room: number, style: TextStyle): Section {
  if (lines.length <= room) return lines
  return room < 2 ? [] : [...lines.slice(0, room - 1), style.dim('  … --verbose shows the rest')]
}

/** A file with up to this many steps shows them all, even if they need more than one screen. */
const ALL_STEPS_MAX = 40

/**
 * Formats all steps of a short file. Of a longer one, it shows the steps that `isKept` selects, and fills the rest of
 * `room` with the steps that lead up to the first of them, or else with the last steps, which have the result.
 */
export function fitStepRows<Step extends Folded<{ readonly step: number }>>(
  steps: readonly Step[],
  { room, isKept }: { readonly room: number; readonly isKept: (step: Step) => boolean },
  format: (steps: readonly Step[]) => Section,
  style: TextStyle,
): Section {
  const kept = steps.map(isKept)
  if (steps.length <= ALL_STEPS_MAX || !kept.includes(false)) return format(steps)
  const end = kept.includes(true) ? kept.indexOf(true) : steps.length
  const select = (context: number): readonly Step[] =>
    steps.filter((_, at) => kept[at] === true || (at < end && at >= end - context))
  const least = kept.includes(true) ? 0 : 1
  let context = Math.max(least, Math.min(end, room - 1 - format(select(0)).length))
  while (context > least && format(select(context)).length >= room) context -= 1
  const shown = select(context)
  const findEnd = (one: Step | undefined): number | undefined => one?.fold?.last.step ?? one?.step
  const ranges = shown.map((one, at) => {
    const last = findEnd(one) ?? one.step
    const [follows, goesOn] = [findEnd(shown[at - 1]) === one.step - 1, shown[at + 1]?.step === last + 1]
    const ending = goesOn || (!follows && last === one.step) ? '' : ` to ${last}`
    return `${follows ? '' : `${at === 0 ? '' : ', '}${one.step}`}${ending}`
  })
  const total = steps.length + sumBy(steps, ({ fold }) => (fold === undefined ? 0 : fold.rows * fold.times))
  const which = `step${shown.length === 1 && shown[0]?.fold === undefined ? '' : 's'} ${ranges.join('')}`
  const note = wrapText(`(${which} of ${total}; --verbose shows all)`, textWidth(style, 2))
  return [...format(shown), ...note.map((line) => style.dim(`  ${line}`))]
}

/**
 * Formats as many consecutive items as fit into `room` lines, with a note that says which ones are shown if some are
 * left out. The item at index `focus` is chosen first, and is cut short if it does not fit on its own. The items before
 * it are preferred to those after it, because they show what led up to it.
 */
export function fitItems<Item>(
  items: readonly Item[],
  { focus, room, noun }: { readonly focus: number; readonly room: number; readonly noun: string },
  format: (items: readonly Item[]) => Section,
  style: TextStyle,
): Section {
  for (let size = Math.min(items.length, Math.max(1, room)); size > 0; size -= 1) {
    const from = Math.max(0, focus + 1 - size)
    const range = size === 1 ? `${noun} ${from + 1}` : `${noun}s ${from + 1} to ${from + size}`
    const note = size === items.length ? [] : [style.dim(`  (${range} of ${items.length}; --verbose shows all)`)]
    const lines = [...format(items.slice(from, from + size)), ...note]
    if (lines.length <= room) return lines
    if (size === 1) return cutLines(lines, room, style)
  }
  return []
}
