/** Brings a program's output and its secrets into a form in which the lines of two runs can be compared. */

import { stripVTControlCharacters } from 'node:util'

const TIMESTAMP = /(?:\d{4}[-/]\d\d[-/]\d\d[T ])?\d\d:\d\d:\d\d(?:[.,]\d+)?/g
/** Quotes and escapes depend on the value, as in `"password": "a"` and `"password": null`. */
const QUOTING = /["'\\\r]/g
/** Matches the lines of `set -x`, which show an empty variable even if the script then checks it. */
const SHELL_TRACE = /^\++ /
const BASE64 = /[A-Za-z\d+/]+={0,2}/g

export type Decode = (text: string) => string

/** Decodes each word that is the base64 of one line of text, such as the `user:password` of a Docker configuration. */
export const decodeBase64: Decode = (text) =>
  text.replaceAll(BASE64, (word) => {
    const bytes = Buffer.from(word, 'base64')
    const decoded = bytes.toString().replace(/\n$/, '')
    return bytes.toString('base64') === word && /^[ -~]*$/.test(decoded) ? decoded : word
  })

const normalize = (text: string, decode: Decode): string =>
  decode(stripVTControlCharacters(text)).replaceAll(QUOTING, '').replaceAll(TIMESTAMP, '00:00:00')

const joinLines = (value: string): string => value.replaceAll('\n', ' ')

/** Lists the forms in which a value can appear in the result of `listLines`. */
export function listSpellings(value: string, decode: Decode): readonly string[] {
  const bytes = Buffer.from(value)
  const inUrl = encodeURIComponent(bytes.toString())
  const inStrictUrl = inUrl.replaceAll(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`)
  const spellings = [joinLines(value), JSON.stringify(value), inUrl, inStrictUrl, bytes.toString('base64')]
  return [...new Set(spellings.map((each) => normalize(each, decode).trim()))].filter((each) => each !== '')
}

/** Splits output into lines. Each of the `values` stays on one line, even if it has several, as a certificate does. */
export function listLines(output: string, values: readonly string[], decode: Decode): readonly string[] {
  let text = output
  for (const value of values) if (value.trim().includes('\n')) text = text.replaceAll(value.trim(), joinLines)
  const lines = text === '' ? [] : normalize(text.replace(/\n$/, ''), decode).split('\n')
  return lines.filter((line) => !SHELL_TRACE.test(line)).map((line) => line.trim())
}

/** Matches what can differ between two runs: a hexadecimal ID, or a number such as a process ID or a duration. */
const VARYING = /\b(?:[\da-f]{8,}(?:-[\da-f]{4,})*\b|(?:\d+[hm]){0,2}\d+(?:\.\d+)?(?: ?[nµum]?s\b)?)/g
/** This private-use character stands for a match of `VARYING`. */
export const MASK: string = '\uE000'

export const maskNumbers = (text: string): string => text.replaceAll(VARYING, MASK)

export const listNumbers = (text: string): string[] => text.match(VARYING) ?? []

export interface Line {
  readonly text: string
  /** Holds the line's text with `MASK` in place of each number or ID. */
  readonly masked: string
  readonly number: number
}

/** Returns the lines that `others` lacks. Each line of `others` accounts for only one equal line. */
export function subtractLines(lines: readonly string[], others: readonly string[]): readonly Line[] {
  const counts = new Map<string, number>()
  for (const text of others) counts.set(text, (counts.get(text) ?? 0) + 1)
  return lines.flatMap((text, number) => {
    const left = counts.get(text) ?? 0
    counts.set(text, left - 1)
    return left > 0 ? [] : [{ text, masked: maskNumbers(text), number }]
  })
}
