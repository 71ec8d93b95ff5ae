/** The run behind a row of a comparison or a point of a sweep. The page simulates it from its scenario. */

import { medianLag } from '@fourtwelve/cluster'
import { getStatedLag } from '@fourtwelve/comparison'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { signal, type ReadonlySignal } from '@preact/signals'
import { lagOption } from '../lag/lag-option.ts'
import { withLag } from '../lag/with-lag.ts'
import type { SimulatorClient } from '../simulator/client.ts'
import type { SimulationResult } from '../simulator/simulate.ts'
import { askWhatIf } from './ask-what-if.ts'
import type { ComparisonData } from './comparison-data.ts'
import type { ComparisonState, RunChoice } from './comparison-store.ts'
import type { RunData } from './run-data.ts'
import { createRunState, type RunState } from './run-store.ts'

export interface OpenedRun {
  /** Null until it is simulated. */
  readonly run: ReadonlySignal<RunState | null>
  /** Why it cannot run in a page. */
  readonly problem: ReadonlySignal<string | null>
}

/** With an entry in the history, so that the browser's Back returns to the table. */
export function openRun({ opened }: ComparisonState, choice: RunChoice): void {
  history.pushState(null, '')
  opened.value = choice
}

export function simulateOpenedRun({ data, opened }: ComparisonState, simulator: SimulatorClient | null): OpenedRun {
  const run = signal<RunState | null>(null)
  const problem = signal<string | null>(null)
  opened.subscribe((choice) => {
    run.value = null
    problem.value = simulator === null ? 'This browser has no Web Workers, so the page cannot simulate.' : null
    const source = choice === null ? null : sourceOf(data, choice)
    if (source === null || simulator === null) return
    const own = onlyWhile(() => opened.peek() === choice, simulator)
    own.run({ scenario: source.scenario, mitigation: source.mitigation, hasTexts: true }, (result) => {
      if ('problems' in result) {
        problem.value = result.problems.join('\n')
        return
      }
      const state = createRunState(runData(data, source, result), own)
      run.value = state
      askWhatIf(state, own)
    })
  })
  return { run, problem }
}

/** A closed run gets no results, so it sends no more tasks. */
function onlyWhile(isOpen: () => boolean, simulator: SimulatorClient): SimulatorClient {
  const guard =
    (method: keyof SimulatorClient): SimulatorClient['run'] =>
    (task, done) =>
      simulator[method](task, (result) => {
        if (isOpen()) done(result)
      })
  return { run: guard('run'), runLater: guard('runLater') }
}

interface RunSource {
  readonly scenario: Scenario
  readonly mitigation: string
  readonly command: string | null
}

/** Null: the report cannot repeat this run. */
export function sourceOf({ again, lag, scenarios }: ComparisonData, { row, at }: RunChoice): RunSource | null {
  if (again !== null) {
    // The lag of Raft would become a constant one.
    const scenario = withLag(again.scenario, at === lag?.time ? undefined : at)
    const option = lagOption(getStatedLag(scenario))
    return { scenario, mitigation: row.mitigation, command: option && `${again.command} ${option}` }
  }
  const run = row.curve.find((point) => point.at === at)?.run ?? null
  const scenario = run === null ? undefined : scenarios[run.scenario]
  if (run === null || scenario === undefined) return null
  return { scenario: withLag(scenario, run.lag), mitigation: run.mitigation, command: run.command }
}

function runData(
  { title, seed }: ComparisonData,
  source: RunSource,
  { recording, zones }: Exclude<SimulationResult, { readonly problems: readonly string[] }>,
): RunData {
  const lag = medianLag(source.scenario.lag)
  return {
    ...source,
    view: 'run',
    title,
    question: null,
    answer: null,
    seed,
    verdict: null,
    reason: '',
    lag: lag === null ? null : lag / MICROS_PER_MS,
    zones,
    hasClients: true,
    unit: 'job',
    violation: null,
    recording,
  }
}
