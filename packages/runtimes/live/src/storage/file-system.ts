/** Wraps the file operations on a data directory that can fail on Windows or on a network share. */

import { chmodSync, closeSync, fsyncSync, openSync, renameSync, rmSync } from 'node:fs'

/** The error codes with which file systems report an operation that they do not support. */
const UNSUPPORTED = ['EACCES', 'EINVAL', 'ENOSYS', 'ENOTSUP', 'EPERM']
/**
 * The error codes with which Windows reports a file that is in use, for example because it is memory-mapped or a virus
 * scanner has opened it.
 */
const IN_USE = ['EACCES', 'EBUSY', 'ENOTEMPTY', 'EPERM']

const IN_USE_ATTEMPTS_MAX = 20
const IN_USE_PAUSE_MS = 50

const hasCode = (error: unknown, codes: readonly string[]): boolean =>
  error instanceof Error && 'code' in error && codes.includes(String(error.code))

/**
 * Runs `operation` and returns its result, or null if the file system does not support it. Other errors, such as EIO,
 * are rethrown.
 */
export function tryIfSupported<Result>(operation: () => Result): Result | null {
  try {
    return operation()
  } catch (error) {
    if (hasCode(error, UNSUPPORTED)) return null
    throw error
  }
}

/** Makes a file private to its owner. On a file system without modes, the mount's permissions apply instead. */
export function restrictToOwner(file: string): void {
  tryIfSupported(() => chmodSync(file, 0o600))
}

/**
 * Flushes a directory to disk, so that a rename or removal in it survives a crash. Does nothing on Windows and on
 * shares that cannot flush directories.
 */
export function flushDirectory(folder: string): void {
  if (process.platform === 'win32') return
  const opened = openSync(folder, 'r')
  try {
    tryIfSupported(() => fsyncSync(opened))
  } finally {
    closeSync(opened)
  }
}

/**
 * Renames a file, and retries while it is in use. The caller must have closed both files, because Windows cannot rename
 * or replace a file that LMDB has mapped.
 */
export const renameClosed = (from: string, to: string): void => retryWhileInUse(() => renameSync(from, to))

/** Removes a file or a directory, if it exists. The caller must have closed every LMDB file in it. */
export const removeClosed = (path: string, options: { readonly recursive?: true } = {}): void =>
  retryWhileInUse(() => rmSync(path, { ...options, force: true }))

/**
 * Runs `operation`, and retries it for about a second while it fails because a file is in use. Windows, even under WSL
 * or behind a share, may keep a file locked for a moment after it was closed.
 */
function retryWhileInUse(operation: () => void): void {
  for (let attempt = 1; ; attempt++) {
    try {
      return operation()
    } catch (error) {
      if (attempt === IN_USE_ATTEMPTS_MAX || !hasCode(error, IN_USE)) throw error
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, IN_USE_PAUSE_MS)
  }
}
