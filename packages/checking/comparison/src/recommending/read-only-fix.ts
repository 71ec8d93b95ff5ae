/**
 * Finds the mitigation that would be enough if the jobs only logged in and read. It is often a smaller change than the
 * one recommended for the full jobs.
 */

import { sumBy } from '@fourtwelve/protocol'
import { findFirstWriter, hasHandOver } from '@fourtwelve/scenario'
import { JOBS_MIN } from '../measuring/fit-jobs.ts'
import { findLagLimit, findLimitOfOneJob } from '../lag-limits/lag-limit.ts'
import { applyMitigation, findObstacle, isEligible, type Mitigation } from '../mitigations/mitigation.ts'
import { rank } from './rank.ts'
import { addEffort, isSafeWithoutDrawback, judge, recommend, type ComparedMitigation } from './recommend.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { NO_JOBS } from '../measuring/results.ts'
import { simulateRun, type RunWorkload } from '../measuring/sample.ts'
import { thinSample } from '../measuring/thin-sample.ts'
import type { Workload } from '../workloads/workload.ts'

/**
 * Returns the workload with each job shortened to its login and the reads that directly follow it. Hand-overs are
 * removed, and so are clients whose job does not begin with a login and a read. Returns null if that changes nothing or
 * leaves no job.
 */
function keepLoginAndReads(workload: Workload): Workload | null {
  const { jobs } = dryRun(workload)
  const clients = workload.clients.flatMap((client, nth) => {
    const kinds = (jobs[nth] ?? []).map(({ kind }) => kind)
    const end = kinds.findIndex((kind, at) => kind !== (at === 0 ? 'login' : 'read'))
    const flow = client.flow
      .slice(0, end === -1 ? undefined : end)
      .map((request) => ({ ...request, after: undefined, handOver: undefined }))
    return flow.length < 2 ? [] : [{ ...client, flow, arrival: findFirstWriter(client, workload.clients).arrival }]
  })
  const countRequests = (all: Workload['clients']): number => sumBy(all, ({ flow }) => flow.length)
  const isCut = hasHandOver(workload.clients) || countRequests(clients) < countRequests(workload.clients)
  return clients.length > 0 && isCut ? { ...workload, clients } : null
}

/**
 * Returns the mitigation to recommend if the jobs only logged in and read. Returns null if no mitigation is safe for
 * such jobs, if the jobs already do nothing else, if they cannot be shortened to working jobs of that kind, or if the
 * workload was imported from an audit log.
 */
export async function findReadOnlyFix(
  whole: Workload,
  mitigations: readonly Mitigation[],
  run: RunWorkload,
): Promise<Mitigation | null> {
  const hasLog =
    (whole.lagErrors ?? whole.unsimulatedReads) !== undefined ||
    whole.situation?.guessed?.includes('nodes') === true ||
    whole.clients.some(({ observed }) => observed !== undefined)
  const workload = hasLog ? null : keepLoginAndReads(whole)
  if (workload === null || dryRun(workload).error !== null) return null
  const measureEffort = (mitigation: Mitigation): number => addEffort({ mitigation }, workload)
  const candidates = mitigations
    .filter((one) => isEligible(one, workload) && findObstacle(one, workload) === null)
    .toSorted((a, b) => measureEffort(a) - measureEffort(b))
  const results: ComparedMitigation[] = []
  for (const mitigation of candidates) {
    const effort = measureEffort(mitigation)
    // The candidates are sorted by effort, so no later candidate is easier than this one.
    if (results.some((one) => isSafeWithoutDrawback(one, workload) && measureEffort(one.mitigation) < effort)) break
    const losesRevocation = mitigation.changes.some((change) => change.losesRevocation)
    if (losesRevocation && results.some((one) => isSafeWithoutDrawback(one, workload))) continue
    const changed = applyMitigation(mitigation, workload)
    if (changed === null) continue
    const isSafe = (limit: ComparedMitigation['limit']): boolean =>
      judge({ mitigation, totals: NO_JOBS, limit }, workload) === 'safe'
    const search = { run }
    if (!isSafe(await findLimitOfOneJob(changed, search, isSafe))) continue
    const found = await findLagLimit(changed, search)
    if (found.isLimitUnknown === true || !isSafe(found.limit)) continue
    results.push({ mitigation, ...found, totals: await simulateRun(thinSample(changed, JOBS_MIN), 0, run) })
  }
  const recommendation = recommend(rank(results), workload)
  return recommendation?.verdict === 'safe' ? recommendation.best.mitigation : null
}
