/**
 * Writes the result files of commands.
 *
 * Invariants:
 * - Until `close`, the path has the earlier file or nothing. Neither a write error nor a signal such as Ctrl-C leaves
 *   a half-written file. SIGKILL during `close` can, if the file is new or is overwritten in place.
 * - A file that is replaced keeps its links, mode and owner. If a new file cannot preserve those, the existing file is
 *   overwritten in place.
 * - A device, a pipe or this process's standard output gets the content as it is written, without waiting for `close`.
 */

import { createDir, dirError, STAT_OPTIONS } from '@fourtwelve/files'
import { systemError, UserError } from '@fourtwelve/text'
import {
  accessSync,
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  lstatSync,
  openSync,
  readSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
  type BigIntStats,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, sep } from 'node:path'
import type { TextSink } from './io.ts'
import { holdSignals } from './signals.ts'

/**
 * The size of the write buffer, in UTF-16 units for text and in bytes otherwise. Writes are buffered, because a history
 * file has millions of short lines.
 */
const BUFFER_LENGTH = 65_536
/**
 * The maximum amount of content that is held in memory until the file is closed. Anything more goes to a temporary
 * file.
 */
const IN_MEMORY_BYTES_MAX = 4 * 2 ** 20

/**
 * Writes all bytes to a file descriptor. The loop is needed because a nearly full disk accepts part of a write, and
 * reports the error only at the next write.
 */
export function writeAll(file: number, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at)
}

interface Target {
  put(bytes: Uint8Array): void
  complete(): void
  release(): void
}

export function createFile(path: string, ifExists: 'replace' | 'refuse'): TextSink {
  const toUserError = (error: unknown): UserError => new UserError(`${path} cannot be written: ${systemError(error)}`)
  let target: Target
  try {
    target = openTarget(path, ifExists === 'replace' ? 'w' : 'wx')
  } catch (error) {
    throw toUserError(error)
  }
  let buffer = ''
  let parts: Uint8Array[] = []
  let partsLength = 0
  let failure: UserError | null = null
  let isOpen = true
  const release = (): void => {
    if (isOpen) target.release()
    isOpen = false
  }
  const flush = (isLast = false): void => {
    const [text, bytes] = [Buffer.from(buffer, 'utf8'), Buffer.concat(parts)]
    buffer = ''
    parts = []
    partsLength = 0
    try {
      target.put(text)
      target.put(bytes)
      if (isLast) target.complete()
    } catch (error) {
      release()
      failure = toUserError(error)
      throw failure
    }
  }
  return {
    write(part) {
      if (failure !== null) throw failure
      if (typeof part === 'string') {
        // Text and bytes have separate buffers, so flush the bytes first to keep the order of the writes.
        if (parts.length > 0) flush()
        buffer += part
      } else {
        if (buffer !== '') flush()
        parts.push(part)
        partsLength += part.length
      }
      if (buffer.length + partsLength >= BUFFER_LENGTH) flush()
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
  const stream = existing?.isFile() === true ? STREAMS.find((file) => isSameFile(file, existing)) : undefined
  // If stdout or stderr is redirected to this file, write to that descriptor. Opening the file again would erase what
  // the command has printed.
  if (stream !== undefined)
    return { put: (bytes) => writeAll(stream, bytes), complete: () => undefined, release: () => undefined }
  if (existing?.isFile() === true && flags === 'w') {
    accessSync(path, constants.W_OK)
    const real = dirname(realpathSync(path))
    return holdContent(path, flags, dirError(real) === null ? real : tmpdir())
  }
  // A device or a pipe is opened directly. For any other path that gets here, such as a directory, `openSync` throws
  // the appropriate error.
  const file = openSync(path, flags)
  return { put: (bytes) => writeAll(file, bytes), complete: () => undefined, release: () => closeSync(file) }
}

/** The file descriptors of standard output and standard error. */
const STREAMS: readonly number[] = [1, 2]

function isSameFile(file: number, { dev, ino }: BigIntStats): boolean {
  const open = fstatSync(file, { bigint: true })
  return open.dev === dev && open.ino === ino
}

/**
 * Replaces an existing file atomically, by writing a temporary file and renaming it. Returns false if that is
 * impossible, for example if the file has other hard links or is mounted into a container.
 */
function replaceFile(path: string, fill: (file: number) => void): boolean {
  const earlier = statSync(path, { ...STAT_OPTIONS, throwIfNoEntry: false })
  if (earlier?.nlink !== 1n) return false
  const real = realpathSync(path)
  if (dirError(dirname(real)) !== null) return false
  const sibling = join(dirname(real), `.fourtwelve-${crypto.randomUUID()}`)
  const file = openSync(sibling, 'wx', 0o600)
  try {
    fill(file)
    try {
      fchownSync(file, Number(earlier.uid), Number(earlier.gid))
      fchmodSync(file, Number(earlier.mode))
      renameSync(sibling, real)
      return true
    } catch {
      return false
    }
  } finally {
    closeSync(file)
    rmSync(sibling, { force: true })
  }
}

function holdContent(path: string, flags: 'w' | 'wx', directory: string): Target {
  let held: Uint8Array[] = []
  let heldBytes = 0
  let overflow: number | null = null
  return {
    put(bytes) {
      held.push(bytes)
      heldBytes += bytes.length
      if (heldBytes <= IN_MEMORY_BYTES_MAX) return
      overflow ??= openNameless(directory)
      writeAll(overflow, Buffer.concat(held))
      held = []
      heldBytes = 0
    },
    complete() {
      holdSignals()
      const fill = (file: number): void => {
        if (overflow !== null) copyContent(overflow, file)
        writeAll(file, Buffer.concat(held))
      }
      if (flags === 'w' && replaceFile(path, fill)) return
      const file = openSync(path, flags)
      try {
        try {
          fill(file)
        } finally {
          closeSync(file)
        }
      } catch (error) {
        // Discard the partial content. A symbolic link is not deleted, because it may be a system link such as
        // /dev/stdout, so its target is emptied instead.
        if (lstatSync(path).isFile()) rmSync(path)
        else truncateSync(path)
        throw error
      }
    },
    release() {
      if (overflow !== null) closeSync(overflow)
    },
  }
}

/**
 * Opens a temporary file and unlinks it at once, so that the operating system frees it when the process ends, even
 * after SIGKILL.
 */
function openNameless(directory: string): number {
  const path = join(directory, `.fourtwelve-${crypto.randomUUID()}`)
  const file = openSync(path, 'wx+', 0o600)
  rmSync(path)
  return file
}

function copyContent(from: number, to: number): void {
  const chunk = Buffer.allocUnsafe(IN_MEMORY_BYTES_MAX)
  for (let at = 0, length = 1; length > 0; at += length) {
    length = readSync(from, chunk, 0, chunk.length, at)
    writeAll(to, chunk.subarray(0, length))
  }
}
