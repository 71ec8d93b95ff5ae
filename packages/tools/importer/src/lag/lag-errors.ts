/**
 * Counts the errors that lag has caused, without needing a model of any secrets engine. The active node never lags, so
 * it serves as the control group: if standbys refuse requests that the active node accepts, lag is the cause.
 */

import { sumBy } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import type { Action } from '../log/operation.ts'
import { OUTCOME, type Method, type Refusal } from '../log/outcome.ts'
import type { History, LoggedRequest, RequestLog } from '../log/request-log.ts'
import { ActiveNodes, countUpTo, type NodeRole } from './active-nodes.ts'
import { findChance, type Share } from './chance.ts'
import { RelatedWrites, type RelatedWrite } from './related-writes.ts'
import { describePath, groupRequests, isAnonymous, type RequestKind } from './request-kinds.ts'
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

/**
 * The highest p-values at which refusals are blamed on lag. `alone` applies if the statistics are the only evidence,
 * and is divided by the number of request groups that are tested. The looser `afterWrites` applies if the errors
 * closely follow related writes on the standbys, but not on the active node.
 */
const CHANCE_MAX = { alone: 0.01, afterWrites: 0.25 }
/** A group of refusals counts as following writes if at least this share of them comes soon after a related write. */
const CLOSE_SHARE_MIN = 0.75
/**
 * The limits for treating a token, path or address as permanently broken, so that its errors are not blamed on lag. It
 * must never be accepted, and be refused at least `refusalsMin` times over at least `timeMin` milliseconds.
 */
const BROKEN = { refusalsMin: 3, timeMin: 5_000 }
/** A successful request counts as a retry only if it begins within this many milliseconds of the refused request. */
const RETRY_TIME_MAX = 30_000

interface Refused {
  readonly request: LoggedRequest
  /**
   * Whether the active node or a standby refused the request, or `unknown` if the log does not show it. A forwarded
   * request counts as refused by the active node.
   */
  readonly role: NodeRole
  readonly write: RelatedWrite | null
}

interface Sources {
  readonly log: RequestLog
  readonly writes: RelatedWrites
  readonly roleOf: (request: LoggedRequest) => NodeRole
  readonly tokens: TokenUses
  readonly chanceMax: number
  readonly doubtful: History['doubtful']
  readonly worstLag: number
}

/** Describes the longest lag of a standby, in milliseconds. */
export interface WorstLag {
  /** This lag is 0 without a probe. */
  readonly measured: number
  /** The scenario has this lag if none was measured. */
  readonly guessed: number
}

