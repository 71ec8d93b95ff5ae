/** Runs a scenario in simulation, and checks the invariants. */

import { INVARIANTS, createHistoryChecker, type InvariantResult } from '@fourtwelve/checker'
import type { RunOutcome } from '@fourtwelve/fuzzer'
import { micros } from '@fourtwelve/protocol'
import { startRun, type Listeners, type StartedRun } from '@fourtwelve/scenario/simulated'
import { evaluateRun, type Scenario, type ScenarioRun } from '@fourtwelve/scenario'
import { judgeRun, type RunReport } from '@fourtwelve/verdict'
import { checkHeap, checkPlannedFlows } from './check-heap.ts'

/** A run may take at most 10 years of simulated time. */
const RUN_MAX = micros(10 * 365 * 86_400 * 1_000_000)
/** A run of `runAndCheck` may take at most 10 minutes of simulated time. */
const CHECKED_RUN_MAX = micros(10 * 60 * 1_000_000)

/**
 * Throws GivenError for rejected `given` data, UserError if memory runs out, and ViolationError if the run crashes
 * after an invariant was violated. Any other error is a bug.
 */
export function simulateScenario(scenario: Scenario, listeners: Listeners): RunReport {
  checkPlannedFlows(scenario)
  const checks = createHistoryChecker(INVARIANTS)
  const { simulation, runToEnd } = startRun(scenario, {
    ...listeners,
    onProgress(time) {
      checkHeap()
      listeners.onProgress?.(time)
    },
    observe(record) {
      checks.observe(record)
      listeners.observe?.(record)
    },
  })
  let run: ScenarioRun | null
  try {
    run = runToEnd(RUN_MAX)
  } catch (error) {
    throw withViolation(error, checks.verdicts())
  }
  if (run === null) throw new Error(`scenario ${scenario.name} did not end within 10 years of simulated time`)
  return judgeRun({
    scenario,
    seed: scenario.seed,
    runtime: 'simulation',
    fingerprint: simulation.fingerprint(),
    events: simulation.events(),
    run,
    evaluation: evaluateRun(scenario, run, checks.verdicts(), false),
  })
}

/** Runs a scenario of the fuzzer, which may throw or never end. The outcome has the verdicts until then. */
export function runAndCheck(scenario: Scenario): RunOutcome {
  const checks = createHistoryChecker()
  let started: StartedRun | null = null
  let run: ScenarioRun | null = null
  let threw: string | null = null
  let operations = 0
  try {
    started = startRun(scenario, {
      realCrypto: null,
      observe(record) {
        checks.observe(record)
        if (record.kind === 'call' && record.attempt === 1) operations += 1
      },
    })
    run = started.runToEnd(CHECKED_RUN_MAX)
  } catch (error) {
    threw = error instanceof Error ? (error.stack ?? error.message) : String(error)
  }
  return { verdicts: checks.verdicts(), run, threw, events: started?.simulation.events() ?? 0, operations }
}

/** An error stopped the run after an invariant was violated, which is the likely cause. */
export class ViolationError extends Error {
  constructor({ name, counterexample }: InvariantResult, cause: unknown) {
    const message = cause instanceof Error ? cause.message : String(cause)
    super(`${name} violated: ${counterexample?.explanation ?? ''}\nThen the run stopped: ${message}`, { cause })
  }
}

function withViolation(error: unknown, results: readonly InvariantResult[]): unknown {
  const violated = results.find(({ verdict }) => verdict === 'violated')
  return violated === undefined ? error : new ViolationError(violated, error)
}
