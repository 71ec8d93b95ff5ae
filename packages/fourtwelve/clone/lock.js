/** Lets one process at a time build a clone, because several commands may start together after an edit. */

import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { readIfBuilt } from './sources.js'

const WAIT_MS_MAX = 600_000
const POLL_MS = 50

/** @type {(error: unknown, code: string) => boolean} */
const hasCode = (error, code) => error instanceof Error && 'code' in error && error.code === code

/** @type {(file: string) => boolean} */
function tryLock(file) {
  try {
    writeFileSync(file, String(process.pid), { flag: 'wx' })
    return true
  } catch (error) {
    if (!hasCode(error, 'EEXIST')) throw error
  }
  try {
    // Remove the lock if its owner has died. Signal 0 only checks that a process exists. An empty lock file counts as
    // held, because its owner has not written its process ID yet.
    process.kill(Number(readIfBuilt(file)) || process.pid, 0)
  } catch (error) {
    if (hasCode(error, 'ESRCH')) rmSync(file, { force: true })
  }
  return false
}

/** @type {(root: string, build: () => void) => Promise<void>} */
export async function withLock(root, build) {
  const file = join(root, 'node_modules/.fourtwelve-build.lock')
  for (let waited = 0; !tryLock(file); waited += POLL_MS) {
    if (waited >= WAIT_MS_MAX) throw new Error(`another build has not ended: if none is running, delete ${file}`)
    await sleep(POLL_MS)
  }
  try {
    build()
  } finally {
    rmSync(file, { force: true })
  }
}
