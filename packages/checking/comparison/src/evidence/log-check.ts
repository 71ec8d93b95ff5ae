/**
 * Compares the number of stale reads that the simulation predicts without any mitigation with the number that an audit
 * log shows.
 */

import type { Observed, Scenario } from '@fourtwelve/scenario'
import {
  countPerJob,
  selectClients,
  shareInterval,
  wrongShare,
  type Interval,
  type JobTotals,
} from '../measuring/results.ts'

export interface LogCheck {
  /** The name of the client in the scenario file. */
  readonly name: string
  readonly observed: Observed
  /**
   * The range of stale reads that the simulation predicts for as many jobs as the log has. `low` counts only reads that
   * missed a write that their job depends on. `high` counts all stale reads, which may be too many, because jobs share
   * fewer paths in a scenario than in a real cluster.
   */
  readonly predicted: Interval
  /**
   * Whether the log has significantly more or fewer stale reads than predicted, or null if the difference could be
   * chance.
   */
  readonly differs: 'more' | 'fewer' | null
  /**
   * Whether the log has stale reads that the dependencies between the simulated requests cannot explain. A mitigation
   * that works in the simulation may then not prevent them.
   */
  readonly isUnexplained: boolean
}

/**
 * The largest factor by which the audit log may exceed the prediction and still count as explained by the simulation. A
 * somewhat inaccurate lag can account for a difference of this size, but not for more.
 */
export const EXPLAINED_FACTOR_MAX = 2

export function checkAgainstLog({ clients }: Scenario, today: JobTotals): readonly LogCheck[] {
  return clients.flatMap(({ name, sessionName = name, observed }): LogCheck[] => {
    // Copies of a client, which run the same flow with different programs, are one client in the log. Check them
    // together under the original's name.
    if (observed === undefined || sessionName !== name) return []
    const names = clients.flatMap((client) => ((client.sessionName ?? client.name) === name ? [client.name] : []))
    const totals = selectClients(today, names)
    const [low, high] = [countPerJob(totals, 'missedSecretReads'), countPerJob(totals, 'staleSecretReads')]
    const seen = observed.oldReads + observed.missingReads
    // If the log and the simulation had the same rate of stale reads per job, the log's share of all stale reads would
    // equal its share of all jobs.
    const shareOfLog = observed.jobs / (observed.jobs + totals.jobs)
    const findShare = (perJob: number): Interval => shareInterval(seen, seen + perJob * totals.jobs)
    // If the simulation has no stale reads at all, even one in the log counts as more than predicted, because a sample
    // of simulated jobs cannot rule out a rare event.
    const isMore = findShare(high).low > shareOfLog || (seen > 0 && high === 0)
    const isFewer = wrongShare(totals) > 0 && findShare(low).high < shareOfLog
    return [
      {
        name,
        observed,
        predicted: { low: low * observed.jobs, high: high * observed.jobs },
        differs: isMore ? 'more' : isFewer ? 'fewer' : null,
        isUnexplained: isMore && (low === 0 || seen > EXPLAINED_FACTOR_MAX * high * observed.jobs),
      },
    ]
  })
}
