/**
 * Sends the state and the history of a cluster to browsers, as server-sent events.
 *
 * Invariants:
 * - Without a browser there is no timer, and nothing is read.
 * - A slow browser is sent nothing until it has read what it was sent: no buffer grows.
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { ClusterControl } from '@fourtwelve/runtime-contract'
import type { HistoryRecord } from '@fourtwelve/protocol'
import { statusJson } from './status.ts'

export interface EventStreamOptions {
  readonly control: ClusterControl
  /** Serializes a record as JSON, without a newline. */
  readonly writeRecord: (record: HistoryRecord) => string
}

export interface EventStream {
  /** Takes over the response. Returns false if there are too many readers. */
  open(request: IncomingMessage, response: ServerResponse): boolean
  /** Sends the state at once, because a command has changed it. */
  update(): void
}

/** The maximum number of open event streams. One browser opens at most six connections to a host. */
const READERS_MAX = 32
const PERIOD_MS = 100
/** The timer sends the state only once in this many periods, because getting it requires a query to every node. */
const PERIODS_PER_STATE = 5

interface Reader {
  readonly response: ServerResponse
  position: string | null
  /** Whether a call of `recordsAfter` for this reader is still pending. */
  isWaiting: boolean
}

/**
 * Creates the stream. A `status` event has the cluster's state and clock. All other events contain history records, one
 * on each line, and have an id that a browser can send as `Last-Event-ID` to resume.
 */
export function createEventStream({ control, writeRecord }: EventStreamOptions): EventStream {
  const readers = new Set<Reader>()
  let timer: NodeJS.Timeout | null = null
  let periods = 0

  const sendRecords = (reader: Reader): void => {
    const { response } = reader
    if (reader.isWaiting || response.writableNeedDrain) return
    reader.isWaiting = true
    control.recordsAfter(reader.position, ({ records, position }) => {
      reader.isWaiting = false
      reader.position = position
      if (records.length === 0 || response.destroyed) return
      response.write(`id: ${position}\n${records.map((record) => `data: ${writeRecord(record)}\n`).join('')}\n`)
    })
  }
  const withState = (then: (event: string) => void): void =>
    control.state((state) =>
      then(`event: status\ndata: ${JSON.stringify({ now: control.clock(), ...statusJson(state) })}\n\n`),
    )
  let [asked, sent] = [0, 0]
  const sendState = (): void => {
    const own = ++asked
    withState((event) => {
      // Drop this state if a newer one was already sent, which happens when a starting node answers late.
      if (own < sent) return
      sent = own
      for (const { response } of readers) if (!response.writableNeedDrain) response.write(event)
    })
  }
  const tick = (): void => {
    for (const reader of readers) sendRecords(reader)
    periods = (periods + 1) % PERIODS_PER_STATE
    if (periods === 0) sendState()
  }

  return {
    update() {
      if (readers.size > 0) sendState()
    },
    open(request, response) {
      if (readers.size >= READERS_MAX) return false
      const last = request.headers['last-event-id']
      const reader: Reader = { response, position: typeof last === 'string' ? last : null, isWaiting: false }
      response.writeHead(200, { 'Content-Type': 'text/event-stream', 'Cache-Control': 'no-store' })
      response.on('close', () => {
        readers.delete(reader)
        if (readers.size > 0 || timer === null) return
        clearInterval(timer)
        timer = null
      })
      // The state comes first, because a browser needs it to understand the records.
      withState((event) => {
        if (response.destroyed) return
        response.write(event)
        readers.add(reader)
        timer ??= setInterval(tick, PERIOD_MS)
      })
      return true
    },
  }
}
