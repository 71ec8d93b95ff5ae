/** Creates directories, and removes temporary files at exit. */

import { systemError, tryOr } from '@fourtwelve/text'
import { closeSync, constants, mkdirSync, openSync, rmdirSync, rmSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'

/** Creates a directory with its parents. Returns null, or the error as text that follows the path. */
export const createDir = (path: string, mode: number): string | null => createLevels(path, mode).error

/**
 * Checks that files can be created in a directory, which is created temporarily if it is missing. Returns null, or an
 * error text to print after the path.
 */
export function dirError(path: string): string | null {
  const { created, error } = createLevels(path, 0o777)
  try {
    return error ?? createFileError(path)
  } finally {
    for (const directory of created.toReversed()) {
      try {
        rmdirSync(directory)
      } catch {
        // Another process has written into the directory, so it stays.
        break
      }
    }
  }
}

/** Tries to create a file. Checking permissions is not enough, because root has them on a read-only file system. */
function createFileError(directory: string): string | null {
  try {
    closeSync(openUnnamedFile(directory))
    return null
  } catch (error) {
    return `is not writable: ${creationError(error)}`
  }
}

/** Node.js has no constant for this flag of Linux. */
const O_TMPFILE = 0o20_000_000 | constants.O_DIRECTORY

/**
 * Opens a new file that the operating system frees when it is closed, or when the process ends. On most file systems of
 * Linux, the file never has a name, so no signal can leave it behind. Elsewhere, its name is removed at once.
 */
export function openUnnamedFile(directory: string): number {
  const unnamed =
    process.platform === 'linux' ? tryOr(null, () => openSync(directory, O_TMPFILE | constants.O_RDWR, 0o600)) : null
  if (unnamed !== null) return unnamed
  const path = join(directory, `.fourtwelve-${crypto.randomUUID()}`)
  const file = openSync(path, 'wx+', 0o600)
  rmSync(path)
  return file
}

interface Levels {
  /** The directories that were missing, parents first. */
  readonly created: readonly string[]
  readonly error: string | null
}

/** Creates missing directories one at a time, because `mkdirSync` with `recursive` never returns in /proc. */
function createLevels(path: string, mode: number): Levels {
  const missing: string[] = []
  const created: string[] = []
  for (let at = resolve(path); ; at = dirname(at)) {
    const kind = kindOf(at)
    if (kind === 'file') {
      const error = at === resolve(path) ? 'is a file: name a directory' : `cannot be created: ${at} is a file`
      return { created, error }
    }
    if (kind === 'directory' || dirname(at) === at) break
    missing.push(at)
  }
  for (const directory of missing.toReversed()) {
    try {
      mkdirSync(directory, { mode })
      created.push(directory)
    } catch (error) {
      // Another process may have created it.
      if (kindOf(directory) !== 'directory')
        return { created, error: `cannot be created: ${directory}: ${creationError(error)}` }
    }
  }
  return { created, error: null }
}

/** The parent directory exists, so ENOENT means that the file system does not allow new files, as in /proc. */
const creationError = (error: unknown): string =>
  error instanceof Error && 'code' in error && error.code === 'ENOENT'
    ? 'its file system does not allow new files'
    : systemError(error)

const kindOf = (path: string): 'directory' | 'file' | 'missing' =>
  tryOr('missing', () => (statSync(path).isDirectory() ? 'directory' : 'file'))

const temporary = new Set<string>()
let isListening = false

/**
 * Removes a file or directory on the process's `exit` event, which an unhandled signal skips. Returns a function that
 * removes it now.
 */
export function removeOnExit(path: string): () => void {
  if (!isListening) {
    isListening = true
    process.on('exit', () => {
      for (const leftover of temporary) {
        try {
          remove(leftover)
        } catch {
          // The error is ignored, so that the other paths are still removed and the exit code stays the same. Windows
          // cannot remove a file that a node still maps.
        }
      }
    })
  }
  temporary.add(path)
  return () => {
    temporary.delete(path)
    remove(path)
  }
}

/** Windows may keep a file in use for a moment after it was closed, so a removal is retried. */
const REMOVE_RETRIES_MAX = 3

const remove = (path: string): void => rmSync(path, { recursive: true, force: true, maxRetries: REMOVE_RETRIES_MAX })
