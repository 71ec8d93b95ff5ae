/** Finds the files in which Terraform keeps local state, and those that select its workspace and its backend. */

import { tryOr } from '@fourtwelve/text'
import { readdirSync, type Dirent } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { listNames } from './file-snapshot.ts'
import { CONFIGURATION_FILE, listBackendPaths } from './terraform-backend.ts'
import { findKind } from './user-commands.ts'

export interface StateSearch {
  /** Lists the paths where Terraform state exists now or could be created. Every call searches the same roots again. */
  listPaths(): readonly string[]
  /** The directories that contained Terraform files when the search was started. */
  readonly configurations: readonly string[]
  /** How many levels of subdirectories are searched, if there were too many to search all. Otherwise it is null. */
  readonly levels: number | null
}

/**
 * The maximum number of directories to search. The search goes level by level, and stops before the level that would
 * exceed this number.
 */
export const DIRECTORIES_MAX: number = 20_000
/**
 * Matches the names of Terraform's state and backup files, such as `terraform.tfstate`, `prod.tfstate.backup` and
 * `terraform.tfstate.1700000000.backup`.
 */
export const STATE_FILE: RegExp = /\.tfstate(?:(?:\.\d+)?\.backup)?$/
export const WORKSPACES: string = 'terraform.tfstate.d'
const SKIPPED: ReadonlySet<string> = new Set(['.git', '.terraform', 'node_modules', 'site-packages', '__pycache__'])

/** Returns the path of the state that a backup belongs to. Any other path is returned unchanged. */
export const removeBackupSuffix = (path: string): string => path.replace(/(?:\.\d{9,})?\.backup$/, '')

/** Lists a path, the path of its usual backup, and its existing backups with a time in their names. */
export function listWithBackups(path: string): readonly string[] {
  const backups = listNames(dirname(path))
    .filter((name) => removeBackupSuffix(name) === basename(path))
    .map((name) => join(dirname(path), name))
  return [...new Set([path, `${path}.backup`, ...backups])]
}

/** Searches `roots` and their subdirectories for Terraform's files, and parses none of them. */
export const searchDirectories = (roots: readonly string[]): Walk => walk(roots, Infinity, DIRECTORIES_MAX)

/**
 * Continues from the result of `searchDirectories`. `named` has additional state files that the user's commands name.
 * `dataDirectory` is `.terraform`, or the value of `TF_DATA_DIR`.
 */
export function startStateSearch(first: Walk, named: readonly string[], dataDirectory: string): StateSearch {
  // The state paths that the backends configure are read only once, at the start. An existing file that was discovered
  // only later would look as if the command had created it, and would be removed.
  const configured = first.configurations.flatMap((directory) => [
    join(directory, 'terraform.tfstate'),
    ...listBackendPaths(directory, dataDirectory).map(({ path }) => path),
  ])
  const workspaceParents = first.configurations.map((directory) => join(directory, WORKSPACES))
  const fixed = [...named, ...workspaceParents, ...configured.flatMap((path) => [path, `${path}.backup`])]
  return {
    configurations: first.configurations,
    levels: first.levels,
    listPaths() {
      const { files, configurations } = walk(first.roots, first.levels ?? Infinity, Infinity)
      const selections = [...first.configurations, ...configurations].flatMap((directory) =>
        ['environment', 'terraform.tfstate'].map((name) => resolve(directory, dataDirectory, name)),
      )
      const workspaces = configured.filter((path) => findKind(path) === 'directory').flatMap(listWorkspaces)
      return [...new Set([...files, ...selections, ...fixed, ...workspaces])]
    },
  }
}

export interface Walk {
  readonly roots: readonly string[]
  readonly files: readonly string[]
  readonly configurations: readonly string[]
  readonly levels: number | null
}

function walk(roots: readonly string[], levelsMax: number, directoriesMax: number): Walk {
  const files: string[] = []
  const configurations: string[] = []
  const seen = new Set(roots)
  for (let level = 0, directories = [...seen]; ; level++) {
    const below: string[] = []
    for (const directory of directories) {
      const entries = listEntries(directory)
      if (entries.some(({ name }) => CONFIGURATION_FILE.test(name))) configurations.push(directory)
      for (const entry of entries) {
        if (entry.name === WORKSPACES) files.push(...listWorkspaces(join(directory, entry.name)))
        else if (!entry.isDirectory()) files.push(...(STATE_FILE.test(entry.name) ? [join(directory, entry.name)] : []))
        else if (!SKIPPED.has(entry.name) && !isStoreOfCopies(directory)) below.push(join(directory, entry.name))
      }
    }
    directories = below.filter((path) => !seen.has(path))
    if (directories.length === 0) return { roots, files, configurations, levels: null }
    if (level >= levelsMax || seen.size + directories.length > directoriesMax)
      return { roots, files, configurations, levels: level }
    for (const path of directories) seen.add(path)
  }
}

/**
 * Returns whether the directory holds fourtwelve's own backups (see `saved-copies.ts`). A search that starts in the
 * home directory must skip them.
 */
const isStoreOfCopies = (directory: string): boolean =>
  basename(directory) === 'saved' && basename(dirname(directory)).startsWith('fourtwelve')

/** Lists the state files of all workspaces, and their directories, because an empty directory is a workspace too. */
const listWorkspaces = (parent: string): readonly string[] => [
  parent,
  ...listEntries(parent).flatMap(({ name }) => {
    const workspace = join(parent, name)
    const files = listEntries(workspace).filter((entry) => STATE_FILE.test(entry.name))
    return findKind(workspace) === 'directory' ? [workspace, ...files.map((each) => join(workspace, each.name))] : []
  }),
]

/** A missing or unreadable directory can be skipped, because the user's command cannot change state in it either. */
const listEntries = (directory: string): readonly Dirent[] =>
  tryOr([], () => readdirSync(directory, { withFileTypes: true }))
