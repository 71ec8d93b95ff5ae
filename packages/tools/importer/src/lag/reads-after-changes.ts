/** Finds the reads that a standby may have answered soon after a change that they may depend on. */

import { NO_TOKEN } from '../log/digest.ts'
import { isRead, isWrite, type Action, type Operation } from '../log/operation.ts'
import { OUTCOME, type Method } from '../log/outcome.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import type { NodeRole } from './active-nodes.ts'
import { classifyChange, nameMount, RecentChanges, storesSecrets } from './recent-changes.ts'
import type { RelatedWrites } from './related-writes.ts'
import { describePath, groupRequests } from './request-kinds.ts'
import { haveSameSender, type Senders } from './senders.ts'

/**
 * Says who made the change before a read. `same-sender` has the reader's token, address and User-Agent, and
 * `same-token` has only its token.
 */
type Writer = 'same-sender' | 'same-token' | 'other'

/** Maps the row of a request to the rows of the changes that a standby may have lacked. */
export type ChangeRows = ReadonlyMap<number, readonly number[]>

/** Summarizes the reads of one role with one method and path pattern that followed one kind of change. */
export interface ReadAfterChange {
  readonly role: string
  readonly method: Method
  readonly path: string
  readonly actions: ReadonlySet<Action>
  /** Holds one read as an example of this kind of read. */
  readonly operation: Operation
  readonly writer: Writer
  /** Whether the reader's own program made each of the changes, and got an index for it. */
  readonly isOwnWrite: boolean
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

interface Pairs {
  readonly read: LoggedRequest
  readonly change: LoggedRequest
  readonly changes: Set<Operation>
  pause: number
  isOwnWrite: boolean
}

function identifyWriter(change: LoggedRequest, read: LoggedRequest): Writer {
  if (haveSameSender(change, read)) return 'same-sender'
  return read.token !== NO_TOKEN && change.token === read.token ? 'same-token' : 'other'
}

/** Returns the kinds of reads that follow a change, with the shortest pause first. Call `findLagErrors` before. */
export function findReadsAfterChanges(
  log: RequestLog,
  rows: Uint32Array,
  changeRows: ChangeRows,
  senders: Senders,
): readonly ReadAfterChange[] {
  if (changeRows.size === 0) return []
  const listChanges = (read: LoggedRequest): readonly LoggedRequest[] => {
    const changes = (changeRows.get(read.row) ?? []).map((row) => log.at(row))
    if (read.blame === null) return changes
    if (read.blame === 'other')
      return read.refusal === 'not found' ? changes.filter((change) => isInMountOf(change, read)) : []
    // Lag errors are reported separately. But a flow reproduces those of programs that share a token as if one program
    // read its own write, which an index would cure.
    return changes.filter((change) => isInMountOf(change, read) && identifyWriter(change, read) === 'same-token')
  }
  return groupRequests(log, rows, ({ row }) => changeRows.has(row))
    .flatMap(({ role, method, rows: own }) => {
      const reads = new Set<Operation>()
      const kinds = new Map<string, Pairs>()
      for (const row of own) {
        const read = log.at(row)
        reads.add(read.operation)
        for (const change of listChanges(read)) {
          const name = `${identifyWriter(change, read)} ${classifyChange(change.operation)}`
          const pairs = kinds.get(name) ?? { read, change, changes: new Set(), pause: Infinity, isOwnWrite: true }
          kinds.set(name, pairs)
          pairs.changes.add(change.operation)
          pairs.pause = Math.min(pairs.pause, Math.max(0, read.began - change.ended))
          pairs.isOwnWrite &&= senders.isOwnWrite(change, read)
        }
      }
      const [path, actions] = [describePath([...reads]), new Set(Array.from(reads, ({ action }) => action))]
      return Array.from(kinds.values(), ({ read, change, changes, pause, isOwnWrite }): ReadAfterChange => ({
        role,
        method,
        path,
        actions,
        operation: read.operation,
        writer: identifyWriter(change, read),
        isOwnWrite,
        change: { kind: classifyChange(change.operation), method: change.method, path: describePath([...changes]) },
        pause,
      }))
    })
    .toSorted((a, b) => a.pause - b.pause)
}

const isInMountOf = (change: LoggedRequest, read: LoggedRequest): boolean => nameMount(change) === nameMount(read)

interface PairingSources {
  readonly roleOf: (request: LoggedRequest) => NodeRole
  readonly writes: RelatedWrites
  /** The longest lag of a standby, in milliseconds. */
  readonly worstLag: number
}

/** Pairs each request that a standby may have answered or refused from its own state with the changes before it. */
export function pairWithChanges(
  log: RequestLog,
  rows: Uint32Array,
  { roleOf, writes, worstLag }: PairingSources,
): ChangeRows {
  const recent = new RecentChanges(log, rows, Math.max(WINDOW_MIN, worstLag))
  const changeRows = new Map<number, readonly number[]>()
  const pair = ({ row }: LoggedRequest, changes: readonly LoggedRequest[]): void => {
    if (changes.length > 0)
      changeRows.set(
        row,
        changes.map((change) => change.row),
      )
  }
  for (const row of rows) {
    const request = log.at(row)
    const { operation, refusal } = request
    const { action } = operation
    // A KV version check is sent to `sys/`, but concerns another mount.
    if (action === 'preflight' || log.detailsAt(row).outcome === OUTCOME.unanswered) continue
    const role = roleOf(request)
    if (refusal === null && role !== 'standby' && STORING.has(action)) recent.add(request)
    else if (role === 'active') continue
    else if (refusal !== null) pair(request, recent.find(request, writes.list(request)))
    else if (isRead(action)) pair(request, recent.find(request))
    else if (isWrite(action) && !storesSecrets(operation)) {
      // A POST that a standby answered itself has stored nothing, so it is a read, as when PKI only signs.
      const kind = classifyChange(operation)
      pair(
        request,
        recent.find(request).filter((change) => classifyChange(change.operation) !== kind),
      )
    }
  }
  return changeRows
}
