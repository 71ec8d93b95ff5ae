/**
 * What the page draws of a run: when entries were written and applied, and what became of each request. It comes from
 * the history of a simulated or live cluster.
 *
 * Times are in milliseconds from the start of the run. They are rounded, because a recording is part of a file.
 */

import {
  clusterOf,
  countLeading,
  isBehind,
  isReadMethod,
  markStaleRead,
  NO_MARKS,
  type DialectName,
  type Harm,
  type NodeId,
  type ResponseMark,
} from '@fourtwelve/protocol'
import type { JobOutcome } from '@fourtwelve/scenario'
import type { ExchangeText } from './exchange-text.ts'

export interface Recording {
  /** The dialect is absent for Vault. */
  readonly dialect?: DialectName
  readonly nodes: readonly NodeId[]
  readonly ended: number
  /** The index of the first entry in `written`. The next ones follow without gaps. */
  readonly firstIndex: number
  /** When each entry was written on the active node. */
  readonly written: readonly number[]
  /** For each node: when it had applied how much. */
  readonly applied: Readonly<Partial<Record<NodeId, readonly Applied[]>>>
  /** Which node was active from when. */
  readonly active: readonly (readonly [time: number, node: NodeId])[]
  readonly requests: readonly RecordedRequest[]
  readonly faults: readonly RecordedFault[]
  readonly jobs: readonly RecordedJob[]
  /** The period whose requests are kept, if the run was too long to keep all. */
  readonly kept?: { readonly from: number; readonly to: number }
  /** How many reads of the whole run were stale. Absent if none was. */
  readonly staleReads?: number
}

export type Applied = readonly [time: number, through: number]

/** An attempt of an operation. */
export interface RecordedRequest {
  readonly operation: number
  /** The number of the attempt, from 1. Each retry or redirect is another attempt. */
  readonly attempt: number
  readonly node: NodeId
  readonly method: string
  readonly path: string
  readonly began: number
  /** When the request ended, or null if it is still open or the run ended first. */
  readonly ended: number | null
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number
  readonly error: string
  /** The field `behind` of the history's reply. Call `isRefused` instead of reading it. */
  readonly behind?: true
  /** The index that the request required, or 0 on a secondary. `had` is the index that `node` had applied. */
  readonly required: number
  readonly had: number
  readonly servedBy: NodeId
  /** Whether `node` forwarded the request, or a part of it. */
  readonly isForwarded: boolean
  /** The last index that the request wrote. It is 0 if the request wrote nothing, or if a secondary served it. */
  readonly wrote: number
  /** Whether the response has a new service token. In OpenBao, a token of the type `short` counts too. */
  readonly createsToken: boolean
  /** `node` has answered before it had applied what the request wrote. */
  readonly waitTimedOut?: true
  /** `skippedWrite` is the field of the history's reply. It is kept only for a stale read. */
  readonly skippedWrite?: true | undefined
  /** The write that this request missed, if it was a stale read. */
  readonly missed?: MissedWrite
  /** `marks` is present if the run has found marks that a history does not show. Call `listMarks` to read them. */
  readonly marks?: readonly ResponseMark[]
  /** The headers and bodies. A history file has none, and keep-texts.ts drops some in a long run. */
  readonly text?: ExchangeText
}

export interface MissedWrite {
  /** The operation number of the write. */
  readonly operation: number
  /**
   * With `own` and `hand-over`, the job needed the write, and with `harmless` it did not. With `unknown`, nothing says
   * whether the reader depends on the write.
   */
  readonly kind: 'own' | 'hand-over' | 'harmless' | 'unknown'
}

export interface RecordedFault {
  readonly at: number
  readonly fault: string
  readonly target: string
}

/** A request to one of these paths does the same as a fault, so a report names it as one. */
const FAULT_PATHS: ReadonlyMap<string, string> = new Map([
  ['sys/step-down', 'step-down'],
  ['sys/seal', 'seal'],
])

export const findRequestedFault = ({
  method,
  path,
}: {
  readonly method: string
  readonly path: string
}): string | undefined => (isReadMethod(method) ? undefined : FAULT_PATHS.get(path))

/** Identifies a job across runs of a workload. Its position would not, because a failed write starts no reading job. */
export interface JobName {
  /** The name of the client, which is empty for a job from a history file. */
  readonly client: string
  readonly nth: number
}

export const isSameJob = (a: JobName, b: JobName | undefined): boolean => a.client === b?.client && a.nth === b.nth

export interface RecordedJob extends JobName {
  readonly outcome: JobOutcome
  /** `harm` is present if the job has missed its own write in another way than by reading a stale value. */
  readonly harm?: Harm
  readonly began: number
  readonly ended: number
  readonly operations: readonly number[]
}

/** Returns the last index that a node had applied at a time. */
export function appliedAt({ applied }: Recording, node: NodeId, time: number): number {
  const list = applied[node] ?? []
  return list[countLeading(list, ([at]) => at <= time) - 1]?.[1] ?? 0
}

/** When a node applied an entry. Null if it did not. */
export function appliedTime({ applied }: Recording, node: NodeId, index: number): number | null {
  const list = applied[node] ?? []
  return list[countLeading(list, ([, through]) => through < index)]?.[0] ?? null
}

/** Returns the index of the last entry that was written by a time. */
export function lastWritten({ written, firstIndex }: Recording, time: number): number {
  return firstIndex + countLeading(written, (at) => at <= time) - 1
}

