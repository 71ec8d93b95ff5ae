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

/**
 * The search for moved scenarios descends this many directories, and allows `SEARCHED_FILES_MAX` YAML and JSON files.
 */
const DEPTH_MAX = 16
const SEARCHED_FILES_MAX = 100_000

export const isDirectory = (path: string): boolean => tryOr(false, () => statSync(path, STAT_OPTIONS).isDirectory())

/**
 * Reads the name of a baseline's scenario file, and whether it has clients. A file that cannot be parsed counts as
 * having clients, so that its error is reported.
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

/** Searches for the two keys one after the other, because one pattern would search again after each `clients`. */
function looksLikeJobs(text: string): boolean {
  const start = text.search(/\bclients["']?\s*:/)
  return start >= 0 && /\bflow["']?\s*:/.test(text.slice(start))
}

/**
 * Lists the baseline's files at the paths of `files`. If one is missing, it may have been moved, so the list also has
 * each scenario of the baseline whose path does not exist in the current directory.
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
    return 'text' in read && looksLikeJobs(read.text)
  })
  return [...found, ...gone.toSorted().map((path) => describeEarlierFile(path, join(directory, path), readText))]
}
