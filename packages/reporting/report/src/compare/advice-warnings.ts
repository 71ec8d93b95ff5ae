/** Lists the warnings that accompany a recommendation. */

import {
  BUSY_MAX,
  estimateBusy,
  failedShare,
  findObstacle,
  isBaseline,
  isOverloaded,
  listNewInSecondary,
  listParts,
  type ComparedMitigation,
  type Recommendation,
  type Workload,
} from '@fourtwelve/comparison'
import { count, formatShare } from '@fourtwelve/text'
import type { ComparisonReport } from './comparison-report.ts'
import { listOpenBaoWarnings } from './openbao-warnings.ts'
import { listServerWarnings } from './server-warnings.ts'
import { needsRepair } from './unhealthy-lag.ts'

/** This remark does not limit the verdict, so a terminal shows it only with `--verbose`. */
export const STALLS_REMARK =
  'If your jobs do fail now and then, your standbys stall: describe that with --stalls 5s/1h.'

const ENTITY_WARNING =
  "After a user's first login in a secondary, jobs can get a 403 until the primary has replicated the user's entity. Log in once before the jobs start, and add that login to given.requests."

/**
 * Returns whether a row's jobs may fail because a secondary cluster lacks the user's entity. A row with failed jobs has
 * no `weakness`, so a 403 among its errors counts as the sign.
 */
const mayLackEntity = ({ weakness, limit, totals }: ComparedMitigation, workload: Workload): boolean =>
  weakness === 'secondary-login' ||
  (limit === null &&
    Object.keys(totals.rejections).some((error) => error.startsWith('403')) &&
    listNewInSecondary(workload).length > 0)

export function listWarnings(
  { scenario, failsFromFaults }: ComparisonReport,
  { best, verdict, outOfReach }: Recommendation,
): readonly string[] {
  const isFragile = isBaseline(best.mitigation) && verdict === 'safe' && best.limit !== 'any'
  const losesSecretIds = Object.keys(best.totals.rejections).some((error) => /invalid role or secret id/i.test(error))
  const busy = estimateBusy(best, scenario)
  const obstacle = findObstacle(best.mitigation, scenario)
  return [
    ...listServerWarnings(scenario),
    scenario.lagSamples === undefined
      ? ''
      : `These verdicts rest on only ${count(scenario.lagSamples, 'sample')} of the lag: probe for longer.`,
    obstacle === null ? '' : `You may not be able to follow this: ${obstacle}.`,
    failsFromFaults === undefined || best.totals.failed === 0
      ? ''
      : `Even without the usual lag, the faults in the file make ${formatShare(failedShare(failsFromFaults))} of today's jobs fail.`,
    mayLackEntity(best, scenario) ? ENTITY_WARNING : '',
    isFragile ? STALLS_REMARK : '',
    losesSecretIds
      ? 'Do not retry the 400 for a new secret ID: five failures lock the role. Send its X-Vault-Index instead.'
      : '',
    isOverloaded(best, scenario)
      ? `${busy > 1 || busy >= best.totals.standbyLoad ? 'The active node' : 'A standby'} is overloaded, so jobs will take longer than shown, or time out. Give it more cores or less work.`
      : '',
    busy > BUSY_MAX && busy <= 1
      ? `The active node is over ${formatShare(BUSY_MAX)} busy, so mitigations that send it every request are ranked last.`
      : '',
    outOfReach === null
      ? ''
      : `${outOfReach.mitigation.name} would be safe, but it needs a change to the ${listParts(outOfReach.mitigation, scenario).join(' and the ')}.`,
    ...listOpenBaoWarnings(scenario, best.mitigation),
    needsRepair(scenario) ? "A lag of seconds is unhealthy: check the standbys' disks and network." : '',
  ].filter((warning) => warning !== '')
}
