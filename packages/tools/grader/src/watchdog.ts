/**
 * Cleans up after this process if it dies without doing so, as after SIGKILL. A second process, the watchdog, reads the
 * current list of process groups and temporary directories from a pipe. When the pipe closes, the watchdog kills the
 * groups and removes the directories, which can contain secrets.
 */

import { removeOnExit } from '@fourtwelve/files'
import { systemError, UserError } from '@fourtwelve/text'
import { spawn, type ChildProcess } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/**
 * The source code of the watchdog process. Each line of its input is a JSON array that replaces the previous one:
 * numbers are process IDs for `process.kill`, and strings are directories to remove.
 */
const WATCHDOG_PROGRAM = `
let watched = []
require('node:readline').createInterface({ input: process.stdin })
  .on('line', (line) => { try { watched = JSON.parse(line) } catch {} })
  .on('close', () => {
    for (const pid of watched) if (typeof pid === 'number') try { process.kill(pid, 'SIGKILL') } catch {}
    for (const path of watched) if (typeof path === 'string') fs.rmSync(path, { recursive: true, force: true, maxRetries: 5 })
  })`

const watched = new Set<number | string>()
let watchdog: ChildProcess | undefined

/** Makes the watchdog kill the process group of `pid` if this process dies. Returns a function that cancels this. */
export function killIfOrphaned(pid: number | undefined): () => void {
  // Windows needs no watchdog for this, because the system ends the children of a Node.js process that has died.
  return pid === undefined || process.platform === 'win32' ? () => undefined : watch(-pid)
}

/**
 * Creates a temporary directory that only the user can read, and returns its path and a function that removes it. The
 * directory is also removed when this process ends, even if it is killed.
 */
export function createPrivateDirectory(prefix: string): readonly [path: string, remove: () => void] {
  try {
    const path = mkdtempSync(join(tmpdir(), prefix))
    const [removeNow, stopWatching] = [removeOnExit(path), watch(path)]
    const remove = (): void => {
      removeNow()
      stopWatching()
    }
    return [path, remove]
  } catch (error) {
    throw new UserError(`${tmpdir()} cannot be written: ${systemError(error)}. Set TMPDIR to another directory.`)
  }
}

function watch(item: number | string): () => void {
  const { stdin } = (watchdog ??= startWatchdog())
  const sendList = (): void => void stdin?.write(`${JSON.stringify([...watched])}\n`)
  watched.add(item)
  sendList()
  return () => {
    if (watched.delete(item)) sendList()
  }
}

function startWatchdog(): ChildProcess {
  // The watchdog gets its own process group, so that it survives a signal that is sent to our whole group.
  const child = spawn(process.execPath, ['-e', WATCHDOG_PROGRAM], {
    env: { ...process.env, NODE_OPTIONS: undefined },
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
    windowsHide: true,
  })
  // Errors of the watchdog are ignored, because grading works without it.
  child.on('error', () => undefined).unref()
  child.stdin.on('error', () => undefined)
  if (child.stdin instanceof Socket) child.stdin.unref()
  // At a normal exit the watchdog is not needed, because the other exit listeners clean up.
  process.once('exit', () => child.kill('SIGKILL'))
  return child
}
