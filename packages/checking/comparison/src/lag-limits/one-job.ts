/**
 * Checks whether the worst-case jobs work at a lag. They are copies that wait in the middle of their flow, so they
 * can fail where no real job does: two copies may take the same lock. A run without lag reveals such failures.
 */

import { micros, milliseconds, type Micros } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { countHarmedJobs, type LimitSearch } from './limit-test.ts'
import type { Variant } from './pauses.ts'
import { removeLag } from '../measuring/dry-run.ts'
import type { JobTotals } from '../measuring/results.ts'
import { isCopyOf, planWorstCaseJobs } from './worst-case-jobs.ts'

/** Lag delays a job if it adds more than this to the job's time. */
const DELAY_MIN: Micros = milliseconds(10)

/**
 * `hidden` means that lag may cause a failure which these jobs cannot show: they fail on a standby even without lag, or
 * lag delays jobs that fail when they overlap.
 */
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
  const plan = (lag: Micros): readonly Scenario[] => planWorstCaseJobs(scenario, { clients, colliding }, jobTime, lag)
  const isDelayed = async (totals: JobTotals, nth: number): Promise<boolean> => {
    const prompt = plan(micros(0))[nth]
    return prompt !== undefined && findLongest(totals) > findLongest(await run(prompt)) + DELAY_MIN
  }
  const check: CheckOneJob = async (lag) => {
    let outcome: Outcome = 'works'
    for (const [nth, planned] of plan(lag).entries()) {
      const totals = await run(planned)
      // The first scenario has the jobs that do not collide.
      if (nth > 0 && outcome === 'works' && mayOverlap([...colliding]) && (await isDelayed(totals, nth)))
        outcome = 'hidden'
      if (countHarmedJobs(totals, allowsStale) === 0) continue
      if (totals.failed === 0) return 'harmed'
      const control = await runControl(planned, nth)
      const failing = clients.filter((client) => !colliding.has(client) && hasFailedCopy(control, client))
      if (failing.length > 0) {
        for (const client of failing) colliding.add(client)
        controls.clear()
        return check(lag)
      }
      if (countHarmedJobs(totals, allowsStale) > countHarmedJobs(control, allowsStale)) return 'harmed'
      if (totals.onActive < totals.operations) outcome = 'hidden'
    }
    return outcome
  }
  return check
}

const findLongest = ({ times }: JobTotals): number => times.at(-1) ?? 0

/** Only a single session that waits for the end of each job keeps its jobs apart at any lag. */
export const mayOverlap = (clients: readonly ClientLoad[]): boolean =>
  clients.length > 1 || clients.some(({ arrival, sessions }) => arrival.kind !== 'closed' || (sessions ?? 1) > 1)

const hasFailedCopy = ({ clients }: JobTotals, client: ClientLoad): boolean =>
  Object.entries(clients).some(([name, { failed }]) => failed > 0 && isCopyOf(name, client))
