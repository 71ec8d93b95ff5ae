/** A scenario from the address in place of the usual job. Its sweep is made while it is shown. */

import { effect, signal, type ReadonlySignal, type Signal } from '@preact/signals'
import { LAG_MAX } from '../lag/lag-steps.ts'
import { sweepResult, type SweepData, type SweepResult } from '../lag/sweep-data.ts'
import { missingRun, nextRun, startSweep, SWEEP_MS_MAX, withResult } from '../lag/sweep.ts'
import type { SimulatorClient } from '../simulator/client.ts'
import type { SimulationResult } from '../simulator/simulate.ts'
import { ANSWERS } from './answers.ts'

export interface OwnWorkload {
  /** The scenario file. */
  readonly text: string
  readonly sweep: SweepData
}

export const openWorkload = (text: string): OwnWorkload => ({
  text,
  sweep: startSweep(
    ANSWERS.map(({ key }) => key),
    LAG_MAX,
  ),
})

const NOT_APPLICABLE: SweepResult = { fates: '', time: null, active: 0, failedInSample: 0 }

/** Null after a timeout or an error: what the jobs do is unknown. */
function resultOf(result: SimulationResult): SweepResult | null {
  if ('recording' in result) return sweepResult(result.recording, result.totals, result.sample)
  return result.isNotApplicable === true ? NOT_APPLICABLE : null
}

/** The lag that is shown comes first, also after the time for the strips is over. Returns a function that stops it. */
export function sweepWorkload(
  own: Signal<OwnWorkload | null>,
  lag: ReadonlySignal<number>,
  simulator: SimulatorClient,
): () => void {
  const text = own.peek()?.text
  const until = performance.now() + SWEEP_MS_MAX
  const isRunning = signal(false)
  /** Answers with a run that had no result. The sweep would repeat that run forever. */
  const abandoned = new Set<string>()
  return effect(() => {
    const workload = own.value
    if (isRunning.value || workload === null || workload.text !== text) return
    const answers = Object.entries(workload.sweep.answers).filter(([name]) => !abandoned.has(name))
    const sweep = { ...workload.sweep, answers: Object.fromEntries(answers) }
    const run = missingRun(sweep, [lag.value]) ?? (performance.now() < until ? nextRun(sweep) : null)
    const answer = ANSWERS.find(({ key }) => key === run?.answer)
    if (run === null || answer === undefined) return
    isRunning.value = true
    const task = { scenario: text, lag: run.lag, mitigation: answer.mitigation, hasSample: run.hasSample }
    simulator.runLater(task, (result) => {
      const latest = own.peek()
      const swept = resultOf(result)
      if (swept === null) abandoned.add(run.answer)
      else if (latest?.text === text) own.value = { text, sweep: withResult(latest.sweep, run.answer, run.lag, swept) }
      isRunning.value = false
    })
  })
}
