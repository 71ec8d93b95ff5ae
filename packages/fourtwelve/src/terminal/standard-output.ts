/**
 * Writes to standard output.
 * Invariant: a write never throws and never ends the process. After a failure, the command goes on without output, so
 * that it still writes its files, cleans up, and finds its exit code.
 */

import { STAT_OPTIONS } from '@fourtwelve/files'
import { systemError, UserError } from '@fourtwelve/text'
import { fstatSync, writeFileSync } from 'node:fs'
import type { Io } from './io.ts'

/**
 * Returns whether the error means that the reader has closed the output, as in `fourtwelve run ... | head`. A pipe
 * reports that as EPIPE, and a socket as ECONNRESET.
 */
const isClosedByReader = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && (error.code === 'EPIPE' || error.code === 'ECONNRESET')

interface StandardOutput {
  readonly write: (text: string) => void
  readonly flush: NonNullable<Io['flush']>
}

export function openStandardOutput(): StandardOutput {
  const { stdout } = process
  // If stdout is a file, write to its descriptor directly, because Node's stream treats a partial write as complete.
  const isFile = fstatSync(stdout.fd, STAT_OPTIONS).isFile()
  let failure: unknown = null
  let isReported = false
  let pending = 0
  let onWritten = (): void => undefined
  const afterWrite = (error?: Error | null): void => {
    failure ??= error ?? null
    if (--pending === 0) onWritten()
  }
  return {
    write(text) {
      if (failure !== null) return
      try {
        if (isFile) return writeFileSync(stdout.fd, Buffer.from(text))
        stdout.write(text, afterWrite)
        pending += 1
        // Check for an error now instead of waiting for the callback. Until the callback runs, a failed stream would
        // buffer all further text in memory.
        failure = stdout.errored ?? null
      } catch (error) {
        failure = error
      }
    },
    async flush() {
      if (pending > 0) await new Promise<void>((resolve) => (onWritten = resolve))
      if (failure === null) return 'open'
      if (isReported || isClosedByReader(failure)) return 'closed'
      isReported = true
      throw new UserError(`standard output cannot be written: ${systemError(failure)}`)
    },
  }
}
