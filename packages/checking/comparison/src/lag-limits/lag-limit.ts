/**
 * Finds the highest lag at which all jobs still work. A sample of random jobs would miss rare failures, so the search
 * simulates jobs with the worst possible timing and routing (see worst-case-jobs.ts). That search is exact for one job
 * alone. Limit tests then try to refute its result with several jobs, and with the outages of the file.
 */

import type { Micros } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { listAddedWaits, listLongWaits } from './added-waits.ts'
import { findDoubt } from './doubts.ts'
import { listFirstWrites } from './first-writes.ts'
import type { FoundLimit } from './found-limit.ts'
import { listInterruptions } from './interrupted-jobs.ts'
import { listTestsTogether } from './jobs-together.ts'
import { turnRequestsIntoFaults } from '../workloads/fault-requests.ts'
import { strandsClients } from '../workloads/kept-connections.ts'
import type { Workload } from '../workloads/workload.ts'
import type { LimitSearch, LimitTest } from './limit-test.ts'
import { listOutageTests } from './outage-jobs.ts'
import { listLearnedIndexes } from './learned-index.ts'
import { listNeededWrites } from './needed-writes.ts'
import { createOneJobCheck } from './one-job.ts'
import { testWritePeaks } from './own-jobs.ts'
import { listSlowerVariants, planQuickest, type Variant } from './pauses.ts'
import { chooseLag, findRefuted, passesTest, searchBelow, type IsEnough, type LagLimit } from './search-lags.ts'
import { listSecondaryLogins } from './secondary-logins.ts'
import { listUndoneWrites } from './undone-writes.ts'

/** Finds the limit of a single job. A limit test that refutes this limit lowers it, or marks it as unknown. */
export async function findLagLimit(workload: Workload, search: LimitSearch): Promise<FoundLimit> {
  const scenario = turnRequestsIntoFaults(workload)
  const quickest = planQuickest(scenario)
  const variants = [quickest, ...listSlowerVariants(quickest.scenario)]
  const { limit, isHidden } = await searchVariants(variants, search)
  const tests = limit === 0 ? [] : listLimitTests(scenario, quickest, variants)
  const alone: FoundLimit = limit === 'any' ? { limit } : { limit, weakness: 'timing' }
  const { found, failsHypothetically } = await applyLimitTests(alone, tests, search)
  const findings = { workload: scenario, variants, search, limit: found.limit, isHidden, failsHypothetically }
  const doubt = await findDoubt(findings)
  const isStranded =
    found.limit !== 'any' && !harmsActiveNode(found) && !failsHypothetically && strandsClients(scenario)
  const explained: FoundLimit = isStranded ? { ...found, weakness: 'step-down' } : found
  return doubt === null ? testWritePeaks(scenario, explained) : { ...explained, isLimitUnknown: true, doubt }
}

/** Returns whether the jobs would fail above the limit even if no connection stayed on a former active node. */
const harmsActiveNode = ({ weakness }: FoundLimit): boolean => weakness === 'outage' || weakness === 'secondary-login'

/** Lowers the limit for each test that refutes it. A hypothetical test that fails ends the search instead. */
async function applyLimitTests(
  start: FoundLimit,
  tests: readonly LimitTest[],
  search: LimitSearch,
): Promise<{ readonly found: FoundLimit; readonly failsHypothetically: boolean }> {
  let found = start
  for (const test of tests) {
    if (found.limit === 0) break
    const holdsAt = (lag: Micros): Promise<boolean> => passesTest(test, lag, search)
    const refuted = await findRefuted(test, found.limit, holdsAt)
    if (refuted === null) continue
    if (test.isHypothetical === true) return { found, failsHypothetically: true }
    found = { limit: await searchBelow(refuted, holdsAt), weakness: test.weakness }
  }
  return { found, failsHypothetically: false }
}

/**
 * Returns the highest lag at which each worst-case job works alone with its shortest pauses, which is an upper bound
 * of `findLagLimit`. A caller that only needs to know whether the limit is high enough can pass `isEnough`, and gets a
 * rougher bound sooner.
 */
export async function findLimitOfOneJob(
  scenario: Scenario,
  search: LimitSearch,
  isEnough?: IsEnough,
): Promise<LagLimit> {
  return (await searchVariants([planQuickest(turnRequestsIntoFaults(scenario))], search, isEnough)).limit
}

/** Returns the lowest limit of the variants' worst-case jobs, and whether other failures may hide a lower one. */
async function searchVariants(
  variants: readonly Variant[],
  search: LimitSearch,
  isEnough?: IsEnough,
): Promise<{ readonly limit: LagLimit; readonly isHidden: boolean }> {
  let limit: LagLimit = 'any'
  let isHidden = false
  for (const variant of variants) {
    const check = createOneJobCheck(variant, search)
    const holdsAt = async (lag: Micros): Promise<boolean> => {
      const outcome = await check(lag)
      isHidden ||= outcome === 'hidden'
      return outcome !== 'harmed'
    }
    if (limit !== 0 && !(await holdsAt(chooseLag(limit)))) limit = await searchBelow(limit, holdsAt, isEnough)
  }
  return { limit, isHidden }
}

/** The hypothetical tests come last, so that they test the final limit. */
function listLimitTests(scenario: Scenario, quickest: Variant, variants: readonly Variant[]): readonly LimitTest[] {
  return [
    ...listSecondaryLogins(quickest.scenario),
    ...quickest.clients.flatMap((client) => listInterruptions(quickest.scenario, client)),
    ...quickest.clients.flatMap((client) => listLearnedIndexes(quickest.scenario, client)),
    ...variants.flatMap((one) => one.clients.flatMap((client) => listTestsTogether(one.scenario, client))),
    ...variants.flatMap((one) => one.clients.flatMap((client) => listUndoneWrites(one.scenario, client))),
    ...quickest.clients.flatMap((client) => listNeededWrites(quickest.scenario, client)),
    ...quickest.clients.flatMap((client) => listFirstWrites(quickest.scenario, client)),
    ...variants.flatMap((one) => one.clients.flatMap((client) => listAddedWaits(one.scenario, client))),
    ...variants.flatMap((one) => one.clients.flatMap((client) => listLongWaits(one.scenario, client))),
    ...scenario.clients.flatMap((client) => listOutageTests(scenario, client)),
  ].toSorted((a, b) => Number(a.isHypothetical === true) - Number(b.isHypothetical === true))
}
