/** What each mitigation does to the jobs of a workload, and which to use. Pure: the caller runs the scenarios. */

export { CHANGES, type ChangeName } from './changes.ts'
export { applyMitigation, clientsOf, lineOf, type Change, type Mitigation, type Snippet } from './mitigation.ts'
export { ALL_MITIGATIONS, MITIGATION_NAMES, parseMitigation } from './all-mitigations.ts'
export { acrossClusters, jobsInTwoClusters, type AcrossClusters } from './across-clusters.ts'
export { clientResults, isHelped, type ClientResult } from './known-clients.ts'
export { isUncertain, rank, TIME_PERCENT, type MitigationResult } from './rank.ts'
export { isLoading, recommend, type Alternative, type Recommendation } from './recommend.ts'
export { AXES, combinations, parseAxis, type Axis, type AxisName, type Coordinates } from './axes.ts'
export { isSameRun, withoutMitigations } from './same-run.ts'
export {
  breakPoints,
  isSampleTooSmall,
  nextValues,
  type BreakPoint,
  type BreakPointKind,
  type CurvePoint,
  type Range,
} from './curve.ts'
export { builtInWorkload, fitJobs, rateOf, WORKLOADS, type WorkloadName } from './workloads.ts'
export {
  activeShare,
  addTotals,
  failedShare,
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
