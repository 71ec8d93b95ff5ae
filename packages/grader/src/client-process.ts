/**
 * Runs the graded command once.
 * Invariant: when `stop` has resolved, or this process has exited, the command and its children have ended.
 */

import { systemError, UserError } from '@fourtwelve/files'
import spawn from 'cross-spawn'
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { constants } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { stripVTControlCharacters } from 'node:util'

export type Words = readonly [file: string, ...rest: string[]]

export interface ClientProcess {
  /** Its exit code, or 128 + the signal that ended it. Rejects with UserError if it cannot be started. */
  readonly exited: Promise<number>
  /** Returns the end of what it has printed. */
  stop(): Promise<string>
}

/** Characters of a client's output that are kept. */
const OUTPUT_LENGTH_MAX = 2_000
/** Between SIGTERM and SIGKILL, so that a client can remove its lock files. */
const GRACE_MS = 1_000
const IS_WINDOWS = process.platform === 'win32'

export function startClient([file, ...rest]: Words, env: NodeJS.ProcessEnv): ClientProcess {
  // In a process group of its own, one signal reaches its children, too.
  const child = spawn(file, rest, { env, stdio: ['ignore', 'pipe', 'pipe'], detached: !IS_WINDOWS })
  const { pid } = child
  let output = ''
  const streams = [child.stdout, child.stderr]
  for (const stream of streams)
    stream?.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(-OUTPUT_LENGTH_MAX)))
  const closed = new Promise((resolve) => child.once('close', resolve))
  const isRunning = (): boolean => child.exitCode === null && child.signalCode === null
  /** Those that were found once are remembered, because they lose their parent when it ends. */
  const descendants = new Set<number>()
  const signalAll = (signal: NodeJS.Signals): void => {
    if (pid === undefined) return
    if (IS_WINDOWS) return isRunning() ? void spawnSync('taskkill', ['/pid', String(pid), '/t', '/f']) : undefined
    if (isRunning()) for (const each of listDescendants(pid)) descendants.add(each)
    for (const each of [-pid, ...descendants]) sendSignal(each, signal)
  }
  const kill = (): void => signalAll('SIGKILL')
  process.once('exit', kill)
  return {
    exited: new Promise((resolve, reject) => {
      child.once('error', (error) => reject(new UserError(`${file} cannot be started: ${systemError(error)}`)))
      child.once('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal ?? 'SIGKILL']))
    }),
    async stop() {
      for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
        signalAll(signal)
        await Promise.race([closed, sleep(GRACE_MS, null, { ref: false })])
      }
      process.off('exit', kill)
      // A daemon that has left the group may still have the pipes open.
      for (const stream of streams) stream?.destroy()
      return stripVTControlCharacters(output).replaceAll('\r\n', '\n').trim()
    },
  }
}

function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal)
  } catch {
    // It has ended already.
  }
}

/** Finds the children that have a process group of their own, such as those of `timeout` and `setsid`. */
function listDescendants(root: number): readonly number[] {
  const parents = listParents()
  const found = [root]
  for (const parent of found) for (const [pid, of] of parents) if (of === parent && pid !== root) found.push(pid)
  return found.slice(1)
}

/** Each process with its parent. Small containers have no `ps`, and macOS has no `/proc`. */
function listParents(): readonly (readonly [pid: number, parent: number])[] {
  if (process.platform !== 'linux') {
    const { stdout, status } = spawnSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid='], { encoding: 'utf8' })
    return status === 0 ? Array.from(stdout.matchAll(/(\d+) +(\d+)/g), ([, pid, of]) => [Number(pid), Number(of)]) : []
  }
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      try {
        const stat = readFileSync(`/proc/${name}/stat`, 'latin1')
        // The name of the program, in parentheses, may contain anything. The state and the parent follow it.
        return [[Number(name), Number(stat.slice(stat.lastIndexOf(')')).split(' ')[2])] as const]
      } catch {
        return []
      }
    })
}
