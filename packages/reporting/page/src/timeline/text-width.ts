/** Estimates an upper bound of a text's width in the font Inter, because labels are placed even without a browser. */

import { sumBy } from '@fourtwelve/protocol'

const WIDTHS: readonly (readonly [characters: string, width: number])[] = [
  ['ijlI ', 0.27],
  ["!,.:;'`|()[]/ft", 0.37],
  ['r-_"{}^', 0.46],
  ['aceksvxyzJLF?*', 0.58],
  ['ACDGHKNOQUVXY', 0.74],
  ['mwMW%@…', 0.92],
  ['→', 1],
]
const OTHERS = 0.64

export const textWidth = (text: string, size: number): number =>
  size *
  sumBy(Array.from(text), (character) => WIDTHS.find(([characters]) => characters.includes(character))?.[1] ?? OTHERS)

/** Cuts a text to `room` pixels at the font size `size`, and marks the cut with an ellipsis. */
export function shorten(text: string, size: number, room: number): string {
  if (textWidth(text, size) <= room) return text
  let used = textWidth('…', size)
  const kept = Array.from(text).filter((character) => (used += textWidth(character, size)) <= room)
  return `${kept.join('')}…`
}

export const measurePennant = (text: string): number => textWidth(text, 11) + 16
