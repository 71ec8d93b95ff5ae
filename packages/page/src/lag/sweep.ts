/** A sweep that is made in the page, run by run: strips get sharper and sharper. */

import { lagsUpTo } from './lag-steps.ts'
import { FATES, hasResult, type SweepData, type SweepResult } from './sweep-data.ts'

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

/** A step of a bisection. */
function runNearLimit({ lags, answers }: SweepData): SweepRun | null {
  for (const [answer, results] of Object.entries(answers)) {
    const failed = firstFailure(results)
    const right = results.findLastIndex((result, at) => result !== null && at < failed)
    const lag = lags[(right + failed) >> 1]
    if (failed - right > 1 && lag !== undefined) return { answer, lag }
  }
  return null
}

const firstFailure = (results: readonly (SweepResult | null)[]): number =>
  results.findIndex((result) => result?.fates.includes(FATES.failed) === true)

export function withResult(sweep: SweepData, answer: string, lag: number, result: SweepResult): SweepData {
  const { lags, answers, limits } = sweep
  const results = lags.map((one, at) => (one === lag ? result : (answers[answer]?.[at] ?? null)))
  return {
    lags,
    answers: { ...answers, [answer]: results },
    limits: { ...limits, [answer]: limitOf(lags, results) },
  }
}

/** Of one run at each lag. Undefined until the runs on both sides of it are known. */
function limitOf(lags: readonly number[], results: readonly (SweepResult | null)[]): number | null | undefined {
  const failed = firstFailure(results)
  if (failed < 0) return results.at(-1) === null ? undefined : null
  if (failed === 0) return 0
  return results[failed - 1] === null ? undefined : lags[failed - 1]
}
