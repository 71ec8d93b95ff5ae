/**
 * Creates the data directory and locks it for one process.
 * Invariants:
 * - An unusable directory is reported before anything in it changes.
 * - The lock of a killed process is taken over, by one process only.
 */

import { createDir, removeOnExit } from '@fourtwelve/files'
import { systemError, UserError } from '@fourtwelve/text'
import { accessSync, closeSync, constants, futimesSync, openSync, rmSync, writeSync } from 'node:fs'
import { resolve } from 'node:path'
import { findLockHolder } from './lock-holder.ts'

/** Creates the directory if it is missing. Throws UserError if it cannot be used. */
export function createDataDir(directory: string): void {
  const problem = createDir(directory, 0o700)
  if (problem !== null) throw new UserError(`--data-dir ${directory} ${problem}`)
  try {
    accessSync(directory, constants.R_OK | constants.W_OK | constants.X_OK)
  } catch (error) {
    throw new UserError(`--data-dir ${directory} cannot be used: ${systemError(error)}`)
  }
}

/** Locks a data directory, and returns a function that unlocks it. Throws UserError if it is unusable or locked. */
export function lockDataDir(directory: string): () => void {
  createDataDir(directory)
  try {
    return takeLock(lockIn(directory), directory)
  } catch (error) {
    if (error instanceof UserError) throw error
    throw new UserError(`--data-dir ${directory} cannot be locked: ${systemError(error)}`)
  }
}

/** The locks that this module holds. The process ID in a lock does not show that, because containers reuse IDs. */
const held = new Set<string>()

const LOCK_ATTEMPTS_MAX = 3

function takeLock(lock: string, directory: string): () => void {
  for (let attempt = 1; ; attempt++) {
    try {
      return createLock(lock)
    } catch (error) {
      const exists = error instanceof Error && 'code' in error && error.code === 'EEXIST'
      if (!exists || attempt === LOCK_ATTEMPTS_MAX) throw error
    }
    requireFreeLock(lock, directory)
    // Without this second lock, a process could remove the lock that another has just put in place of the stale one.
    const release = takeLock(`${lock}.takeover`, directory)
    try {
      if (requireFreeLock(lock, directory) === 'stale') rmSync(lock, { force: true })
    } finally {
      release()
    }
  }
}

/** Creates a lock file and keeps it open, which distinguishes its holder from an unrelated process with the same ID. */
function createLock(lock: string): () => void {
  const file = openSync(lock, 'wx', 0o600)
  try {
    writeSync(file, String(process.pid))
  } catch (error) {
    closeSync(file)
    rmSync(lock, { force: true })
    throw error
  }
  stampWithLocalTime(file)
  held.add(lock)
  const remove = removeOnExit(lock)
  let isReleased = false
  return () => {
    if (isReleased) return
    isReleased = true
    held.delete(lock)
    remove()
    closeSync(file)
  }
}

/**
 * Sets the time of a lock file from the local clock. That time is compared with the start of a local process, but a
 * network share gives files the time of its server.
 */
function stampWithLocalTime(file: number): void {
  try {
    futimesSync(file, new Date(), new Date())
  } catch {
    // On a share that refuses this, the lock keeps the server's time.
  }
}

/** Throws UserError if a process has locked the directory. `lockDataDir` checks again. */
export function requireUnlockedDir(directory: string): void {
  requireFreeLock(lockIn(directory), directory)
}

function requireFreeLock(lock: string, directory: string): 'missing' | 'stale' {
  const holder = held.has(lock) ? { pid: process.pid, isCertain: true } : findLockHolder(lock)
  if (typeof holder === 'string') return holder
  const who = holder.pid === null ? 'another process' : `process ${holder.pid}`
  const doubt = holder.isCertain ? '' : `. If no fourtwelve uses the directory, remove ${lock}`
  throw new UserError(`--data-dir ${directory} is in use by ${who}: stop it, or choose another directory${doubt}`)
}

const lockIn = (directory: string): string => resolve(directory, 'serve.lock')
