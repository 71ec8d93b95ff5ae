/** Checks whether the simulation reproduces the errors that lag has caused in the audit logs of the real cluster. */

import type { LoggedLagError, Scenario } from '@fourtwelve/scenario'
import { isCovered } from './covered-requests.ts'
import { EXPLAINED_FACTOR_MAX } from './log-check.ts'
import { rejectedShare, shareInterval, type JobTotals } from '../measuring/results.ts'
import { isWithinWorstLag } from '../workloads/logged-harm.ts'

export interface LagErrorCheck extends LoggedLagError {
  /** The number of errors that the simulation predicts for as many requests as the log has. */
  readonly predicted: number
  /**
   * Whether the simulation reproduces these errors. For that, the log must not have significantly more than
   * `EXPLAINED_FACTOR_MAX` times the predicted number. Without the errors, the simulation cannot show which mitigation
   * prevents them.
   */
  readonly isReproduced: boolean
}

/**
 * Compares each kind of lag error in the audit log with the simulation. `today` has the simulated totals without any
 * mitigation. Silent requests that the worst lag cannot reach are left out.
 */
export const checkLagErrors = (scenario: Scenario, today: JobTotals): readonly LagErrorCheck[] =>
  (scenario.lagErrors ?? []).flatMap((logged, at) => {
    if (!isWithinWorstLag(logged, scenario)) return []
    // A silent request produces no error, so the simulated errors cannot reproduce it.
    if (logged.isSilent) return { ...logged, predicted: 0, isReproduced: isCovered(logged, scenario) }
    const share = rejectedShare(today, at)
    const isReproduced = shareInterval(logged.errors, logged.requests).low <= EXPLAINED_FACTOR_MAX * share
    return { ...logged, predicted: share * logged.requests, isReproduced }
  })
