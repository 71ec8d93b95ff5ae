/** What a job does, step by step, in words. */

import { formatTime } from '../frame/format.ts'
import { appliedTime, isRefused, requestsOf, type RecordedRequest, type Recording } from '../recording/recording.ts'

type StepKind = 'ok' | 'bad' | 'old' | 'fwd'

export interface Step {
  readonly kind: StepKind
  readonly request: RecordedRequest
  /** `reads a secret` */
  readonly words: string
}

export function stepsOf(requests: readonly RecordedRequest[]): readonly Step[] {
  const written = new Set<string>()
  return requests.map((request) => {
    const kind = stepKind(request, written, requests)
    const words = stepWords(request, kind, written)
    if (isWrite(request) && isSuccess(request.status)) written.add(request.path)
    return { kind, request, words }
  })
}

const isSuccess = (status: number): boolean => status >= 200 && status < 300
const isWrite = ({ method }: RecordedRequest): boolean => method !== 'GET' && method !== 'LIST'
export const isLogin = ({ path }: RecordedRequest): boolean => /^auth\/.+\/login(\/|$)/.test(path)

function stepKind(
  request: RecordedRequest,
  written: ReadonlySet<string>,
  requests: readonly RecordedRequest[],
): StepKind {
  if (!isSuccess(request.status)) return 'bad'
  if (readsOldValue(request, written, requests)) return 'old'
  return request.isForwarded && !isLogin(request) && !isWrite(request) ? 'fwd' : 'ok'
}

/** It reads a path that the job has written, from a node that did not have that write. */
function readsOldValue(
  { method, path, had, isForwarded, began }: RecordedRequest,
  written: ReadonlySet<string>,
  requests: readonly RecordedRequest[],
): boolean {
  if (method !== 'GET' || isForwarded || !written.has(path)) return false
  const write = requests.findLast((other) => other.path === path && isWrite(other) && other.began < began)
  return write !== undefined && had < write.wrote
}

function stepWords(request: RecordedRequest, kind: StepKind, written: ReadonlySet<string>): string {
  const old = kind === 'old' ? ': old value' : ''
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

/** One sentence. */
export function explainStep({ kind, request }: Step, recording: Recording): string {
  const { node, required, had, status, error, began } = request
  if (isRefused(request) && required > 0) {
    const arrival = appliedTime(recording, node, required)
    const later = arrival === null ? '' : `: it arrives ${((arrival - began) / 1000).toFixed(1)} s later`
    return `Needs #${required}, ${node} has #${had}${later}.`
  }
  switch (kind) {
    case 'bad':
      if (status === 404 && error === '') return `404: ${node} has #${had}, and no such secret.`
      return status === 0 ? 'No response.' : `${status} ${error}`
    case 'old':
      return `${node} has #${had}: the write of this job is newer.`
    case 'fwd':
      return `${node} forwards it to the active node.`
    case 'ok':
      return `${node} answers with ${status}${isLogin(request) ? tokenWords(request, recording) : ''}.`
  }
}

function tokenWords({ operation }: RecordedRequest, recording: Recording): string {
  const job = recording.jobs.find(({ operations }) => operations.includes(operation))
  const requests = job === undefined ? [] : requestsOf(recording, job)
  const time = usableTokenTime(requests, operation)
  if (time !== null) return `: its token is usable after ${formatTime(time)}`
  return requests.at(-1)?.operation === operation ? '' : ', but no request with its token succeeds'
}

/** From the call of a login to the first success of a request with its token, in milliseconds. Null: there is none. */
export function usableTokenTime(requests: readonly RecordedRequest[], login: number): number | null {
  const at = requests.findIndex(({ operation }) => operation === login)
  const used = requests.slice(at + 1).filter(({ operation, status }) => operation !== login && isSuccess(status))
  const ends = used.flatMap(({ ended }) => ended ?? [])
  const began = requests[at]?.began
  return began === undefined || ends.length === 0 ? null : Math.min(...ends) - began
}
