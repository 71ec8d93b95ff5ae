/** Fits the result of a run into one screen. The subject, warnings and verdict stay whole, and tables get the rest. */

import { formatScreen, PLAIN, type Screen, type Section, type TextStyle } from '@fourtwelve/text'

/** A terminal has 24 lines, and the shell's prompt takes the last one. */
const LINES_MAX = 23

/** A section that can be shortened. */
interface FlexibleSection {
  /** The section with the lowest rank gets its lines first. */
  readonly rank: number
  /** Returns at most `room` lines, or none if that is too little. */
  readonly format: (room: number) => Section
}

export interface FlexibleScreen extends Omit<Screen, 'results'> {
  readonly results: readonly FlexibleSection[]
}

export function fitScreen({ results, ...fixed }: FlexibleScreen, style: TextStyle): string {
  const { hints = [], warnings = [], subject, verdict } = fixed
  // The terminal wraps a long hint, so that it takes more than one line.
  const notes = formatScreen(
    { subject: [], results: [], warnings, hints, verdict: [] },
    { ...PLAIN, columns: style.columns },
  )
    .split('\n')
    .reduce((sum, line) => sum + (line === '' ? 0 : Math.max(1, Math.ceil(line.length / style.columns))), 0)
  let left = LINES_MAX - verdict.length - countWithGap(subject.length) - countWithGap(notes)
  const fitted = new Map<FlexibleSection, Section>()
  for (const section of results.toSorted((a, b) => a.rank - b.rank)) {
    const lines = section.format(Math.max(0, left - 1))
    fitted.set(section, lines)
    left -= countWithGap(lines.length)
  }
  return formatScreen({ ...fixed, results: results.map((section) => fitted.get(section) ?? []) }, style)
}

const countWithGap = (lines: number): number => (lines === 0 ? 0 : lines + 1)

/** Cuts a section to `room` lines, of which the last says that there is more. */
export function cutLines(lines: Section, room: number, style: TextStyle): Section {
  if (lines.length <= room) return lines
  return room < 2 ? [] : [...lines.slice(0, room - 1), style.dim('  … --verbose shows the rest')]
}

/**
 * Formats as many neighboring items as fit into `room` lines, and says how many are left out. The item at `focus` is
 * always among them, and the items before it are preferred, because they have led to it.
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
