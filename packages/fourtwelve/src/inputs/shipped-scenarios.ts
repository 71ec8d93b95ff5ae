/** The scenarios of this package: `run "scenarios/01*.yaml"` works in every directory. */

import type { ReadText } from '@fourtwelve/scenario'
import { INPUT_BYTES_MAX } from '@fourtwelve/files'
import { existsSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const FOLDER = new URL('../../../../scenarios/', import.meta.url)
/** Matches the path by which users name a bundled scenario from any directory, such as `scenarios/01*.yaml`. */
const SHIPPED = /^scenarios[/\\]([\w*?[\]!-]+)(?:\.yaml)?$/

/** Returns the scenarios of this package that a name or a pattern such as `scenarios/01*` stands for. */
export async function findShipped(
  word: string,
  matchNames: (pattern: string, directory: string) => Promise<readonly string[]>,
): Promise<readonly string[]> {
  const [, pattern] = SHIPPED.exec(word) ?? []
  if (pattern === undefined) return []
  const names = await matchNames(`${pattern}.yaml`, fileURLToPath(FOLDER))
  return names.map((name) => `scenarios/${name}`)
}

/** Reads a scenario of the user, or else the one of this package with this name. */
export function readScenario(file: string, readText: ReadText): ReturnType<ReadText> {
  const read = readText(file, INPUT_BYTES_MAX)
  if ('error' in read && read.error.includes('is a directory'))
    return { error: `is a directory: name a scenario file, or give \`run\` the pattern "${join(file, '*.yaml')}"` }
  if ('text' in read || !read.error.includes('no such file') || !SHIPPED.test(file)) return read
  const shipped = new URL(basename(file), FOLDER)
  return existsSync(shipped) ? { text: readFileSync(shipped, 'utf8') } : read
}
