/** Prints the progress and the rows of a benchmark, and stores its figures for the manual. */

import { formatResult, type Machine } from '@fourtwelve/benchmark/measuring/result'
import { tableText, WIDTH, type Section } from '@fourtwelve/benchmark/measuring/row'
import { readFileSync, writeFileSync } from 'node:fs'

export const VERSION: string = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')).version

interface Origin {
  /** The version of fourtwelve that was measured. */
  readonly version: string
  readonly date: string
  readonly machine: Machine
}

const fileOf = (name: string): URL => new URL(`../results/${name}.json`, import.meta.url)

/** Writes bench/results/<name>.json, from which the manual takes its figures. */
export const writeResult = (name: string, result: object): void =>
  writeFileSync(fileOf(name), formatResult(result, VERSION))

export const readResult = <Result>(name: string): Result & Origin => JSON.parse(readFileSync(fileOf(name), 'utf8'))

/**
 * On a terminal, replaces the progress line, which an empty text clears. Elsewhere, prints the text unless it is empty.
 */
export function showProgress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${text}`)
  else if (text !== '') process.stderr.write(`${text}\n`)
}

/** A table needs this width for its essential columns. */
const WIDTH_MIN = 80

export const findWidth = (): number => Math.max(WIDTH_MIN, Math.min(WIDTH, process.stdout.columns || WIDTH))

export function printRows(sections: readonly Section[]): void {
  showProgress('')
  process.stdout.write(tableText(sections, findWidth()))
}
