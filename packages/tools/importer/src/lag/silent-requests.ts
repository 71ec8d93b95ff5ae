/**
 * Finds the requests that a standby may have answered from its own state soon after a related change. Such a request
 * may have returned stale data or done nothing, and the log has no error for it.
 */

import { NO_TOKEN } from '../log/digest.ts'
import { isDeletion, isRead, isWrite, type Action, type Operation } from '../log/operation.ts'
import { OUTCOME, type Method } from '../log/outcome.ts'
import { NO_VALUE } from '../log/references.ts'
import type { History, LoggedRequest, RequestLog } from '../log/request-log.ts'
import { showsInVersion } from '../log/versions.ts'
import type { NodeRole } from './active-nodes.ts'
import { findPolledPaths, type ReadAfterChange } from './polls.ts'
import { classifyChange, nameMount, nameOwnData, RecentChanges, storesSecrets } from './recent-changes.ts'
import type { RelatedWrites } from './related-writes.ts'
import { describePath, groupRequests } from './request-kinds.ts'
import { haveSameSender, returnsIndex, type Senders } from './senders.ts'

/**
 * Says who made the change before a request. `same-sender` has the request's token, address and User-Agent, and
 * `same-token` has only its token.
 */
type Writer = 'same-sender' | 'same-token' | 'other'

/** Summarizes the requests of one kind that followed one kind of change by one kind of writer. */
export interface Sequence {
  readonly writer: Writer
  /** Whether the request's own program made each of the changes, and got an index for it. */
  readonly isOwnWrite: boolean
  /** Describes the changes. `kind` comes from `classifyChange`. */
  readonly change: {
    readonly kind: string
    readonly role: string
    readonly method: Method
    readonly path: string
    readonly hasIndex: boolean
  }
  /** The shortest time from the response to a change until the request, in milliseconds. */
  readonly pause: number
  /** Whether the requests are changes themselves, which did nothing, because a standby stores nothing. */
  readonly isLost: boolean
  readonly requests: number
}

/** Summarizes the requests of one role with one method and path pattern, some of which followed a related change. */
export interface SilentKind {
  readonly role: string
  readonly method: Method
  /** The path pattern of the requests, such as `pki/cert/*`. */
  readonly path: string
  readonly actions: ReadonlySet<Action>
  /** The number of requests that came within `AGE_MAX` of their change, and whose result the log does not show. */
  readonly silent: number
  /** The total number of requests with this role, method and path pattern, on all nodes. */
  readonly requests: number
  /** Whether the log shows that standbys answered all the requests that `silent` counts. */
  readonly isCertain: boolean
  readonly sequences: readonly Sequence[]
}

/**
 * The longest time after a change, in milliseconds, in which a request counts as silent. A change gets more time than a
 * read because it is stronger evidence: a standby forwards every change for which it finds something to store.
 */
const AGE_MAX = { read: 2_000, change: 10_000 }
/**
 * Requests are collected for at least this many milliseconds after a change, even if the lag is shorter, because the
 * user may compare the scenario at another lag.
 */
const WINDOW_MIN = 10_000

const STORING: ReadonlySet<Action> = new Set(['create', 'update', 'delete', 'child', 'renew', 'revoke'])

export const isStoring = ({ action }: Operation): boolean => STORING.has(action)

/** The rows of the changes that a standby may have lacked when it answered a request. */
interface Lacked {
  readonly changes: readonly number[]
  readonly isLost: boolean
}

/** Maps the row of a request to the changes before it. */
export type ChangeRows = ReadonlyMap<number, Lacked>

interface Sources {
  readonly roleOf: (request: LoggedRequest) => NodeRole
  readonly writes: RelatedWrites
  readonly senders: Senders
  /** The longest measured lag of a standby, in milliseconds, or 0 without a probe. */
  readonly measuredLag: number
}

const changesData = ({ operation: { action } }: LoggedRequest): boolean => isWrite(action) || action === 'delete'

