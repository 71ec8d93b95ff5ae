/**
 * Writes the result files of commands.
 *
 * Invariants:
 * - Until `close`, the content is in a temporary file, and the path has the earlier file or nothing. Neither a write
 *   error nor a signal such as Ctrl-C leaves a half-written file. SIGKILL during `close` can.
 * - An earlier file is overwritten in place, so it keeps its links, mode and owner, and may be a container's mount.
 * - A device, a pipe or this process's standard output gets the content as it is written, without waiting for `close`.
 */

import { createDir, dirError, openUnnamedFile, STAT_OPTIONS } from '@fourtwelve/files'
import { systemError, UserError } from '@fourtwelve/text'
import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readSync,
  realpathSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  type BigIntStats,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, sep } from 'node:path'
import type { TextSink } from './io.ts'
import { holdSignals } from './signals.ts'

/** Writes are collected up to this size, because a history file has millions of short lines. */
const BUFFER_BYTES = 65_536

interface Target {
  /** The descriptor that gets the content as it is written. */
  readonly file: number
  complete?(): void
  release?(): void
}

export function createFile(path: string, ifExists: 'replace' | 'refuse'): TextSink {
  const toUserError = (error: unknown): UserError => new UserError(`${path} cannot be written: ${systemError(error)}`)
  let target: Target
  try {
    target = openTarget(path, ifExists === 'replace' ? 'w' : 'wx')
  } catch (error) {
    throw toUserError(error)
  }
  let parts: Uint8Array[] = []
  let length = 0
  let failure: UserError | null = null
  let isOpen = true
  const release = (): void => {
    if (isOpen) target.release?.()
    isOpen = false
  }
  const flush = (isLast = false): void => {
    const bytes = Buffer.concat(parts)
    parts = []
    length = 0
    try {
      writeFileSync(target.file, bytes)
      if (isLast) target.complete?.()
    } catch (error) {
      release()
      failure = toUserError(error)
      throw failure
    }
  }
  return {
    write(part) {
      if (failure !== null) throw failure
      const bytes = typeof part === 'string' ? Buffer.from(part) : part
      parts.push(bytes)
      length += bytes.length
      if (length >= BUFFER_BYTES) flush()
    },
    close() {
      if (isOpen) flush(true)
      release()
    },
    discard: release,
  }
}

/**
 * Prepares to write to the path. It throws right away if the path is not writable, so that the user does not find out
 * only after a long run.
 */
function openTarget(path: string, flags: 'w' | 'wx'): Target {
  const directory = dirname(path)
  const requireDirectory = (problem: string | null): void => {
    if (problem !== null) throw new Error(`${directory} ${problem}`)
  }
  requireDirectory(createDir(directory, 0o777))
  const existing = statSync(path, { ...STAT_OPTIONS, throwIfNoEntry: false })
  const isNew = existing === undefined && path !== '' && !path.endsWith('/') && !path.endsWith(sep)
  if (isNew) {
    requireDirectory(dirError(directory))
    return holdContent(path, flags, directory)
  }
  const stream = existing?.isFile() === true ? findStream(existing) : undefined
  // If stdout or stderr is redirected to this file, write to that descriptor. Opening the file again would erase what
  // the command has printed.
  if (stream !== undefined) return { file: stream }
  if (existing?.isFile() === true && flags === 'w') {
    accessSync(path, constants.W_OK)
    const real = dirname(realpathSync(path))
    return holdContent(path, flags, dirError(real) === null ? real : tmpdir())
  }
  // A device or a pipe is opened directly. For any other path that gets here, such as a directory, `openSync` throws
  // the appropriate error.
  const file = openSync(path, flags)
  return { file, release: () => closeSync(file) }
}

/** The file descriptors of standard output and standard error. */
const STREAMS: readonly number[] = [1, 2]

/** Returns the descriptor of standard output or standard error, if it is redirected to this file. */
export const findStream = ({ dev, ino }: BigIntStats): number | undefined =>
  STREAMS.find((file) => {
    const open = fstatSync(file, { bigint: true })
    return open.dev === dev && open.ino === ino
  })

/** Holds the content in a temporary file until it is complete. */
function holdContent(path: string, flags: 'w' | 'wx', directory: string): Target {
  const file = openUnnamedFile(directory)
  return { file, complete: () => copyContent(file, path, flags), release: () => closeSync(file) }
}

function copyContent(from: number, path: string, flags: 'w' | 'wx'): void {
  holdSignals()
  const to = openSync(path, flags)
  try {
    try {
      const chunk = Buffer.allocUnsafe(BUFFER_BYTES)
      for (let at = 0, length = 1; length > 0; at += length) {
        length = readSync(from, chunk, 0, chunk.length, at)
        writeFileSync(to, chunk.subarray(0, length))
      }
    } finally {
      closeSync(to)
    }
  } catch (error) {
    // Discard the partial content. A symbolic link is not deleted, because it may be a system link such as
    // /dev/stdout, so its target is emptied instead.
    if (lstatSync(path).isFile()) rmSync(path)
    else truncateSync(path)
    throw error
  }
}
