/**
 * Checks that this process may open enough files before it starts threads. A thread that runs out of files while it
 * loads cannot report the cause, because the loaders of Node.js and LMDB take an unreadable file for a missing one.
 */

import { UserError } from '@fourtwelve/text'
import { existsSync, readdirSync, readFileSync } from 'node:fs'

/** A node's thread keeps 9 files open, and opens one more at a time while it loads its code. */
const FILES_PER_THREAD = 10
/** The main thread needs up to this many further files while threads start, for its own code and its ports. */
const FILES_OF_MAIN_THREAD = 16
/** The limit on open files is read only on Linux. Elsewhere, this default of macOS is assumed. */
const ASSUMED_FILES_MAX = 10_240
const LIMITS_FILE = '/proc/self/limits'
const OPEN_FILES_FOLDER = '/proc/self/fd'

export const TOO_FEW_FILES = 'this process needs more open files than `ulimit -Hn` allows: raise that limit'

export function readFilesMax(): number {
  const limits = existsSync(LIMITS_FILE) ? readFileSync(LIMITS_FILE, 'utf8') : ''
  return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? ASSUMED_FILES_MAX)
}

/** The number of threads that are starting, and may not have opened their files yet. */
let starting = 0

export function hasFilesFor(threads: number): boolean {
  const open = existsSync(OPEN_FILES_FOLDER) ? readdirSync(OPEN_FILES_FOLDER).length : 0
  return open + FILES_OF_MAIN_THREAD + (starting + threads) * FILES_PER_THREAD <= readFilesMax()
}

/** Calls `start`, which starts this many threads. Throws UserError instead if the threads would run out of files. */
export async function withFilesFor<Result>(threads: number, start: () => Promise<Result>): Promise<Result> {
  if (!hasFilesFor(threads)) throw new UserError(TOO_FEW_FILES)
  starting += threads
  try {
    return await start()
  } finally {
    starting -= threads
  }
}