/** If a request's node is unknown, only forwarded requests that were logged twice show that the log has standbys. */
function mayBeOnStandby(request: LoggedRequest, role: NodeRole, { twins }: History): boolean {
  const mayStoreNothing = !changesData(request) || isDeletion(request.operation) || request.named !== NO_VALUE
  return role === 'standby' || (role === 'unknown' && twins.size > 0 && mayStoreNothing)
}

/** Pairs each request that a standby may have answered or refused from its own state with the changes before it. */
export function pairWithChanges(
  log: RequestLog,
  history: History,
  { roleOf, writes, measuredLag }: Sources,
): ChangeRows {
  const recent = new RecentChanges(log, history.answered, Math.max(WINDOW_MIN, measuredLag))
  const changeRows = new Map<number, Lacked>()
  const pair = ({ row }: LoggedRequest, changes: readonly LoggedRequest[], isLost: boolean = false): void => {
    if (changes.length > 0) changeRows.set(row, { changes: changes.map((change) => change.row), isLost })
  }
  const pairChange = (request: LoggedRequest, role: NodeRole): void => {
    const { operation, method } = request
    // A change does not depend on one that it repeats, as when PKI issues certificates without storing them.
    const needed = recent.findExact(request).find((one) => one.method !== method || one.operation.key !== operation.key)
    if (needed !== undefined) return pair(request, [needed], true)
    if (role !== 'standby' || storesSecrets(operation)) return
    const isOtherKind = (change: LoggedRequest): boolean =>
      classifyChange(change.operation) !== classifyChange(operation)
    // Any other POST that a standby answered itself is a read, as when PKI only signs. A DELETE may name a new ID.
    pair(request, recent.find(request).filter(isOtherKind), !isWrite(operation.action))
  }
  for (const row of history.answered) {
    const request = log.at(row)
    const { operation, refusal } = request
    // A KV version check is sent to `sys/`, but concerns another mount.
    if (operation.action === 'preflight' || log.detailsAt(row).outcome === OUTCOME.unanswered) continue
    const role = roleOf(request)
    if (refusal !== null) {
      if (role !== 'active') pair(request, recent.find(request, writes.list(request)))
      continue
    }
    if (isRead(operation.action) && role !== 'active') pair(request, recent.find(request))
    if (changesData(request) && mayBeOnStandby(request, role, history)) pairChange(request, role)
    if (isStoring(operation) && role !== 'standby') recent.add(request)
    recent.addIssuedToken(request)
  }
  return changeRows
}

/** A request together with one change that a standby may have lacked. `pause` is in milliseconds. */
interface Pair {
  readonly request: LoggedRequest
  readonly change: LoggedRequest
  readonly writer: Writer
  readonly pause: number
  readonly isLost: boolean
}

function identifyWriter(change: LoggedRequest, request: LoggedRequest): Writer {
  if (haveSameSender(change, request)) return 'same-sender'
  return request.token !== NO_TOKEN && change.token === request.token ? 'same-token' : 'other'
}

/** Returns whether the version in a read's response is enough to decide if the read was stale. */
const showsResult = ({ request, change }: Pair): boolean => !Number.isNaN(request.version) && showsInVersion(change)

/** Whether a pair is evidence of its own, which holds for every accepted request and for few refused ones. */
function isEvidence({ request, change, writer }: Pair): boolean {
  if (request.blame === null) return true
  if (nameMount(change) !== nameMount(request)) return false
  // Lag errors are reported separately. But a flow reproduces those of programs that share a token as if one program
  // read its own write, which an index would cure.
  return request.blame === 'other' ? request.refusal === 'not found' : writer === 'same-token'
}

/**
 * Groups the requests that followed a related change by role, method and path pattern. The groups with the most silent
 * requests come first. The refusals in the log must already be blamed on lag or on something else.
 */
