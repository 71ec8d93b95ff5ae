/**
 * Keeps the newest history records of a node until they are asked for. They are kept as bytes: as objects, they take
 * several times the memory, and the garbage collector copies each of them twice.
 */

import { completeReply, type HistoryRecord, type ReplyDraft } from '@fourtwelve/protocol'
import { Packr } from 'msgpackr'
import type { Recording } from '../setup/node-setup.ts'

type Draft = Exclude<HistoryRecord, { kind: 'reply' }> | ReplyDraft

const complete = (draft: Draft): HistoryRecord => (draft.kind === 'reply' ? completeReply(draft) : draft)

export interface Recorder {
  /** Null if nothing is recorded, so that callers need not make a record: `record?.(...)`. */
  readonly record: ((record: Draft) => void) | null
  /** Sends everything so far, in parts: the node continues between them. */
  send(): Promise<void>
  /** Sends everything at once. */
  flush(): void
  /** For a node that stops. */
  discard(): void
}

/** Records in one message. */
const PART_LENGTH = 200
const PARTS_MAX = 1_000
/** Sent in one turn of the event loop. With fewer, a busy node would take seconds, and a `kill` waits for it. */
const PARTS_PER_TURN = 10
/** Usual records take half of it, but clients choose how long their paths are. */
const BYTES_MAX = 64 * 2 ** 20

interface Part {
  readonly packed: Uint8Array
  readonly isAfterCut: boolean
}

/** `isCut`: earlier records of this node are gone. */
type PostRecords = (records: readonly HistoryRecord[], isCut: boolean) => void

export function createRecorder(recording: Recording, post: PostRecords): Recorder {
  // With `structures`, the names of fields are not in the bytes.
  const packr = new Packr({ structures: [] })
  const parts: Uint8Array[] = []
  let newest: Draft[] = []
  let bytes = 0
  let isCut = false

  const packNewest = (): void => {
    if (newest.length === 0) return
    const part = new Uint8Array(packr.pack(newest))
    parts.push(part)
    bytes += part.length
    newest = []
  }
  const record = (one: Draft): void => {
    newest.push(one)
    if (recording === 'always' && newest.length === 1) setImmediate(flush)
    if (newest.length === PART_LENGTH) packNewest()
    if (recording === 'always') return
    // One part stays, to report the cut.
    while (parts.length > PARTS_MAX || (bytes > BYTES_MAX && parts.length > 1)) {
      bytes -= parts.shift()?.length ?? 0
      isCut = true
    }
  }
  /** All at once, because a busy node would drop some while they are sent. */
  const takeParts = (): readonly Part[] => {
    packNewest()
    const taken = parts.splice(0).map((packed, at) => ({ packed, isAfterCut: isCut && at === 0 }))
    bytes = 0
    if (taken.length > 0) isCut = false
    return taken
  }
  const sendPart = ({ packed, isAfterCut }: Part): void =>
    post((packr.unpack(packed) as Draft[]).map(complete), isAfterCut)
  const flush = (): void => takeParts().forEach(sendPart)
  return {
    record: recording === 'off' ? null : record,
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
