/** Defines a refused request, and the tests of a single refusal that the rules for lag errors share. */

import type { History, LoggedRequest, RequestLog } from '../log/request-log.ts'
import type { NodeRole } from './active-nodes.ts'
import type { RequestKind } from './request-kinds.ts'
import type { RelatedWrite, RelatedWrites } from './related-writes.ts'
import type { TokenUses } from './token-uses.ts'
import { listDeciding, listPossiblyMissing } from './write-subjects.ts'

export interface Refused {
  readonly request: LoggedRequest
  /**
   * Whether the active node or a standby refused the request, or `unknown` if the log does not show it. A forwarded
   * request counts as refused by the active node.
   */
  readonly role: NodeRole
  readonly write: RelatedWrite | null
}

export interface JudgingSources {
  readonly log: RequestLog
  readonly writes: RelatedWrites
  readonly roleOf: (request: LoggedRequest) => NodeRole
  readonly tokens: TokenUses
  /** The number of kinds of requests that have refusals. Each of them gets a statistical test. */
  readonly kindCount: number
  readonly doubtful: History['doubtful']
  /** The longest lag of a standby, in milliseconds. It is the measured lag, or without a probe the guessed one. */
  readonly assumedLag: number
}

export const toRefused = (request: LoggedRequest, { roleOf, writes }: JudgingSources): Refused => ({
  request,
  role: roleOf(request),
  write: writes.find(request),
})

/** Whether a client sent the request straight to the active node. */
export const isDirect = (request: LoggedRequest, { roleOf }: JudgingSources): boolean =>
  !request.isForwarded && roleOf(request) === 'active'

/** Whether the active node got a request of this kind directly, so that the standbys can be compared with it. */
export const hasControl = ({ rows }: RequestKind, sources: JudgingSources): boolean =>
  rows.some((row) => isDirect(sources.log.at(row), sources))

const followsAnyWrite = (request: LoggedRequest, { log, writes, assumedLag }: JudgingSources): boolean =>
  writes.follows(request, listPossiblyMissing(log, request), assumedLag)

export const followsDecidingWrite = (request: LoggedRequest, { log, writes, assumedLag }: JudgingSources): boolean =>
  writes.follows(request, listDeciding(log, request), assumedLag)

/** Whether a node that may lag refused the request within the lag after a write that can explain the refusal. */
export function mayLackWrite(request: LoggedRequest, sources: JudgingSources): boolean {
  const role = sources.roleOf(request)
  // If the node that responded is unknown, no comparison with the active node can rule out lag. Any recent related
  // write then counts as a possible cause.
  if (role === 'unknown' || sources.doubtful.has(request.row)) return followsAnyWrite(request, sources)
  return role === 'standby' && followsDecidingWrite(request, sources)
}

/**
 * Whether an engine refused the request within the lag after any related write. The log does not show which writes an
 * engine needs. A 403 depends on the access rules instead.
 */
export const mayLackEngineWrite = (request: LoggedRequest, sources: JudgingSources): boolean =>
  request.refusal !== 'permission denied' && followsAnyWrite(request, sources)
