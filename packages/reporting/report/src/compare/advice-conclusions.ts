/** Decides what the advice of `compare` says. `comparison-advice.ts` puts these values into words. */

import {
  applyMitigation,
  countOutdated,
  isBaseline,
  isOverloaded,
  judge,
  missesThreshold,
  strandsClients,
  type Recommendation,
  type Verdict,
  type Workload,
} from '@fourtwelve/comparison'
import type { Micros } from '@fourtwelve/protocol'
import type { ComparisonReport } from './comparison-report.ts'

/** The reason why the best mitigation is not called safe. */
export type Standing = 'overloaded' | 'unknown-limit' | 'unconfirmed' | 'unsafe'

/** What the other mitigations achieve, if none is better than today's setup. */
export type OtherChanges = 'may-help' | 'lack-margin' | 'fail'

/** Decides the headline of the advice. `isAlone` is true if the comparison has measured only one mitigation. */
export type Conclusion =
  | { readonly kind: 'no-change' | 'no-margin' | 'misses-threshold' }
  /** Today's setup is not known to be safe, and no mitigation is better. */
  | { readonly kind: 'stuck'; readonly lacks: 'evidence' | 'safety'; readonly others: OtherChanges }
  | { readonly kind: 'safe'; readonly isAlone: boolean }
  | { readonly kind: 'not-safe'; readonly standing: Standing; readonly isAlone: boolean }

export function conclude({ results, scenario }: ComparisonReport, { best, verdict }: Recommendation): Conclusion {
  const isAlone = results.length === 1
  const changes = results.filter(({ mitigation }) => !isBaseline(mitigation))
  const isAny = (wanted: Verdict, rows: typeof results): boolean => rows.some((row) => judge(row, scenario) === wanted)
  if (verdict === 'safe' && missesThreshold(best)) return { kind: 'misses-threshold' }
  if (verdict === 'safe') return isBaseline(best.mitigation) ? { kind: 'no-change' } : { kind: 'safe', isAlone }
  if (isBaseline(best.mitigation))
    return {
      kind: 'stuck',
      lacks: verdict === 'unconfirmed' && (best.openHarm ?? 0) === 0 ? 'evidence' : 'safety',
      others:
        isAlone || isAny('unconfirmed', results) ? 'may-help' : isAny('no-margin', changes) ? 'lack-margin' : 'fail',
    }
  if (verdict === 'no-margin')
    return isOverloaded(best, scenario) ? { kind: 'not-safe', standing: 'overloaded', isAlone } : { kind: 'no-margin' }
  if (verdict !== 'unconfirmed') return { kind: 'not-safe', standing: 'unsafe', isAlone }
  return { kind: 'not-safe', standing: best.isLimitUnknown === true ? 'unknown-limit' : 'unconfirmed', isAlone }
}

/**
 * What is known about the lag up to which the best mitigation works. A caveat qualifies the recommendation, so even the
 * short advice states it.
 */
export type LimitFinding =
  | { readonly isCaveat: true; readonly kind: 'other-errors' | 'unknown-limit' | 'stranded' | 'harm-in-run' }
  | { readonly isCaveat: true; readonly kind: 'step-down' | 'by-luck'; readonly limit: Micros }
  | { readonly isCaveat: false; readonly kind: 'stale-reads' | 'overloaded' | 'works'; readonly limit: Micros | 'any' }
  | { readonly isCaveat: false; readonly kind: 'nothing' }

const NOTHING: LimitFinding = { kind: 'nothing', isCaveat: false }

export function assessLimit({ best, verdict }: Recommendation, workload: Workload): LimitFinding {
  const { mitigation, limit, totals } = best
  if (best.weakness === 'run') return { kind: 'harm-in-run', isCaveat: true }
  if (limit === null)
    return Object.keys(totals.rejections).length === 0 ? NOTHING : { kind: 'other-errors', isCaveat: true }
  if (best.isLimitUnknown === true && verdict !== 'by-luck') return { kind: 'unknown-limit', isCaveat: true }
  if (best.isUnconfirmed === true && verdict !== 'by-luck')
    return strandsClients(applyMitigation(mitigation, workload) ?? workload)
      ? { kind: 'stranded', isCaveat: true }
      : NOTHING
  if (best.weakness === 'step-down' && limit !== 'any') return { kind: 'step-down', limit, isCaveat: true }
  if (verdict === 'by-luck' && limit !== 'any') return { kind: 'by-luck', limit, isCaveat: true }
  if (countOutdated(totals) > 0) return { kind: 'stale-reads', limit, isCaveat: false }
  return { kind: isOverloaded(best, workload) ? 'overloaded' : 'works', limit, isCaveat: false }
}
