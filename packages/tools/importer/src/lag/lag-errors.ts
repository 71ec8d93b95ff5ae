/**
 * Counts the errors that lag has caused, without needing a model of any secrets engine. The active node never lags, so
 * it serves as the control group: if standbys refuse requests that the active node accepts, lag is the cause.
 */

import { countLeading, sumBy } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import type { Action } from '../log/operation.ts'
import { OUTCOME, type Method, type Refusal } from '../log/outcome.ts'
import type { History, LoggedRequest, RequestLog } from '../log/request-log.ts'
import { ActiveNodes, type NodeRole } from './active-nodes.ts'
import { judgeKind, type Blamed } from './judge-kind.ts'
import type { Refused, JudgingSources } from './refusals.ts'
import { RelatedWrites } from './related-writes.ts'
import { describePath, groupRequests, type RequestKind } from './request-kinds.ts'
import { Senders } from './senders.ts'
import { findSilentRequests, pairWithChanges, type ChangeRows, type SilentKind } from './silent-requests.ts'
import { TokenUses } from './token-uses.ts'

/** Summarizes the errors that lag has caused in the requests of one role with one method and path pattern. */
export interface LagErrorKind {
  readonly role: string
  readonly method: Method
  /** The path pattern of the requests, such as `pki/cert/*`. */
  readonly path: string
  /** The actions of these requests, such as `read` or `login`. */
  readonly actions: ReadonlySet<Action>
  /** The most frequent refusal among these errors. */
  readonly refusal: Refusal
  readonly errors: number
  /** The total number of requests with this role, method and path pattern, on all nodes. */
  readonly requests: number
  /** The number of errors after which the client retried the request with success. */
  readonly retried: number
  /** Whether lag certainly caused these errors. If false, lag is only their likely cause. */
  readonly isCertain: boolean
  /** The names of the rules that blamed these errors on lag. They are not printed, because they may change. */
  readonly rules: readonly string[]
  /**
   * Whether all of these errors were refusals of an optional request, such as an Agent's KV version check, after which
   * the client continued with success.
   */
  readonly isHarmless: boolean
  /** Whether each of these errors followed a write of its own program, and no later write that it may depend on. */
  readonly isOwnWrite: boolean
}

export interface LagErrors {
  /** Whether the log shows which requests were answered by the active node and which by standbys. */
  readonly showsNodes: boolean
  /** Whether the log has accepted requests, and none of them seems to have needed the active node. */
  readonly isReadOnly: boolean
  /**
   * The lag errors, grouped by role, method and path pattern. The certain groups come before the likely ones, and
   * within each, those with the most errors come first.
   */
  readonly kinds: readonly LagErrorKind[]
  readonly silent: readonly SilentKind[]
}

const VERBS: Readonly<Record<Method, string>> = {
  read: 'GET',
  list: 'LIST',
  write: 'POST',
  patch: 'PATCH',
  delete: 'DELETE',
}

/** Returns the HTTP method and the path pattern as one string, such as `GET pki/cert/*`. */
export const describeRequest = ({ method, path }: Pick<LagErrorKind, 'method' | 'path'>): string =>
  `${VERBS[method]} ${path}`

/** Returns a sentence about the lag errors that did not make any job fail, or null if there are none. */
export function describeHarmless(kinds: readonly LagErrorKind[]): string | null {
  const errors = sumBy(kinds, (kind) => (kind.isHarmless ? kind.errors : 0))
  if (errors === 0) return null
  return `An Agent went on after ${count(errors, 'refused KV version check')} and read its secret, so compare ignores those errors.`
}

/** A successful request counts as a retry only if it begins within this many milliseconds of the refused request. */
const RETRY_TIME_MAX = 30_000

/** The longest lag of a standby, in milliseconds. */
export interface LagSources {
  /** The lag that a probe has measured, or 0 without a probe. */
  readonly measured: number
  /** The lag that the scenario assumes if none was measured. */
  readonly guessed: number
}