export function findSilentRequests(
  log: RequestLog,
  history: History,
  changeRows: ChangeRows,
  sources: Sources,
): readonly SilentKind[] {
  if (changeRows.size === 0) return []
  const { roleOf, senders, measuredLag } = sources
  const listPairs = (request: LoggedRequest): readonly Pair[] => {
    const { changes = [], isLost = false } = changeRows.get(request.row) ?? {}
    return changes.map((changeRow) => {
      const change = log.at(changeRow)
      const pause = Math.max(0, request.began - change.ended)
      return { request, change, writer: identifyWriter(change, request), pause, isLost }
    })
  }
  const isSoon = ({ pause, isLost }: Pair): boolean =>
    pause <= Math.max(measuredLag, AGE_MAX[isLost ? 'change' : 'read'])
  const isSilent = (pair: Pair): boolean =>
    pair.request.refusal === null && !showsResult(pair) && mayBeOnStandby(pair.request, roleOf(pair.request), history)
  // If the lag was measured, a read of KV version 2 counts as following a change only within that lag.
  const isFollowing = (pair: Pair): boolean =>
    measuredLag > 0 && !Number.isNaN(pair.request.version) ? pair.pause <= measuredLag : isSoon(pair)

  const timeRead = (row: number): ReadAfterChange => {
    const request = log.at(row)
    const pairs = listPairs(request)
    const pause = Math.min(...pairs.map((pair) => pair.pause))
    return { path: request.path, pause, isFollowing: pairs.some(isFollowing) }
  }

  return groupRequests(log, history.answered, ({ row }) => changeRows.has(row))
    .map(({ role, method, rows }): SilentKind => {
      const onStandbys = rows.filter((row) => roleOf(log.at(row)) !== 'active')
      const polled = findPolledPaths(onStandbys, timeRead)
      const isPoll = ({ request, writer, isLost }: Pair): boolean =>
        writer === 'other' && !isLost && polled.has(request.path)
      const operations = new Set<Operation>()
      const tallies = new Map<string, Tally>()
      let [silent, isCertain] = [0, true]
      for (const row of rows) {
        const request = log.at(row)
        operations.add(request.operation)
        const pairs = listPairs(request).filter(isEvidence)
        // In an unknown engine, any change may be one that a poll needs, so only polls of secrets and keys are dropped.
        for (const pair of pairs) if (!isPoll(pair) || nameOwnData(request) === null) addPair(tallies, pair, senders)
        if (!pairs.some((pair) => !isPoll(pair) && isSoon(pair) && isSilent(pair))) continue
        silent += 1
        isCertain &&= roleOf(request) === 'standby'
      }
      const [path, actions] = [describePath([...operations]), new Set(Array.from(operations, ({ action }) => action))]
      const sequences = Array.from(tallies.values(), toSequence)
      return { role, method, path, actions, silent, requests: rows.length, isCertain, sequences }
    })
    .filter(({ sequences }) => sequences.length > 0)
    .toSorted((a, b) => b.silent - a.silent)
}

/** Sums up the pairs of one sequence, because a large log has too many pairs to keep them. */
interface Tally {
  readonly first: Pair
  readonly changes: Set<Operation>
  pause: number
  isOwnWrite: boolean
  requests: number
}

function addPair(tallies: Map<string, Tally>, pair: Pair, senders: Senders): void {
  const { request, change, writer, pause, isLost } = pair
  const name = `${isLost} ${writer} ${change.caller.role} ${classifyChange(change.operation)}`
  const tally = tallies.get(name) ?? { first: pair, changes: new Set(), pause, isOwnWrite: true, requests: 0 }
  tallies.set(name, tally)
  tally.changes.add(change.operation)
  tally.pause = Math.min(tally.pause, pause)
  tally.isOwnWrite &&= senders.isOwnWrite(change, request)
  tally.requests += 1
}

function toSequence({ first: { writer, change, isLost }, changes, ...counts }: Tally): Sequence {
  const [kind, path] = [classifyChange(change.operation), describePath([...changes])]
  const { method, caller } = change
  return {
    ...counts,
    writer,
    isLost,
    change: { kind, role: caller.role, method, path, hasIndex: returnsIndex(change) },
  }
}
