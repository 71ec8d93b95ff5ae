/**
 * Handles the signals that end a command.
 * Node.js cannot call a signal listener during a long computation in the main thread, so commands such as a simulated
 * `run` leave signals to their default action. That is safe, because result files are written only when they are
 * complete (see result-file.ts).
 */

import { setImmediate as nextTurn } from 'node:timers/promises'
import { EXIT } from './exit-codes.ts'
import type { Io } from './io.ts'

/**
 * The signals that stop a command. Ctrl-\ sends SIGQUIT, which Windows lacks. Windows sends SIGBREAK for Ctrl-Break
 * instead.
 */
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', process.platform === 'win32' ? 'SIGBREAK' : 'SIGQUIT'] as const

/**
 * The ID of the parent process at startup. `process.ppid` changes when the parent ends, so comparing the two detects
 * that.
 */
const PARENT = process.ppid
const PARENT_CHECK_MS = 200

/**
 * Returns whether npx or npm started this command. Both exit on a signal without waiting for the command, so the
 * command has to notice when its parent is gone.
 */
const isStartedByNpm = (): boolean => process.env['npm_lifecycle_script']?.includes('fourtwelve') === true

/**
 * Signals that arrive within this many milliseconds of the first one count as the same signal, because a terminal and
 * its shell may both forward the same Ctrl-C.
 */
const SAME_SIGNAL_MS = 1_000

/**
 * The error that is thrown when a signal interrupts a command. It lets `finally` blocks clean up, and the process then
 * exits with code 130.
 */
export class InterruptedError extends Error {}

/**
 * Calls `stop` when a signal arrives, or when the npx or npm that started this process has ended. Another signal more
 * than a second later exits the process at once, unless `mayExit` returns false. Returns a function that stops
 * listening.
 */
export function listenForSignals(stop: (signal: NodeJS.Signals) => void, mayExit = (): boolean => true): () => void {
  let first: number | null = null
  const removeListeners = addListeners((signal) => {
    const now = performance.now()
    first ??= now
    if (now - first > SAME_SIGNAL_MS) {
      if (mayExit()) process.exit(EXIT.interrupted)
      first = now
    }
    stop(signal)
  })
  if (!isStartedByNpm()) return removeListeners
  const timer = setInterval(() => {
    if (process.ppid === PARENT) return
    clearInterval(timer)
    stop('SIGTERM')
  }, PARENT_CHECK_MS).unref()
  return () => {
    clearInterval(timer)
    removeListeners()
  }
}

function addListeners(listener: (signal: NodeJS.Signals) => void): () => void {
  for (const signal of SIGNALS) process.on(signal, listener)
  return () => {
    for (const signal of SIGNALS) process.off(signal, listener)
  }
}

/**
 * Returns a promise that settles like `work`, but rejects with InterruptedError as soon as `signal` is aborted. It does
 * not cancel `work`, so the caller must do that.
 */
export const unlessInterrupted = <Result>(signal: AbortSignal | undefined, work: Promise<Result>): Promise<Result> =>
  new Promise((resolve, reject) => {
    signal?.addEventListener('abort', () => reject(new InterruptedError()))
    work.then(resolve, reject)
  })

/**
 * Makes the process call `before` and exit as soon as a signal arrives. Use this for a command whose work runs in
 * threads that need no cleanup.
 */
export function exitAtSignal(io: Io, before: () => void): void {
  io.watchSignals?.().addEventListener('abort', () => {
    before()
    process.exit(EXIT.interrupted)
  })
}

let releaseHold: (() => void) | undefined

/**
 * Defers signals until the current synchronous work, such as writing a file, is done. A signal that arrives in the
 * meantime takes effect afterwards.
 */
export function holdSignals(): void {
  const release = addListeners((signal) => {
    release()
    if (process.listenerCount(signal) === 0) process.kill(process.pid, signal)
  })
  // The listeners of the previous call are removed, because Node.js prints a warning when there are more than ten.
  releaseHold?.()
  releaseHold = release
  void deliverSignals().then(release)
}

/**
 * Waits until the listeners of all pending signals have run. That takes two turns of the event loop, because Node.js
 * checks for signals once per turn, and the current turn may be past that check.
 */
export async function deliverSignals(): Promise<void> {
  await nextTurn()
  await nextTurn()
}
