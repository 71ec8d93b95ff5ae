/** Makes a recording from the records of a history, in their order. */

import { clusterOf, type DialectName, type HistoryRecord, type NodeId, type ReplyRecord } from '@fourtwelve/protocol'
import type { FinishedJob, OnExchange } from '@fourtwelve/scenario'
import { exchangeText, type ExchangeText } from './exchange-text.ts'
import { keepTexts } from './keep-texts.ts'
import { PrimaryPositions } from './primary-positions.ts'
import type { Applied, RecordedFault, RecordedJob, RecordedRequest, Recording } from './recording.ts'

export interface Recorder {
  observe(record: HistoryRecord): void
  /** In any order. */
  job(job: FinishedJob): void
  /** Without it, the recording has no texts. */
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

/** A live cluster runs for days. Beyond these, the older half is forgotten. */
const ENTRIES_MAX = 100_000
const REQUESTS_MAX = 50_000
const EVENTS_MAX = 10_000

function remember<T>(list: T[], item: T, max: number): void {
  list.push(item)
  if (list.length > max) list.splice(0, max / 2)
}

const newest = <T>(items: Map<number, T>): Map<number, T> =>
  items.size > REQUESTS_MAX ? new Map([...items].slice(REQUESTS_MAX / 2)) : items

const MICROS_PER_TENTH = 100
const toMs = (micros: number): number => Math.round(micros / MICROS_PER_TENTH) / 10

export function createRecorder(start: RecordingStart = NOTHING): Recorder {
  let { nodes } = start
  let dialect: DialectName | undefined
  /** Of the clock: a live cluster has that of the machine. */
  let began = 0
  let ended = 0
  let firstIndex = start.written + 1
  let written: number[] = []
  /** Added to the indexes of the history: a promotion starts the log again from 1. */
  let base = 0
  const applied: Partial<Record<NodeId, Applied[]>> = Object.fromEntries(
    start.applied.map(([node, index]) => [node, [[0, index]]]),
  )
  const active: (readonly [number, NodeId])[] = start.active === null ? [] : [[0, start.active]]
  let requests = new Map<number, RecordedRequest>()
  let texts = new Map<number, ExchangeText>()
  const faults: RecordedFault[] = []
  const jobs: (RecordedJob & { readonly nth: number; readonly client: string })[] = []

  const positions = new PrimaryPositions()
  const isOfPrimary = (node: NodeId): boolean => nodes[0] === undefined || clusterOf(node) === clusterOf(nodes[0])
  /** The position in the log of the picture. */
  const positionOf = (node: NodeId, index: number): number =>
    isOfPrimary(node) ? base + index : positions.at(node, index)
  /** 0 for none, and for an index of another log. */
  const inLog = (node: NodeId, index: number): number => (index === 0 || !isOfPrimary(node) ? 0 : base + index)

  const write = (index: number, time: number): void => {
    // A new active node writes over entries that were never committed.
    if (index - firstIndex < written.length) written.length = Math.max(0, index - firstIndex)
    if (written.length === 0) firstIndex = index
    written.push(time)
    if (written.length <= ENTRIES_MAX) return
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
    return reply.waitTimedOut === true ? { ...request, waitTimedOut: true } : request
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
        case 'recover':
          return remember((applied[record.node] ??= []), [time, positionOf(record.node, record.index)], ENTRIES_MAX)
        case 'renumber':
          base = firstIndex + written.length - 1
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
          requests = newest(requests)
          return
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
    job({ client, nth, outcome, began, ended: end, operations }) {
      jobs.push({ client, nth, outcome, began: toMs(began), ended: toMs(end), operations })
    },
    exchange(id, request, result) {
      texts.set(id, exchangeText(request, result))
      texts = newest(texts)
    },
    recording: () => ({
      ...(dialect === undefined ? null : { dialect }),
      nodes,
      ended,
      firstIndex,
      written,
      applied,
      active,
      requests: keepTexts(requests, texts, jobs),
      faults,
      jobs: jobs
        .toSorted((a, b) => a.began - b.began || a.nth - b.nth)
        .map(({ outcome, began, ended: end, operations }) => ({ outcome, began, ended: end, operations })),
    }),
  }
}
