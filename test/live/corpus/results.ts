/**
 * The stored results of the corpus. With `UPDATE=1`, the slow tests measure every client and rewrite them.
 * With `UPDATE=missing`, they measure only the clients that have no result.
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { CLIENTS } from './clients/index.js'

export type CorpusClient = (typeof CLIENTS)[number]

/** `grade` stores "pass", "untested" or a trial that failed. */
interface Results {
  readonly grade: string
  readonly simulate: 'pass' | 'fail'
}

const UPDATE = process.env['UPDATE']
export const IS_UPDATE: boolean = UPDATE === '1' || UPDATE === 'missing'

/** The result if `grade` exits with 2, because only the client's first run has sent one of its requests. */
export const UNTESTED = 'untested'

export const isTrial = (result: string | undefined): result is string =>
  result !== undefined && result !== 'pass' && result !== 'inconclusive' && result !== UNTESTED

const fileOf = (tool: keyof Results): URL => new URL(`results/${tool}.json`, import.meta.url)

export function readResults<Tool extends keyof Results>(tool: Tool): Partial<Record<string, Results[Tool]>> {
  return JSON.parse(readFileSync(fileOf(tool), 'utf8')) as Record<string, Results[Tool]>
}

export const needsUpdate = (tool: keyof Results, { name }: CorpusClient): boolean =>
  UPDATE !== 'missing' || !(name in readResults(tool))

export function storeResult<Tool extends keyof Results>(tool: Tool, name: string, result: Results[Tool]): void {
  const all = { ...readResults(tool), [name]: result }
  const ordered = Object.fromEntries(CLIENTS.map((client) => [client.name, all[client.name]]))
  writeFileSync(fileOf(tool), `${JSON.stringify(ordered, null, 2)}\n`)
}
