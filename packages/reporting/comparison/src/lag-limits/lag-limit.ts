/**
 * Finds the highest lag at which all jobs still work. A sample of random jobs would miss rare failures, so the search
 * simulates jobs with the worst possible timing and routing (see worst-case-jobs.ts). That search is exact for one job
 * alone. Limit tests then try to refute its result with several jobs, and with the outages of the file.
 */

import { micros, milliseconds, seconds, type Micros } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { listAddedWaits, listLongWaits } from './added-waits.ts'
import { findSharedReads, listLinkedClients } from './dependencies.ts'
import { listInterruptions, usesReplicatedValue } from './interrupted-jobs.ts'
import { listTestsTogether, mayOutliveToken, mayRenewTooLate, planJobs } from './jobs-together.ts'
import { applyStepDown, strandsClients } from '../workloads/kept-connections.ts'
import { refusePreflights } from '../workloads/kv-preflight.ts'
import type { Workload } from '../workloads/workload.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'
import { countHarmedJobs, type LimitSearch, type LimitTest, type Weakness } from './limit-test.ts'
import { listOutageTests, mayRetryOnStoppedNode } from './outage-jobs.ts'
import { listLearnedIndexes } from './learned-index.ts'
import { listNeededWrites } from './needed-writes.ts'
import { createOneJobCheck } from './one-job.ts'
import { listSlowerVariants, type Variant } from './pauses.ts'
import { preferStandby } from './routes.ts'
import { listUndoneWrites } from './undone-writes.ts'

/** The highest lag at which all jobs work. `any` means that they work even if a standby stops applying writes. */
export type LagLimit = Micros | 'any'

/**
 * The lags that the search tries. The reported limit is the highest of these at which all jobs work. The list ends at
 * 45 s, because a client that waits longer can run into its timeout.
 */
const STEPS: readonly Micros[] = [
  1, 2, 5, 10, 20, 50, 100, 150, 200, 300, 500, 600, 1000, 1500, 2000, 3000, 4000, 5000, 7000, 10_000, 15_000, 20_000,
  25_000, 30_000, 35_000, 40_000, 45_000,
].map(milliseconds)
/** The highest lag that the search tries. Jobs that work at this lag may also work at a higher one. */
export const SEARCHED_LAG_MAX: Micros = micros(Math.max(...STEPS))
const STUCK: Micros = seconds(30 * 86_400)
/**
 * Each lag is simulated at this fraction of its value. If a client waited exactly as long as the lag, tiny differences
 * in timing would decide whether its job works.
 */
const JUST_BELOW = 0.995

type Doubt = 'shared-data' | 'outage' | 'expiry' | 'preflight'

export interface FoundLimit {
  readonly limit: LagLimit
  /** What makes a job fail above the limit. The field is absent if the limit is `any`. */
  readonly weakness?: Weakness
  /** Whether jobs may fail in a way that no limit test settles, so that the true limit may be lower. */
  readonly isLimitUnknown?: true
  /** What may fail a job below a limit that is unknown. */
  readonly doubt?: Doubt
}

export type IsEnough = (limit: LagLimit) => boolean

/** Finds the limit of a single job. A limit test that refutes this limit lowers it, or marks it as unknown. */
export async function findLagLimit(scenario: Workload, search: LimitSearch): Promise<FoundLimit> {
  const quickest = planQuickest(scenario)
  const variants = [quickest, ...listSlowerVariants(quickest.scenario)]
  const { limit, isHidden } = await searchVariants(variants, search)
  let found: FoundLimit = limit === 'any' ? { limit } : { limit, weakness: 'timing' }
  for (const test of limit === 0 ? [] : listLimitTests(scenario, quickest, variants)) {
    const holdsAt = (lag: Micros): Promise<boolean> => passesTest(test, lag, search)
    if (found.limit === 0) break
    const refuted = await findRefuted(test, found.limit, holdsAt)
    if (refuted === null) continue
    if (test.isHypothetical === true) return markUnknown(found, 'shared-data')
    found = { limit: await searchBelow(refuted, holdsAt), weakness: test.weakness }
  }
  if (found.limit !== 0 && (await mayMissReplicatedValue(scenario, search))) found = markUnknown(found, 'shared-data')
  const hasFewRetries = found.limit !== 'any' && found.limit > 0 && found.limit < SEARCHED_LAG_MAX
  if (isHidden) found = markUnknown(found, explainHidden(variants))
  if (hasFewRetries && mayRetryOnStoppedNode(scenario)) found = markUnknown(found, 'outage')
  if (found.limit !== 'any' && mayRenewTooLate(scenario)) found = markUnknown(found, 'expiry')
  if (await failsAfterRefusedPreflight(scenario, found.limit, search)) found = markUnknown(found, 'preflight')
  const isStranded = found.limit !== 'any' && found.weakness !== 'outage' && strandsClients(scenario)
  return isStranded ? { ...found, weakness: 'step-down' } : found
}

/**
 * Returns whether `limit` holds only if a standby answers the request for the KV version with a 412. A limit below the
 * worst lag is not tested, because its jobs fail either way.
 */
