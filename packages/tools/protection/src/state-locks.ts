/** Finds out whether a running Terraform has locked a local state. */

import { isJsonObject } from '@fourtwelve/protocol'
import { tryJson } from '@fourtwelve/text'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { hostname } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { removeBackupSuffix } from './state-files.ts'
import { readText } from './terraform-backend.ts'
import { findKind } from './user-commands.ts'

const KERNEL_LOCKS = '/proc/locks'
/** How long a Terraform that we have just killed gets to release its lock. */
const RELEASE_MS_MAX = 500
const POLL_INTERVAL_MS = 20

/**
 * Returns whether the state, or the state that a backup belongs to, is locked. A killed Terraform leaves its
 * `.lock.info` file behind, so that file decides only where the kernel's list of locks cannot: outside Linux, and for a
 * lock from another host or container.
 */
export function isLocked(path: string): boolean {
  const state = removeBackupSuffix(path)
  const info = join(dirname(state), `.${basename(state).replace(/^\./, '')}.lock.info`)
  try {
    if (existsSync(info) && !isFromThisHost(info)) return true
    if (findKind(state) !== 'file') return false
    // Only the inode is compared, because `stat` reports another device than the list does on btrfs and overlayfs.
    return readFileSync(KERNEL_LOCKS, 'latin1').includes(`:${statSync(state, { bigint: true }).ino} `)
  } catch {
    return existsSync(info)
  }
}

/** Blocks the thread until none of the paths is locked, or for about `RELEASE_MS_MAX`. */
export function waitForLocks(paths: readonly string[]): void {
  for (let waited = 0; waited < RELEASE_MS_MAX && paths.some(isLocked); waited += POLL_INTERVAL_MS)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_INTERVAL_MS)
}

function isFromThisHost(file: string): boolean {
  const info = tryJson(readText(file))
  const holder = isJsonObject(info) ? info['Who'] : null
  return typeof holder === 'string' && holder.endsWith(`@${hostname()}`)
}
