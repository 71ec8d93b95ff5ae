/** Formats the results of a run's repeats as JSON. */

import type { Finding } from '@fourtwelve/checker'
import { MICROS_PER_MS, type NodeId } from '@fourtwelve/protocol'
import type { JobOutcome } from '@fourtwelve/scenario'
import {
  describeTrialLag,
  judgeCondition,
  judgeLongerRun,
  nameUnmet,
  type MeasuredRun,
  type ReportedCondition,
  type UnluckyHarm,
} from '@fourtwelve/verdict'
import { listUnluckyRequests } from './wrong-job.ts'

export interface RepeatsJson {
  /** `lag_range` is present if the run has seen only a part of its range of lags, and was repeated at others. */
  readonly lag_range?: LagRangeJson
  /** `unmet_conditions` is present if the run was repeated for a spike, a fault or a range of its file. */
  readonly unmet_conditions?: readonly UnmetJson[]
  /** `unlucky_job` is present if a job was harmed in the repeat with unlucky routes. */
  readonly unlucky_job?: UnluckyJobJson
}

interface UnluckyJobJson {
  readonly client: string
  readonly outcome: JobOutcome
  /** The requests of the job, each with the node and the status of its last attempt. The status 0 means no response. */
  readonly requests: readonly { readonly node: NodeId; readonly attempts: number; readonly status: number }[]
}

interface LagRangeJson {
  /** Further runs have confirmed the thresholds that a single job can violate up to this lag, unless it is null. */
  readonly checked_up_to_ms: number | null
  /** `failure` describes the further run that has missed such a threshold, and is null if none has. */
  readonly failure: {
    readonly lag: string
    readonly thresholds: readonly string[]
    readonly repro: string | null
  } | null
  /** `doubt` describes the further run that has missed a limit on all jobs together, and is null if none has. */
  readonly doubt: { readonly lag: string; readonly text: string; readonly repro: string | null } | null
  /** The warning says what no run within the budget could decide. */
  readonly warning: string | null
}

interface UnmetJson extends Pick<ReportedCondition, 'kind' | 'name' | 'repro'> {
  readonly harm: string | null
  readonly warning: string | null
}

const findUndecided = (findings: readonly Finding[]): string | null =>
  findings.find(({ severity }) => severity === 'inconclusive')?.text ?? null

/** The repeats of a live run are those of its simulation. */
export function repeatsJson(first: MeasuredRun): RepeatsJson {
  const report = first.simulated ?? first
  const { range, unmet, unlucky, longer } = report
  const warning = findUndecided(longer === undefined ? [] : judgeLongerRun(report, longer))
  const conditions = unmet?.map((condition) => ({
    kind: condition.kind,
    name: nameUnmet(condition),
    harm: condition.outcome === 'harm' ? condition.harm.text : null,
    repro: condition.repro,
    warning:
      condition.outcome === 'no-harm' && !condition.hasMetLimits ? warning : findUndecided(judgeCondition(condition)),
  }))
  return {
    ...(range && { lag_range: { ...describeRange(range), warning } }),
    ...(conditions && conditions.length > 0 && { unmet_conditions: conditions }),
    ...(unlucky?.harm && { unlucky_job: describeUnluckyJob(unlucky.harm) }),
  }
}

const describeUnluckyJob = (harm: UnluckyHarm): UnluckyJobJson => ({
  client: harm.job.client,
  outcome: harm.job.outcome,
  requests: listUnluckyRequests(harm).flatMap((attempts) =>
    attempts
      .slice(-1)
      .map(({ call, reply }) => ({ node: call.node, attempts: attempts.length, status: reply?.status ?? 0 })),
  ),
})

const describeRange = ({
  checkedUpTo,
  failure,
  doubt,
  repro,
}: NonNullable<MeasuredRun['range']>): Omit<LagRangeJson, 'warning'> => ({
  checked_up_to_ms: checkedUpTo === null ? null : checkedUpTo / MICROS_PER_MS,
  failure: failure && { lag: describeTrialLag(failure.trial), thresholds: [...new Set(failure.thresholds)], repro },
  doubt:
    doubt === null || failure !== null
      ? null
      : { lag: describeTrialLag(doubt.trial), text: `the jobs missed ${doubt.threshold.text}`, repro },
})
