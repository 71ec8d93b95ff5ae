/** This package parses, runs and evaluates scenario files. It does no I/O, because the caller supplies the cluster. */

export { parseScenario, readScenarioValue, type ParseOptions } from './parse/parse-scenario.ts'
export { findFaultWarnings } from './parse/fault-warnings.ts'
export { findProgramWarnings } from './parse/program-warnings.ts'
export { findStorageWarnings, listStorageWarnings } from './parse/storage-warnings.ts'
export { findIgnoredFeatures } from './parse/version-warnings.ts'
export {
  createLagParser,
  parseFaultParameters,
  parseLagText,
  parseServeConfig,
  type ParsedLag,
} from './parse/parse-serve-config.ts'
export { SERVE_CLUSTERS_MAX, serveTopology } from './model/serve-topology.ts'
export type { ServeConfig } from './schema/serve-config.ts'
export { LAG_ERRORS_MAX } from './schema/lag-errors.ts'
export { DEFAULT_DELAYS } from './schema/scenario-file.ts'
export { STANDBYS_MAX } from './schema/topology.ts'
export { formatProblem, type Warn } from './problems/problem.ts'
export {
  type FlowRequest,
  type ClientLoad,
  type FaultRow,
  type Given,
  type LoggedLagError,
  type Observed,
  type PlannedFault,
  type Scenario,
  type Step,
  type TimedFault,
} from './model/scenario.ts'
export type { FinishedJob, JobOutcome } from './evaluate/jobs.ts'
export type { CountedCause } from './evaluate/failure-causes.ts'
export type { MeasuredLag } from './evaluate/replication-lag.ts'
export { faultStepRow } from './schema/faults.ts'
export {
  describeFault,
  describeFaultRow,
  describeTarget,
  isRandomFault,
  listPlannedFaults,
} from './run/describe-fault.ts'
export {
  EXPECT_KEYS,
  listStatedKeys,
  NOTHING_EXPECTED,
  type ReplyExpectation,
  type RequestTemplate,
} from './model/request-template.ts'
export { fillPlaceholders, fillValue, namesUsedBy, placeholdersIn } from './schema/placeholders.ts'
export {
  COUNT_NAMES,
  isCountName,
  MARK_METRICS,
  METRIC_NAMES,
  METRICS,
  type CountName,
  type MetricName,
} from './model/metrics.ts'
export {
  formatMeasuredTime,
  isAbsolute,
  isUpperLimit,
  isWithinLimit,
  limitsShare,
  parseMetricReference,
  parseThreshold,
  parseCountCondition,
  type Aggregate,
  type Comparator,
  type Threshold,
} from './model/metric-expression.ts'
export { scenarioJsonSchema } from './schema/json-schema.ts'
export { STARTER_SCENARIO } from './parse/starter.ts'
export { convertFlag } from './parse/flag-settings.ts'
export { ROOT_WRITE } from './model/request-template.ts'
export {
  isSecretPlace,
  replaceInFile,
  replaceInSetting,
  type ReplaceSecret,
  type SecretValue,
} from './parse/secret-values.ts'
export { setsLag, type Setting } from './parse/set-value.ts'
export { type ReadText, type Trace, type TraceSource } from './schema/context.ts'
export { closestMatch } from './problems/closest-match.ts'
export { MITIGATIONS } from './schema/mitigation.ts'
export { RETRIES_MAX } from './schema/retry.ts'
export type { NodeWork } from './evaluate/flow-steps.ts'
export { CORES_MAX, keepOpenParts } from './schema/situation.ts'
export { Latencies } from './evaluate/latencies.ts'
export type { Measurements } from './evaluate/measurements.ts'
export type { Rejection } from './evaluate/rejections.ts'
export { killsForever, prepareRun, type OnExchange, type ScenarioRun } from './run/scenario.ts'
export { findTimeForLags, isTrace, listVaryingLags, hasFixedJobCount, readChanging } from './run/varying-lags.ts'
export { covers, findGap, listOffsets } from './run/run-timeline.ts'
export { hasRequestSteps, listUnmetConditions, type UnmetCondition } from './run/unmet-conditions.ts'
export { pickTime } from './run/job.ts'
export { endsTooEarly } from './run/faults.ts'
export { linksAtStart } from './schema/names.ts'
export type { DrawnJob } from './model/unlucky-run.ts'
export {
  findUnmetByAny,
  findUnmetByBoth,
  listMissedFaults,
  listUnmet,
  UNMET_KINDS,
  type Unmet,
} from './run/unmet-list.ts'
export { type StepReply, type StepResult } from './run/steps.ts'
export { rejectionReason, joinErrors, notSimulated, type MissedLimit } from './evaluate/check-reply.ts'
export { setPatternTest } from './evaluate/patterns.ts'
export { collectSharedValues, initialValues, requestOf, valueAt } from './requests/request.ts'
export { evaluateRun, listThresholds, type ConditionResult, type RunEvaluation } from './run/evaluate-run.ts'
export {
  countByOutcome,
  describeJobGroups,
  describeOutcome,
  IMPLIED_THRESHOLD,
  NO_WRONG_JOBS,
  isCountedBy,
  listUncountedJobs,
  listWrongJobs,
  type JobGroup,
} from './evaluate/wrong-jobs.ts'
export { sumPlannedTime } from './parse/check-references.ts'
export {
  PARTS,
  PLATFORMS,
  type Guess,
  type HelmKey,
  type Part,
  type Platform,
  type Situation,
  type SimulatedRequest,
  type UnsimulatedRead,
} from './model/scenario.ts'
export type { OtherWrite, ScheduledRequest } from './model/scheduled-job.ts'
export { findHealthCheck } from './model/health-check.ts'
export { NODE_ROLES, USUAL_SITUATION } from './model/scenario.ts'
export { interpretScenario } from './interpret/interpret-scenario.ts'
export { findClaimOfJob } from './interpret/claims-of-jobs.ts'
export { statesSwitch } from './interpret/infer-switch.ts'
export { findVersion, isCommunity, isTooOld, nameServers } from './model/versions.ts'
export { FEATURES_SINCE, isOlder, predates, type Feature } from '@fourtwelve/protocol'
export {
  DEFAULT_CORES,
  findScaledLogin,
  getCores,
  hasOwnServiceTimes,
  scaleServiceTimes,
  SERVICE_TIMES,
} from './model/service-times.ts'
export { applyStatedSituation, findOwner, getWrittenName } from './model/situation.ts'
export { isBuiltFrom, type Exchange } from './evaluate/judge-read.ts'
export { listNamespaces } from './model/namespaces.ts'
export { countStatedRetries, NO_RETRY_OVERRIDE, resolvePolicy, statesRetry } from './model/retry-override.ts'
export { OPENBAO_SWITCHES } from './schema/dialect-settings.ts'
export {
  findAwaited,
  findFirstWriter,
  findJobRate,
  hasHandOver,
  listChain,
  listWriters,
  measureLead,
} from './model/hand-overs.ts'
export {
  DEFAULT_RANGE,
  normalizeFaultName,
  parseTimeRange,
  PLANNED_FAULTS,
  type PlannedFaultName,
  type TimeRange,
} from './schema/condition-bounds.ts'
export { expandFile } from './expand/expand-file.ts'
export { isRequestRow } from './expand/rows.ts'
export {
  AS_WRITTEN,
  dropOwnPolicies,
  findSender,
  hasOwnPolicy,
  hasOwnRetries,
  listStatedRetries,
} from './model/request-policy.ts'