/** Finds the errors that lag has caused, and sets `blame` and `followsOwnWrite` of the requests in the log. */
export function findLagErrors(log: RequestLog, history: History, lag: WorstLag): LagErrors {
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
  const pairing = { roleOf, writes, senders, worstLag: lag.measured }
  const changeRows = pairWithChanges(log, history, pairing)
  markOwnWrites(log, changeRows, senders)
  const sources: Sources = {
    log,
    writes,
    roleOf,
    tokens: new TokenUses(log, rows, refused),
    chanceMax: CHANCE_MAX.alone / requestKinds.length,
    doubtful,
    worstLag: lag.measured || lag.guessed,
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

function judgeKind(kind: RequestKind, sources: Sources): { certain: readonly Refused[]; likely: readonly Refused[] } {
  const { log, writes, roleOf, tokens, chanceMax, doubtful, worstLag } = sources
  const lacksToken = (request: LoggedRequest): boolean => writes.lacksNewToken(request) && !tokens.mayBeSpent(request)
  // If the node that responded is unknown, no comparison with the active node can rule out lag. Any recent related
  // write then counts as a possible cause.
  const mayLackWrite = (request: LoggedRequest): boolean =>
    roleOf(request) === 'unknown' || doubtful.has(request.row)
      ? writes.followsAnyWrite(request, worstLag)
      : roleOf(request) === 'standby' && writes.followsDecidingWrite(request, worstLag)
  const isDirect = (request: LoggedRequest): boolean => !request.isForwarded && roleOf(request) === 'active'
  const hasControl = kind.rows.some((row) => isDirect(log.at(row)))
  // If no request of this kind went directly to the active node, any recent related write may explain an engine's
  // error, because the log does not show which writes the engine needs. A 403 depends on the access rules instead.
  const lacksControl = (request: LoggedRequest): boolean =>
    !hasControl && request.refusal !== 'permission denied' && writes.followsAnyWrite(request, worstLag)
  const isBroken = findBrokenSenders(kind, log, (request) => mayLackWrite(request) || lacksControl(request))
  let isCoincidence: boolean | undefined
  // Lag can also affect a sender that is always refused. If the node is known, such a refusal counts only if these
  // senders' refusals follow writes more often than chance explains.
  const isExcused = (request: LoggedRequest): boolean => {
    if (!mayLackWrite(request)) return false
    isCoincidence ??= writes.followByChance(
      kind.rows.filter((row) => isBroken(log.at(row))),
      worstLag,
    )
    return !isCoincidence || roleOf(request) === 'unknown'
  }
  const setAside: Refused[] = []
  // A forwarded request counts for the standby that received it. Otherwise the active node would seem to get all
  // accepted writes, and the standbys only the refused ones.
  const arrivals = { active: 0, standby: 0, unknown: 0 }
  const refusals: Refused[] = []
  let accepted = 0
  for (const row of kind.rows) {
    const request = log.at(row)
    const role = roleOf(request)
    if (doubtful.has(row)) {
      if (mayLackWrite(request)) setAside.push({ request, role, write: writes.find(request) })
      continue
    }
    if (request.refusal === null) accepted += 1
    else if (request.refusal === 'quota' || writes.isAbsent(request)) continue
    else if (isBroken(request) && !writes.isPresent(request) && !lacksToken(request) && !isExcused(request)) continue
    else refusals.push({ request, role, write: writes.find(request) })
    arrivals[request.isForwarded ? 'standby' : role] += 1
  }

  const compare = (group: readonly Refused[]): { chance: number; excess: number } => {
    const direct = group.filter(({ request }) => isDirect(request)).length
    const active: Share = { refused: direct, requests: arrivals.active }
    const known = group.filter(({ role }) => role !== 'unknown').length
    const standbys: Share = { refused: known - direct, requests: arrivals.standby }
    const expected = (standbys.requests * active.refused) / Math.max(1, active.requests)
    return { chance: findChance(active, standbys), excess: Math.round(standbys.refused - expected) }
  }
  const ofActive = refusals.filter(({ role }) => role === 'active').map(({ request }) => request)
  // A missing secret or an unknown token counts as evidence of lag only if it never happens on the active node.
  // Otherwise the secrets or tokens expire at once, or the log hides the data of responses.
  const showsData = !ofActive.some((request) => writes.isPresent(request))
  const showsTokens = !ofActive.some(lacksToken)
  const showsLack = ({ request }: Refused): boolean =>
    (showsData && writes.isPresent(request)) || (showsTokens && lacksToken(request))
  // An unknown new token proves lag only if some of these requests were accepted. Otherwise the token may simply not be
  // allowed to send them.
  const isProven = (one: Refused): boolean =>
    one.role === 'standby' && showsLack(one) && (accepted > 0 || !lacksToken(one.request))

  const certain: Refused[][] = []
  const likely: Refused[][] = [setAside]
  /**
   * Adds the refusals of a group that lag explains to `certain` or `likely`. `isShared` says whether the active node
   * returns the same error, too.
   */
  const judgeGroup = (group: readonly Refused[], isShared: boolean): void => {
    const { chance, excess } = compare(group)
    const candidates = group.filter(({ role }) => role !== 'active')
    const followsWrites =
      candidates.filter(isClose).length >= CLOSE_SHARE_MIN * candidates.length &&
      !group.some((one) => one.role === 'active' && isClose(one))
    const isLikely = chance <= (followsWrites ? CHANCE_MAX.afterWrites : chanceMax)
    const isCertain = isShared ? chance <= chanceMax : isLikely
    const proven = candidates.filter(isProven)
    const unproven = candidates.filter((one) => !isProven(one))
    // If the active node also returns an error, the statistics blame lag only for the refusals above that node's rate.
    const surplus = unproven
      .filter(({ role }) => isLikely && role === 'standby')
      .toSorted((a, b) => (a.write?.age ?? Number.MAX_VALUE) - (b.write?.age ?? Number.MAX_VALUE))
      .slice(0, Math.max(0, excess - proven.length))
    // The statistics make a refusal certain only if a related write precedes it. Otherwise the standby may have a fault
    // of its own, such as a database that it cannot reach.
    const explained = new Set(surplus.filter(({ write }) => isCertain && write !== null))
    const inSurplus = new Set(surplus)
    // Only a refusal of a request sent directly to the active node shows a cause other than lag. A forwarded request
    // may fail because a lagging standby has lost the preceding change.
    const hasOtherCause = group.some(
      ({ request }) => isDirect(request) && writes.followsDecidingWrite(request, worstLag),
    )
    const isSuspect = (one: Refused): boolean =>
      inSurplus.has(one) ||
      showsLack(one) ||
      lacksControl(one.request) ||
      (!isShared && accepted > 0 && followsWrites && isClose(one)) ||
      ((!hasOtherCause || one.role === 'unknown') && mayLackWrite(one.request))
    certain.push(proven, [...explained])
    likely.push(unproven.filter((one) => !explained.has(one) && isSuspect(one)))
  }
  const shared = new Set(ofActive.map(({ refusal }) => refusal))
  for (const refusal of shared)
    judgeGroup(
      refusals.filter(({ request }) => request.refusal === refusal),
      true,
    )
  judgeGroup(
    refusals.filter(({ request }) => !shared.has(request.refusal)),
    false,
  )
  return { certain: certain.flat(), likely: likely.flat() }
}

const isClose = ({ write }: Refused): boolean => write?.isClose === true

/**
 * Returns a function that checks whether a request's token, address or path is refused repeatedly and never accepted.
 * Lag is temporary, so it cannot explain such refusals, unless each of them follows a new write.
 */
function findBrokenSenders(
  { rows }: RequestKind,
  log: RequestLog,
  mayLackWrite: (request: LoggedRequest) => boolean,
): (request: LoggedRequest) => boolean {
  const listSenders = (request: LoggedRequest): readonly string[] => {
    const { row, token, path } = request
    const { address, body, name } = log.detailsAt(row)
    // A request without a token is identified by its body, which has the credentials of a login.
    return [isAnonymous(request) ? `body ${body}` : `token ${token}`, `path ${path} ${name}`, `address ${address}`]
  }
  const senders = new Map<string, { readonly from: number; to: number; refusals: number }>()
  for (const row of rows) {
    const request = log.at(row)
    if (request.refusal === null || mayLackWrite(request)) continue
    for (const name of listSenders(request)) {
      const sender = senders.get(name) ?? { from: request.began, to: 0, refusals: 0 }
      senders.set(name, sender)
      sender.to = request.began
      sender.refusals += 1
    }
  }
  for (const [name, { from, to, refusals }] of senders)
    if (refusals < BROKEN.refusalsMin || to - from < BROKEN.timeMin) senders.delete(name)
  for (const row of rows) {
    if (senders.size === 0) break
    const request = log.at(row)
    if (request.refusal === null) for (const name of listSenders(request)) senders.delete(name)
  }
  return (request) => listSenders(request).some((name) => senders.has(name))
}

function summarize(kind: RequestKind, errors: readonly Refused[], isCertain: boolean, sources: Sources): LagErrorKind {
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
function countRetried({ rows }: RequestKind, errors: readonly Refused[], { log, writes }: Sources): number {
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
    const retry = times[countUpTo(times, request.began, (time) => time)]
    if (retry === undefined || retry - request.began > RETRY_TIME_MAX) return false
    return write === null || !writes.isRepeated(write, retry)
  }).length
}
