/**
 * The result of each mitigation at each lag, so that the page responds at once. The results for the default workload
 * are computed when the page is built, and those for a scenario in the URL while it is shown.
 */

import {
  failedShare,
  getSituation,
  jobTime,
  missedHandOverShare,
  oldValueShare,
  type JobTotals,
  type Workload,
} from '@fourtwelve/comparison'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { countFates, listFates, type WrongJobs } from '../frame/fates.ts'
import type { Recording } from '../recording/recording.ts'

export interface SweepData {
  /** The lags in milliseconds, in increasing order. */
  readonly lags: readonly number[]
  /** For each mitigation, one result per lag. A result is null until it has been simulated. */
  readonly answers: Readonly<Record<string, readonly (SweepResult | null)[]>>
}

/**
 * The lag in milliseconds up to which the worst-case jobs of `compare` are safe. It is null if no limit can be given,
 * and `unconfirmed` if the simulation cannot show up to which lag the jobs are safe.
 */
export type Limit = number | 'any' | 'unconfirmed' | null

export interface SweepResult {
  /** One character of FATES for each job. The text is empty if the mitigation does not apply to the workload. */
  readonly fates: string
  /** The time within which 95% of the jobs finish, in milliseconds. It is null if too few jobs finish. */
  readonly time: number | null
  /** The share of its time that the active node is busy. */
  readonly busy: number
  /** The share of its time that the busiest standby is busy. It is stored only if that standby is overloaded. */
  readonly standbyBusy?: number
  /** The shares after correcting for rare stalls, which a run simulates more often than they happen. */
  readonly weighed?: WrongJobs
}

export interface Figures extends SweepResult, WrongJobs {
  readonly jobs: number
}

/** Shares have the same precision as in `compare --json`, so that both round to the same percentage. */
const SHARE_DIGITS = 10_000

interface FinishedRun {
  readonly recording: Recording
  readonly totals: JobTotals
  readonly simulated: Workload
}

export function sweepResult({ recording: { jobs }, totals, simulated }: FinishedRun): SweepResult {
  const time = jobTime(totals, 95)
  return {
    fates: listFates(jobs),
    time: time === null ? null : time / MICROS_PER_MS,
    busy: Math.round((getSituation(simulated).activeBusy + totals.activeLoad) * SHARE_DIGITS) / SHARE_DIGITS,
    ...(totals.standbyLoad > 1 ? { standbyBusy: totals.standbyLoad } : {}),
    ...(totals.strata === undefined
      ? {}
      : {
          weighed: {
            failed: failedShare(totals),
            oldValue: oldValueShare(totals),
            missedHandOver: missedHandOverShare(totals),
          },
        }),
  }
}

export interface NodeLoads {
  readonly busy: number | null
  readonly standbyBusy?: number | undefined
}

/** Names the node that cannot keep up with the jobs, or returns null if all nodes can. */
export const nameOverloadedNode = ({ busy, standbyBusy = 0 }: NodeLoads): string | null =>
  (busy ?? 0) > 1 ? 'the active node' : standbyBusy > 1 ? 'a standby' : null

export const figuresOf = (result: SweepResult): Figures => ({
  ...result,
  ...countFates(result.fates),
  jobs: result.fates.length,
})

export const getShares = ({ jobs, failed, oldValue, missedHandOver, weighed }: Figures): WrongJobs =>
  weighed ?? {
    failed: failed / (jobs || 1),
    oldValue: oldValue / (jobs || 1),
    missedHandOver: missedHandOver / (jobs || 1),
  }

/** Returns a mitigation's figures at the nearest lag that has a result, or null if no lag has one yet. */
export function figuresAt({ lags, answers }: SweepData, answer: string, lag: number): Figures | null {
  const results = answers[answer] ?? []
  let nearest: SweepResult | null = null
  let distance = Infinity
  lags.forEach((one, at) => {
    const result = results[at] ?? null
    if (result === null || Math.abs(one - lag) >= distance) return
    nearest = result
    distance = Math.abs(one - lag)
  })
  return nearest === null ? null : figuresOf(nearest)
}

/** Whether exactly this lag has been simulated. If not, `figuresAt` returns an estimate. */
export const hasResult = ({ lags, answers }: SweepData, answer: string, lag: number): boolean =>
  (answers[answer]?.[lags.indexOf(lag)] ?? null) !== null
