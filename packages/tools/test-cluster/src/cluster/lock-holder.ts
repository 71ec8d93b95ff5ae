/** Finds out whether the process that a lock file names still holds it. Ids are reused, above all after a reboot. */

import { tryOr } from '@fourtwelve/text'
import { readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { findStartTime } from './process-start.ts'

interface LockHolder {
  /** The process ID, or null if the holder has not yet written it to the lock file. */
  readonly pid: number | null
  /** Whether the operating system has confirmed that the process uses the directory. */
  readonly isCertain: boolean
}

/** How long a process may take between creating its lock and writing its id. */
const EMPTY_MS_MAX = 2000
/** The tolerance for a lock's time. File systems round times, and the clock may have been corrected in the meantime. */
const CLOCK_ERROR_MS_MAX = 10_000

export function findLockHolder(lock: string): LockHolder | 'missing' | 'stale' {
  let pid: number
  let writtenAt: number
  try {
    const text = readFileSync(lock, 'utf8')
    writtenAt = statSync(lock).mtimeMs
    if (text === '' && Math.abs(Date.now() - writtenAt) < EMPTY_MS_MAX) return { pid: null, isCertain: false }
    pid = Number(text)
  } catch {
    return 'missing'
  }
  if (!isAlive(pid)) return 'stale'
  const files = listOpenFiles(pid)
  if (files === null)
    return pid === process.pid || hasStartedAfter(pid, writtenAt) ? 'stale' : { pid, isCertain: false }
  // A process that has an LMDB file of the directory open holds the lock, even if it has closed the lock file.
  const directory = `${realpathSync(dirname(lock))}/`
  const isHolder = files.some(
    ({ link, path }) => isSameFile(link, lock) || (path.startsWith(directory) && path.endsWith('/data.mdb')),
  )
  return isHolder ? { pid, isCertain: true } : 'stale'
}

/** Whether a process started after `time`. A process that is newer than a lock has only reused the holder's ID. */
function hasStartedAfter(pid: number, time: number): boolean {
  const startedAt = findStartTime(pid)
  return startedAt !== null && startedAt > time + CLOCK_ERROR_MS_MAX
}

function isAlive(pid: number): boolean {
  if (!Number.isSafeInteger(pid) || pid <= 0) return false
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM'
  }
}

/** Returns null where the operating system does not tell: outside of Linux, and for a process of another user. */
const listOpenFiles = (pid: number): readonly { readonly link: string; readonly path: string }[] | null =>
  tryOr(null, () =>
    readdirSync(`/proc/${pid}/fd`).map((name) => {
      const link = `/proc/${pid}/fd/${name}`
      return { link, path: readOpenPath(link) }
    }),
  )

/** Returns an empty text for a file that was closed meanwhile. */
function readOpenPath(link: string): string {
  try {
    return readlinkSync(link)
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return ''
    throw error
  }
}

/** Compares devices and inodes instead of paths, because a directory may be mounted in two places. */
function isSameFile(one: string, other: string): boolean {
  try {
    const [a, b] = [statSync(one), statSync(other)]
    return a.dev === b.dev && a.ino === b.ino
  } catch {
    return false
  }
}
