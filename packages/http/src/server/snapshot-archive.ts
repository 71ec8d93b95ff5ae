/**
 * Snapshots in the form of `vault operator raft snapshot`: a gzipped tar. Its `state.bin` is JSON here, so Vault cannot
 * restore it. Of the other files, the command line only wants that they exist.
 */

import { createHash } from 'node:crypto'
import { promisify } from 'node:util'
import { gunzipSync, gzip } from 'node:zlib'
import { isJsonObject, SNAPSHOT_BYTES_MAX, type JsonValue, type UnpackedSnapshot } from '@fourtwelve/protocol'
import { JSON_DEPTH_MAX } from './options.ts'
import { exceedsLimits } from './request-body.ts'

/** Their requests are archives, not JSON. */
export const SNAPSHOT_PATHS: ReadonlySet<string> = new Set([
  'sys/storage/raft/snapshot',
  'sys/storage/raft/snapshot-force',
])

/** The size of an archive, packed or not. It has room for the other files, and for what gzip adds at worst. */
export const ARCHIVE_BYTES_MAX: number = SNAPSHOT_BYTES_MAX + 512 * 1024
/** A snapshot has some levels around the deepest body that a client may write. */
const SNAPSHOT_DEPTH_MAX = 2 * JSON_DEPTH_MAX

const STATE_FILE = 'state.bin'
const BLOCK_BYTES = 512
/** The size of a file, in octal digits. */
const SIZE = /^[0-7]{11}$/

/** It compresses in another thread, so that the active node keeps sending heartbeats. */
export async function packSnapshot(state: string): Promise<Buffer> {
  const sums = `${createHash('sha256').update(state).digest('hex')}  ${STATE_FILE}\n`
  const files = { 'meta.json': '{"Version":1}\n', [STATE_FILE]: state, SHA256SUMS: sums, 'SHA256SUMS.sealed': sums }
  const packed = Object.entries(files).flatMap(([name, text]) => {
    const content = Buffer.from(text)
    const padding = Buffer.alloc((BLOCK_BYTES - (content.length % BLOCK_BYTES)) % BLOCK_BYTES)
    return [tarHeader(name, content.length), content, padding]
  })
  return promisify(gzip)(Buffer.concat([...packed, Buffer.alloc(2 * BLOCK_BYTES)]))
}

/** The JSON of a snapshot that is to be restored. */
export function readSnapshot(archive: Uint8Array): UnpackedSnapshot {
  try {
    const state = findState(gunzipSync(archive, { maxOutputLength: ARCHIVE_BYTES_MAX, chunkSize: 1024 * 1024 }))
    if (state === null) return 'invalid'
    const value = JSON.parse(state) as JsonValue
    return isJsonObject(value) && !exceedsLimits(SNAPSHOT_DEPTH_MAX, value) ? value : 'invalid'
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE' ? 'too-large' : 'invalid'
  }
}

/** Offsets and lengths are those of POSIX ustar. */
function tarHeader(name: string, size: number): Buffer {
  const header = Buffer.alloc(BLOCK_BYTES)
  header.write(name, 0)
  header.write('0000600\0', 100)
  header.write('0000000\0', 108)
  header.write('0000000\0', 116)
  header.write(`${size.toString(8).padStart(11, '0')}\0`, 124)
  header.write('00000000000\0', 136)
  // The checksum counts its own field as spaces.
  header.write(' '.repeat(8), 148)
  header.write('0', 156)
  header.write('ustar\u000000', 257)
  const checksum = header.reduce((sum, byte) => sum + byte, 0)
  header.write(`${checksum.toString(8).padStart(6, '0')}\0 `, 148)
  return header
}

/** The state in an archive; null if there is none. */
function findState(tar: Buffer): string | null {
  for (let at = 0; at + BLOCK_BYTES <= tar.length;) {
    const name = tar.toString('latin1', at, at + 100).replace(/\0.*$/s, '')
    const digits = tar.toString('latin1', at + 124, at + 135)
    if (name === '' || !SIZE.test(digits)) return null
    const size = Number.parseInt(digits, 8)
    const start = at + BLOCK_BYTES
    if (name === STATE_FILE) return tar.toString('utf8', start, start + size)
    at = start + Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES
  }
  return null
}
