/** Groups the requests whose error rates can be compared: those with the same role, method and path pattern. */

import { isKv, type Operation } from '../log/operation.ts'
import type { Method } from '../log/outcome.ts'
import { NO_TOKEN } from '../log/digest.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'
import { ID } from '../log/safe-text.ts'

export interface RequestKind {
  readonly role: string
  readonly method: Method
  /** The rows of the requests in this group, sorted by time. */
  readonly rows: number[]
}

/**
 * Requests without a token are grouped under this client name, unless their role has at least KNOWN_ROLE_LOGINS_MIN
 * successful logins in the log.
 */
export const ANYONE = 'anyone'
const KNOWN_ROLE_LOGINS_MIN = 3

const ANY = '*'
/**
 * The fewest requests in which a path segment must occur to be kept in a path pattern. A rarer segment is assumed to
 * name one job's secret, mount or namespace, and becomes `*`.
 */
const COMMON_PART_MIN = 10

/**
 * Whether a request was sent without a token. A successful login counts too, because the token in its audit entry is
 * the one that it issued.
 */
export const isAnonymous = ({ token, operation }: LoggedRequest): boolean =>
  token === NO_TOKEN || operation.action === 'login'

/**
 * Groups requests by role, method and path pattern, and returns the groups in which at least one request passes
 * `isWanted`. `rows` must be sorted by time.
 */
export function groupRequests(
  log: RequestLog,
  rows: Uint32Array,
  isWanted: (request: LoggedRequest) => boolean,
): readonly RequestKind[] {
  const uses = new Map<Operation, number>()
  const wrappers = new Map<number, string>()
  const logins = new Map<string, number>()
  const wanted: number[] = []
  for (const row of rows) {
    const request = log.at(row)
    const { operation, wrapping, caller } = request
    uses.set(operation, (uses.get(operation) ?? 0) + 1)
    if (wrapping !== NO_TOKEN) wrappers.set(wrapping, caller.role)
    if (operation.action === 'login') logins.set(caller.role, (logins.get(caller.role) ?? 0) + 1)
    if (isWanted(request)) wanted.push(row)
  }
  if (wanted.length === 0) return []
  const patterns = findPatterns(uses)
  const roleOf = (request: LoggedRequest): string => {
    const { token, caller } = request
    // A refused login does not name its user, so users who rarely log in can only be compared as a group.
    if (isAnonymous(request) && (logins.get(caller.role) ?? 0) < KNOWN_ROLE_LOGINS_MIN) return ANYONE
    // A wrapping token has no role of its own, so its requests count for the role that asked for the wrapping.
    return wrappers.get(token) ?? caller.role
  }
  const nameKind = (request: LoggedRequest): string =>
    `${roleOf(request)} ${request.method} ${patterns.get(request.operation)}`
  const kinds = new Map<string, RequestKind>()
  for (const row of wanted) {
    const request = log.at(row)
    kinds.set(nameKind(request), { role: roleOf(request), method: request.method, rows: [] })
  }
  for (const row of rows) kinds.get(nameKind(log.at(row)))?.rows.push(row)
  return [...kinds.values()]
}

const splitPath = ({ namespace, mount, key }: Operation): readonly string[] =>
  `${namespace}/${mount}/${key}`.split('/').filter((part) => part !== '')

/**
 * Returns a path pattern for each operation, with `*` for the segments that probably differ from job to job, as in
 * `pki/cert/*`. `uses` has the number of requests of each operation.
 */
function findPatterns(uses: ReadonlyMap<Operation, number>): ReadonlyMap<Operation, string> {
  const partUses = new Map<string, number>()
  for (const [operation, requests] of uses)
    for (const part of splitPath(operation)) partUses.set(part, (partUses.get(part) ?? 0) + requests)
  const patterns = new Map<Operation, string>()
  for (const operation of uses.keys()) {
    const parts = splitPath(operation)
    // The last segment is usually a name. But outside KV, a single segment below the mount is a verb, such as `login`.
    // A mount that the standby did not know is treated as KV.
    const endsWithName = operation.key.includes('/') || isKv(operation)
    const isName = (part: string, at: number): boolean =>
      (endsWithName && at === parts.length - 1) || /\d/.test(part) || (partUses.get(part) ?? 0) < COMMON_PART_MIN
    patterns.set(operation, parts.map((part, at) => (isName(part, at) ? ANY : part)).join('/'))
  }
  return patterns
}

/**
 * Returns one path pattern for a group of operations, with `*` for each segment that differs between them or contains
 * an ID.
 */
export function describePath(operations: readonly Operation[]): string {
  const [first = [], ...others] = operations.map(splitPath)
  const isShared = (part: string, at: number): boolean =>
    !part.includes(ID) && others.every((other) => other[at] === part)
  return first.map((part, at) => (isShared(part, at) ? part : ANY)).join('/')
}

/** Whether the path of an operation matches `path`, which is a pattern from `describePath`. */
export function matchesPath(path: string, operation: Operation): boolean {
  const [wanted, parts] = [path.split('/'), splitPath(operation)]
  return wanted.length === parts.length && wanted.every((part, at) => part === ANY || part === parts[at])
}
