/**
 * Starts the graded command or a shell command as a child process, collects its output, and stops it.
 *
 * Invariant: when `stop` has resolved, or this process has exited, the command has ended, and so have its process group
 * and the descendants that it still had. On Linux, every daemon that inherited this run's marker (a variable and
 * an open file) has ended too. Windows has no process groups, so a process that outlives the command keeps running.
 */

import { describeFailedStart, UserError } from '@fourtwelve/text'
import spawn from 'cross-spawn'
import { closeSync } from 'node:fs'
import { constants } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { stripVTControlCharacters } from 'node:util'
import { CpuQueueWatch } from './cpu-queue.ts'
import { findErrorLine } from './error-line.ts'
import type { Sender } from './gateway/exchanges.ts'
import { hasSocket } from './process-state.ts'
import { createMarker, MARKER_DESCRIPTOR, openMarkerFile, readProcess, trackProcessTree } from './process-tree.ts'
import { SenderWatch } from './senders.ts'
import { killIfOrphaned } from './watchdog.ts'

export type Words = readonly [file: string, ...rest: string[]]

export interface ClientProcess {
  /**
   * Resolves with the command's exit code, or with 128 + the number of the signal that ended it. Rejects with UserError
   * if the command cannot be started.
   */
  readonly exited: Promise<number>
  /**
   * Returns whether the command, or a daemon that it started, is still running. Only Linux lets us find daemons, so on
   * other systems a command that exited with 0 is assumed to have left one running.
   */
  isAlive(): boolean
  /** Returns the command line of each running process of the command. The list is empty except on Linux. */
  listProcesses(): readonly (readonly string[])[]
  /** Starts to watch the processes that have a connection now, for `readSender` and `readQueuedMs`. */
  watchDelays(): void
  /** Returns the process that has most likely sent the current request. */
  readSender(now: () => number): Sender | undefined
  /** Measures how long a request's sender and its script are busy from now until the next request. */
  followSender(sender: Sender | undefined, hasFailed: boolean): void
  /** Returns a running total of the time that the grader and the command have spent in the queue for a CPU. */
  readQueuedMs(): number
  /** Stops the command and the processes that it started, and returns the end of its output. */
  stop(): Promise<string>
  /**
   * Returns the command's stdout and stderr, to be searched for secrets. Each includes at least the last 4 million
   * characters, far more than `stop` returns.
   */
  readPrinted(): readonly string[]
  /** Returns the line of the command's output that most likely states its error, if there is one. */
  readErrorLine(): string | null
}

/** The number of characters at the end of a client's output that are kept for the report. */
const OUTPUT_LENGTH_MAX = 2_000
/** The number of characters at the end of the output that are searched for the error, which a long dump can follow. */
const SEARCHED_LENGTH_MAX = 100_000
const PRINTED_LENGTH_MAX = 4_000_000
/** The time between SIGTERM and SIGKILL, in which a client can remove its lock files. */
const GRACE_MS = 1_000
const POLL_INTERVAL_MS = 20
const IS_WINDOWS = process.platform === 'win32'

export const startClient = (words: Words, env: NodeJS.ProcessEnv): ClientProcess => startProcess(words, env, false)

export const startShell = (command: string, env: NodeJS.ProcessEnv): ClientProcess => startProcess([command], env, true)

function startProcess([file, ...rest]: Words, env: NodeJS.ProcessEnv, shell: boolean): ClientProcess {
  const marker = createMarker()
  const markerFile = openMarkerFile(marker)
  const unused = Array.from({ length: MARKER_DESCRIPTOR - 3 }, () => 'ignore' as const)
  // The command gets a process group of its own, so that one signal reaches its children too.
  const child = spawn(file, rest, {
    env: { ...env, [marker]: '1' },
    stdio: ['ignore', 'pipe', 'pipe', ...(markerFile === null ? [] : [...unused, markerFile])],
    detached: !IS_WINDOWS,
    shell,
  })
  if (markerFile !== null) closeSync(markerFile)
  let output = ''
  const streams = [child.stdout, child.stderr]
  // stdout and stderr are collected separately, so that output on one cannot land in the middle of a secret on the
  // other.
  const printed = streams.map(() => ({ text: '' }))
  for (const [at, kept] of printed.entries())
    streams[at]?.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-SEARCHED_LENGTH_MAX)
      kept.text += text
      if (kept.text.length > 2 * PRINTED_LENGTH_MAX) kept.text = kept.text.slice(-PRINTED_LENGTH_MAX)
    })
  const closed = new Promise((resolve) => child.once('close', resolve))
  const isRunning = (): boolean => child.exitCode === null && child.signalCode === null
  const tree = trackProcessTree(child, marker, true)
  const cpuQueue = new CpuQueueWatch()
  const senders = new SenderWatch(() => tree.listPids())
  const kill = (): void => tree.signal('SIGKILL')
  // This listener goes first, because the command must be dead before other exit listeners restore or remove its files.
  process.prependOnceListener('exit', kill)
  const stopWatching = killIfOrphaned(child.pid)
  return {
    exited: new Promise((resolve, reject) => {
      child.once('error', (error) => reject(new UserError(describeFailedStart(file, error))))
      child.once('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal ?? 'SIGKILL']))
    }),
    isAlive: () => isRunning() || (process.platform === 'linux' ? tree.hasSurvivors() : child.exitCode === 0),
    listProcesses: () => tree.listPids().flatMap((pid) => readProcess(pid, 'cmdline').map((text) => text.split('\0'))),
    watchDelays() {
      const connected = tree.listPids().filter(hasSocket)
      cpuQueue.watch(connected)
      senders.watch(connected)
    },
    readSender: (now) => senders.read(now),
    followSender: (sender, hasFailed) => senders.follow(sender, hasFailed),
    readQueuedMs: () => cpuQueue.readTotalMs(),
    readPrinted: () => printed.map(({ text }) => text),
    readErrorLine: () => findErrorLine(cleanOutput(output)),
    async stop() {
      senders.stop()
      for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
        tree.signal(signal)
        const end = performance.now() + GRACE_MS
        await Promise.race([closed, sleep(GRACE_MS, null, { ref: false })])
        while (performance.now() < end && tree.hasSurvivors()) await sleep(POLL_INTERVAL_MS)
      }
      process.off('exit', kill)
      stopWatching()
      // Close the pipes ourselves, because a daemon that we could not find may still hold them open.
      for (const stream of streams) stream?.destroy()
      return cleanOutput(output.slice(-OUTPUT_LENGTH_MAX))
    },
  }
}

const cleanOutput = (output: string): string => stripVTControlCharacters(output).replaceAll('\r\n', '\n').trim()
