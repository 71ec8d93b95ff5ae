/** Turns the bytes of a file into text, piece by piece. */

import { systemError, UserError } from '@fourtwelve/text'
import { pipeline, Readable } from 'node:stream'
import { constants, createGunzip } from 'node:zlib'
import { createDecoder } from './decode-text.ts'
import { isGzip } from './file-kind.ts'

export type Chunks = Iterable<Uint8Array> | AsyncIterable<Uint8Array>

/**
 * A line above this length may be split, which loses an audit entry that is so long. Such an entry is a huge response,
 * and its request has its own entry.
 */
export const LINE_LENGTH_MAX: number = 8 * 2 ** 20
const MAGIC_BYTES = 4
const GUNZIP_CHUNK_BYTES = 1 << 16

const OTHER_ARCHIVES: readonly (readonly [magic: string, command: string])[] = [
  ['504b0304', 'unzip -p'],
  ['28b52ffd', 'zstdcat'],
  ['fd377a58', 'xzcat'],
  ['425a68', 'bzcat'],
]

/** Reads pieces until they add up to `length`. Returns them as `head`, and the whole stream from its start as `all`. */
export async function peek<Piece extends { readonly length: number }>(
  pieces: Iterable<Piece> | AsyncIterable<Piece>,
  length: number,
): Promise<{
  readonly head: readonly Piece[]
  readonly all: AsyncIterable<Piece>
  readonly close: () => Promise<unknown>
}> {
  const rest = (async function* () {
    yield* pieces
  })()
  const head: Piece[] = []
  for (let read = 0; read < length;) {
    const next = await rest.next()
    if (next.done === true) break
    head.push(next.value)
    read += next.value.length
  }
  async function* replay(): AsyncIterable<Piece> {
    try {
      yield* head
      yield* rest
    } finally {
      await rest.return()
    }
  }
  return { head, all: replay(), close: () => rest.return() }
}

/**
 * Unpacks gzip, and decodes UTF-8 or UTF-16. Invalid bytes become U+FFFD, because a log may contain any bytes. `reader`
 * is the command that an error names, and `onBytes` gets the unpacked bytes. Throws UserError.
 */
export async function* decodeChunks(
  name: string,
  chunks: Chunks,
  warn: (text: string) => void,
  reader: string = 'import',
  onBytes?: (bytes: Uint8Array) => void,
): AsyncIterable<string> {
  const packed = await peek(chunks, MAGIC_BYTES)
  const magic = Buffer.concat(packed.head)
  const [, command] = OTHER_ARCHIVES.find(([start]) => magic.toString('hex', 0, MAGIC_BYTES).startsWith(start)) ?? []
  if (command !== undefined) {
    // An open pipe would keep the process waiting for its writer.
    await packed.close()
    throw new UserError(`${name} is packed, but not by gzip. Unpack it: ${command} FILE | npx fourtwelve ${reader} -`)
  }
  const { head, all } = isGzip(magic) ? await peek(gunzip(name, packed.all, warn), MAGIC_BYTES) : packed
  const decoder = createDecoder(Buffer.concat(head))
  for await (const chunk of all) {
    onBytes?.(chunk)
    yield decoder.decode(chunk, { stream: true })
  }
}

/** Unpacks gzip. If the file is cut off or damaged, this yields the data before that point. */
async function* gunzip(name: string, chunks: Chunks, warn: (text: string) => void): AsyncIterable<Uint8Array> {
  const unpacker = createGunzip({ finishFlush: constants.Z_SYNC_FLUSH, chunkSize: GUNZIP_CHUNK_BYTES })
  try {
    // An error of the pipeline also ends the iteration, which reports it.
    yield* pipeline(Readable.from(chunks, { objectMode: false }), unpacker, () => undefined)
  } catch (error) {
    if (error instanceof UserError) throw error
    warn(`${name} is damaged (${systemError(error)}), so only its start was read.`)
  }
}

/** Calls `onLine` for each line. A line longer than LINE_LENGTH_MAX may arrive in several pieces. */
export async function forEachLine(texts: AsyncIterable<string>, onLine: (line: string) => void): Promise<void> {
  let rest = ''
  for await (const text of texts) {
    const lines = text.split(text.includes('\n') ? '\n' : '\r')
    const last = lines.pop() ?? ''
    for (const line of lines) {
      onLine(rest + line)
      rest = ''
    }
    rest += last
    if (rest.length <= LINE_LENGTH_MAX) continue
    onLine(rest)
    rest = ''
  }
  if (rest !== '') onLine(rest)
}
