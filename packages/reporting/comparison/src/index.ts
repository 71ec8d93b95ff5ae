/** What each mitigation does to the jobs of a workload, and which to use. Pure: the caller runs the scenarios. */

export { CHANGES } from './changes.ts'
export {
  applyMitigation,
  clientsOf,
  findLack,
  findObstacle,
  isAlwaysShown,
  isBaseline,
  isContender,
  lineOf,
  listParts,
  listPlatformObstacles,
  tryChanges,
  tryMitigation,
  writeCode,
  type Change,
  type Mitigation,
} from './mitigation.ts'
export { ALL_MITIGATIONS, listMitigations, MITIGATION_NAMES, MITIGATIONS, parseMitigation } from './all-mitigations.ts'
export { compareAcrossClusters, type AcrossClusters } from './across-clusters.ts'
export { clientResults, isHelped, type ClientResult } from './known-clients.ts'
export { isUncertain, rank, TIME_PERCENT, type MitigationResult } from './rank.ts'
export {
  addEffort,
  BUSY_MAX,
  isLoading,
  judge,
  recommend,
  type ComparedMitigation,
  type Recommendation,
  type Verdict,
} from './recommend.ts'
export { AXES, combinations, parseAxis, type Axis, type AxisName, type Coordinates } from './axes.ts'
export { compareMitigations, type Comparison } from './compare.ts'
export { RUNS_MAX } from './simulate-candidates.ts'
export { findReadOnlyFix } from './read-only-fix.ts'
export { INDEX_FROM_EVENTS } from './writers-index.ts'
export { findRequirement } from './requirement.ts'
export type { Weakness } from './limit-test.ts'
export { thinSample } from './thin-sample.ts'
export { shareRuns } from './share-runs.ts'
export { measureShortlist } from './shortlist.ts'
export { countRunsInRound, playRun, type RunWorkload } from './sample.ts'
export { findLagLimit, SEARCHED_LAG_MAX } from './lag-limit.ts'
export { findWorstLag } from './worst-lag.ts'
export { fitJobs, RATE_MAX } from './fit-jobs.ts'
export { getSituation, getStatedLag, rateOf, type Workload } from './workload.ts'
export { findPlatform, listPrograms } from './situation.ts'
export { estimateBusy, estimateCapacity, isOverloaded } from './node-load.ts'
export type { Snippet } from './lines/index.ts'
export { breakPoints, isSampleTooSmall, nextValues, type BreakPointKind, type CurvePoint, type Range } from './curve.ts'
export {
  builtInWorkload,
  DEFAULT_FLOWS,
  prepareWorkload,
  readDialect,
  WORKLOADS,
  writeWorkload,
  type WorkloadName,
} from './workloads.ts'
export {
  activeShare,
  addTotals,
  countOutdated,
  failedInterval,
  missedHandOverInterval,
  missedHandOverShare,
  outdatedShare,
  wrongShare,
  failedShare,
  findMainError,
  oldValueInterval,
  selectClients,
  jobTime,
  measuredLag,
  NO_JOBS,
  oldValueShare,
  shareInterval,
  totalsOf,
  writesPerJob,
  type Interval,
  type JobTotals,
} from './results.ts'
export { EXAMPLE_JWT, EXAMPLE_PUBLIC_KEY } from './example-jwt.ts'
export { hasStep, rehearse } from './rehearsal.ts'
export {
  LINES,
  writeBatchRoleLines,
  writeChildBatchLines,
  writeSidecarLines,
  writeWalWaitLines,
} from './lines/index.ts'
export {
  CLUSTER_COSTS,
  DEFAULT_CORES,
  getCores,
  hasOwnServiceTimes,
  scaleServiceTimes,
  SERVICE_TIMES,
  type ClusterCosts,
} from './service-times.ts'
export { findDependencies } from './dependencies.ts'
export { checkLagErrors, type LagErrorCheck } from './lag-error-check.ts'
export { findGaps, type Gap } from './evidence.ts'
export type { LogCheck } from './log-check.ts'
export type { ReadOutage } from './read-outage.ts'
export { leavesReadsToStandbys } from './standby-reads.ts'
export { explainForwarding, findVersion, nameServers, predates } from './versions.ts'
export { strandsClients } from './kept-connections.ts'
export { describeRead, listReadsWithinLag } from './unsimulated-reads.ts'
