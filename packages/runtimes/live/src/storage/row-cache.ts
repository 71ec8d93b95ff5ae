/** Caches the encoded rows of the in-memory log, so that the disk and the links can use the same bytes. */

import type { WalEntry, WalIndex } from '@fourtwelve/protocol'
import { packRow, unpackRow, type Row } from './rows.ts'

export interface RowCache {
  /** Adds a row, and removes the rows that end before `first`, the first index of the in-memory log. */
  keep(row: Row, first: WalIndex): void
  /** Encoded rows with exactly these entries, from the cache where possible. */
  rowsFor(entries: readonly WalEntry[]): readonly Uint8Array[]
  /** Remembers the row of entries that came from another node, for `rowOf`. */
  remember(entries: readonly WalEntry[]): void
  /** Removes rows with entries after `after`. */
  truncate(after: WalIndex): void
  /**
   * Returns the last received row if it holds exactly these entries, and otherwise null. Either way, it forgets that
   * row.
   */
  rowOf(entries: readonly WalEntry[]): Row | null
}

/** Maps entries that were received from another node to the encoded row that they arrived in. */
const received = new WeakMap<readonly WalEntry[], Row>()

export function unpackReceived(bytes: Uint8Array): readonly WalEntry[] {
  const entries = unpackRow(bytes)
  const [first, last] = [entries[0], entries.at(-1)]
  if (first !== undefined && last !== undefined) received.set(entries, { first: first.index, last: last.index, bytes })
  return entries
}

export function createRowCache(): RowCache {
  /** The rows are in log order. */
  let rows: Row[] = []
  let lastReceived: Row | null = null
  return {
    keep(row, first) {
      rows.push(row)
      const obsolete = rows.findIndex(({ last }) => last >= first)
      if (obsolete > 0) rows.splice(0, obsolete)
    },
    rowsFor(entries) {
      const encoded: Uint8Array[] = []
      let at = 0
      let next = rows.findLastIndex(({ first }) => first <= (entries[0]?.index ?? 0))
      while (at < entries.length) {
        const row = rows[next++]
        const length = row === undefined ? 0 : row.last - row.first + 1
        if (row === undefined || row.first !== entries[at]?.index || at + length > entries.length) {
          encoded.push(packRow(entries.slice(at)).bytes)
          break
        }
        encoded.push(row.bytes)
        at += length
      }
      return encoded
    },
    remember(entries) {
      lastReceived = received.get(entries) ?? null
    },
    truncate(after) {
      lastReceived = null
      rows = rows.filter(({ last }) => last <= after)
    },
    rowOf(entries) {
      const row = lastReceived
      lastReceived = null
      return row !== null && row.first === entries[0]?.index && row.last === entries.at(-1)?.index ? row : null
    },
  }
}
