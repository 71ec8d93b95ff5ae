/**
 * Changes the version in one reply of a history.
 * Invariant: no register can have the resulting history, except for `any`.
 */

import type { CallRecord, HistoryRecord, ReplyRecord } from '@fourtwelve/protocol'
import type { Random } from '@fourtwelve/runtime-contract'

export type Corruption =
  /** A read returns the version before one that was acknowledged before the read began. */
  | 'older'
  /** A read returns a version whose write was not yet called. */
  | 'future'
  /** A write returns the version of the write before it, which was acknowledged too. */
  | 'twice'
  /** A read returns a random version. */
  | 'any'

/** An operation whose reply has a version. */
interface Seen {
  readonly call: CallRecord
  readonly began: number
  readonly ended: number
  readonly reply: ReplyRecord
  readonly version: number
}

/** Returns the changed history and the path of the secret; null if it has no suitable reply. */
export function corrupt(
  records: readonly HistoryRecord[],
  how: Corruption,
  random: Random,
): { readonly records: readonly HistoryRecord[]; readonly key: string } | null {
  const seen = versionReplies(records)
  const reads = seen.filter(({ call }) => call.method === 'GET')
  const writes = seen.filter(({ call }) => call.method !== 'GET')
  const candidates: readonly (readonly [Seen, number])[] = ((): (readonly [Seen, number])[] => {
    const pairs = (from: readonly Seen[], fits: (one: Seen, write: Seen) => boolean): (readonly [Seen, Seen])[] =>
      from.flatMap((one) =>
        writes
          .filter((write) => write.call.path === one.call.path && fits(one, write))
          .map((write) => [one, write] as const),
      )
    switch (how) {
      case 'older':
        return pairs(reads, (read, write) => write.ended < read.began).map(([read, { version }]) => [read, version - 1])
      case 'future':
        return pairs(reads, (read, write) => read.ended < write.began).map(([read, { version }]) => [read, version])
      case 'twice':
        return pairs(writes, (one, before) => before.version === one.version - 1).map(([one, { version }]) => [
          one,
          version,
        ])
      case 'any':
        return reads.map((read) => [read, Math.max(0, read.version + random.below(5) - 2)])
    }
  })()
  const [target, version] = candidates[random.below(Math.max(1, candidates.length))] ?? []
  if (target === undefined || version === undefined) return null
  const corrupted = records.map((record) => (record === target.reply ? { ...target.reply, version } : record))
  return { records: corrupted, key: target.call.path }
}

function versionReplies(records: readonly HistoryRecord[]): readonly Seen[] {
  const calls = new Map<number, { readonly call: CallRecord; readonly began: number }>()
  const first = new Map<number, number>()
  return records.flatMap((record, at): Seen[] => {
    if (record.kind === 'call') {
      if (!first.has(record.op)) first.set(record.op, at)
      calls.set(record.id, { call: record, began: record.method === 'GET' ? (first.get(record.op) ?? at) : at })
    }
    if (record.kind !== 'reply' || record.version === undefined) return []
    const call = calls.get(record.id)
    return call === undefined ? [] : [{ ...call, ended: at, reply: record, version: record.version }]
  })
}