export const writtenTime = ({ written, firstIndex }: Recording, index: number): number | null =>
  written[index - firstIndex] ?? null

/** Returns the node that was active at a time. Before any election, that is the first node. */
export const activeAt = ({ active, nodes }: Recording, time: number): NodeId => {
  const node = active.findLast(([from]) => from <= time)?.[1] ?? nodes[0]
  if (node === undefined) throw new Error('a recording has at least one node')
  return node
}

/** Returns a node's role. The timeline shows the primary's log, so all nodes of other clusters are `secondary`. */
export function roleAt(recording: Recording, node: NodeId, time: number): 'active' | 'standby' | 'secondary' {
  const [first = node] = recording.nodes
  if (clusterOf(node) !== clusterOf(first)) return 'secondary'
  return activeAt(recording, time) === node ? 'active' : 'standby'
}

interface Period {
  readonly node: NodeId
  readonly from: number
  readonly to: number
}

export function activePeriods(recording: Recording, from: number, to: number): readonly Period[] {
  const starts = [from, ...recording.active.flatMap(([time]) => (time > from && time < to ? [time] : []))]
  return starts.map((start, at) => ({ node: activeAt(recording, start), from: start, to: starts[at + 1] ?? to }))
}

export function downPeriods({ faults, nodes, ended }: Recording): readonly Period[] {
  return faults.flatMap(({ at, fault, target }, nth) => {
    const node = fault === 'kill' ? nodes.find((one) => one === target) : undefined
    const isBack = (other: RecordedFault): boolean => other.fault === 'restart' && other.target === target
    return node === undefined ? [] : [{ node, from: at, to: faults.slice(nth).find(isBack)?.at ?? ended }]
  })
}

export function requestsOf({ requests }: Recording, job: RecordedJob): readonly RecordedRequest[] {
  const own = new Set(job.operations)
  return requests.filter(({ operation }) => own.has(operation))
}

export const stepTimes = (recording: Recording, job: RecordedJob | undefined): readonly number[] =>
  job === undefined ? [] : requestsOf(recording, job).map(({ began }) => began)

/** Whether the node has said that it is behind: with a 412, or OpenBao's 429. */
export const isRefused = ({ status, behind }: RecordedRequest): boolean =>
  isBehind(behind === true ? { status, errors: [], behind } : { status, errors: [] })

/** Tells whether the read lacked a write that its reader needed, or may have needed. */
export const isOutdated = ({ missed }: RecordedRequest): boolean => missed !== undefined && missed.kind !== 'harmless'

export const listMarks = (request: RecordedRequest): readonly ResponseMark[] =>
  request.marks ?? (request.missed === undefined ? NO_MARKS : markStaleRead(request.status, request))

/** Returns whether the page highlights a response for its marks. */
export const isMarked = (request: RecordedRequest): boolean => isOutdated(request) || request.marks !== undefined

/** Returns whether a response shows that its node was behind. */
export const isAffected = (request: RecordedRequest): boolean => isRefused(request) || isMarked(request)

export function firstProblem(recording: Recording, job: RecordedJob): number {
  const requests = requestsOf(recording, job)
  const isError = (request: RecordedRequest): boolean =>
    hasFailed(request) || (job.outcome === 'failed' && request.status === 404)
  return (requests.find(isRefused) ?? requests.find(isError) ?? requests.find(isMarked))?.began ?? job.began
}

/** Returns the request whose write a stale read lacked. */
export const findMissedWrite = ({ requests }: Recording, { missed }: RecordedRequest): RecordedRequest | undefined =>
  missed === undefined ? undefined : requests.findLast(({ operation }) => operation === missed.operation)

/** Returns the writes of others that a job lacked, unless that did no harm. */
export function listMissedWrites(recording: Recording, job: RecordedJob): readonly RecordedRequest[] {
  const writes = requestsOf(recording, job)
    .filter(isOutdated)
    .flatMap((read) => findMissedWrite(recording, read) ?? [])
  return [...new Set(writes)].filter(({ operation }) => !job.operations.includes(operation))
}

/** Whether a request got an error or no response. A 404 does not count, because a missing secret is a valid answer. */
export const hasFailed = ({ status }: RecordedRequest): boolean => status === 0 || (status >= 400 && status !== 404)

/** Cuts a recording down to what the timeline of one job needs, to keep the page small. */
export function cutRecording(recording: Recording, job: RecordedJob, from: number, to: number): Recording {
  const { written, firstIndex, applied } = recording
  const isInside = (time: number): boolean => time >= from && time <= to
  const first = written.findIndex(isInside)
  const last = written.findLastIndex(isInside)
  const cut = (list: readonly Applied[]): readonly Applied[] => {
    const start = list.findIndex(([time]) => isInside(time))
    return start < 0 ? list.slice(-1) : list.slice(Math.max(0, start - 1)).filter(([time]) => time <= to)
  }
  return {
    ...recording,
    firstIndex: firstIndex + Math.max(0, first),
    written: first < 0 ? [] : written.slice(first, last + 1),
    applied: Object.fromEntries(Object.entries(applied).map(([node, list]) => [node, cut(list ?? [])])),
    requests: [...listMissedWrites(recording, job), ...requestsOf(recording, job)],
    jobs: recording.jobs.map((other) => (other === job ? other : { ...other, operations: [] })),
  }
}
