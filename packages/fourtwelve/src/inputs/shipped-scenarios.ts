/** The scenarios of this package: `run scenarios/01*.yaml` works in every directory. */

import type { ReadText } from '@fourtwelve/scenario'
import { INPUT_BYTES_MAX } from '@fourtwelve/files'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'

const FOLDER = new URL('../../../../scenarios/', import.meta.url)
/** How they are named, also in other directories. */
const SHIPPED = /^scenarios\/[\w*-]+(\.yaml)?$/

/** A pattern that the shell has not expanded, because no file matches it, becomes the scenarios that it matches. */
export function expandShipped(file: string): readonly string[] {
  if (!SHIPPED.test(file) || existsSync(file)) return [file]
  const pattern = new RegExp(`^${basename(file, '.yaml').replaceAll('*', '.*')}\\.yaml$`)
  const found = readdirSync(FOLDER)
    .filter((name) => pattern.test(name))
    .map((name) => `scenarios/${name}`)
  return found.length === 0 ? [file] : found
}

/** Reads a scenario of the user, or else the one of this package with this name. */
export function readScenario(file: string, readText: ReadText): ReturnType<ReadText> {
  const read = readText(file, INPUT_BYTES_MAX)
  if ('text' in read || !SHIPPED.test(file)) return read
  const shipped = new URL(basename(file), FOLDER)
  return existsSync(shipped) ? { text: readFileSync(shipped, 'utf8') } : read
}
