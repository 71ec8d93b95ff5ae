/** What a job does, step by step, in words. */

import { describeResponse, isSuccessStatus, nameMarks } from '@fourtwelve/protocol'
import { formatLag, formatTime } from '../frame/format.ts'
import {
  appliedTime,
  findMissedWrite,
  isMarked,
  isRefused,
  listMarks,
  requestsOf,
  type MissedWrite,
  type RecordedRequest,
  type Recording,
} from '../recording/recording.ts'

type StepKind = 'ok' | 'bad' | 'old' | 'fwd'

export interface Step {
  readonly kind: StepKind
  readonly request: RecordedRequest
  /** The step's label, such as `reads a secret`. */
  readonly words: string
}

export function stepsOf(requests: readonly RecordedRequest[]): readonly Step[] {
  const written = new Set<string>()
  return requests.map((request) => {
    const kind = stepKind(request)
    const words = stepWords(request, kind, written)
    if (isWrite(request) && isSuccessStatus(request.status)) written.add(request.path)
    return { kind, request, words }
  })
}

/**
 * Returns whether the timeline shows a request as a write. HEAD counts as one here, unlike in `isReadMethod`, so that
 * the timeline of a saved history does not change.
 */
const isWrite = ({ method }: RecordedRequest): boolean => method !== 'GET' && method !== 'LIST'
export const isLogin = ({ path }: RecordedRequest): boolean => /^auth\/.+\/login(\/|$)/.test(path)

function stepKind(request: RecordedRequest): StepKind {
  if (!isSuccessStatus(request.status)) return 'bad'
  if (isMarked(request)) return 'old'
  return request.isForwarded && !isLogin(request) && !isWrite(request) ? 'fwd' : 'ok'
}

function stepWords(request: RecordedRequest, kind: StepKind, written: ReadonlySet<string>): string {
  const old = kind === 'old' ? `: ${nameMarks(listMarks(request))}` : ''
  if (request.attempt > 1) return `tries again${old}`
  return `${actionOf(request, written)}${old}`
}

function actionOf(request: RecordedRequest, written: ReadonlySet<string>): string {
  const { method, path } = request
  if (isLogin(request)) return 'logs in'
  if (path === 'auth/token/create') return 'creates a token'
  if (!/^(secret|kv)\//.test(path)) return `${method} ${path}`
  if (isWrite(request)) return method === 'DELETE' ? 'deletes one' : 'writes one'
  return written.has(path) ? 'reads it back' : 'reads a secret'
}

/** Describes the result of a step, for its tooltip and for screen readers. */
export function explainStep({ kind, request }: Step, recording: Recording): string {
  const { node, required, had, status, error, began } = request
  if (isRefused(request) && required > 0) {
    const arrival = appliedTime(recording, node, required)
    const later = arrival === null ? '' : `: it arrives ${formatLag(arrival - began)} later`
    return `Needs #${required}, ${node} has #${had}${later}.`
  }
  const marked = explainMarks(request, recording)
  if (marked !== '') return `${kind === 'bad' ? `${status}: ` : ''}${marked}`
  switch (kind) {
    case 'bad':
      if (status === 404 && error === '') return `404: ${node} has #${had}, and no such secret.`
      return status === 0 ? 'No response.' : `${status} ${error}`
    case 'fwd':
      return `${node} forwards it to the active node.`
    case 'old':
    case 'ok':
      return `${node} answers with ${status}${isLogin(request) ? tokenWords(request, recording) : ''}.`
  }
}

const MISSED_WORDS: Readonly<Record<MissedWrite['kind'], string>> = {
  own: 'the write of this job',
  'hand-over': 'the write of another job',
  harmless: 'a newer write',
  unknown: 'a newer write',
}

/** Returns a sentence about what lag has done to a response, which is empty if the response has no mark. */
export function explainMarks(request: RecordedRequest, recording: Recording): string {
  const text = describeResponse(listMarks(request), request.servedBy, describeMissedWrite(request, recording))
  return text === '' ? '' : `${text.charAt(0).toUpperCase()}${text.slice(1)}.`
}

function describeMissedWrite(read: RecordedRequest, recording: Recording): string | undefined {
  const { servedBy, node, had, missed } = read
  if (missed === undefined) return undefined
  const index = findMissedWrite(recording, read)?.wrote ?? 0
  const has = servedBy === node ? ` has #${had} and` : ''
  const lacks = `${servedBy}${has} lacks ${MISSED_WORDS[missed.kind]}${index === 0 ? '' : `, #${index}`}`
  return missed.kind === 'harmless' ? `${lacks}. That does no harm here` : lacks
}

function tokenWords({ operation }: RecordedRequest, recording: Recording): string {
  const job = recording.jobs.find(({ operations }) => operations.includes(operation))
  const requests = job === undefined ? [] : requestsOf(recording, job)
  const time = usableTokenTime(requests, operation)
  if (time !== null) return `: a request with its token first succeeds after ${formatTime(time)}`
  return requests.at(-1)?.operation === operation ? '' : ', but no request with its token succeeds'
}

/** Returns the milliseconds from the start of a login until a later request of the job has succeeded, or null. */
export function usableTokenTime(requests: readonly RecordedRequest[], login: number): number | null {
  const at = requests.findIndex(({ operation }) => operation === login)
  const used = requests.slice(at + 1).filter(({ operation, status }) => operation !== login && isSuccessStatus(status))
  const ends = used.flatMap(({ ended }) => ended ?? [])
  const began = requests[at]?.began
  return began === undefined || ends.length === 0 ? null : Math.min(...ends) - began
}
