/** Ends a thread whose write to LMDB has failed, with an error that names the cause. */

import { readFreeBytes } from './disk-room.ts'

/** A disk with less free space than this counts as full, because LMDB allocates more than this at once. */
const FULL_BYTES = 65_536

/**
 * Makes every unhandled rejection end this thread, because a node could otherwise acknowledge what is not on its disk.
 * Returns a function that undoes this.
 */
export function endOnFailedWrite(folder: string | null): () => void {
  const end = (error: unknown): never => {
    throw folder === null ? error : explainWriteError(error, folder)
  }
  const endWithCause = (error: unknown): void =>
    void readCommitError(error).then((cause) => process.nextTick(end, cause))
  process.on('unhandledRejection', endWithCause)
  return () => void process.off('unhandledRejection', endWithCause)
}

/**
 * Returns the cause of a failed commit, which lmdb attaches as a rejected promise, or else `error` itself. A cause that
 * is still pending is not awaited, because the node must not handle another event.
 */
async function readCommitError(error: unknown): Promise<unknown> {
  if (!(error instanceof Error && 'commitError' in error && error.commitError instanceof Promise)) return error
  return Promise.race([error.commitError, Promise.resolve(error)]).catch((cause: unknown) => cause)
}

/** The errors of lmdb have a number as their code, whereas those of Node.js have a name. */
const isFromLmdb = (error: unknown): error is Error =>
  error instanceof Error &&
  error.name === 'Error' &&
  ('commitError' in error || ('code' in error && typeof error.code === 'number'))

/**
 * Adds the free space to an error of LMDB, which reports every partial write as "Input/output error". Other errors are
 * returned unchanged.
 */
export function explainWriteError(error: unknown, folder: string): unknown {
  if (!isFromLmdb(error)) return error
  const { message } = error
  const free = readFreeBytes(folder)
  const details = free === null ? message : `${message}; ${Math.floor(free / 1024)} KiB are free`
  return new Error(
    free !== null && free < FULL_BYTES
      ? `the disk is full: free some space at ${folder} (${details})`
      : `cannot write to ${folder} (${details}): check the disk, its quota, and \`ulimit -f\``,
  )
}
