/**
 * Cuts a long text into slices, because running a replacement on the whole text at once takes many times its size in
 * memory.
 */

export const SLICE_LENGTH: number = 2 ** 18

/**
 * Splits a text into slices of at most `SLICE_LENGTH` characters. Where possible, a slice ends just before a run of
 * whitespace, so that no word is split. An empty text gives one empty slice.
 */
export function sliceText(text: string): readonly string[] {
  const slices: string[] = []
  let rest = text
  while (rest.length > SLICE_LENGTH) {
    const space = rest.slice(0, SLICE_LENGTH).lastIndexOf(' ')
    const end = (space > 0 && rest.slice(0, space).trimEnd().length) || SLICE_LENGTH
    slices.push(rest.slice(0, end))
    rest = rest.slice(end)
  }
  return [...slices, rest]
}
