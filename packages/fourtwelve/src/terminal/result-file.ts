/**
 * Writes one result file.
 *
 * Invariants:
 * - Until `close`, the content is in a temporary file. After any error or signal, the path has the earlier file or the
 *   whole new one.
 * - An earlier file keeps its links, mode and owner, and may be a container's mount. If renaming would lose one of
 *   these, the file is overwritten in place, and SIGKILL during `close` can damage it.
 * - A device, a pipe or this process's standard output gets the content as it is written, without waiting for `close`.
 */

import { createDir, dirError, followLinks, openUnnamedFile, replaceFile, STAT_OPTIONS } from '@fourtwelve/files'
import { systemError, UserError } from '@fourtwelve/text'
import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
  type BigIntStats,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, sep } from 'node:path'
import type { IfExists, TextSink } from './io.ts'
import { holdSignals } from './signals.ts'

/** Writes are collected up to this size, because a history file has millions of short lines. */
const BUFFER_BYTES = 65_536

interface Target {
  /** The descriptor that gets the content as it is written. */
  readonly file: number
  complete?(): void
  release?(): void
}

export function createFile(path: string, ifExists: IfExists): TextSink {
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

/** Returns whether the path can only be that of a directory. */
export const namesDirectory = (path: string): boolean => path === '' || path.endsWith('/') || path.endsWith(sep)

/** Prepares to write to the path. Throws if the path is not writable. */
function openTarget(path: string, flags: 'w' | 'wx'): Target {
  const directory = dirname(path)
  const requireDirectory = (problem: string | null): void => {
    if (problem !== null) throw new Error(`${directory} ${problem}`)
  }
  requireDirectory(createDir(directory, 0o777))
  const existing = statSync(path, { ...STAT_OPTIONS, throwIfNoEntry: false })
  const isNew = existing === undefined && !namesDirectory(path)
  const real = dirname(followLinks(path))
  if (isNew) {
    requireDirectory(dirError(directory))
    return holdContent(real, (from) => (flags === 'w' ? renameInto(path, from) : createAt(path, from)))
  }
  const stream = existing?.isFile() === true ? findStream(existing) : undefined
  // If stdout or stderr is redirected to this file, write to that descriptor. Opening the file again would erase what
  // the command has printed.
  if (stream !== undefined) return { file: stream }
  if (existing?.isFile() === true && flags === 'w') {
    accessSync(path, constants.W_OK)
    const isWritable = dirError(real) === null
    const isPlain = isWritable && existing.nlink === 1n && Number(existing.uid) === (process.getuid?.() ?? 0)
    return holdContent(isWritable ? real : tmpdir(), (from) => (isPlain ? renameInto : overwrite)(path, from))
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
function holdContent(directory: string, place: (from: number) => void): Target {
  const file = openUnnamedFile(directory)
  const complete = (): void => {
    holdSignals()
    place(file)
  }
  return { file, complete, release: () => closeSync(file) }
}

/** Renaming fails with these codes for a file that is a mount point, or that a program on Windows has open. */
const NOT_RENAMABLE: readonly unknown[] = ['EBUSY', 'EPERM']

function renameInto(path: string, from: number): void {
  try {
    replaceFile(path, (to) => copyBytes(from, to, 0, Number.POSITIVE_INFINITY))
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && NOT_RENAMABLE.includes(error.code))) throw error
    overwrite(path, from)
  }
}

function createAt(path: string, from: number): void {
  const to = openSync(path, 'wx')
  try {
    copyBytes(from, to, 0, Number.POSITIVE_INFINITY)
  } catch (error) {
    rmSync(path)
    throw error
  } finally {
    closeSync(to)
  }
}

/**
 * Overwrites a file in place. The bytes beyond its earlier end are written first, so that a full disk is noticed before
 * anything is replaced.
 */
function overwrite(path: string, from: number): void {
  const to = openSync(path, constants.O_WRONLY)
  try {
    const [earlier, length] = [fstatSync(to).size, fstatSync(from).size]
    try {
      copyBytes(from, to, earlier, length)
    } catch (error) {
      ftruncateSync(to, earlier)
      throw error
    }
    copyBytes(from, to, 0, earlier)
    ftruncateSync(to, length)
  } finally {
    closeSync(to)
  }
}

/** Copies the bytes from `start` up to `end`, or up to the end of the source, to the same positions. */
function copyBytes(from: number, to: number, start: number, end: number): void {
  const chunk = Buffer.allocUnsafe(BUFFER_BYTES)
  for (let at = start; at < end;) {
    const length = readSync(from, chunk, 0, Math.min(chunk.length, end - at), at)
    if (length === 0) return
    at += writeSync(to, chunk, 0, length, at)
  }
}
