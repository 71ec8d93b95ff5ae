/**
 * The format of batch tokens: `hvb.` + base64url(key term | version | nonce | sealed entry), which is Vault's barrier
 * blob around its protobuf message `TokenEntry` (docs/vault/formats.md#batch-token-format).
 */

import { base64Url, fromBase64Url, fromUtf8, utf8 } from './bytes.ts'
import { packBase62, SEAL_NONCE_BYTES, unpackBase62, type CryptoPort } from './crypto-port.ts'
import { bytesField, numberField, pushBytesField, pushNumberField, readFields, type ProtoField } from './protobuf.ts'

/** What a batch token contains. Empty texts and lists are not written. */
export interface BatchEntry {
  /** Accessor of the parent; empty for an orphan. */
  readonly parent: string
  readonly policies: readonly string[]
  readonly path: string
  readonly meta: Readonly<Record<string, string>>
  readonly displayName: string
  /** Unix time in seconds. */
  readonly creationTime: number
  /** The token's lifetime in seconds. */
  readonly ttl: number
  readonly role: string
  readonly entityId: string
  readonly boundCidrs: readonly string[]
  /** Empty for the root namespace. */
  readonly namespaceId: string
}

export const BATCH_PREFIX = 'hvb.'
const FIRST_KEY_TERM = 1
const BARRIER_VERSION = 2
/** The length of the authentication tag at the end of the sealed entry. */
const TAG_BYTES = 16
const HEADER_BYTES = 5

/**
 * Encrypts an entry as a batch token. `keyTerm` only appears in the header, because all terms use the same key here.
 */
export function sealBatchToken(crypto: CryptoPort, entry: BatchEntry, keyTerm: number = FIRST_KEY_TERM): string {
  const header = Uint8Array.of(keyTerm >>> 24, keyTerm >>> 16, keyTerm >>> 8, keyTerm, BARRIER_VERSION)
  const nonce = crypto.random(SEAL_NONCE_BYTES)
  return BATCH_PREFIX + base64Url(header, nonce, crypto.seal(encodeEntry(entry), nonce))
}

interface BatchBlob {
  readonly keyTerm: number
  readonly version: number
  readonly nonce: Uint8Array
  readonly sealed: Uint8Array
}

/** Splits a batch token into its parts without decrypting it. Returns null if the text is not a batch token. */
export function readBatchBlob(token: string): BatchBlob | null {
  if (!token.startsWith(BATCH_PREFIX)) return null
  const blob = fromBase64Url(token.slice(BATCH_PREFIX.length).split('.')[0] ?? '')
  if (blob === null || blob.length <= HEADER_BYTES + SEAL_NONCE_BYTES + TAG_BYTES) return null
  const [a = 0, b = 0, c = 0, d = 0, version = 0] = blob
  return {
    keyTerm: ((a << 24) | (b << 16) | (c << 8) | d) >>> 0,
    version,
    nonce: blob.subarray(HEADER_BYTES, HEADER_BYTES + SEAL_NONCE_BYTES),
    sealed: blob.subarray(HEADER_BYTES + SEAL_NONCE_BYTES),
  }
}

/**
 * Decrypts a batch token. Returns null if this cluster's key cannot open it, or its key term is newer than
 * `lastKeyTerm`.
 */
export function openBatchToken(
  crypto: CryptoPort,
  token: string,
  lastKeyTerm: number = FIRST_KEY_TERM,
): BatchEntry | null {
  const blob = readBatchBlob(token)
  if (blob === null || blob.version !== BARRIER_VERSION) return null
  if (blob.keyTerm < FIRST_KEY_TERM || blob.keyTerm > lastKeyTerm) return null
  const plain = crypto.open(blob.sealed, blob.nonce)
  return plain === null ? null : decodeEntry(plain)
}

/** Numbers of the fields of `TokenEntry`. */
const FIELD = {
  parent: 3,
  policies: 4,
  path: 5,
  meta: 6,
  displayName: 7,
  creationTime: 9,
  ttl: 10,
  role: 12,
  entityId: 14,
  boundCidrs: 15,
  namespaceId: 16,
  type: 18,
} as const

