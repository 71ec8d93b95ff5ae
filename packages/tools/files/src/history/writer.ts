/**
 * Writes a history as NDJSON, or as MessagePack if the name of the file ends in .msgpack
 * (docs/reference/histories.md). In MessagePack, each record follows its length (4 bytes, big-endian), so that a
 * reader needs memory for one record only.
 */

import type { HistoryRecord } from '@fourtwelve/protocol'
import { exactJson } from '@fourtwelve/text'
import { Packr } from 'msgpackr'

export interface HistoryWriter {
  write(record: HistoryRecord): void
  close(): void
}

export const FRAME_HEADER_BYTES = 4

interface Files {
  open(path: string): { write(part: string | Uint8Array): void; close(): void }
}

export function openHistory(path: string, files: Files): HistoryWriter {
  const sink = files.open(path)
  const close = (): void => sink.close()
  if (!path.endsWith('.msgpack')) return { write: (record) => sink.write(`${exactJson(record)}\n`), close }
  const packr = new Packr({ useRecords: false })
  return {
    write(record) {
      const packed = packr.pack(record)
      const frame = Buffer.allocUnsafe(FRAME_HEADER_BYTES + packed.length)
      frame.writeUInt32BE(packed.length, 0)
      frame.set(packed, FRAME_HEADER_BYTES)
      sink.write(frame)
    },
    close,
  }
}
