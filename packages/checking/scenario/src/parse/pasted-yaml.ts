/** Repairs YAML that was copied from a chat or a web page. Every value keeps its line and its column. */

export const NO_BREAK_SPACE: RegExp = /[\u00A0\u2007\u202F]/

/** Only the indentation, the dashes of a list and the space after a key are repaired, so values stay as they are. */
const LINE_START = /^(?:\p{Zs}|-(?=\p{Zs}))*(?:[\w./<>"'-]+:\p{Zs}+)?/gmu
const FENCE = /^(?:`{3,}|~{3,})(?:ya?ml|json)?\s*$/i

export function repairPastedYaml(text: string): string {
  const lines = text.replaceAll(LINE_START, (start) => start.replaceAll(/\p{Zs}/gu, ' ')).split(/\r\n?|\n/)
  const isFilled = (line: string): boolean => line.trim() !== ''
  const outer = [lines.findIndex(isFilled), lines.findLastIndex(isFilled)]
  return lines.map((line, at) => (outer.includes(at) && FENCE.test(line) ? '' : line)).join('\n')
}

/** Explains a syntax error in a line that has a Markdown fence or a no-break space. Returns null for other lines. */
export function explainPastedLine(line: string): string | null {
  if (FENCE.test(line)) return 'this is a code fence of Markdown: keep only the lines between the fences'
  return NO_BREAK_SPACE.test(line) ? 'this line has a no-break space: replace it with an ordinary one' : null
}