/** Finds the errors that lag has caused, and sets `blame` and `followsOwnWrite` of the requests in the log. */
export function findLagErrors(log: RequestLog, history: History, { measured, guessed }: LagSources): LagErrors {
  const { all, answered: rows, twins, doubtful } = history
  const nodes = new ActiveNodes(log, history)
  const roleOf = ({ row, began, isForwarded }: LoggedRequest): NodeRole =>
    isForwarded ? 'active' : nodes.roleOf(log.detailsAt(row).node, began)
  const mayBeAnswer = (row: number): boolean =>
    twins.has(row) ? doubtful.has(row) : log.detailsAt(row).outcome !== OUTCOME.forwarded
  const judged = doubtful.size === 0 ? rows : all.filter(mayBeAnswer)
  const requestKinds = groupRequests(log, judged, ({ refusal }) => refusal !== null)
  const refused = requestKinds.flatMap((kind) => kind.rows.filter((row) => log.at(row).refusal !== null))
  const writes = new RelatedWrites(log, rows, refused)
  const senders = new Senders(log, rows)
  const pairing = { roleOf, writes, senders, measuredLag: measured }
  const changeRows = pairWithChanges(log, history, pairing)
  markOwnWrites(log, changeRows, senders)
  const sources: JudgingSources = {
    log,
    writes,
    roleOf,
    tokens: new TokenUses(log, rows, refused),
    kindCount: requestKinds.length,
    doubtful,
    assumedLag: measured || guessed,
  }
  const kinds: LagErrorKind[] = []
  for (const kind of requestKinds) {
    const { certain, likely } = judgeKind(kind, sources)
    if (certain.length > 0) kinds.push(summarize(kind, certain, true, sources))
    if (likely.length > 0) kinds.push(summarize(kind, likely, false, sources))
    for (const { request } of certain) log.blameOnLag(request.row, 'lag')
    for (const { request } of likely) log.blameOnLag(request.row, 'likely lag')
  }
  return {
    showsNodes: nodes.areKnown,
    isReadOnly: !nodes.hasWrites && rows.some((row) => log.detailsAt(row).outcome === OUTCOME.succeeded),
    kinds: kinds.toSorted((a, b) => Number(b.isCertain) - Number(a.isCertain) || b.errors - a.errors),
    silent: findSilentRequests(log, history, changeRows, pairing),
  }
}

function summarize(
  kind: RequestKind,
  errors: readonly Blamed[],
  isCertain: boolean,
  sources: JudgingSources,
): LagErrorKind {
  const operations = new Set(kind.rows.map((row) => sources.log.at(row).operation))
  const counts = new Map<Refusal | null, number>()
  for (const { request } of errors) counts.set(request.refusal, (counts.get(request.refusal) ?? 0) + 1)
  const [mostFrequent] = [...counts].toSorted(([, a], [, b]) => b - a)
  return {
    role: kind.role,
    method: kind.method,
    path: describePath([...operations]),
    actions: new Set([...operations].map(({ action }) => action)),
    refusal: mostFrequent?.[0] ?? 'other',
    errors: errors.length,
    requests: kind.rows.length,
    retried: countRetried(kind, errors, sources),
    isCertain,
    rules: [...new Set(errors.map(({ rule }) => rule))],
    isOwnWrite: errors.every(({ request }) => request.followsOwnWrite),
    isHarmless: errors.every(
      ({ request }) => request.operation.variant === 'optional' && sources.tokens.goesOnAfter(request),
    ),
  }
}

function markOwnWrites(log: RequestLog, changeRows: ChangeRows, senders: Senders): void {
  for (const [row, { changes }] of changeRows) {
    const request = log.at(row)
    // Every request follows a login, so a login alone does not show which write the standby lacked.
    const isOwn = (write: LoggedRequest): boolean =>
      write.operation.action !== 'login' && senders.isOwnWrite(write, request)
    if (changes.every((write) => isOwn(log.at(write)))) log.markAfterOwnWrite(row)
  }
}

/**
 * Counts the errors after which the same sender repeated the request with success. A repetition after another related
 * write is not counted, because it belongs to the next job.
 */
function countRetried({ rows }: RequestKind, errors: readonly Refused[], { log, writes }: JudgingSources): number {
  const identify = (row: number): string => {
    const { call, body } = log.detailsAt(row)
    return `${call} ${body}`
  }
  const successes = new Map(errors.map(({ request }): [string, number[]] => [identify(request.row), []]))
  for (const row of rows) {
    const { refusal, began } = log.at(row)
    const isAnswered = log.detailsAt(row).outcome !== OUTCOME.unanswered
    if (refusal === null && isAnswered) successes.get(identify(row))?.push(began)
  }
  return errors.filter(({ request, write }) => {
    const times = successes.get(identify(request.row)) ?? []
    const retry = times[countLeading(times, (time) => time <= request.began)]
    if (retry === undefined || retry - request.began > RETRY_TIME_MAX) return false
    return write === null || !writes.isRepeated(write, retry)
  }).length
}
