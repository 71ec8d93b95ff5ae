/**
 * Checks for free disk space before nodes start, because LMDB crashes the process if it has no room for its first
 * pages, and before a restore or promotion, which cannot be undone halfway.
 */

import { existsSync, statfsSync } from 'node:fs'
import { tryIfSupported } from './file-system.ts'

/**
 * The space that a new node needs apart from its state: for LMDB's lock file, the first pages of the database, and a
 * small checkpoint or an election.
 */
const NEW_DISK_BYTES = 96 * 1024
/**
 * The bytes of disk space to allow for each byte of a new node's state. LMDB writes the state only once, but rounds it
 * up to whole pages.
 */
const STATE_FACTOR = 2
/** A restore needs a smaller margin, because its size is measured without the compact encoding of tokens. */
const RESTORE_FACTOR = 1.25

/** Returns null if the folder is gone, or its file system does not report its size. */
export function readFreeBytes(folder: string): number | null {
  const sizes = existsSync(folder) ? tryIfSupported(() => statfsSync(folder)) : null
  if (sizes === null || sizes.blocks === 0) return null
  // The root user may also use the blocks that the file system reserves.
  return (process.getuid?.() === 0 ? sizes.bfree : sizes.bavail) * sizes.bsize
}

/**
 * Checks that `folder` has room for the storage of `disks` nodes, each with an initial state of `stateBytes`. Returns
 * an error message if it does not, and null if it does or if the free space is unknown.
 */
export const describeMissingRoom = (folder: string, disks: number, stateBytes = 0): string | null =>
  describeShortage(folder, disks * (NEW_DISK_BYTES + STATE_FACTOR * stateBytes))

/** Returns an error message if `folder` has no room for so many copies of the keys and values of a restore. */
export const describeMissingRestoreRoom = (folder: string, copies: number, bytes: number): string | null =>
  describeShortage(folder, copies * (NEW_DISK_BYTES + RESTORE_FACTOR * bytes))

function describeShortage(folder: string, needed: number): string | null {
  const free = readFreeBytes(folder)
  if (free === null || free >= needed) return null
  return `the disk of ${folder} is full: ${Math.floor(free / 1024)} KiB are free, but ${Math.ceil(needed / 1024)} KiB are needed. Free some space, or use another disk.`
}
