/**
 * Keeps a node's thread from being terminated during a synchronous write. Such a write holds LMDB's lock, which a
 * termination does not release. A queued writer would wait for the lock forever, and the thread for that writer.
 *
 * Invariant: once its parent has announced the end, the thread finishes the current write and begins no other.
 */

import type { Worker } from 'node:worker_threads'

/** A thread and its parent share the flags WRITING and ENDING. */
export type ExitGuard = Int32Array

const WRITING = 1
const ENDING = 2
/** An exiting process waits at most this long for the write of one thread. */
const WRITE_MS_MAX = 60_000

const guards = new Set<ExitGuard>()

/** Creates a guard, which also delays `process.exit()` until `releaseExitGuard` is called. */
export function createExitGuard(): ExitGuard {
  const guard = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  if (guards.size === 0) process.on('exit', waitForWrites)
  guards.add(guard)
  return guard
}

export function releaseExitGuard(guard: ExitGuard): void {
  guards.delete(guard)
  if (guards.size === 0) process.off('exit', waitForWrites)
}

function waitForWrites(): void {
  for (const guard of guards) Atomics.or(guard, 0, ENDING)
  for (const guard of guards) Atomics.wait(guard, 0, WRITING | ENDING, WRITE_MS_MAX)
}

/** Terminates the thread, unless it is in `writeGuarded`, where it exits by itself. */
export function terminateGuarded(guard: ExitGuard, worker: Worker): void {
  if ((Atomics.or(guard, 0, ENDING) & WRITING) === 0) void worker.terminate()
}

/** Runs a synchronous write in the guarded thread. The thread exits instead of returning if its end is announced. */
export function writeGuarded(guard: ExitGuard, write: () => void): void {
  try {
    if ((Atomics.or(guard, 0, WRITING) & ENDING) === 0) write()
  } finally {
    const flags = Atomics.and(guard, 0, ~WRITING)
    Atomics.notify(guard, 0)
    if ((flags & ENDING) !== 0) process.exit()
  }
}
