/**
 * The format of log entries: one row has the entries of one turn of the event loop. It is encoded once, for the disk of
 * the active node, for every link, and for the disk of every standby.
 *
 * Fields have positions instead of names, which saves a third of the bytes and half of the time. Each row has its own
 * buffer, because a message to another thread copies the whole buffer, and that of msgpackr grows with the largest row.
 */

import {
  sumBy,
  WAL_FORMAT,
  walIndex,
  type ClusterId,
  type Micros,
  type StorageScope,
  type StoredValue,
  type Term,
  type WalEntry,
  type WalIndex,
} from '@fourtwelve/protocol'
import { listTokenChanges, type StatePart, type WholeToken } from '@fourtwelve/vault-node'
import { Packr, Unpackr, type Options } from 'msgpackr'
import { TokenPacker, type PackedCreation, type PackedToken } from './packed-tokens.ts'

/**
 * msgpackr encodes a token's accessor, entry and lease by these field lists. Other objects are written with their field
 * names.
 */
const STRUCTURES: readonly string[] = [
  'saltedId',
  'type namespace saltedId accessor parent policies path meta displayName numUses creationTime ttl explicitMaxTtl period entityId boundCidrs role',
  'owner issueTime expireTime lastRenewal renewable numUses grantedTtl maxTtl',
]

/** msgpackr may not learn further structures, so that equal entries have equal bytes in every thread. */
const options = (): Options => ({
  structures: STRUCTURES.map((names) => names.split(' ')),
  maxSharedStructures: STRUCTURES.length,
  maxOwnStructures: 0,
  useRecords: (value: object) => 'saltedId' in value || 'grantedTtl' in value,
  // A secret may have a field `toJSON`, and more than 65,535 fields.
  useToJSON: false,
  variableMapSize: true,
  int64AsType: 'number',
})

const packr = new Packr({ ...options(), mapsAsObjects: true })

const pack = (value: unknown): Uint8Array => new Uint8Array(packr.pack(value))

/** msgpackr renames this key in objects, but not in maps. A secret may have any key. */
const SPECIAL_KEY = '__proto__'

export function createUnpack(createOptions: () => Options): (bytes: Uint8Array) => unknown {
  const objectUnpackr = new Unpackr({ ...createOptions(), mapsAsObjects: true })
  const mapUnpackr = new Unpackr({ ...createOptions(), mapsAsObjects: false })
  return (bytes): unknown => {
    const isSpecial = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(SPECIAL_KEY)
    return isSpecial ? withoutMaps(mapUnpackr.unpack(bytes)) : objectUnpackr.unpack(bytes)
  }
}

const unpack = createUnpack(options)

function withoutMaps(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutMaps)
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
  const fields = value instanceof Map ? [...value] : Object.entries(value)
  return Object.fromEntries(fields.map(([key, one]) => [key, withoutMaps(one)]))
}

export interface Row {
  readonly first: WalIndex
  readonly last: WalIndex
  readonly bytes: Uint8Array
}

/**
 * Increase this version when earlier rows can no longer be read. Every change needs a new FORMAT in `cluster-dir.ts`.
 */
const ROW_FORMAT = 3

export type PackedRow = readonly [format: number, cluster: ClusterId, first: WalIndex, parts: readonly RowPart[]]
/**
 * A row that creates tokens is stored in this form, with its parts encoded separately and its number of entries, so
 * that the disk check need not decode the parts. Any other row is stored as a `PackedRow`. Both have the same `format`.
 */
type CountedRow = readonly [format: number, cluster: ClusterId, first: WalIndex, parts: Uint8Array, entries: number]
type StoredRow = PackedRow | CountedRow
type RowPart = PackedEntry | PackedCreation
type PackedEntry = readonly [
  term: Term,
  time: Micros,
  request: string,
  changes: readonly PackedChange[],
  digest: number,
]
type PackedChange = readonly [scope: StorageScope, namespace: string, key: string, value: StoredValue | null]

