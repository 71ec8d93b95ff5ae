/**
 * Finds the sources that a test depends on. The edges are imports, and paths in quotes such as that of a thread's
 * entry. A path in `dist` stands for its source.
 */

import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, resolve, sep } from 'node:path'
import { listFiles, ROOT } from '../../../packages/fourtwelve/clone/sources.js'
import { TEST_FILES } from './kinds.ts'

const require = createRequire(join(ROOT, 'package.json'))

const COMMAND = join(ROOT, 'packages/fourtwelve/bin/fourtwelve.js')
const PAGE_SOURCES = join(ROOT, 'packages/reporting/page/src')

const TYPE_IMPORT = /^(?:import|export) type\b[^']*?from '[^']+'/gm
const REFERENCE =
  /'(\.{1,2}\/[\w./-]+\.[cm]?[jt]sx?)'|(?:from |import\(|resolve\()'((?:@fourtwelve\/|fourtwelve\b)[\w/-]*)'/g

const listPaths = (folder: string): string[] => listFiles(folder).map((file) => join(folder, file))

/** Returns the source of a compiled file, or the file itself. Returns nothing if neither exists. */
function findSources(path: string): string[] {
  if (path.endsWith('.html')) return listPaths(PAGE_SOURCES)
  const source = path.replace(/^(.*[/\\])dist([/\\].*)\.js$/, '$1src$2')
  return [`${source}.ts`, `${source}.tsx`, source.replace(/\.js$/, '.ts'), path].filter(existsSync).slice(0, 1)
}

function resolvePackage(name: string): string[] {
  try {
    return findSources(require.resolve(name))
  } catch {
    // A name that does not resolve fails in the test itself. Only a page may not have been built yet.
    return name.startsWith('@fourtwelve/page/') ? listPaths(PAGE_SOURCES) : []
  }
}

function listReferences(file: string): string[] {
  const text = readFileSync(file, 'utf8').replaceAll(TYPE_IMPORT, '')
  const references = Array.from(text.matchAll(REFERENCE), ([, path, name = '']) =>
    path === undefined ? resolvePackage(name) : findSources(resolve(dirname(file), path)),
  )
  const startsCommand = !file.includes(`${sep}src${sep}`) && /(bin\/|npx )fourtwelve\b/.test(text)
  return [...references.flat(), ...(startsCommand ? [COMMAND] : [])]
}

/** Returns those of the tests that depend on a file. */
export function filterDependents(tests: readonly string[], target: string): string[] {
  const dependents = new Map<string, string[]>()
  const files = new Set(tests.map((test) => resolve(ROOT, test)))
  for (const file of files)
    for (const reference of listReferences(file)) {
      files.add(reference)
      dependents.set(reference, [...(dependents.get(reference) ?? []), file])
    }
  const affected = new Set([resolve(ROOT, target)])
  for (const file of affected) for (const dependent of dependents.get(file) ?? []) affected.add(dependent)
  return tests.filter((test) => affected.has(resolve(ROOT, test)))
}

/** Lists the test files that watch mode repeats after a source has changed. */
export const listAffectedTests = (source: string): string[] =>
  filterDependents(
    TEST_FILES.map((file) => join(ROOT, file)),
    source,
  )

/** Tells whether one of these test files starts the command as a process. */
export const includesCommandStart = (tests: readonly string[]): boolean => filterDependents(tests, COMMAND).length > 0
