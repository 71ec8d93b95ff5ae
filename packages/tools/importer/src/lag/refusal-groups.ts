/** Groups the refusals of one kind of request by their error, and compares the standbys with the active node. */

import { findChance, type Share } from './chance.ts'
import type { KindEvidence } from './kind-evidence.ts'
import { followsDecidingWrite, isDirect, type Refused, type JudgingSources } from './refusals.ts'

export interface RefusalGroup {
  /** The refusals that did not come from the active node, so that lag may have caused them. */
  readonly candidates: readonly Refused[]
  /** Whether the active node returns the same error, too. */
  readonly isShared: boolean
  /** Whether the refusals closely follow related writes on the standbys, but not on the active node. */
  readonly followsWrites: boolean
  /**
   * Whether the active node returned the same error to a direct request soon after a write that the request depends on,
   * so that lag cannot be the only cause. Forwarded requests do not count, because they may fail after a lagging
   * standby has lost the preceding change.
   */
  readonly hasOtherCause: boolean
  /** The number of the standbys' refusals above the active node's rate. It is 0 if chance explains them. */
  readonly excess: number
  /** Whether the excess is significant enough to make a refusal certain. */
  readonly isExcessCertain: boolean
}

/**
 * The highest p-values at which refusals are blamed on lag. `alone` applies if the statistics are the only evidence,
 * and is divided by the number of request groups that are tested. The looser `afterWrites` applies if the errors
 * closely follow related writes on the standbys, but not on the active node.
 */
const CHANCE_MAX = { alone: 0.01, afterWrites: 0.25 }
/** A group of refusals counts as following writes if at least this share of them comes soon after a related write. */
const CLOSE_SHARE_MIN = 0.75

export const isClose = ({ write }: Refused): boolean => write?.isClose === true

/** Returns a group for each error that the active node returns too, and a last group for all other errors. */
export function groupRefusals(evidence: KindEvidence, sources: JudgingSources): readonly RefusalGroup[] {
  const { refusals, arrivals } = evidence
  const shared = new Set(refusals.filter(({ role }) => role === 'active').map(({ request }) => request.refusal))
  const groups = [
    ...Array.from(shared, (refusal) => refusals.filter(({ request }) => request.refusal === refusal)),
    refusals.filter(({ request }) => !shared.has(request.refusal)),
  ]
  return groups.map((group) => examineGroup(group, arrivals, sources))
}

function examineGroup(
  group: readonly Refused[],
  arrivals: KindEvidence['arrivals'],
  sources: JudgingSources,
): RefusalGroup {
  const candidates = group.filter(({ role }) => role !== 'active')
  const direct = group.filter(({ request }) => isDirect(request, sources))
  const isShared = candidates.length < group.length
  const followsWrites =
    candidates.filter(isClose).length >= CLOSE_SHARE_MIN * candidates.length &&
    !group.some((one) => one.role === 'active' && isClose(one))

  const known = group.filter(({ role }) => role !== 'unknown')
  const active: Share = { refused: direct.length, requests: arrivals.active }
  const standbys: Share = { refused: known.length - direct.length, requests: arrivals.standby }
  const expected = (standbys.requests * active.refused) / Math.max(1, active.requests)
  const chance = findChance(active, standbys)
  const isSignificantAlone = chance <= CHANCE_MAX.alone / sources.kindCount
  const isSignificant = followsWrites ? chance <= CHANCE_MAX.afterWrites : isSignificantAlone
  return {
    candidates,
    isShared,
    followsWrites,
    hasOtherCause: direct.some(({ request }) => followsDecidingWrite(request, sources)),
    excess: isSignificant ? Math.round(standbys.refused - expected) : 0,
    isExcessCertain: isShared ? isSignificantAlone : isSignificant,
  }
}
