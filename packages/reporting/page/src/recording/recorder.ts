/** Makes a recording from the records of a history, in their order. */

import {
  clusterOf,
  readAccess,
  type DialectName,
  type HistoryRecord,
  type NodeId,
  type ReplyRecord,
} from '@fourtwelve/protocol'
import type { FinishedJob, OnExchange } from '@fourtwelve/scenario'
import { exchangeText, type ExchangeText } from './exchange-text.ts'
import { keepTexts } from './keep-texts.ts'
import { MissedWrites } from './missed-writes.ts'
import { PrimaryPositions } from './primary-positions.ts'
import type { Applied, RecordedFault, RecordedJob, RecordedRequest, Recording } from './recording.ts'
import { SEVERITY } from './worst-job.ts'
import { copyPart, ratePart, type RecordedPeriod } from './worst-part.ts'

export interface Recorder {
  observe(record: HistoryRecord): void
  /** Adds a finished job. Jobs may be added in any order. */
  job(job: FinishedJob): void
  /** Records the headers and bodies of a request and its response. Calling this is optional. */
  exchange: OnExchange
  recording(): Recording
}

/** What is known of the time before the first record, for a history that starts in the middle. */
export interface RecordingStart {
  readonly nodes: readonly NodeId[]
  readonly active: NodeId | null
  /** The last entry that was written. */
  readonly written: number
  /** The last entry that each node had applied. */
  readonly applied: readonly (readonly [NodeId, number])[]
}

const NOTHING: RecordingStart = { nodes: [], active: null, written: 0, applied: [] }

interface RecorderOptions {
  /** Only the live console passes `start`. A long recording then keeps its newest part, instead of its worst. */
  readonly start?: RecordingStart
  /** Returns the jobs that are known so far. A history file uses this instead of `Recorder.job`. */
  readonly listJobs?: () => readonly FinishedJob[]
}

/** Beyond each of these limits, the older half is forgotten, because a live cluster can run for days. */
const ENTRIES_MAX = 100_000
const REQUESTS_MAX = 50_000
const EVENTS_MAX = 10_000

function remember<T>(list: T[], item: T, max: number): void {
  list.push(item)
  if (list.length > max) list.splice(0, max / 2)
}

const MICROS_PER_TENTH = 100
/** The precision of recorded times, in milliseconds. */
const TIME_STEP = 0.1
const toMs = (micros: number): number => Math.round(micros / MICROS_PER_TENTH) / 10

