/** Finds the scenario files of a baseline. */

import { STAT_OPTIONS } from '@fourtwelve/files'
import { readScenarioValue, type ReadText } from '@fourtwelve/scenario'
import { tryOr, UserError } from '@fourtwelve/text'
import type { NamedFile } from '@fourtwelve/verdict'
import { existsSync, realpathSync, statSync } from 'node:fs'
import { basename, extname, join, relative } from 'node:path'
import { readScenario } from '../inputs/shipped-scenarios.ts'

export interface EarlierFile extends NamedFile {
  /** The path from which the file is read. If the baseline is a directory, `path` is relative to that directory. */
  readonly location: string
  readonly hasClients: boolean
}

/** A directory is searched for moved scenarios down to this depth, and may have this many YAML and JSON files. */
const DEPTH_MAX = 16
const SEARCHED_FILES_MAX = 100_000

export const isDirectory = (path: string): boolean => tryOr(false, () => statSync(path, STAT_OPTIONS).isDirectory())

/**
 * Reads a file's name and kind. A file that no longer parses counts as having clients, so that its error is reported.
 */
export function describeEarlierFile(path: string, location: string, readText: ReadText): EarlierFile {
  const read = readScenario(location, readText)
  const { name, steps, clients } = ('text' in read ? tryOr(null, () => readScenarioValue(read.text, [])) : null) ?? {}
  return {
    path,
    location,
    name: typeof name === 'string' ? name : basename(path, extname(path)),
    hasClients: steps === undefined || clients !== undefined,
  }
}

/**
 * Lists the baseline's files at the paths of `files`. If one is missing, the list also has the baseline's scenarios
 * that no longer exist at their own paths, because they may have been moved.
 */
export async function listEarlierFiles(
  directory: string,
  files: readonly string[],
  readText: ReadText,
): Promise<readonly EarlierFile[]> {
  const paths = [...new Set(files)]
  const found = paths.flatMap((path) => {
    const location = join(directory, relative('.', path))
    // A link to the new file itself is left out, because a file would always pass a comparison with itself.
    const isOther = existsSync(location) && realpathSync(location) !== tryOr(null, () => realpathSync(path))
    return isOther ? [describeEarlierFile(path, location, readText)] : []
  })
  if (found.length === paths.length) return found
  const { globSync } = await import('tinyglobby')
  const all = globSync('**/*.{yaml,yml,json}', {
    cwd: directory,
    dot: true,
    deep: DEPTH_MAX,
    followSymbolicLinks: false,
    ignore: ['**/node_modules/**', '**/.git/**'],
  })
  if (all.length > SEARCHED_FILES_MAX)
    throw new UserError(
      `--baseline ${directory} has over ${SEARCHED_FILES_MAX} YAML and JSON files: name the checkout of one branch`,
    )
  const gone = all.filter((path) => {
    const location = join(directory, path)
    if (existsSync(path) || found.some((one) => one.location === location)) return false
    const read = readScenario(location, readText)
    return 'text' in read && /\bclients["']?\s*:[^]*\bflow["']?\s*:/.test(read.text)
  })
  return [...found, ...gone.toSorted().map((path) => describeEarlierFile(path, join(directory, path), readText))]
}
