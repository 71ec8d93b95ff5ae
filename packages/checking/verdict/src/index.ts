/** This package decides the verdict and the findings of a run, and repeats the run where that decides more. */

export { addRepeats } from './add-repeats.ts'
export type { RepeatedFile, RunVariant } from './variants.ts'
export { hasUnluckyJobs } from './unlucky/plans.ts'
export type { UnluckyHarm } from './unlucky/try-plans.ts'
export { chooseRunCheck } from './check-mitigation.ts'
export { conditionValue, formatCondition, UNCHECKED_REASONS } from './condition-text.ts'
export { listDecisiveJobs, listHarm } from './harm.ts'
export { judgeHistory, judgeRun, listRunFindings, listStepDownFindings } from './judge-run.ts'
export { describeMissedLimit, describeNotApplied, describeOverload, needsSimulation } from './live-findings.ts'
export {
  describeRepeats,
  describeTrialLag,
  findDecisiveCause,
  findRepeatCommand,
  judgeCondition,
  judgeLongerRun,
} from './repeat-findings.ts'
export type { LiveReport, MeasuredRun, Pings, ReportedCondition, RunReport } from './run-report.ts'
export { listSkippedChecks } from './skipped-checks.ts'
export { joinUnmet, nameUnmet, warnOfUnmet } from './unmet-text.ts'
export {
  compareWithBaseline,
  describeMachine,
  formatFigure,
  formatPercent,
  isCompared,
  listBaselineFindings,
  type Baseline,
  type BaselineComparison,
  type Origin,
  type SampledRow,
} from './baseline.ts'
export { FIGURES, type FigureChange } from './compare-samples.ts'
export { SAMPLED_PERCENTS, type Sample } from './sample.ts'
export { simulateForSample, takeSample } from './take-sample.ts'
