/**
 * Buffers the history records of a node until they are sent to the parent thread. They are packed into bytes: as
 * objects, they take several times the memory, and the garbage collector copies each of them twice.
 */

import {
  completeReply,
  entryRecord,
  type ClusterId,
  type HistoryRecord,
  type Micros,
  type NodeId,
  type ReplyDraft,
  type WalEntry,
  type WalIndex,
} from '@fourtwelve/protocol'
import { Packr } from 'msgpackr'
import type { Recording } from '../setup/node-setup.ts'
import { TokenPacker, type PackedCreation } from '../storage/packed-tokens.ts'
import { packMeta, unpackMeta } from '../storage/rows.ts'

type Draft = Exclude<HistoryRecord, { kind: 'reply' }> | ReplyDraft

/**
 * Stands for the log entries that create one token, whose data is the next item in the part's `creations`. The history
 * records are built only when they are sent.
 */
type TokenDraft = readonly [t: Micros, node: NodeId, cluster: ClusterId, first: WalIndex]

export interface Recorder {
  /** This function is null if recording is off, so that `record?.(...)` skips building the record. */
  readonly record: ((record: Draft) => void) | null
  readonly recordEntries: (t: Micros, node: NodeId, entries: readonly WalEntry[]) => void
  /** Sends all buffered records. With `asked`, it lets the node handle events between batches. */
  send(): Promise<void>
  /** Sends all buffered records synchronously. */
  flush(): void
  /** Drops the records that nobody has asked for, when the node stops. */
  discard(): void
}

/** Records are packed into a part once there are at least this many. A part is sent as one message. */
const PART_LENGTH = 200
const PARTS_MAX = 1_000
/**
 * The number of parts sent in one iteration of the event loop. With fewer, a busy node would take seconds to send its
 * history, and `kill` waits for that.
 */
const PARTS_PER_TURN = 10
/**
 * With `asked`, the oldest parts are dropped above this size. PARTS_MAX parts of typical records take half as much, but
 * clients can make records larger by using long paths.
 */
const BYTES_MAX = 64 * 2 ** 20

interface PackedPart {
  readonly drafts: Uint8Array
  /**
   * The created tokens use the encoding of log rows, which allows any key, because clients choose the keys of a token's
   * metadata.
   */
  readonly creations: Uint8Array
}

const sizeOf = ({ drafts, creations }: PackedPart): number => drafts.length + creations.length

interface Part {
  readonly packed: PackedPart
  readonly isAfterCut: boolean
}

/** `isCut` is true if the node has dropped earlier records to limit its memory. */
type PostRecords = (records: readonly HistoryRecord[], isCut: boolean) => void

export function createRecorder(recording: Recording, post: PostRecords): Recorder {
  // With `structures`, msgpackr keeps the field names out of the encoded bytes.
  const packr = new Packr({ structures: [] })
  const parts: PackedPart[] = []
  let newest: (Draft | TokenDraft)[] = []
  let creations: PackedCreation[] = []
  /** The number of records in `newest`, where a `TokenDraft` counts as several. */
  let length = 0
  let tokens = new TokenPacker()
  let bytes = 0
  let isCut = false

  const packNewest = (): void => {
    if (newest.length === 0) return
    const part = { drafts: new Uint8Array(packr.pack(newest)), creations: packMeta(creations) }
    parts.push(part)
    bytes += sizeOf(part)
    creations = []
    newest = []
    length = 0
    tokens = new TokenPacker()
  }
  const add = (one: Draft | TokenDraft, records: number): void => {
    newest.push(one)
    length += records
    if (recording === 'always' && newest.length === 1) setImmediate(flush)
    if (length >= PART_LENGTH) packNewest()
    if (recording === 'always') return
    // Drop the oldest parts, but keep at least one, which will carry the `isCut` flag.
    while (parts.length > PARTS_MAX || (bytes > BYTES_MAX && parts.length > 1)) {
      for (const oldest of parts.splice(0, 1)) bytes -= sizeOf(oldest)
      isCut = true
    }
  }
  /**
   * Takes all parts out of the buffer at once, because a busy node would otherwise drop some while they are being sent.
   */
  const takeParts = (): readonly Part[] => {
    packNewest()
    const taken = parts.splice(0).map((packed, at) => ({ packed, isAfterCut: isCut && at === 0 }))
    bytes = 0
    if (taken.length > 0) isCut = false
    return taken
  }
  const unpackPart = (packed: PackedPart): readonly HistoryRecord[] => {
    const left = (unpackMeta(packed.creations) as PackedCreation[]).toReversed()
    const ofPart = new TokenPacker()
    return (packr.unpack(packed.drafts) as typeof newest).flatMap((draft): readonly HistoryRecord[] => {
      if ('kind' in draft) return [draft.kind === 'reply' ? completeReply(draft) : draft]
      const [t, node, cluster, first] = draft
      const creation = left.pop()
      if (creation === undefined) throw new Error('a part must have each token that it names')
      return ofPart.unpackCreation(creation, cluster, first).map((entry) => entryRecord(t, node, entry))
    })
  }
  const sendPart = ({ packed, isAfterCut }: Part): void => post(unpackPart(packed), isAfterCut)
  const flush = (): void => takeParts().forEach(sendPart)
  return {
    record: recording === 'off' ? null : (one) => add(one, 1),
    recordEntries(t, node, entries) {
      if (recording === 'off') return
      for (let at = 0, entry = entries[0]; entry !== undefined; entry = entries[at]) {
        const creation = tokens.packCreation(entries, at)
        const records = creation?.[3].length ?? 1
        if (creation !== null) creations.push(creation)
        add(creation === null ? entryRecord(t, node, entry) : [t, node, entry.cluster, entry.index], records)
        at += records
      }
    },
    async send() {
      if (recording === 'always') return flush()
      for (const [at, part] of takeParts().entries()) {
        if (at > 0 && at % PARTS_PER_TURN === 0) await new Promise((resolve) => setImmediate(resolve))
        sendPart(part)
      }
    },
    flush,
    discard() {
      if (recording === 'asked') takeParts()
    },
  }
}
