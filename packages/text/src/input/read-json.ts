/** Parses the JSON that users pass, within the limits of `limits.ts`. */

import { JSON_DEPTH_MAX, JSON_VALUES_MAX } from './limits.ts'
import type { PlainValue } from './plain-value.ts'
import { tryOr } from '../errors.ts'

interface JsonProblem {
  /** The error message. It never quotes the input, which may contain a credential. */
  readonly error: string
  /** True if the input exceeds a limit on size or depth, and false if the input is not valid JSON. */
  readonly exceedsLimit: boolean
  /** The line of the problem, counted from 1, or null if the parser reports no position. */
  readonly line: number | null
}

export function readJson(text: string): { readonly value: PlainValue } | JsonProblem {
  const excess = findExcess(text)
  if (excess !== null) return excess
  try {
    return { value: JSON.parse(text) as PlainValue }
  } catch (error) {
    const position = /in JSON at position (\d+)|after JSON at position (\d+)/.exec(String(error))
    return {
      error: 'invalid JSON: look for a missing or extra comma, quote or brace',
      exceedsLimit: false,
      line: position === null ? null : findLine(text, Number(position[1] ?? position[2])),
    }
  }
}

/** Parses a text that may or may not be JSON. Returns undefined if the text is not JSON or exceeds a limit. */
export function tryJson(text: string): PlainValue | undefined {
  if (findExcess(text) !== null) return undefined
  return tryOr(undefined, () => JSON.parse(text) as PlainValue)
}

/**
 * Returns the limit on depth or size that the text exceeds, or null if it exceeds none. This check must run before
 * parsing, because `JSON.parse` aborts the process when the heap is full.
 */
function findExcess(text: string): JsonProblem | null {
  if (isSurelyWithinLimits(text)) return null
  let depth = 0
  let values = 1
  let isQuoted = false
  for (let at = 0; at < text.length; at++) {
    const character = text[at]
    if (character === '"') isQuoted = !isQuoted
    else if (isQuoted) at += character === '\\' ? 1 : 0
    else if (character === ']' || character === '}') depth -= 1
    else if (character === ',') values += 1
    else if (character === '[' || character === '{') {
      depth += 1
      values += 1
    }
    if (depth > JSON_DEPTH_MAX) return describeExcess(`nested deeper than ${JSON_DEPTH_MAX} levels`, text, at)
    if (values > JSON_VALUES_MAX) return describeExcess(`more than ${JSON_VALUES_MAX} values`, text, at)
  }
  return null
}

/** This shortcut avoids scanning each character of the millions of short lines in a log. */
function isSurelyWithinLimits(text: string): boolean {
  if (text.length >= JSON_VALUES_MAX) return false
  return text.length <= JSON_DEPTH_MAX || countIn(text, '{') + countIn(text, '[') <= JSON_DEPTH_MAX
}

function countIn(text: string, character: string): number {
  let count = 0
  for (let at = text.indexOf(character); at >= 0; at = text.indexOf(character, at + 1)) count += 1
  return count
}

const findLine = (text: string, offset: number): number => countIn(text.slice(0, offset), '\n') + 1

const describeExcess = (excess: string, text: string, offset: number): JsonProblem => ({
  error: `${excess}, which is the limit for JSON: check that it is the right file`,
  exceedsLimit: true,
  line: findLine(text, offset),
})
