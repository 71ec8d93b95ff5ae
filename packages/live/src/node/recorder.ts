/**
 * Keeps the newest history records of a node until they are asked for. They are kept as bytes: as objects, they take
 * several times the memory, and the garbage collector copies each of them twice.
 */

import { completeReply, type HistoryRecord, type ReplyDraft } from '@fourtwelve/protocol'
import { Packr } from 'msgpackr'
import type { Recording } from '../node-setup.ts'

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
/** About 20 MB. */
const PARTS_MAX = 1_000

/** `isCut`: earlier records of this node are gone. */
type PostRecords = (records: readonly HistoryRecord[], isCut: boolean) => void

export function createRecorder(recording: Recording, post: PostRecords): Recorder {
  // With `structures`, the names of fields are not in the bytes.
  const packr = new Packr({ structures: [] })
  const parts: Uint8Array[] = []
  let newest: Draft[] = []
  let isCut = false

  const packNewest = (): void => {
    if (newest.length > 0) parts.push(new Uint8Array(packr.pack(newest)))
    newest = []
  }
  const record = (one: Draft): void => {
    newest.push(one)
    if (recording === 'always' && newest.length === 1) setImmediate(flush)
    if (newest.length === PART_LENGTH) packNewest()
    if (recording === 'always' || parts.length <= PARTS_MAX) return
    parts.shift()
    isCut = true
  }
  /** Removes all parts at once, because a busy node would drop some meanwhile. Sends one with each step. */
  function* sendParts(): Generator<void> {
    packNewest()
    const wasCut = isCut
    isCut = false
    for (const [at, bytes] of parts.splice(0).entries())
      yield post((packr.unpack(bytes) as Draft[]).map(complete), wasCut && at === 0)
  }
  const flush = (): void => void Array.from(sendParts())
  return {
    record: recording === 'off' ? null : record,
    async send() {
      if (recording === 'always') return flush()
      for (const _part of sendParts()) await new Promise((resolve) => setImmediate(resolve))
    },
    flush,
    discard() {
      if (recording !== 'asked') return
      parts.length = 0
      newest = []
    },
  }
}
