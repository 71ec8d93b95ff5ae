/** A workload without precomputed results, such as a scenario from the URL. The page simulates its sweep itself. */

import type { Scenario } from '@fourtwelve/scenario'
import { effect, signal, type ReadonlySignal, type Signal } from '@preact/signals'
import { USUAL_SCALE, type LagScale } from '../lag/lag-scale.ts'
import { sweepResult, type SweepData, type SweepResult } from '../lag/sweep-data.ts'
import { missingRun, nextRun, startSweep, SWEEP_MS_MAX, withResult } from '../lag/sweep.ts'
import type { AdvisingClient, SimulatorClient } from '../simulator/client.ts'
import type { SimulationResult } from '../simulator/simulate.ts'
import type { WorkloadSource } from '../simulator/read-workload.ts'
import { listAnswers } from '../simulator/answers.ts'
import type { UrlState } from './url-state.ts'

export interface OwnWorkload {
  /** The scenario file, or the name of a built-in workload. */
  readonly text: string
  readonly dialect: UrlState['dialect']
  readonly sweep: SweepData
}

export const openWorkload = (
  text: string,
  dialect?: UrlState['dialect'],
  { lags }: LagScale = USUAL_SCALE,
): OwnWorkload => ({
  text,
  dialect,
  sweep: startSweep(
    listAnswers(dialect).map(({ key }) => key),
    lags,
  ),
})

/** The user's scenario file. It is embedded already parsed, because a page cannot read the CSV traces that it names. */
export interface ParsedFile {
  readonly text: string
  readonly written: Scenario
}

/** Returns a client that runs the parsed file whenever a task has that file's text. */
export function attachFile(client: AdvisingClient, file: ParsedFile | undefined): AdvisingClient {
  const resolve = <Task extends WorkloadSource>(task: Task): Task =>
    task.scenario === file?.text ? { ...task, scenario: file } : task
  return {
    run: (task, done) => client.run(resolve(task), done),
    runLater: (task, done) => client.runLater(resolve(task), done),
    advise: (task, onMessage) => client.advise({ ...task, advise: resolve(task.advise) }, onMessage),
  }
}

const NOT_APPLICABLE: SweepResult = { fates: '', time: null, busy: 0 }

/**
 * Converts a simulation into a sweep result. Returns null after a timeout or an error, because the outcome is unknown.
 */
function resultOf(result: SimulationResult): SweepResult | null {
  if ('recording' in result) return sweepResult(result)
  return result.isNotApplicable === true ? NOT_APPLICABLE : null
}

/**
 * Simulates a workload's sweep in the background, and returns a function that stops it. The lag that is shown comes
 * first, and is simulated even after SWEEP_MS_MAX.
 */
export function sweepWorkload(
  own: Signal<OwnWorkload | null>,
  lag: ReadonlySignal<number>,
  simulator: SimulatorClient,
): () => void {
  const first = own.peek()
  const isSame = (other: OwnWorkload | null): other is OwnWorkload =>
    other !== null && other.text === first?.text && other.dialect === first.dialect
  const until = performance.now() + SWEEP_MS_MAX
  const isRunning = signal(false)
  /** A mitigation is abandoned when one of its runs gives no result, or the sweep would repeat that run forever. */
  const abandoned = new Set<string>()
  return effect(() => {
    const workload = own.value
    if (isRunning.value || !isSame(workload)) return
    const { text, dialect } = workload
    const answers = Object.entries(workload.sweep.answers).filter(([name]) => !abandoned.has(name))
    const sweep = { ...workload.sweep, answers: Object.fromEntries(answers) }
    const run = missingRun(sweep, [lag.value]) ?? (performance.now() < until ? nextRun(sweep) : null)
    const answer = listAnswers(dialect).find(({ key }) => key === run?.answer)
    if (run === null || answer === undefined) return
    isRunning.value = true
    const task = { scenario: text, dialect, lag: run.lag, mitigation: answer.mitigation }
    simulator.runLater(task, (result) => {
      const latest = own.peek()
      const swept = resultOf(result)
      if (swept === null) abandoned.add(run.answer)
      else if (isSame(latest)) own.value = { ...latest, sweep: withResult(latest.sweep, run.answer, run.lag, swept) }
      isRunning.value = false
    })
  })
}