/** Throws if the entries are not consecutive or not of one cluster. */
export function packRow(entries: readonly WalEntry[]): Row {
  const [first, last] = [entries[0], entries.at(-1)]
  if (first === undefined || last === undefined) throw new Error('a row must have an entry')
  entries.forEach((entry, at) => {
    if (entry.index !== first.index + at || entry.cluster !== first.cluster)
      throw new Error(
        `entry ${entry.index} of ${entry.cluster} cannot follow in a row from ${first.index} of ${first.cluster}`,
      )
  })
  const tokens = new TokenPacker()
  const packed: RowPart[] = []
  for (let at = 0, entry = entries[0]; entry !== undefined; entry = entries[at]) {
    const part = tokens.packCreation(entries, at) ?? packEntry(entry)
    packed.push(part)
    at += countEntries(part)
  }
  const row: StoredRow = packed.some(isCreation)
    ? [ROW_FORMAT, first.cluster, first.index, pack(packed), entries.length]
    : [ROW_FORMAT, first.cluster, first.index, packed]
  return { first: first.index, last: last.index, bytes: pack(row) }
}

const packEntry = ({ term, time, request, changes, digest }: WalEntry): PackedEntry => [
  term,
  time,
  request,
  changes.map(({ scope, namespace, key, value }): PackedChange => [scope, namespace, key, value]),
  digest,
]

const isCounted = (row: StoredRow): row is CountedRow => !Array.isArray(row[3])
export const isCreation = (part: RowPart): part is PackedCreation => Array.isArray(part[0])
export const countEntries = (part: RowPart): number => (isCreation(part) ? part[3].length : 1)

/** Throws for a row in another format. */
export const unpackRow = (bytes: Uint8Array): readonly WalEntry[] => toEntries(decodeRow(bytes))

/** Decodes a row without building its `WalEntry` objects. Throws for a row in another format. */
export function decodeRow(bytes: Uint8Array): PackedRow {
  const row = requireFormat(unpack(bytes), ROW_FORMAT)
  if (!isCounted(row)) return row
  const [format, cluster, first, encodedParts] = row
  return [format, cluster, first, unpack(encodedParts) as RowPart[]]
}

export type RowSpan = Pick<Row, 'first' | 'last'>

export function readSpan(bytes: Uint8Array): RowSpan {
  const row = requireFormat(unpack(bytes), ROW_FORMAT)
  const entries = isCounted(row) ? row[4] : sumBy(row[3], countEntries)
  return { first: row[2], last: walIndex(row[2] + entries - 1) }
}

export function requireFormat(row: unknown, rowFormat: number): StoredRow {
  if ((row as PackedRow)[0] !== rowFormat)
    throw new Error(`a row of the log does not have format ${rowFormat} of this version: use another data directory`)
  return row as StoredRow
}

export function toEntries([, cluster, first, parts]: PackedRow): readonly WalEntry[] {
  const tokens = new TokenPacker()
  const entries: WalEntry[] = []
  for (const part of parts) {
    const index = walIndex(first + entries.length)
    if (isCreation(part)) entries.push(...tokens.unpackCreation(part, cluster, index))
    else entries.push(toEntry(part, cluster, index))
  }
  return entries
}

export const toEntry = (
  [term, time, request, changes, digest]: PackedEntry,
  cluster: ClusterId,
  index: WalIndex,
): WalEntry => ({
  format: WAL_FORMAT,
  cluster,
  term,
  index,
  time,
  request,
  changes: changes.map(([scope, namespace, key, value]) => ({ scope, namespace, key, value })),
  digest,
})

export type StoredPair = readonly [string, StoredValue]
export const packPairs = (pairs: readonly StoredPair[]): Uint8Array => pack(pairs)
export const unpackPairs = (bytes: Uint8Array): readonly StoredPair[] => unpack(bytes) as StoredPair[]

/** A part of a checkpoint. */
export type Slice = readonly NonNullable<StatePart>[]
export const isToken = (part: Slice[number]): part is WholeToken => 'model' in part
export const toPairs = (part: Slice[number]): readonly StoredPair[] =>
  isToken(part) ? listTokenChanges(part).map(({ key, value }) => [key, value]) : [part]

export function packSlice(slice: Slice): Uint8Array {
  const tokens = new TokenPacker()
  return pack(slice.map((part) => (isToken(part) ? tokens.pack(part) : part)))
}

/** A stored slice has no tags. A pair is a key and a value, and a packed token has more fields than that. */
const isPair = (part: StoredPair | PackedToken): part is StoredPair => part.length === 2

export function unpackSlice(bytes: Uint8Array): Slice {
  const tokens = new TokenPacker()
  const parts = unpack(bytes) as readonly (StoredPair | PackedToken)[]
  return parts.map((part) => (isPair(part) ? part : tokens.unpack(part)))
}

export const packMeta = (value: unknown): Uint8Array => pack(value)
export const unpackMeta = (bytes: Uint8Array): unknown => unpack(bytes)
