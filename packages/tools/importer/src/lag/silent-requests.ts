/**
 * Finds the requests that a standby has answered itself, with success, shortly after a write that they depend on. Such
 * a request may have done nothing or returned stale data, and the log has no error for it.
 */

import { isDeletion, isKv, isRead, isWrite, type Action } from '../log/operation.ts'
import { OUTCOME, type Method } from '../log/outcome.ts'
import { NO_VALUE } from '../log/references.ts'
import type { History, LoggedRequest, RequestLog } from '../log/request-log.ts'
import type { NodeRole } from './active-nodes.ts'
import { RecentWrites } from './recent-writes.ts'
import { describePath, groupRequests } from './request-kinds.ts'
import type { Senders } from './senders.ts'

/**
 * Summarizes the silent requests of one role with one method and path pattern. A request is silent if a standby
 * accepted it shortly after a write that it depends on, so that it may have done nothing or returned stale data without
 * an error.
 */
export interface SilentKind {
  readonly role: string
  readonly method: Method
  /** The path pattern of the requests, such as `pki/cert/*`. */
  readonly path: string
  readonly actions: ReadonlySet<Action>
  readonly silent: number
  /** The total number of requests with this role, method and path pattern, on all nodes. */
  readonly requests: number
  /**
   * Whether the log shows that standbys answered all of this group's requests that may have failed silently. It is
   * false if the log does not show which node answered one of them.
   */
  readonly isCertain: boolean
  /** Whether each of the silent requests followed a write of its own program. */
  readonly isOwnWrite: boolean
}

/**
 * The longest time after a write, in milliseconds, in which a dependent read or change that a standby accepted may have
 * failed silently. A change gets more time because it is stronger evidence: a standby forwards every change for which
 * it finds something to store.
 */
const AGE_MAX = { read: 2_000, change: 10_000 }
/**
 * A client counts as polling if less than this share of its requests comes shortly after a write that they depend on. A
 * polling client's read of another token's write is then not reported as a possible silent failure.
 */
const FOLLOWING_SHARE_MIN = 0.5

/**
 * Finds the requests that a standby accepted shortly after a write that they depend on, and groups them by role, method
 * and path pattern. The groups with the most such requests come first.
 */
export function findSilentRequests(
  log: RequestLog,
  { answered: rows, twins }: History,
  roleOf: (request: LoggedRequest) => NodeRole,
  senders: Senders,
): readonly SilentKind[] {
  const writes = new RecentWrites(AGE_MAX.change)
  const following = new Set<number>()
  /** Maps the row of each silent request to whether it counts even if its client is polling. */
  const silent = new Map<number, boolean>()
  const afterOwnWrite = new Set<number>()
  for (const row of rows) {
    const request = log.at(row)
    const { name, outcome } = log.detailsAt(row)
    const { operation, path, folders, named, issued, returned } = request
    // A KV secret depends only on its own path. In other engines, the same name is enough: `issue/web` may need
    // `roles/web`.
    const places = isKv(operation) || operation.mount === 'sys' ? [path] : [path, name]
    const [isChange, role] = [changesData(request), roleOf(request)]
    // If the node is unknown, the request may be a standby's only if the log contains entries of standbys at all.
    // Forwarded requests that were logged twice show that it does.
    const mayBeOnStandby = role === 'standby' || (role === 'unknown' && twins.size > 0 && mayStoreNothing(request))
    const isAccepted = request.refusal === null && outcome === OUTCOME.succeeded
    const write = writes.find([named, ...places], (earlier) => dependsOn(request, earlier))
    if (write !== undefined) following.add(row)
    // Reads of KV version 2 are skipped, because the version number in the response already shows whether they were
    // stale.
    if (write !== undefined && isAccepted && mayBeOnStandby && Number.isNaN(request.version)) {
      silent.set(row, isChange || write.token === request.token)
      if (senders.isOwnWrite(write, request)) afterOwnWrite.add(row)
    }
    if (!isAccepted) continue
    if (issued !== NO_VALUE) writes.add([issued, returned], request)
    else if (isChange && role !== 'standby') writes.add([...places, ...folders], request)
  }
  return groupRequests(log, rows, ({ row }) => silent.has(row))
    .map(({ role, method, rows: own }): SilentKind => {
      const isPolling = own.filter((row) => following.has(row)).length < FOLLOWING_SHARE_MIN * own.length
      const operations = [...new Set(own.map((row) => log.at(row).operation))]
      const counted = own.filter((row) => (isPolling ? silent.get(row) === true : silent.has(row)))
      return {
        role,
        method,
        path: describePath(operations),
        actions: new Set(operations.map(({ action }) => action)),
        silent: counted.length,
        isOwnWrite: counted.every((row) => afterOwnWrite.has(row)),
        requests: own.length,
        isCertain: own.every((row) => !silent.has(row) || roleOf(log.at(row)) === 'standby'),
      }
    })
    .filter((kind) => kind.silent > 0)
    .toSorted((a, b) => b.silent - a.silent)
}

const changesData = ({ operation: { action } }: LoggedRequest): boolean => isWrite(action) || action === 'delete'

const mayStoreNothing = (request: LoggedRequest): boolean =>
  !changesData(request) || isDeletion(request.operation) || request.named !== NO_VALUE

function dependsOn(request: LoggedRequest, write: LoggedRequest): boolean {
  const { operation, token, began } = request
  // Each token has its own cubbyhole, so another token's write cannot affect this request.
  if (operation.engine === 'cubbyhole' && write.token !== token) return false
  const age = began - write.ended
  if (isRead(operation.action)) return age >= 0 && age <= AGE_MAX.read
  // A write that repeats the previous write does not depend on it, as when PKI issues certificates without storing
  // them.
  const isRepetition = write.method === request.method && write.operation.key === operation.key
  return changesData(request) && !isRepetition && age <= AGE_MAX.change
}
