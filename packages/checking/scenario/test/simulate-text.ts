/** Runs a scenario on a simulated cluster with its `given` data. */

import { createHistoryChecker, type InvariantResult } from '@fourtwelve/checker'
import type { CallRecord, HistoryRecord, ReplyRecord, RunRecord } from '@fourtwelve/protocol'
import { prepareRun, type Scenario, type ScenarioRun } from '@fourtwelve/scenario'
import { givenRequests } from '@fourtwelve/scenario/simulated'
import { createSimulation, createFakeCrypto } from '@fourtwelve/simulation'
import { goodScenario } from './read-valid-file.ts'

export interface SimulatedText {
  readonly run: ScenarioRun
  readonly history: readonly HistoryRecord[]
  readonly runs: readonly RunRecord[]
  readonly calls: readonly CallRecord[]
  readonly replies: readonly ReplyRecord[]
  readonly invariants: readonly InvariantResult[]
}

/** More than any of these runs has. */
const EVENTS_MAX = 1_000_000

export function simulateText(text: string): SimulatedText {
  const scenario: Scenario = goodScenario(text)
  const history: HistoryRecord[] = []
  const checks = createHistoryChecker()
  const prepared = prepareRun(scenario)
  const simulation = createSimulation({
    scenario: scenario.name,
    seed: scenario.seed,
    topology: scenario.topology,
    config: scenario.server,
    lag: scenario.lag,
    network: scenario.network,
    flush: scenario.disk.flush,
    serviceTime: scenario.serviceTime,
    given: givenRequests(scenario.given),
    rootToken: null,
    crypto: (random) => createFakeCrypto('for tests', random),
    observe: (record) => {
      history.push(record)
      checks.observe(record)
      prepared.observe(record)
    },
  })
  const ends: ScenarioRun[] = []
  prepared.start(simulation, (run) => ends.push(run))
  simulation.run(
    Number.MAX_SAFE_INTEGER as ScenarioRun['ended'],
    () => ends.length > 0 || simulation.events() > EVENTS_MAX,
  )
  const [run] = ends
  if (run === undefined) throw new Error(`the scenario did not end within ${EVENTS_MAX} events`)
  return {
    run,
    history,
    runs: history.filter((record) => record.kind === 'run'),
    calls: history.filter((record) => record.kind === 'call'),
    replies: history.filter((record) => record.kind === 'reply'),
    invariants: checks.verdicts(),
  }
}

/** The failures of all steps: `step: failure`. */
export const failures = ({ run }: SimulatedText): readonly string[] =>
  run.steps.flatMap(({ step, failures: wrong }) => wrong.map((text) => `${step}: ${text}`))
