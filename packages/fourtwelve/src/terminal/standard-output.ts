/**
 * Writes to standard output.
 * Invariant: a write never throws and never ends the process. After a failure, the command goes on without output, so
 * that it still writes its files, cleans up, and finds its exit code.
 */

import { STAT_OPTIONS } from '@fourtwelve/files'
import { systemError, UserError } from '@fourtwelve/text'
import { fstatSync, writeFileSync } from 'node:fs'
import { Writable } from 'node:stream'
import type { Io } from './io.ts'

/**
 * Returns whether the error means that the reader has closed the output, as in `fourtwelve run ... | head`. A pipe
 * reports that as EPIPE, and a socket as ECONNRESET.
 */
const isClosedByReader = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && (error.code === 'EPIPE' || error.code === 'ECONNRESET')

/**
 * Returns whether the stream's `write` method has been replaced, as by a test that calls `main` and captures its
 * output. The replacement must get all text, even if the stream is a file, and it cannot be relied on to call a
 * callback.
 */
const isCaptured = (stream: NodeJS.WriteStream): boolean => stream.write !== Writable.prototype.write

const ignoreError = (): void => undefined

/**
 * Keeps errors of the stream from crashing the process. The listener is added only once, even if `main` is called many
 * times in one process.
 */
export function ignoreErrorsOf(stream: NodeJS.WriteStream): void {
  if (!(stream instanceof Writable) || stream.listeners('error').includes(ignoreError)) return
  stream.on('error', ignoreError)
}

interface StandardOutput {
  readonly write: (text: string) => void
  readonly flush: NonNullable<Io['flush']>
}

export function openStandardOutput(): StandardOutput {
  const { stdout } = process
  // If stdout is a file, write to its descriptor directly, because Node's stream treats a partial write as complete. In
  // a worker thread, stdout has no descriptor.
  const isFile = Number.isInteger(stdout.fd) && fstatSync(stdout.fd, STAT_OPTIONS).isFile()
  let failure: unknown = null
  let isReported = false
  let pending = 0
  let onWritten = (): void => undefined
  const afterWrite = (error?: Error | null): void => {
    failure ??= error ?? null
    if (--pending === 0) onWritten()
  }
  const writeToStream = (text: string): void => {
    Writable.prototype.write.call(stdout, text, 'utf8', afterWrite)
    pending += 1
  }
  ignoreErrorsOf(stdout)
  return {
    write(text) {
      if (failure !== null) return
      try {
        if (isCaptured(stdout)) stdout.write(text)
        else if (isFile) return writeFileSync(stdout.fd, Buffer.from(text))
        else writeToStream(text)
        // Check for an error now instead of waiting for the callback. Until the callback runs, a failed stream would
        // buffer all further text in memory.
        failure = stdout.errored ?? null
      } catch (error) {
        failure = error
      }
    },
    async flush() {
      // If a replaced `write` method has passed text on to the stream, queue an empty write, whose callback signals
      // when that text is out.
      if (pending === 0 && stdout.writableLength > 0) writeToStream('')
      if (pending > 0) await new Promise<void>((resolve) => (onWritten = resolve))
      if (failure === null) return 'open'
      if (isReported || isClosedByReader(failure)) return 'closed'
      isReported = true
      throw new UserError(`standard output cannot be written: ${systemError(failure)}`)
    },
  }
}
