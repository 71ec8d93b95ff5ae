/** The checksum in front of every value on the disk of a node. LMDB has none, and returns damaged bytes as they are. */

import zlib from 'node:zlib'

/** The message describes the damage as a clause for a longer error, such as "its checkpoint is missing". */
export class DiskDamage extends Error {}

const CHECKSUM_BYTES = 4

/** The checksum also covers the table and the key, so that a damaged key is detected. */
const computeChecksum = (table: string, key: string | number, bytes: Uint8Array): number =>
  zlib.crc32(bytes, zlib.crc32(`${table}/${key}`))

export function addChecksum(table: string, key: string | number, bytes: Uint8Array): Uint8Array {
  const stored = Buffer.allocUnsafe(CHECKSUM_BYTES + bytes.length)
  stored.writeUInt32BE(computeChecksum(table, key, bytes))
  stored.set(bytes, CHECKSUM_BYTES)
  return stored
}

/** Returns the value without its checksum. Throws DiskDamage if they do not match. */
export function verifyChecksum(table: string, key: string | number, stored: Uint8Array): Uint8Array {
  const whole = Buffer.from(stored.buffer, stored.byteOffset, stored.length)
  const bytes = whole.subarray(CHECKSUM_BYTES)
  if (bytes.length === 0 || whole.readUInt32BE() !== computeChecksum(table, key, bytes))
    throw new DiskDamage(`a value in its table "${table}" does not match its checksum`)
  return bytes
}
