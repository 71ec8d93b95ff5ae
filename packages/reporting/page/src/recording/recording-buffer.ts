/** Stores the log entries and requests of a recording, and trims them when a run gets too long. */

import type { NodeId } from '@fourtwelve/protocol'
import type { ExchangeText } from './exchange-text.ts'
import { keepTexts } from './keep-texts.ts'
import type { MissedWrites } from './missed-writes.ts'
import type { Applied, RecordedJob, RecordedRequest } from './recording.ts'
import { SEVERITY } from './worst-job.ts'
import { copyPart, ratePart, type RecordedPeriod } from './worst-part.ts'

interface RecordingBuffer {
  extendTo(time: number): void
  addEntry(index: number, time: number): void
  getLastIndex(): number
  addApplied(node: NodeId, step: Applied): void
  /** Adds an open request. `callTime` is its exact start on the clock of the history. */
  addRequest(id: number, callTime: number, request: RecordedRequest): void
  takeCallTime(id: number): number | undefined
  /** Updates a recorded request. Does nothing if the buffer has dropped that request to stay within its limit. */
  updateRequest(id: number, update: (request: RecordedRequest) => RecordedRequest): void
  addText(id: number, text: ExchangeText): void
  /** Returns the run's end time, and the period to show: the newest one, unless a saved one has a worse problem. */
  choosePart(): { readonly ended: number; readonly part: RecordedPeriod }
}

interface BufferOptions {
  /** `written` and `applied` are the last indexes before the first record. */
  readonly written: number
  readonly applied: readonly (readonly [NodeId, number])[]
  /** Whether to save a copy of the period with the worst problem before the buffer drops its older records. */
  readonly keepsWorst: boolean
  readonly missedWrites: MissedWrites
  readonly listJobs: () => readonly RecordedJob[]
}

/** Beyond each of these limits, the older half is forgotten, because a live cluster can run for days. */
const ENTRIES_MAX = 100_000
const REQUESTS_MAX = 50_000
/** Recorded times are multiples of this many milliseconds. */
const TIME_STEP = 0.1

/** Appends an item, and forgets the older half of a list that has grown beyond `max`. */
export function remember<T>(list: T[], item: T, max: number): void {
  list.push(item)
  if (list.length > max) list.splice(0, max / 2)
}

export function createRecordingBuffer({
  keepsWorst,
  missedWrites,
  listJobs,
  ...start
}: BufferOptions): RecordingBuffer {
  let firstIndex = start.written + 1
  let written: number[] = []
  const applied: Partial<Record<NodeId, Applied[]>> = Object.fromEntries(
    start.applied.map(([node, index]) => [node, [[0, index]]]),
  )
  const requests = new Map<number, RecordedRequest>()
  const texts = new Map<number, ExchangeText>()
  const callTimes = new Map<number, number>()
  /** Nothing in this time range has been trimmed. */
  const kept = { from: 0, to: 0 }
  let worst: { readonly part: RecordedPeriod; readonly severity: number } | null = null

  const getPart = (jobs: readonly RecordedJob[]): RecordedPeriod => ({
    firstIndex,
    written,
    applied,
    requests: keepTexts(requests, texts, jobs).map((request) =>
      request.missed === undefined
        ? request
        : { ...request, missed: missedWrites.find(request.operation) ?? request.missed },
    ),
    ...(kept.from === 0 ? null : { kept: { ...kept } }),
  })
  /** Saves the current part if it is the worst so far. Call this before forgetting what happened up to `until`. */
  const keepWorst = (until: number): void => {
    if (keepsWorst && (worst?.severity ?? 0) < SEVERITY.failed) {
      const jobs = listJobs()
      const part = getPart(jobs)
      const severity = ratePart(part, jobs)
      if (severity > (worst?.severity ?? 0)) worst = { severity, part: { ...copyPart(part), kept: { ...kept } } }
    }
    kept.from = Math.max(kept.from, until)
  }
  const trimEntries = (): void => {
    keepWorst(written[ENTRIES_MAX / 2] ?? 0)
    written = written.slice(ENTRIES_MAX / 2)
    firstIndex += ENTRIES_MAX / 2
  }
  const trimRequests = (): void => {
    const older = [...requests].slice(0, REQUESTS_MAX / 2)
    keepWorst((older.at(-1)?.[1].began ?? 0) + TIME_STEP)
    for (const [id, { operation }] of older) {
      missedWrites.forget(operation)
      requests.delete(id)
    }
    for (const details of [callTimes, texts]) for (const id of details.keys()) if (!requests.has(id)) details.delete(id)
  }

  return {
    extendTo(time) {
      kept.to = Math.max(kept.to, time)
    },
    addEntry(index, time) {
      // A new active node writes over entries that were never committed.
      if (index - firstIndex < written.length) written.length = Math.max(0, index - firstIndex)
      if (written.length === 0) firstIndex = index
      written.push(time)
      if (written.length > ENTRIES_MAX) trimEntries()
    },
    getLastIndex: () => firstIndex + written.length - 1,
    addApplied(node, step) {
      const list = (applied[node] ??= [])
      if (list.length === ENTRIES_MAX) keepWorst(list[ENTRIES_MAX / 2]?.[0] ?? 0)
      remember(list, step, ENTRIES_MAX)
    },
    addRequest(id, callTime, request) {
      requests.set(id, request)
      callTimes.set(id, callTime)
      if (requests.size > REQUESTS_MAX) trimRequests()
    },
    takeCallTime(id) {
      const time = callTimes.get(id)
      callTimes.delete(id)
      return time
    },
    updateRequest(id, update) {
      const request = requests.get(id)
      if (request !== undefined) requests.set(id, update(request))
    },
    addText: (id, text) => void texts.set(id, text),
    choosePart() {
      const jobs = listJobs()
      const last = getPart(jobs)
      return { ended: kept.to, part: worst !== null && worst.severity > ratePart(last, jobs) ? worst.part : last }
    },
  }
}
