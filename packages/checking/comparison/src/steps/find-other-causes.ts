/** Finds out whether jobs fail for another reason than lag: a mistake in the workload, or the faults of its file. */

import { isBaseline } from '../mitigations/mitigation.ts'
import type { MitigationResult } from '../recommending/rank.ts'
import { removeLag } from '../measuring/dry-run.ts'
import { NO_JOBS, type JobTotals } from '../measuring/results.ts'
import type { RunWorkload } from '../measuring/sample.ts'
import { hasFaults } from '../workloads/fault-requests.ts'
import type { Workload } from '../workloads/workload.ts'

export interface OtherCauses {
  /** The totals without lag and faults, if jobs fail even then. */
  readonly failsWithoutLag: JobTotals | null
  /** The totals with the faults of the file but without lag, if jobs fail then. */
  readonly failsFromFaults?: JobTotals
}

export async function findOtherCauses(
  results: readonly MitigationResult[],
  workload: Workload,
  simulate: RunWorkload,
): Promise<OtherCauses> {
  const { faults, steps } = workload
  const isDisturbed = hasFaults(workload)
  // The active node never lags, so the sample of `active-only` is already a run without lag.
  const worksWithoutLag = results.some(
    ({ mitigation, totals }) =>
      totals.failed === 0 && (isBaseline(mitigation) || (mitigation.name === 'active-only' && !isDisturbed)),
  )
  if (worksWithoutLag) return { failsWithoutLag: null }
  const [withoutLag, withFaults] = await Promise.all([
    simulate(removeLag(workload)),
    isDisturbed ? simulate({ ...removeLag(workload), faults, steps }) : NO_JOBS,
  ])
  return {
    failsWithoutLag: withoutLag.failed > 0 ? withoutLag : null,
    ...(withFaults.failed > 0 ? { failsFromFaults: withFaults } : {}),
  }
}
