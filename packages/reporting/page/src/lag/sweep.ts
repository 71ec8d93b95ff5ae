/** A sweep that the page simulates run by run, so that its charts gradually gain detail. */

import { hasResult, type SweepData, type SweepResult } from './sweep-data.ts'

/** A sweep stops refining after this time, so that a heavy scenario does not keep the machine busy. */
export const SWEEP_MS_MAX = 180_000

/** Creates a sweep that has only the results in `answers`. */
export const startSweep = (
  names: readonly string[],
  lags: readonly number[],
  answers: SweepData['answers'] = {},
): SweepData => ({
  lags,
  answers: Object.fromEntries(names.map((name) => [name, answers[name] ?? lags.map(() => null)])),
})

export interface SweepRun {
  readonly answer: string
  readonly lag: number
}

export function missingRun(sweep: SweepData, lags: readonly number[]): SweepRun | null {
  for (const lag of lags) {
    const answer = Object.keys(sweep.answers).find((name) => !hasResult(sweep, name, lag))
    if (answer !== undefined) return { answer, lag }
  }
  return null
}

/** Returns the next run to simulate, from coarse to fine: every tenth lag, then every fifth, and then all. */
export function nextRun(sweep: SweepData): SweepRun | null {
  const every = (steps: number): SweepRun | null =>
    missingRun(
      sweep,
      sweep.lags.filter((_, at) => at % steps === 0),
    )
  return every(10) ?? every(5) ?? every(1)
}

export function withResult({ lags, answers }: SweepData, answer: string, lag: number, result: SweepResult): SweepData {
  const results = lags.map((one, at) => (one === lag ? result : (answers[answer]?.[at] ?? null)))
  return { lags, answers: { ...answers, [answer]: results } }
}