export function createRecorder({ start = NOTHING, listJobs }: RecorderOptions = {}): Recorder {
  let { nodes } = start
  let dialect: DialectName | undefined
  /** The start of the run on the history's clock, which for a live cluster is the machine's clock. */
  let began = 0
  let ended = 0
  let firstIndex = start.written + 1
  let written: number[] = []
  /** This offset is added to the history's indexes, because a promotion restarts the log from 1. */
  let base = 0
  const applied: Partial<Record<NodeId, Applied[]>> = Object.fromEntries(
    start.applied.map(([node, index]) => [node, [[0, index]]]),
  )
  const active: (readonly [number, NodeId])[] = start.active === null ? [] : [[0, start.active]]
  let requests = new Map<number, RecordedRequest>()
  let texts = new Map<number, ExchangeText>()
  const faults: RecordedFault[] = []
  let jobs: RecordedJob[] = []
  const missedWrites = new MissedWrites()
  /** When the open requests began, on the clock of the history. */
  let called = new Map<number, number>()
  /** The recording is complete from this time on. */
  let since = 0
  let worst: { readonly part: RecordedPeriod; readonly severity: number } | null = null

  const addJob = (job: FinishedJob): void => {
    const { client, nth, outcome, operations } = job
    missedWrites.judge(job)
    jobs.push({ client, nth, outcome, began: toMs(job.began), ended: toMs(job.ended), operations })
  }
  const getPart = (): RecordedPeriod => {
    if (listJobs !== undefined) {
      jobs = []
      listJobs().forEach(addJob)
    }
    return {
      firstIndex,
      written,
      applied,
      requests: keepTexts(requests, texts, jobs).map((request) =>
        request.missed === undefined
          ? request
          : { ...request, missed: missedWrites.find(request.operation) ?? request.missed },
      ),
      ...(since === 0 ? null : { kept: { from: since, to: ended } }),
    }
  }
  /** Saves the current part if it is the worst so far. Call this before forgetting what happened up to `until`. */
  const keepWorst = (until: number): void => {
    if (start === NOTHING && (worst?.severity ?? 0) < SEVERITY.failed) {
      const part = getPart()
      const severity = ratePart(part, jobs)
      if (severity > (worst?.severity ?? 0))
        worst = { severity, part: { ...copyPart(part), kept: { from: since, to: ended } } }
    }
    since = Math.max(since, until)
  }
  const forgetRequests = (): void => {
    if (requests.size <= REQUESTS_MAX) return
    const older = [...requests.values()].slice(0, REQUESTS_MAX / 2)
    keepWorst((older.at(-1)?.began ?? 0) + TIME_STEP)
    for (const { operation } of older) missedWrites.forget(operation)
    requests = new Map([...requests].slice(older.length))
    called = new Map([...called].filter(([id]) => requests.has(id)))
    texts = new Map([...texts].filter(([id]) => requests.has(id)))
  }

  const positions = new PrimaryPositions()
  const isOfPrimary = (node: NodeId): boolean => nodes[0] === undefined || clusterOf(node) === clusterOf(nodes[0])
  /** Converts a node's log index to an index of the log that the timeline shows. */
  const positionOf = (node: NodeId, index: number): number =>
    isOfPrimary(node) ? base + index : positions.at(node, index)
  /** Converts an index of the primary for the timeline. Returns 0 for the index 0, and for a node of a secondary. */
  const inLog = (node: NodeId, index: number): number => (index === 0 || !isOfPrimary(node) ? 0 : base + index)

  const write = (index: number, time: number): void => {
    // A new active node writes over entries that were never committed.
    if (index - firstIndex < written.length) written.length = Math.max(0, index - firstIndex)
    if (written.length === 0) firstIndex = index
    written.push(time)
    if (written.length <= ENTRIES_MAX) return
    keepWorst(written[ENTRIES_MAX / 2] ?? 0)
    written = written.slice(ENTRIES_MAX / 2)
    firstIndex += ENTRIES_MAX / 2
  }

  const withReply = (call: RecordedRequest, reply: ReplyRecord, time: number): RecordedRequest => {
    const { nodeApplied = 0, required = 0, lastWritten = 0, servedBy = call.node, forwarded = null } = reply
    const request = {
      ...call,
      ended: time,
      status: reply.status,
      error: reply.errors[0] ?? '',
      ...(reply.behind === true ? { behind: reply.behind } : null),
      required: inLog(call.node, required),
      had: nodeApplied === 0 ? 0 : positionOf(call.node, nodeApplied),
      servedBy,
      isForwarded: forwarded !== null,
      wrote: inLog(servedBy, lastWritten),
      createsToken: reply.token?.type === 'service' || (dialect === 'openbao' && reply.token?.type === 'short'),
    }
    const { operation } = call
    const response = { operation, access: readAccess(call, reply), status: reply.status, ended: reply.t }
    const isStale = missedWrites.add({ ...response, began: called.get(reply.id) ?? reply.t })
    const missed = isStale ? missedWrites.find(operation) : undefined
    called.delete(reply.id)
    return {
      ...request,
      ...(reply.waitTimedOut === true ? { waitTimedOut: true } : null),
      ...(missed === undefined ? null : { missed }),
    }
  }

  return {
    observe(record) {
      if (record.kind === 'run') began = record.t
      const time = toMs(record.t - began)
      ended = Math.max(ended, time)
      switch (record.kind) {
        case 'run':
          nodes = record.nodes
          dialect = record.dialect
          return
        case 'lead':
          return isOfPrimary(record.node) ? remember(active, [time, record.node], EVENTS_MAX) : undefined
        case 'entry':
          return isOfPrimary(record.node) ? write(base + record.index, time) : positions.observe(record, base)
        case 'apply':
        case 'recover': {
          const list = (applied[record.node] ??= [])
          if (list.length === ENTRIES_MAX) keepWorst(list[ENTRIES_MAX / 2]?.[0] ?? 0)
          return remember(list, [time, positionOf(record.node, record.index)], ENTRIES_MAX)
        }
        case 'renumber':
          base = firstIndex + written.length - 1
          missedWrites.clear()
          return
        case 'fault':
          return remember(faults, { at: time, fault: record.fault, target: record.target }, EVENTS_MAX)
        case 'call':
          requests.set(record.id, {
            operation: record.op,
            attempt: record.attempt,
            node: record.node,
            method: record.method,
            path: record.path,
            began: time,
            ended: null,
            status: 0,
            error: '',
            required: 0,
            had: 0,
            servedBy: record.node,
            isForwarded: false,
            wrote: 0,
            createsToken: false,
          })
          called.set(record.id, record.t)
          return forgetRequests()
        case 'reply': {
          const call = requests.get(record.id)
          if (call !== undefined) requests.set(record.id, withReply(call, record, time))
          return
        }
        case 'commit':
        case 'resign':
        case 'final-state':
          return
      }
    },
    job: addJob,
    exchange(id, request, result) {
      texts.set(id, exchangeText(request, result))
    },
    recording() {
      const last = getPart()
      return {
        ...(dialect === undefined ? null : { dialect }),
        nodes,
        ended,
        active,
        faults,
        ...(worst !== null && worst.severity > ratePart(last, jobs) ? worst.part : last),
        jobs: jobs.toSorted((a, b) => a.began - b.began || a.nth - b.nth),
        ...(missedWrites.count === 0 ? null : { staleReads: missedWrites.count }),
      }
    },
  }
}
