/** Makes a recording from the records of a history, in their order. */

import {
  clusterOf,
  isSuccessStatus,
  readAccess,
  type DialectName,
  type HistoryRecord,
  type NodeId,
  type ReplyRecord,
  type ResponseMark,
} from '@fourtwelve/protocol'
import type { FinishedJob, OnExchange, StepResult } from '@fourtwelve/scenario'
import { exchangeText } from './exchange-text.ts'
import { MissedWrites } from './missed-writes.ts'
import { PrimaryPositions } from './primary-positions.ts'
import { createRecordingBuffer, remember } from './recording-buffer.ts'
import {
  findRequestedFault,
  type RecordedFault,
  type RecordedJob,
  type RecordedRequest,
  type Recording,
} from './recording.ts'

export interface Recorder {
  observe(record: HistoryRecord): void
  /** Adds a finished job. Jobs may be added in any order. */
  job(job: FinishedJob): void
  /** Records the headers and bodies of a request and its response. Calling this is optional. */
  exchange: OnExchange
  /** The results of the run's steps add the marks that their records do not show. */
  recording(steps?: readonly StepResult[]): Recording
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

/** Beyond this many elections or faults, the older half is forgotten, because a live cluster can run for days. */
const EVENTS_MAX = 10_000

const MICROS_PER_TENTH = 100
const toMs = (micros: number): number => Math.round(micros / MICROS_PER_TENTH) / 10

export function createRecorder({ start = NOTHING, listJobs }: RecorderOptions = {}): Recorder {
  let { nodes } = start
  let dialect: DialectName | undefined
  /** The start of the run on the history's clock, which for a live cluster is the machine's clock. */
  let began = 0
  /** This offset is added to the history's indexes, because a promotion restarts the log from 1. */
  let base = 0
  const active: (readonly [number, NodeId])[] = start.active === null ? [] : [[0, start.active]]
  const faults: RecordedFault[] = []
  let jobs: RecordedJob[] = []
  const missedWrites = new MissedWrites()

  /** A history shows stale reads, but no other marks. Those are kept by operation. */
  const otherMarks = new Map<number, readonly ResponseMark[]>()
  const addMarks = (operation: number, marks: readonly ResponseMark[]): void => {
    if (marks.some((mark) => mark !== 'stale-read' && mark !== 'changed-nothing')) otherMarks.set(operation, marks)
  }
  const withMarks = (request: RecordedRequest): RecordedRequest => {
    const marks = otherMarks.get(request.operation)
    // The marks belong to the last attempt, and no client retries a success or a 403.
    const isLast = isSuccessStatus(request.status) || request.status === 403
    return marks === undefined || !isLast ? request : { ...request, marks }
  }

  const addJob = (job: FinishedJob): void => {
    const { client, nth, outcome, operations, harm = 'stale-read' } = job
    for (const [operation, marks] of job.marks ?? []) addMarks(operation, marks)
    missedWrites.judge(job)
    jobs.push({
      client,
      nth,
      outcome,
      began: toMs(job.began),
      ended: toMs(job.ended),
      operations,
      ...(harm !== 'stale-read' && { harm }),
    })
  }
  const refreshJobs = (): readonly RecordedJob[] => {
    if (listJobs !== undefined) {
      jobs = []
      listJobs().forEach(addJob)
    }
    return jobs
  }
  const buffer = createRecordingBuffer({ ...start, keepsWorst: start === NOTHING, missedWrites, listJobs: refreshJobs })

  const positions = new PrimaryPositions()
  const isOfPrimary = (node: NodeId): boolean => nodes[0] === undefined || clusterOf(node) === clusterOf(nodes[0])
  /** Converts a node's log index to an index of the log that the timeline shows. */
  const positionOf = (node: NodeId, index: number): number =>
    isOfPrimary(node) ? base + index : positions.at(node, index)
  /** Converts an index of the primary for the timeline. Returns 0 for the index 0, and for a node of a secondary. */
  const inLog = (node: NodeId, index: number): number => (index === 0 || !isOfPrimary(node) ? 0 : base + index)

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
    const fault = isSuccessStatus(reply.status) ? findRequestedFault(call) : undefined
    if (fault !== undefined) remember(faults, { at: call.began, fault, target: servedBy }, EVENTS_MAX)
    const { operation } = call
    const response = { operation, access: readAccess(call, reply), status: reply.status, ended: reply.t }
    const isStale = missedWrites.add({ ...response, began: buffer.takeCallTime(reply.id) ?? reply.t })
    const missed = isStale ? missedWrites.find(operation) : undefined
    return {
      ...request,
      ...(reply.waitTimedOut === true ? { waitTimedOut: true } : null),
      ...(missed === undefined ? null : { missed, skippedWrite: reply.skippedWrite }),
    }
  }

  return {
    observe(record) {
      if (record.kind === 'run') began = record.t
      const time = toMs(record.t - began)
      buffer.extendTo(time)
      switch (record.kind) {
        case 'run':
          nodes = record.nodes
          dialect = record.dialect
          return
        case 'lead':
          return isOfPrimary(record.node) ? remember(active, [time, record.node], EVENTS_MAX) : undefined
        case 'entry':
          return isOfPrimary(record.node) ? buffer.addEntry(base + record.index, time) : positions.observe(record, base)
        case 'apply':
        case 'recover':
          return buffer.addApplied(record.node, [time, positionOf(record.node, record.index)])
        case 'renumber':
          base = buffer.getLastIndex()
          missedWrites.clear()
          return
        case 'fault':
          return remember(faults, { at: time, fault: record.fault, target: record.target }, EVENTS_MAX)
        case 'call':
          return buffer.addRequest(record.id, record.t, {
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
        case 'reply':
          return buffer.updateRequest(record.id, (call) => withReply(call, record, time))
        case 'commit':
        case 'resign':
        case 'final-state':
          return
      }
    },
    job: addJob,
    exchange(id, request, result) {
      buffer.addText(id, exchangeText(request, result))
    },
    recording(steps = []) {
      for (const { reply } of steps) if (reply !== null) addMarks(reply.operation, reply.marks)
      const { ended, part } = buffer.choosePart()
      return {
        ...(dialect === undefined ? null : { dialect }),
        nodes,
        ended,
        active,
        faults,
        ...part,
        requests: part.requests.map(withMarks),
        jobs: jobs.toSorted((a, b) => a.began - b.began || a.nth - b.nth),
        ...(missedWrites.count === 0 ? null : { staleReads: missedWrites.count }),
      }
    },
  }
}
