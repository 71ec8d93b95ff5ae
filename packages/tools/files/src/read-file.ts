/** Reads files, pipes and devices, in the encodings that people save them in. */

import type { ReadText } from '@fourtwelve/scenario'
import { systemError, UserError } from '@fourtwelve/text'
import { closeSync, openSync, readSync } from 'node:fs'
import { decodeLossily, decodeText } from './decode-text.ts'
import { describeFileKind } from './file-advice.ts'
import { isGzip, recognizeBytes } from './file-kind.ts'

/** The size limit for a scenario, a configuration, a trace or standard input. */
export const INPUT_BYTES_MAX: number = 64 * 2 ** 20

/** Node.js cannot create a string of 512 MiB. */
const TEXT_BYTES_MAX = 511 * 2 ** 20

/**
 * Works around a bug in Node.js: after a `stat` of a pipe without `bigint`, the next import does not resolve symbolic
 * links, and loads our packages twice.
 */
export const STAT_OPTIONS = { bigint: true } as const

export const describeExcess = (bytesMax: number): string => `is larger than the limit of ${bytesMax / 2 ** 20} MiB`

/** Reads in chunks, because a pipe or a device does not tell its size. */
export const readTextFile: ReadText = (path, bytesMax = TEXT_BYTES_MAX, invalidBytes = 'refuse') => {
  const chunks: Buffer[] = []
  let length = 0
  try {
    for (const chunk of readChunks(path)) {
      length += chunk.length
      if (length > bytesMax) return { error: describeUnreadable(path, chunks[0]) ?? describeExcess(bytesMax) }
      chunks.push(Buffer.from(chunk))
    }
    const bytes = Buffer.concat(chunks)
    if (isGzip(bytes)) return { error: describeUnreadable(path, bytes) ?? 'is compressed: decompress it with gunzip' }
    return invalidBytes === 'replace' ? { text: decodeLossily(bytes) } : decodeText(bytes)
  } catch (error) {
    return { error: systemError(error instanceof UserError ? error.cause : error) }
  }
}

/**
 * Says what to do with a huge or compressed file, which is often an audit log. Returns null if it is not recognized.
 */
function describeUnreadable(path: string, head: Buffer | undefined): string | null {
  const kind = head === undefined ? null : recognizeBytes(head)
  return kind === null ? null : describeFileKind(kind, path)
}

const CHUNK_BYTES = 1 << 18

export function* readChunks(path: string): Iterable<Uint8Array> {
  let file: number
  try {
    file = openSync(path, 'r')
  } catch (error) {
    throw new UserError(`${path} cannot be read: ${systemError(error)}`, { cause: error })
  }
  try {
    for (;;) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES)
      let length: number
      try {
        length = readSync(file, chunk, 0, CHUNK_BYTES, null)
      } catch (error) {
        throw new UserError(`${path} cannot be read: ${systemError(error)}`, { cause: error })
      }
      if (length === 0) return
      yield chunk.subarray(0, length)
    }
  } finally {
    closeSync(file)
  }
}