/** The value of `TokenEntry.type` for a batch token. */
const TYPE_BATCH = 2
const NANOS_PER_SECOND = 1_000_000_000

function encodeEntry(entry: BatchEntry): Uint8Array {
  const out: number[] = []
  const texts = (field: number, values: readonly string[]): void => {
    for (const value of values) pushBytesField(out, field, utf8(value))
  }
  if (entry.parent !== '') pushBytesField(out, FIELD.parent, packAccessor(entry.parent))
  texts(FIELD.policies, entry.policies)
  texts(FIELD.path, [entry.path])
  for (const [key, value] of Object.entries(entry.meta)) {
    const pair: number[] = []
    pushBytesField(pair, 1, utf8(key))
    pushBytesField(pair, 2, utf8(value))
    pushBytesField(out, FIELD.meta, new Uint8Array(pair))
  }
  texts(FIELD.displayName, [entry.displayName])
  pushNumberField(out, FIELD.creationTime, entry.creationTime)
  pushNumberField(out, FIELD.ttl, entry.ttl * NANOS_PER_SECOND)
  texts(FIELD.role, [entry.role])
  texts(FIELD.entityId, [entry.entityId])
  texts(FIELD.boundCidrs, entry.boundCidrs)
  texts(FIELD.namespaceId, [entry.namespaceId])
  pushNumberField(out, FIELD.type, TYPE_BATCH)
  return new Uint8Array(out)
}

/** Returns null if the bytes are not the entry of a batch token. */
function decodeEntry(plain: Uint8Array): BatchEntry | null {
  const fields = readFields(plain)
  if (fields === null || numberField(fields, FIELD.type) !== TYPE_BATCH) return null
  const texts = (field: number): readonly string[] => textFields(fields, field)
  const meta = fields.flatMap((one) => {
    const pair = one.kind === 'bytes' && one.field === FIELD.meta ? readFields(one.value) : null
    return pair === null ? [] : [[textFields(pair, 1)[0] ?? '', textFields(pair, 2)[0] ?? ''] as const]
  })
  return {
    parent: unpackAccessor(bytesField(fields, FIELD.parent)),
    policies: texts(FIELD.policies),
    path: texts(FIELD.path)[0] ?? '',
    meta: Object.fromEntries(meta),
    displayName: texts(FIELD.displayName)[0] ?? '',
    creationTime: Number(numberField(fields, FIELD.creationTime)),
    ttl: Number(numberField(fields, FIELD.ttl)) / NANOS_PER_SECOND,
    role: texts(FIELD.role)[0] ?? '',
    entityId: texts(FIELD.entityId)[0] ?? '',
    boundCidrs: texts(FIELD.boundCidrs),
    namespaceId: texts(FIELD.namespaceId)[0] ?? '',
  }
}

/** An accessor begins with this many base62 characters. The id of a namespace can follow them. */
const ACCESSOR_LENGTH = 24
/** The 24 base62 characters of an accessor fit into 143 bits. */
const PACKED_BYTES = 18

/** Packs an accessor into three quarters of its length, so that the batch token is not longer than Vault's. */
function packAccessor(accessor: string): Uint8Array {
  const rest = utf8(accessor.slice(ACCESSOR_LENGTH))
  const packed = new Uint8Array(PACKED_BYTES + rest.length)
  packed.set(packBase62(accessor.slice(0, ACCESSOR_LENGTH), PACKED_BYTES))
  packed.set(rest, PACKED_BYTES)
  return packed
}

const unpackAccessor = (packed: Uint8Array): string =>
  packed.length === 0
    ? ''
    : unpackBase62(packed.subarray(0, PACKED_BYTES), ACCESSOR_LENGTH) + (fromUtf8(packed.subarray(PACKED_BYTES)) ?? '')

const textFields = (fields: readonly ProtoField[], field: number): readonly string[] =>
  fields.flatMap((one) => (one.kind === 'bytes' && one.field === field ? [fromUtf8(one.value) ?? ''] : []))
