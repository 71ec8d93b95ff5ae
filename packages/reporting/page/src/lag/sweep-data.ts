/**
 * What each answer does at each lag, so that the page answers at once. For the usual job it is computed before the page
 * is built, for a scenario in the address while that is shown.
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
  /** In milliseconds, in increasing order. */
  readonly lags: readonly number[]
  /** For each answer, by its name, a result at each lag. Null: not yet. */
  readonly answers: Readonly<Record<string, readonly (SweepResult | null)[]>>
}

/**
 * The lag in milliseconds up to which the unluckiest jobs of `compare` hold. Null if there is none to name, and
 * `unconfirmed` if the simulation cannot show up to which lag the jobs are safe.
 */
export type Limit = number | 'any' | 'unconfirmed' | null

export interface SweepResult {
  /** See FATES. Empty: the answer does not apply to the workload. */
  readonly fates: string
  /** Until 95 of 100 jobs are done, in milliseconds. Null: never. */
  readonly time: number | null
  /** The share of its time that the active node is busy. */
  readonly busy: number
  /** With rare stalls, the true shares are lower than those of the run, which plays stalls more often. */
  readonly weighed?: WrongJobs
}

export interface Figures extends SweepResult, WrongJobs {
  readonly jobs: number
}

/** As many as `compare --json` has, so that both round to the same percentage. */
const SHARE_DIGITS = 10_000

interface PlayedRun {
  readonly recording: Recording
  readonly totals: JobTotals
  readonly played: Workload
}

export function sweepResult({ recording: { jobs }, totals, played }: PlayedRun): SweepResult {
  const time = jobTime(totals, 95)
  return {
    fates: listFates(jobs),
    time: time === null ? null : Math.round(time / MICROS_PER_MS),
    busy: Math.round((getSituation(played).activeBusy + totals.activeLoad) * SHARE_DIGITS) / SHARE_DIGITS,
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

/** At the nearest lag with a result. Null if there is none yet. */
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

/** Otherwise, `figuresAt` returns an estimate. */
export const hasResult = ({ lags, answers }: SweepData, answer: string, lag: number): boolean =>
  (answers[answer]?.[lags.indexOf(lag)] ?? null) !== null
