/** Turns a printed line into a template with a slot for each value from Vault, and matches other lines against it. */

import { listNumbers, MASK, maskNumbers, type Line } from './printed-lines.ts'

export interface Slot {
  readonly path: string
  readonly field: string
  /** The value as a run without faults prints it. */
  readonly text: string
  /** Whether the value counts as a secret. A number or a short value can be in a line by chance. */
  readonly isSecret: boolean
  /** Whether the value is a word such as `enabled`, which the program may print for reasons of its own. */
  readonly isPlainWord: boolean
  /** Holds the spellings of all values that Vault has had under the same key as this value. */
  readonly known: ReadonlySet<string>
  readonly maskedKnown: ReadonlySet<string>
}

export interface Template {
  readonly slots: readonly Slot[]
  /** Holds the fixed parts of the line around its values, such as `['key=', ';']` for the line `key=SECRET;`. */
  readonly literals: readonly string[]
  readonly maskedLiterals: readonly string[]
}

export interface FilledSlot {
  readonly slot: Slot
  readonly value: string
}

/** The number of possible ends of a value that are tried, because a value can contain the text that follows it. */
const ENDS_MAX = 200

/** Returns the first index at which `word` is in `text` without being a part of a longer word, or -1. */
export function findWord(text: string, word: string, from: number = 0): number {
  let at = text.indexOf(word, from)
  while (at !== -1 && /[\w-]/.test(text.charAt(at - 1) + text.charAt(at + word.length))) at = text.indexOf(word, at + 1)
  return at
}

/**
 * Splits a line into literal text and a slot for each candidate that occurs in it. If two candidates overlap, the
 * earlier one gets the slot. If they begin at the same place, the longer one gets it.
 */
export function createTemplate(line: string, candidates: readonly Slot[]): Template {
  const found: { readonly slot: Slot; readonly at: number }[] = []
  for (const slot of candidates) {
    const find = (from: number): number =>
      slot.isSecret ? line.indexOf(slot.text, from) : findWord(line, slot.text, from)
    for (let at = find(0); at !== -1; at = find(at + slot.text.length)) found.push({ slot, at })
  }
  const slots: Slot[] = []
  const literals: string[] = []
  let end = 0
  for (const { slot, at } of found.toSorted((a, b) => a.at - b.at || b.slot.text.length - a.slot.text.length)) {
    if (at < end) continue
    slots.push(slot)
    literals.push(line.slice(end, at))
    end = at + slot.text.length
  }
  literals.push(line.slice(end))
  return { slots, literals, maskedLiterals: literals.map(maskNumbers) }
}

/** Returns what a line has in each slot, or null if the rest of the line differs in more than its numbers. */
export function matchTemplate(template: Template, line: Line): readonly FilledSlot[] | null {
  const exact = matchTrimmed(template, line.text)
  if (exact !== null || line.masked === line.text) return exact
  const masked = matchTrimmed({ ...template, literals: template.maskedLiterals }, line.masked)
  if (masked === null) return null
  // The masked numbers in the values are restored, because a secret can differ from its substitute in only a number.
  const numbers = listNumbers(line.text)
  const unmask = (text: string): string => text.replaceAll(MASK, () => numbers.shift() ?? '')
  return masked.map(({ slot, value }, at) => {
    numbers.splice(0, listNumbers(template.literals[at] ?? '').length)
    return { slot, value: unmask(value) }
  })
}

function matchTrimmed(template: Template, line: string): readonly FilledSlot[] | null {
  const { literals } = template
  // Trimming has also removed the spaces next to an empty value at either end of the line.
  const before = literals[0] === '' ? (/^\s*/.exec(literals[1] ?? '')?.[0] ?? '') : ''
  const last = literals.at(-1) === '' ? (literals.at(-2) ?? '') : ''
  const after = last.slice(last.trimEnd().length)
  return fillSlots(template, line) ?? fillSlots(template, line + after) ?? fillSlots(template, before + line + after)
}

function fillSlots({ slots, literals }: Template, line: string): readonly FilledSlot[] | null {
  const [prefix = '', suffix = ''] = [literals[0], literals.at(-1)]
  if (!line.startsWith(prefix) || !line.slice(prefix.length).endsWith(suffix)) return null
  let rest = line.slice(prefix.length, line.length - suffix.length)
  const filled: FilledSlot[] = []
  for (const [at, slot] of slots.entries()) {
    const separator = literals[at + 1] ?? ''
    const end = at === slots.length - 1 ? rest.length : findEnd(rest, separator, slot)
    if (end === -1) return null
    filled.push({ slot, value: rest.slice(0, end).trim() })
    rest = rest.slice(end + separator.length)
  }
  return filled
}

function findEnd(text: string, separator: string, { known, maskedKnown }: Slot): number {
  const first = text.indexOf(separator)
  let end = first
  for (let tried = 0; end !== -1 && tried < ENDS_MAX; tried++) {
    const value = text.slice(0, end)
    if (value.includes(MASK) ? maskedKnown.has(value) : known.has(value)) return end
    end = text.indexOf(separator, end + 1)
  }
  return first
}
