/** Assigns each test file to a project of vitest: see docs/development/testing.md#write-a-test. */

import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { ROOT } from '../../../packages/fourtwelve/clone/sources.js'
import { listRepositoryFiles } from '../repository-files.ts'

const TEST_FILE = /^(?:test\/|packages\/.*\/test\/|packages\/fourtwelve\/examples\/).*\.test\.ts$/

/** These calls must run before the file's imports, so they have no effect in a process that another file has used. */
const NEEDS_NEW_PROCESS = /^(?:const \w+ = )?vi\.(?:mock|hoisted)\(/m
/** Files of these kinds always get a new process. */
const ISOLATED_KINDS = new Set(['alone', 'long'])

/** The paths of all test files, relative to the root. */
export const TEST_FILES: readonly string[] = listRepositoryFiles().filter((file) => TEST_FILE.test(file))

/** Returns the word before `.test.ts`, such as `slow`, or `quick` for a name without such a word. */
export const findKind = (file: string): string => /\.(.+)\.test\.ts$/.exec(basename(file))?.[1] ?? 'quick'

function findProject(file: string): string {
  const kind = findKind(file)
  const isApart = !ISOLATED_KINDS.has(kind) && NEEDS_NEW_PROCESS.test(readFileSync(join(ROOT, file), 'utf8'))
  return isApart ? `${kind}-isolated` : kind
}

/** Maps the path of each test file to the name of its project. */
export const PROJECTS: ReadonlyMap<string, string> = new Map(TEST_FILES.map((file) => [file, findProject(file)]))

/** Returns those of the files that belong to a project. */
export const selectFiles = (project: string, files: readonly string[]): string[] =>
  files.filter((file) => PROJECTS.get(file) === project)
