/**
 * Runs the graded command once.
 * Invariant: when `stop` has resolved, or this process has exited, the command has ended, with its process group and
 * the descendants that it still had. On Linux, so has every daemon whose environment shows the marker of this run.
 * Windows has no groups, so a process that has outlived the command stays there.
 */

import { systemError, UserError } from '@fourtwelve/text'
import spawn from 'cross-spawn'
import { constants } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { stripVTControlCharacters } from 'node:util'
import { createMarker, trackProcessTree } from './process-tree.ts'
import { killIfOrphaned } from './watchdog.ts'

export type Words = readonly [file: string, ...rest: string[]]

export interface ClientProcess {
  /** Its exit code, or 128 + the signal that ended it. Rejects with UserError if it cannot be started. */
  readonly exited: Promise<number>
  /** Whether it still runs, or a daemon that it has started. Only on Linux can a daemon be ruled out. */
  isAlive(): boolean
  /** The command lines of all its processes. Empty except on Linux. */
  listProcesses(): readonly (readonly string[])[]
  /** Returns the end of what it has printed. */
  stop(): Promise<string>
  /** Returns much more of what it has printed than `stop`, to search it for secrets. */
  readPrinted(): string
}

/** Characters of a client's output that are kept. */
const OUTPUT_LENGTH_MAX = 2_000
const PRINTED_LENGTH_MAX = 4_000_000
/** Between SIGTERM and SIGKILL, so that a client can remove its lock files. */
const GRACE_MS = 1_000
const POLL_INTERVAL_MS = 20
const IS_WINDOWS = process.platform === 'win32'

export const startClient = (words: Words, env: NodeJS.ProcessEnv): ClientProcess => startProcess(words, env, false)

export const startShell = (command: string, env: NodeJS.ProcessEnv): ClientProcess => startProcess([command], env, true)

function startProcess([file, ...rest]: Words, env: NodeJS.ProcessEnv, shell: boolean): ClientProcess {
  const marker = createMarker()
  // In a process group of its own, one signal reaches its children, too.
  const child = spawn(file, rest, {
    env: { ...env, [marker]: '1' },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: !IS_WINDOWS,
    shell,
  })
  let output = ''
  const streams = [child.stdout, child.stderr]
  // Each stream is kept apart, so that a line of one cannot split a secret in the other.
  const printed = streams.map(() => ({ text: '' }))
  for (const [at, kept] of printed.entries())
    streams[at]?.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-OUTPUT_LENGTH_MAX)
      kept.text += text
      if (kept.text.length > 2 * PRINTED_LENGTH_MAX) kept.text = kept.text.slice(-PRINTED_LENGTH_MAX)
    })
  const closed = new Promise((resolve) => child.once('close', resolve))
  const isRunning = (): boolean => child.exitCode === null && child.signalCode === null
  const tree = trackProcessTree(child, marker, true)
  const kill = (): void => tree.signal('SIGKILL')
  // The command must have ended before other listeners restore or remove its files.
  process.prependOnceListener('exit', kill)
  const stopWatching = killIfOrphaned(child.pid)
  return {
    exited: new Promise((resolve, reject) => {
      child.once('error', (error) => reject(new UserError(`${file} cannot be started: ${systemError(error)}`)))
      child.once('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal ?? 'SIGKILL']))
    }),
    isAlive: () => isRunning() || (process.platform === 'linux' ? tree.hasSurvivors() : child.exitCode === 0),
    listProcesses: () => tree.listCommandLines(),
    readPrinted: () => printed.map(({ text }) => text).join('\n'),
    async stop() {
      for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
        tree.signal(signal)
        const end = performance.now() + GRACE_MS
        await Promise.race([closed, sleep(GRACE_MS, null, { ref: false })])
        while (performance.now() < end && tree.hasSurvivors()) await sleep(POLL_INTERVAL_MS)
      }
      process.off('exit', kill)
      stopWatching()
      // A daemon that was not found may still have the pipes open.
      for (const stream of streams) stream?.destroy()
      return stripVTControlCharacters(output).replaceAll('\r\n', '\n').trim()
    },
  }
}
