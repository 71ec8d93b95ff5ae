/** A sweep that is made in the page, run by run: strips get sharper and sharper. */

import { breakPoints } from '@fourtwelve/comparison'
import { lagsUpTo } from './lag-steps.ts'
import { figuresOf, hasResult, type SweepData, type SweepResult } from './sweep-data.ts'

/** A heavy scenario has a coarse sweep: nobody wants a page that keeps a machine busy. */
export const SWEEP_MS_MAX = 180_000

/** With what is known already: a result for each lag. */
export const startSweep = (
  names: readonly string[],
  max: number,
  { answers, limits }: Pick<SweepData, 'answers' | 'limits'> = { answers: {}, limits: {} },
): SweepData => {
  const lags = lagsUpTo(max)
  return {
    lags,
    answers: Object.fromEntries(names.map((name) => [name, answers[name] ?? lags.map(() => null)])),
    limits,
  }
}

export interface SweepRun {
  readonly answer: string
  readonly lag: number
  readonly hasSample?: true
}

/** The first run at these lags that has no result. */
export function missingRun(sweep: SweepData, lags: readonly number[]): SweepRun | null {
  for (const lag of lags) {
    const answer = Object.keys(sweep.answers).find((name) => !hasResult(sweep, name, lag))
    if (answer !== undefined) return { answer, lag }
  }
  return null
}

/** On the usual scale: every second, then the limits, because time can run out, then every half and every tenth. */
export function nextRun(sweep: SweepData): SweepRun | null {
  const every = (steps: number): SweepRun | null =>
    missingRun(
      sweep,
      sweep.lags.filter((_, at) => at % steps === 0),
    )
  return every(10) ?? runNearLimit(sweep) ?? every(5) ?? every(1)
}

/** The next run that an unknown limit needs. */
export function runNearLimit({ lags, answers, limits }: SweepData): SweepRun | null {
  for (const [answer, results] of Object.entries(answers)) {
    const run = limits[answer] === undefined ? missingForLimit(lags, results) : null
    if (run !== null) return { answer, ...run }
  }
  return null
}

type Results = readonly (SweepResult | null)[]

/** A bisection with single runs. One run misses rare failures, so the whole sample then checks the last right lag. */
function missingForLimit(lags: readonly number[], results: Results): Omit<SweepRun, 'answer'> | null {
  const failed = results.findIndex((result) => result !== null && failedShareOf(result) > 0)
  const right = failed < 0 ? lags.length - 1 : results.findLastIndex((result, at) => result !== null && at < failed)
  if (failed - right > 1) return { lag: lags[(right + failed) >> 1] ?? 0 }
  const lag = lags[right]
  return lag === undefined || results[right]?.failedInSample !== undefined ? null : { lag, hasSample: true }
}

function failedShareOf(result: SweepResult): number {
  const { failed, jobs } = figuresOf(result)
  return result.failedInSample ?? failed / (jobs || 1)
}

export function withResult(sweep: SweepData, answer: string, lag: number, result: SweepResult): SweepData {
  const { lags, answers, limits } = sweep
  // A single run at the same lag must not discard the sample.
  const results = lags.map((one, at) =>
    one === lag ? { ...answers[answer]?.[at], ...result } : (answers[answer]?.[at] ?? null),
  )
  return {
    lags,
    answers: { ...answers, [answer]: results },
    limits: { ...limits, [answer]: limitOf(lags, results) },
  }
}

/** The break point of `sweep`, at the lags of the page. Undefined until the runs on both sides of it are known. */
function limitOf(lags: readonly number[], results: Results): number | null | undefined {
  if (missingForLimit(lags, results) !== null) return undefined
  const points = results.flatMap((result, at) =>
    result === null ? [] : [{ x: lags[at] ?? 0, failedShare: failedShareOf(result), oldValueShare: 0 }],
  )
  return breakPoints(points).find(({ kind }) => kind === 'stops-being-enough' || kind === 'never-enough')?.x ?? null
}
