/**
 * Checks whether the worst-case jobs work at a lag. These jobs are copies that wait in the middle of their flow, so they
 * can fail where no real job does: two copies may take the same lock. A run without lag reveals such failures.
 */

import type { Micros } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { countHarm, type LimitSearch } from './limit-test.ts'
import type { Variant } from './pauses.ts'
import { removeLag } from '../measuring/dry-run.ts'
import type { JobTotals } from '../measuring/results.ts'
import { isCopyOf, planWorstCaseJobs } from './worst-case-jobs.ts'

/** `hidden` means that jobs on a standby fail even without lag, which may hide a failure that lag would cause. */
type Outcome = 'works' | 'harmed' | 'hidden'

type CheckOneJob = (lag: Micros) => Promise<Outcome>

export function createOneJobCheck(
  { scenario, clients }: Variant,
  { jobTime, run, allowsStale }: LimitSearch,
): CheckOneJob {
  const colliding = new Set<ClientLoad>()
  const controls = new Map<number, JobTotals>()
  const runControl = async (planned: Scenario, nth: number): Promise<JobTotals> => {
    const control = controls.get(nth) ?? (await run(removeLag(planned)))
    controls.set(nth, control)
    return control
  }
  const check: CheckOneJob = async (lag) => {
    let outcome: Outcome = 'works'
    for (const [nth, planned] of planWorstCaseJobs(scenario, { clients, colliding }, jobTime, lag).entries()) {
      const totals = await run(planned)
      if (countHarm(totals, allowsStale) === 0) continue
      if (totals.failed === 0) return 'harmed'
      const control = await runControl(planned, nth)
      const failing = clients.filter((client) => !colliding.has(client) && hasFailedCopy(control, client))
      if (failing.length > 0) {
        for (const client of failing) colliding.add(client)
        controls.clear()
        return check(lag)
      }
      if (countHarm(totals, allowsStale) > countHarm(control, allowsStale)) return 'harmed'
      if (totals.onActive < totals.operations) outcome = 'hidden'
    }
    return outcome
  }
  return check
}

const hasFailedCopy = ({ clients }: JobTotals, client: ClientLoad): boolean =>
  Object.entries(clients).some(([name, { failed }]) => failed > 0 && isCopyOf(name, client))
