/** Runs a scenario in simulation, and checks the invariants. */

import { INVARIANTS, createHistoryChecker, decideResult, listFindings } from '@fourtwelve/checker'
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
  const { simulation, runToEnd, measurements } = startRun(scenario, {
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
  const createReport = (run: ScenarioRun): RunReport =>
    judgeRun({
      scenario,
      seed: scenario.seed,
      runtime: 'simulation',
      fingerprint: simulation.fingerprint(),
      events: simulation.events(),
      run,
      evaluation: evaluateRun(scenario, run, checks.verdicts(), false),
    })
  let run: ScenarioRun | null
  try {
    run = runToEnd(RUN_MAX)
  } catch (error) {
    if (checks.verdicts().every(({ verdict }) => verdict !== 'violated')) throw error
    throw new ViolationError(createReport({ steps: [], measurements, ended: simulation.now() }), error)
  }
  if (run === null) throw new Error(`scenario ${scenario.name} did not end within 10 years of simulated time`)
  return createReport(run)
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
  /** The report of the run until it stopped. Its result has no findings about what the run did not reach. */
  readonly report: RunReport

  constructor(report: RunReport, cause: unknown) {
    const violated = report.evaluation.invariants.find(({ verdict }) => verdict === 'violated')
    const stopped = `Then the run stopped: ${cause instanceof Error ? cause.message : String(cause)}`
    super(`${violated?.name} violated: ${violated?.counterexample?.explanation ?? ''}\n${stopped}`, { cause })
    const violations = report.result.findings.filter(({ code }) => code === 'invariant-violated')
    this.report = { ...report, result: decideResult([...violations, ...listFindings('stopped', 'fail', stopped)]) }
  }
}
