/**
 * The format of log entries: one row has the entries of one turn of the event loop. It is encoded once, for the disk of
 * the active node, for every link, and for the disk of every standby.
 *
 * Fields have positions instead of names, which saves a third of the bytes and half of the time. Each row has its own
 * buffer, because a message to another thread copies the whole buffer, and that of msgpackr grows with the largest row.
 */

import {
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
import { Packr, Unpackr, type Options } from 'msgpackr'

/** The fields of a token's accessor, entry and lease. Other objects are written with their names. */
const STRUCTURES: readonly string[] = [
  'saltedId',
  'type namespace saltedId accessor parent policies path meta displayName numUses creationTime ttl explicitMaxTtl period entityId boundCidrs role',
  'owner issueTime expireTime lastRenewal renewable numUses grantedTtl maxTtl',
]

/** No structure is added, so that equal entries have equal bytes in every thread. */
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

/** Increase it with every change of the format, and FORMAT of `cluster-dir.ts` too. */
const ROW_FORMAT = 3

type PackedRow = readonly [format: number, cluster: ClusterId, first: WalIndex, entries: readonly PackedEntry[]]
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
  const packed = entries.map((entry, at) => {
    if (entry.index !== first.index + at || entry.cluster !== first.cluster)
      throw new Error(
        `entry ${entry.index} of ${entry.cluster} cannot follow in a row from ${first.index} of ${first.cluster}`,
      )
    return packEntry(entry)
  })
  const row: PackedRow = [ROW_FORMAT, first.cluster, first.index, packed]
  return { first: first.index, last: last.index, bytes: pack(row) }
}

const packEntry = ({ term, time, request, changes, digest }: WalEntry): PackedEntry => [
  term,
  time,
  request,
  changes.map(({ scope, namespace, key, value }): PackedChange => [scope, namespace, key, value]),
  digest,
]

/** Throws for a row in another format. */
export const unpackRow = (bytes: Uint8Array): readonly WalEntry[] => toEntries(unpack(bytes), ROW_FORMAT)

export function toEntries(row: unknown, rowFormat: number): readonly WalEntry[] {
  const [format, cluster, first, entries] = row as PackedRow
  if (format !== rowFormat)
    throw new Error(`a row of the log does not have format ${rowFormat} of this version: use another data directory`)
  return entries.map(([term, time, request, changes, digest], at) => ({
    format: WAL_FORMAT,
    cluster,
    term,
    index: walIndex(first + at),
    time,
    request,
    changes: changes.map(([scope, namespace, key, value]) => ({ scope, namespace, key, value })),
    digest,
  }))
}

export type StoredPair = readonly [string, StoredValue]
export const packPairs = (pairs: readonly StoredPair[]): Uint8Array => pack(pairs)
export const unpackPairs = (bytes: Uint8Array): readonly StoredPair[] => unpack(bytes) as StoredPair[]

export const packMeta = (value: unknown): Uint8Array => pack(value)
export const unpackMeta = (bytes: Uint8Array): unknown => unpack(bytes)
