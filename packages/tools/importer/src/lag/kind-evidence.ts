/** Collects the refusals of one kind of request that lag may have caused, and the counts that they are judged by. */

import type { LoggedRequest } from '../log/request-log.ts'
import type { NodeRole } from './active-nodes.ts'
import { findBrokenSenders, isTimingByChance } from './broken-senders.ts'
import { isRightlyNotFound, lacksSecret, lacksToken } from './missing-state.ts'
import {
  hasControl,
  mayLackEngineWrite,
  mayLackWrite,
  toRefused,
  type Refused,
  type JudgingSources,
} from './refusals.ts'
import type { RequestKind } from './request-kinds.ts'

export interface KindEvidence {
  /** The refusals on all nodes, except those that have an obvious cause other than lag. */
  readonly refusals: readonly Refused[]
  readonly accepted: number
  /**
   * The number of accepted requests and `refusals` by the node that received them. A forwarded request counts for a
   * standby. Otherwise the active node would seem to get all accepted writes, and the standbys only the refused ones.
   */
  readonly arrivals: Readonly<Record<NodeRole, number>>
  /** Whether the active node got such a request directly. */
  readonly hasControl: boolean
  /**
   * Whether a 404 for a newly written secret can show lag. It cannot if the active node returns one too, which happens
   * if secrets expire at once or the log hides their data.
   */
  readonly showsSecrets: boolean
  /**
   * Whether the refusal of a new token can show lag. It cannot if the active node refuses new tokens too, which happens
   * if they expire at once.
   */
  readonly showsTokens: boolean
}

export function collectEvidence(kind: RequestKind, sources: JudgingSources): KindEvidence {
  const { log, roleOf, doubtful } = sources
  const isControlled = hasControl(kind, sources)
  const isAlwaysRefused = findAlwaysRefused(kind, isControlled, sources)
  const hasObviousCause = (request: LoggedRequest): boolean =>
    request.refusal === 'quota' || isRightlyNotFound(request, sources) || isAlwaysRefused(request)
  const arrivals = { active: 0, standby: 0, unknown: 0 }
  const refusals: Refused[] = []
  let accepted = 0
  for (const row of kind.rows) {
    if (doubtful.has(row)) continue
    const request = log.at(row)
    if (request.refusal === null) accepted += 1
    else if (hasObviousCause(request)) continue
    else refusals.push(toRefused(request, sources))
    arrivals[request.isForwarded ? 'standby' : roleOf(request)] += 1
  }
  const ofActive = refusals.filter(({ role }) => role === 'active')
  return {
    refusals,
    accepted,
    arrivals,
    hasControl: isControlled,
    showsSecrets: !ofActive.some(({ request }) => lacksSecret(request, sources)),
    showsTokens: !ofActive.some(({ request }) => lacksToken(request, sources)),
  }
}

/**
 * Returns a function that checks whether a refusal shows no sign of lag, and goes to a client that is always refused.
 */
function findAlwaysRefused(
  kind: RequestKind,
  isControlled: boolean,
  sources: JudgingSources,
): (request: LoggedRequest) => boolean {
  const { log, roleOf } = sources
  const isAfterWrite = (request: LoggedRequest): boolean =>
    mayLackWrite(request, sources) || (!isControlled && mayLackEngineWrite(request, sources))
  const isBroken = findBrokenSenders(kind, log, isAfterWrite)
  const brokenRows = kind.rows.filter((row) => isBroken(log.at(row)))
  const isCoincidence = isTimingByChance(brokenRows, sources)
  // Lag can also affect a sender that is always refused. If the node is known, such a refusal counts only if these
  // senders' refusals follow writes more often than chance explains.
  const showsLag = (request: LoggedRequest): boolean =>
    lacksSecret(request, sources) ||
    lacksToken(request, sources) ||
    (mayLackWrite(request, sources) && (!isCoincidence || roleOf(request) === 'unknown'))
  return (request) => isBroken(request) && !showsLag(request)
}
