/** Formats the results of a run's repeats as JSON. */

import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { describeTrialLag, findRangeWarning } from './range-text.ts'
import type { ReportedCondition, ReportedRange, RunReport } from './run-report.ts'
import { findConditionWarning, nameUnmet } from './unmet-text.ts'

export interface LagRangeJson {
  /** Further runs have confirmed the thresholds that a single job can violate up to this lag, unless it is null. */
  readonly checked_up_to_ms: number | null
  /** `failure` describes the further run that has missed a threshold, and is null if none has. */
  readonly failure: {
    readonly lag: string
    readonly thresholds: readonly string[]
    readonly repro: string | null
  } | null
  /** `doubt` describes the further run that makes the pass unchecked, and is null if there is none. */
  readonly doubt: { readonly lag: string; readonly text: string; readonly repro: string | null } | null
  /** The warning says which lags the run has seen, if its jobs or a threshold were judged at no others. */
  readonly warning: string | null
}

export const lagRangeJson = (
  report: RunReport,
  { checkedUpTo, failure, doubt, repro }: ReportedRange,
): LagRangeJson => ({
  checked_up_to_ms: checkedUpTo === null ? null : checkedUpTo / MICROS_PER_MS,
  failure:
    failure === null
      ? null
      : { lag: describeTrialLag(failure.trial), thresholds: failure.thresholds.map(({ text }) => text), repro },
  doubt: doubt === null || failure !== null ? null : { lag: describeTrialLag(doubt.trial), text: doubt.text, repro },
  warning: findRangeWarning(report),
})

export interface UnmetJson extends Pick<ReportedCondition, 'kind' | 'name' | 'repro'> {
  readonly harm: string | null
  readonly warning: string | null
}

export const formatUnmetJson = (report: RunReport, condition: ReportedCondition): UnmetJson => ({
  kind: condition.kind,
  name: nameUnmet(condition),
  harm: condition.outcome === 'harm' ? condition.harm : null,
  repro: condition.repro,
  warning: findConditionWarning(report, condition),
})