async function failsAfterRefusedPreflight(workload: Workload, limit: LagLimit, search: LimitSearch): Promise<boolean> {
  if (workload.guessesPreflight !== true || (limit !== 'any' && limit < findWorstLag(workload))) return false
  return (await createOneJobCheck(planQuickest(refusePreflights(workload)), search)(chooseLag(limit))) === 'harmed'
}

/** Returns whether standbys serve any job for which `usesReplicatedValue` holds. The limit is then unknown. */
async function mayMissReplicatedValue(scenario: Scenario, { run }: LimitSearch): Promise<boolean> {
  const readers = scenario.clients.filter((client) => usesReplicatedValue(scenario, client))
  if (readers.length === 0) return false
  const { onActive, operations } = await run(
    planJobs(scenario, listLinkedClients(scenario, readers), preferStandby, 1, micros(0)),
  )
  return onActive < operations
}

const markUnknown = (found: FoundLimit, doubt: Doubt): FoundLimit => ({ ...found, isLimitUnknown: true, doubt })

/** The worst-case jobs wait in the middle of their flow, where they can collide or outlast their token without lag. */
function explainHidden(variants: readonly Variant[]): Doubt {
  const holdsForSome = (holds: (scenario: Scenario, client: ClientLoad) => boolean): boolean =>
    variants.some(({ scenario, clients }) => clients.some((client) => holds(scenario, client)))
  const sharesData = holdsForSome((scenario, client) =>
    findSharedReads(scenario, client).some(({ canFailJob }) => canFailJob),
  )
  return !sharesData && holdsForSome(mayOutliveToken) ? 'expiry' : 'shared-data'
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
  return (await searchVariants([planQuickest(scenario)], search, isEnough)).limit
}

/** The jobs must also work after a step-down, which can leave clients connected to a standby. */
function planQuickest(scenario: Scenario): Variant {
  const afterStepDown = applyStepDown(scenario)
  return { scenario: afterStepDown, clients: afterStepDown.clients }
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
    ...quickest.clients.flatMap((client) => listInterruptions(quickest.scenario, client)),
    ...quickest.clients.flatMap((client) => listLearnedIndexes(quickest.scenario, client)),
    ...variants.flatMap((one) => one.clients.flatMap((client) => listTestsTogether(one.scenario, client))),
    ...variants.flatMap((one) => one.clients.flatMap((client) => listUndoneWrites(one.scenario, client))),
    ...quickest.clients.flatMap((client) => listNeededWrites(quickest.scenario, client)),
    ...variants.flatMap((one) => one.clients.flatMap((client) => listAddedWaits(one.scenario, client))),
    ...variants.flatMap((one) => one.clients.flatMap((client) => listLongWaits(one.scenario, client))),
    ...scenario.clients.flatMap((client) => listOutageTests(scenario, client)),
  ].toSorted((a, b) => Number(a.isHypothetical === true) - Number(b.isHypothetical === true))
}

/** Returns `limit` or a lower one at which the test fails, or null if it passes. */
async function findRefuted(
  { hiddenAbove }: LimitTest,
  limit: LagLimit,
  holdsAt: (lag: Micros) => Promise<boolean>,
): Promise<LagLimit | null> {
  const lower = STEPS.findLast((step) => step <= (hiddenAbove ?? 0))
  const limits = lower !== undefined && (limit === 'any' || lower < limit) ? [lower, limit] : [limit]
  for (const tried of limits) if (!(await holdsAt(chooseLag(tried)))) return tried
  return null
}

async function passesTest(test: LimitTest, lag: Micros, { run, allowsStale }: LimitSearch): Promise<boolean> {
  if (lag <= (test.onlyAbove ?? 0)) return true
  const ignoresStale = allowsStale === true || test.countsOnlyFailures === true
  const harm = countHarmedJobs(await run(test.plan(lag)), ignoresStale)
  return harm === 0 || harm <= countHarmedJobs(await run(test.control(lag)), ignoresStale)
}

const chooseLag = (limit: LagLimit): Micros => (limit === 'any' ? STUCK : micros(limit * JUST_BELOW))

/**
 * Returns the highest of the `STEPS` below `refuted` at which the jobs work, or 0, using a binary search. The search
 * returns the upper end of the remaining range as soon as `isEnough` gives the same answer for both ends.
 */
async function searchBelow(
  refuted: LagLimit,
  holdsAt: (lag: Micros) => Promise<boolean>,
  isEnough?: IsEnough,
): Promise<Micros> {
  const getStep = (at: number): Micros => STEPS[at] ?? micros(0)
  let [good, bad] = [-1, refuted === 'any' ? STEPS.length : STEPS.indexOf(refuted)]
  while (bad - good > 1) {
    if (isEnough !== undefined && isEnough(getStep(bad - 1)) === isEnough(getStep(good))) return getStep(bad - 1)
    const middle = Math.floor((good + bad) / 2)
    if (await holdsAt(chooseLag(getStep(middle)))) good = middle
    else bad = middle
  }
  return getStep(good)
}
