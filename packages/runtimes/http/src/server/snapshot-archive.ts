/**
 * Packs and unpacks snapshots as a gzipped tar, the format of `vault operator raft snapshot`. Our `state.bin` is JSON,
 * so a real Vault cannot restore it. The Vault CLI only requires that the other files exist.
 */

import { createHash } from 'node:crypto'
import { promisify } from 'node:util'
import { gunzipSync, gzip } from 'node:zlib'
import { isJsonObject, SNAPSHOT_BYTES_MAX, type JsonValue, type UnpackedSnapshot } from '@fourtwelve/protocol'
import { Header } from 'tar/header'
import { JSON_DEPTH_MAX } from './options.ts'
import { exceedsLimits } from './request-body.ts'

/** The API paths whose request body is a snapshot archive instead of JSON. */
export const SNAPSHOT_PATHS: ReadonlySet<string> = new Set([
  'sys/storage/raft/snapshot',
  'sys/storage/raft/snapshot-force',
])

/**
 * The maximum size of an archive, compressed or not. It leaves room for the metadata files and gzip's worst overhead.
 */
export const ARCHIVE_BYTES_MAX: number = SNAPSHOT_BYTES_MAX + 512 * 1024
/**
 * The maximum nesting of a snapshot's JSON. It exceeds the limit for requests, because a snapshot wraps stored request
 * bodies in further levels.
 */
const SNAPSHOT_DEPTH_MAX = 2 * JSON_DEPTH_MAX

const STATE_FILE = 'state.bin'
const BLOCK_BYTES = 512

/**
 * Packs the state into an archive. Compression runs in another thread, so that the active node keeps sending
 * heartbeats.
 */
export async function packSnapshot(state: string): Promise<Buffer> {
  const sums = `${createHash('sha256').update(state).digest('hex')}  ${STATE_FILE}\n`
  const files = { 'meta.json': '{"Version":1}\n', [STATE_FILE]: state, SHA256SUMS: sums, 'SHA256SUMS.sealed': sums }
  const packed = Object.entries(files).flatMap(([name, text]) => {
    const content = Buffer.from(text)
    const padding = Buffer.alloc((BLOCK_BYTES - (content.length % BLOCK_BYTES)) % BLOCK_BYTES)
    const header = Buffer.alloc(BLOCK_BYTES)
    new Header({
      path: name,
      type: 'File',
      size: content.length,
      mode: 0o600,
      uid: 0,
      gid: 0,
      mtime: new Date(0),
    }).encode(header)
    return [header, content, padding]
  })
  return promisify(gzip)(Buffer.concat([...packed, Buffer.alloc(2 * BLOCK_BYTES)]))
}

/** Unpacks an archive that is to be restored, and parses its state as JSON. */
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

function findState(tar: Buffer): string | null {
  for (let at = 0; at + BLOCK_BYTES <= tar.length;) {
    const { path, size, cksumValid } = new Header(tar, at)
    if (!cksumValid || size === undefined || size < 0) return null
    const start = at + BLOCK_BYTES
    if (path === STATE_FILE) return tar.toString('utf8', start, start + size)
    at = start + Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES
  }
  return null
}
