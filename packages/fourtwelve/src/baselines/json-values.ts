/** Reads the JSON values of a saved result: one on each line, or indented by `jq .`, or in the array of `jq -s .`. */

import { readJson, tryJson } from '@fourtwelve/text'

/** Matches the start of a top-level JSON value. In all three layouts, no nested value begins in the first column. */
const VALUE_START = /^(?=[{[])/m

const countLines = (text: string): number => text.split('\n').length - 1

/** Returns the values, or a `problem` that continues a sentence that begins with the file's path. */
export function readJsonValues(text: string): { readonly values: readonly unknown[] } | { readonly problem: string } {
  const whole = tryJson(text)
  if (whole !== undefined) return { values: [whole].flat() }
  const values: unknown[] = []
  let line = 1
  for (const part of text.split(VALUE_START)) {
    const read = part.trim() === '' ? { value: [] } : readJson(part)
    if ('error' in read) return { problem: explainProblem(part, line, read) }
    values.push([read.value].flat())
    line += countLines(part)
  }
  return { values: values.flat() }
}

function explainProblem(
  part: string,
  firstLine: number,
  { error, exceedsLimit, line }: Extract<ReturnType<typeof readJson>, { readonly error: string }>,
): string {
  if (exceedsLimit) return `has ${error}`
  const findLine = (offset: number): number => firstLine + countLines(part.slice(0, offset))
  if (!/^\s*[{[]/.test(part)) {
    const isBanner = /^\s*> /.test(part)
    const advice = isBanner ? ', but the banner of `npm run`: save it with `npm run --silent`' : ': remove that line'
    return `has no JSON in line ${findLine(part.search(/\S/))}${advice}`
  }
  const last = findLine(part.trimEnd().length)
  const at = line === null ? last : Math.min(last, firstLine + line - 1)
  const isText = at > firstLine && /^[^\s{}[\]]/.test(part.split('\n')[at - firstLine] ?? '')
  if (isText) return `has no JSON in line ${at}: remove that line`
  return at === last ? `is cut off or damaged in line ${at}` : `has invalid JSON in line ${at}`
}
