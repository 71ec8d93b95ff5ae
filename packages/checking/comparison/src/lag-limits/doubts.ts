/** Lists the reasons for which a lag limit is unknown: jobs may fail below it in a way that no limit test settles. */

import { micros } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { findSharedReads, listLinkedClients } from './dependencies.ts'
import { usesReplicatedValue } from './interrupted-jobs.ts'
import { mayOutliveToken, mayRenewTooLate, planJobs } from './jobs-together.ts'
import type { LimitSearch } from './limit-test.ts'
import { createOneJobCheck } from './one-job.ts'
import { mayRetryOnStoppedNode } from './outage-jobs.ts'
import { planQuickest, type Variant } from './pauses.ts'
import { preferStandby } from './routes.ts'
import { chooseLag, SEARCHED_LAG_MAX, type LagLimit } from './search-lags.ts'
import { refusePreflights } from '../workloads/kv-preflight.ts'
import type { Workload } from '../workloads/workload.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'
import { losesVersionWithoutLag } from './write-peaks.ts'

export type Doubt = 'shared-data' | 'outage' | 'expiry' | 'preflight' | 'write-peak'

interface Findings {
  readonly workload: Workload
  readonly variants: readonly Variant[]
  readonly search: LimitSearch
  readonly limit: LagLimit
  /** Whether worst-case jobs have failed even without lag, which can hide a failure that lag causes. */
  readonly isHidden: boolean
  /** Whether a limit test has failed with a timing that real jobs may never have. */
  readonly failsHypothetically: boolean
}

type Rule = (findings: Findings) => boolean | Promise<boolean>

/** Pairs each rule with the reason that is reported for an unknown limit. The first rule that applies wins. */
const RULES: readonly (readonly [Rule, Doubt])[] = [
  [failsHypotheticalTest, 'shared-data'],
  [failsAfterRefusedPreflight, 'preflight'],
  [renewsBehindOtherJobs, 'expiry'],
  [sharesRetriesWithOutage, 'outage'],
  [isHiddenByExpiry, 'expiry'],
  [isHiddenByOtherJobs, 'shared-data'],
  [mayMissReplicatedValue, 'shared-data'],
  [mayLoseVersion, 'write-peak'],
]

/** Returns why the limit is unknown, or null if it is known. */
export async function findDoubt(findings: Findings): Promise<Doubt | null> {
  for (const [applies, doubt] of RULES) if (await applies(findings)) return doubt
  return null
}

function failsHypotheticalTest({ failsHypothetically }: Findings): boolean {
  return failsHypothetically
}

/**
 * Returns whether the limit holds only if a standby answers the request for the KV version with a 412. A limit below
 * the worst lag is not tested, because its jobs fail either way.
 */
async function failsAfterRefusedPreflight({ workload, limit, search }: Findings): Promise<boolean> {
  if (workload.guessesPreflight !== true || (limit !== 'any' && limit < findWorstLag(workload))) return false
  return (await createOneJobCheck(planQuickest(refusePreflights(workload)), search)(chooseLag(limit))) === 'harmed'
}

function renewsBehindOtherJobs({ workload, limit }: Findings): boolean {
  return limit !== 'any' && mayRenewTooLate(workload)
}

function sharesRetriesWithOutage({ workload, limit }: Findings): boolean {
  const hasFewRetries = limit !== 'any' && limit > 0 && limit < SEARCHED_LAG_MAX
  return hasFewRetries && mayRetryOnStoppedNode(workload)
}

/**
 * Returns whether worst-case jobs fail even without lag because their token expires. They wait in the middle of their
 * flow, which can take longer than the token lives.
 */
function isHiddenByExpiry({ variants, isHidden }: Findings): boolean {
  const holdsForSome = (holds: (scenario: Scenario, client: ClientLoad) => boolean): boolean =>
    variants.some(({ scenario, clients }) => clients.some((client) => holds(scenario, client)))
  return isHidden && !holdsForSome(needsSharedData) && holdsForSome(mayOutliveToken)
}

const needsSharedData = (scenario: Scenario, client: ClientLoad): boolean =>
  findSharedReads(scenario, client).some(({ canFailJob }) => canFailJob)

/** Worst-case jobs that fail without lag, and not because a token expires, collide with each other. */
function isHiddenByOtherJobs({ isHidden }: Findings): boolean {
  return isHidden
}

/**
 * Returns whether a standby serves a job that runs in a secondary cluster and needs data that another cluster changes.
 */
async function mayMissReplicatedValue({ workload, limit, search }: Findings): Promise<boolean> {
  const readers = limit === 0 ? [] : workload.clients.filter((client) => usesReplicatedValue(workload, client))
  if (readers.length === 0) return false
  const { onActive, operations } = await search.run(
    planJobs(workload, listLinkedClients(workload, readers), preferStandby, 1, micros(0)),
  )
  return onActive < operations
}

/** Returns whether a peak of writes fails a job that reads a saved version, even without lag. */
function mayLoseVersion({ workload, limit }: Findings): boolean {
  return limit !== 0 && losesVersionWithoutLag(workload)
}
