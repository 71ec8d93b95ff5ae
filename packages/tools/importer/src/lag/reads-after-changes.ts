/**
 * Finds the reads that a standby may have answered soon after the same token had stored a change in the same mount.
 * Which paths a change affects is known only to its engine, so any such read may have been stale.
 */

import { NO_TOKEN } from '../log/digest.ts'
import { isDeletion, isKv, isRead, isWrite, type Action, type Operation } from '../log/operation.ts'
import { OUTCOME, type Method } from '../log/outcome.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import type { NodeRole } from './active-nodes.ts'
import { RecentWrites } from './recent-writes.ts'
import { describePath, groupRequests } from './request-kinds.ts'

/** Summarizes the reads of one role with one method and path pattern that followed one kind of change. */
export interface ReadAfterChange {
  readonly role: string
  readonly method: Method
  readonly path: string
  readonly actions: ReadonlySet<Action>
  /** Describes the changes. `kind` comes from `classifyChange`. */
  readonly change: { readonly kind: string; readonly method: Method; readonly path: string }
  /** The shortest time from the response to a change until the read, in milliseconds. */
  readonly pause: number
}

/**
 * Reads are collected for at least this many milliseconds after a change, even if the lag is shorter, because the user
 * may compare the scenario at another lag.
 */
const WINDOW_MIN = 10_000

const STORING: ReadonlySet<Action> = new Set(['create', 'update', 'delete', 'child', 'renew', 'revoke'])
const ON_OWN_TOKEN: ReadonlySet<Action> = new Set(['lookup', 'renew', 'revoke'])

const storesSecrets = (operation: Operation): boolean => isKv(operation) || operation.engine === 'cubbyhole'

/** Returns a text that is equal for changes which differ only in the name of what they change. */
export function classifyChange(operation: Operation): string {
  const parts = operation.key.split('/')
  return `${isDeletion(operation)} ${storesSecrets(operation) ? '' : `${parts[0]} ${parts.length}`}`
}

const nameMount = ({ token, operation }: LoggedRequest): string => `${token} ${operation.namespace} ${operation.mount}`

/**
 * Names the data that a request concerns. A secret is independent of other secrets, and a token of other tokens. Any
 * other request, including a listing, concerns its whole mount.
 */
function nameSubject(request: LoggedRequest): string {
  const { token, operation, path } = request
  if (ON_OWN_TOKEN.has(operation.action)) return `${token}`
  return storesSecrets(operation) && operation.action !== 'list' ? `${token} ${path}` : nameMount(request)
}

/** Returns the kinds of such reads, with the shortest pause first. `worstLag` is in milliseconds. */
export function findReadsAfterChanges(
  log: RequestLog,
  rows: Uint32Array,
  roleOf: (request: LoggedRequest) => NodeRole,
  worstLag: number,
): readonly ReadAfterChange[] {
  const changeRows = pairReads(log, rows, roleOf, Math.max(WINDOW_MIN, worstLag))
  if (changeRows.size === 0) return []
  return groupRequests(log, rows, ({ row }) => changeRows.has(row))
    .flatMap(({ role, method, rows: own }) => {
      const reads = new Set<Operation>()
      const kinds = new Map<string, { readonly method: Method; readonly changes: Set<Operation>; pause: number }>()
      for (const row of own) {
        const [read, changeRow] = [log.at(row), changeRows.get(row)]
        reads.add(read.operation)
        if (changeRow === undefined) continue
        const change = log.at(changeRow)
        const name = classifyChange(change.operation)
        const kind = kinds.get(name) ?? { method: change.method, changes: new Set(), pause: Infinity }
        kinds.set(name, kind)
        kind.changes.add(change.operation)
        kind.pause = Math.min(kind.pause, Math.max(0, read.began - change.ended))
      }
      const [path, actions] = [describePath([...reads]), new Set(Array.from(reads, ({ action }) => action))]
      return Array.from(kinds, ([kind, found]): ReadAfterChange => {
        const change = { kind, method: found.method, path: describePath([...found.changes]) }
        return { role, method, path, actions, change, pause: found.pause }
      })
    })
    .toSorted((a, b) => a.pause - b.pause)
}

/**
 * Maps the row of each such read to the row of the latest change before it. Earlier changes need no pair of their own,
 * because a standby applies changes in order.
 */
function pairReads(
  log: RequestLog,
  rows: Uint32Array,
  roleOf: (request: LoggedRequest) => NodeRole,
  window: number,
): ReadonlyMap<number, number> {
  const changes = new RecentWrites(window)
  const changeRows = new Map<number, number>()
  for (const row of rows) {
    const request = log.at(row)
    const { token, operation, refusal, blame, began } = request
    if (token === NO_TOKEN || log.detailsAt(row).outcome !== OUTCOME.succeeded) continue
    // A KV version check is sent to `sys/`, but concerns another mount. Errors from lag are reported separately.
    if (operation.action === 'preflight' || (blame !== null && blame !== 'other')) continue
    const role = roleOf(request)
    // A POST that a standby answered itself has stored nothing, so it is a read, as when PKI only signs.
    const isReading =
      isRead(operation.action) || (role === 'standby' && isWrite(operation.action) && !storesSecrets(operation))
    if (isReading && role !== 'active') {
      const change = changes.find([nameSubject(request)], ({ ended }) => began - ended <= window)
      if (change === undefined) continue
      const isRepetition = isWrite(operation.action) && classifyChange(change.operation) === classifyChange(operation)
      if (!isRepetition) changeRows.set(row, change.row)
    } else if (role !== 'standby' && refusal === null && STORING.has(operation.action))
      changes.add([nameSubject(request), nameMount(request)], request)
  }
  return changeRows
}
