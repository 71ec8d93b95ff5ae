/** Runs a workload under one mitigation, for the page. The same figures as `compare --runs 1`. */

import {
  addTotals,
  applyMitigation,
  builtInWorkload,
  isSampleTooSmall,
  parseMitigation,
  totalsOf,
  type JobTotals,
} from '@fourtwelve/comparison'
import type { LagPlan } from '@fourtwelve/cluster'
import { runWorkload } from '@fourtwelve/runner'
import { parseScenario, formatProblem, type Scenario, type Setting } from '@fourtwelve/scenario'
import { withLag } from '../lag/with-lag.ts'
import type { ZoneKinds } from '../loom/marks.ts'
import { createRecorder } from '../recording/recorder.ts'
import type { Recording } from '../recording/recording.ts'
import { zoneKindsOf } from '../report/run-data.ts'

export interface SimulationTask {
  /** A scenario file, or one that is parsed. Null: the usual CI job. */
  readonly scenario: string | Scenario | null
  /** Of a file, and of the usual job. */
  readonly settings?: readonly Setting[]
  /** The median lag in milliseconds: a distribution is scaled. Absent: as in the scenario. */
  readonly lag?: number | undefined
  /** Null: the clients and servers as they are. */
  readonly mitigation: string | null
  /** With the texts of requests and responses. */
  readonly hasTexts?: boolean
  /** Also runs the other seeds that `sweep` runs for a point. */
  readonly hasSample?: boolean | undefined
}

/** What the command line prints of the same run. */
export interface RunIdentity {
  readonly seed: number
  readonly fingerprint: string
}

export type SimulationResult =
  | {
      readonly recording: Recording
      readonly totals: JobTotals
      /** Of all seeds, with `hasSample`. */
      readonly sample?: JobTotals | undefined
      readonly zones: ZoneKinds
      readonly identity: RunIdentity
      readonly lag: LagPlan
    }
  /** The scenario is invalid, or the mitigation does not apply to it. */
  | { readonly problems: readonly string[]; readonly isNotApplicable?: true }

export function simulate({
  mitigation,
  lag,
  hasTexts = false,
  hasSample = false,
  ...task
}: SimulationTask): SimulationResult {
  try {
    const read = readScenario(task)
    if ('problems' in read) return read
    const scenario = withLag(read.scenario, lag)
    const changed = mitigation === null ? scenario : withMitigation(scenario, mitigation)
    if (changed === null) return { problems: [`${mitigation} does not apply to this scenario`], isNotApplicable: true }
    const recorder = createRecorder()
    const run = runWorkload(changed, {
      observe: recorder.observe,
      onJob: recorder.job,
      onExchange: hasTexts ? recorder.exchange : undefined,
    })
    const unsupported = run.measurements.unsupported()
    if (unsupported.length > 0)
      return {
        problems: [
          `The page does not simulate ${unsupported.join(', ')}: remove it, or use \`npx fourtwelve run FILE\`.`,
        ],
      }
    const totals = totalsOf(run, changed)
    return {
      recording: recorder.recording(),
      totals,
      sample: hasSample ? completeSample(changed, totals) : undefined,
      zones: zoneKindsOf(changed),
      identity: { seed: changed.seed, fingerprint: run.fingerprint },
      lag: changed.lag,
    }
  } catch (error) {
    return { problems: [error instanceof Error ? error.message : String(error)] }
  }
}

function completeSample(scenario: Scenario, first: JobTotals): JobTotals {
  let totals = first
  for (let nth = 1; isSampleTooSmall(nth, totals.jobs); nth += 1) {
    const next = { ...scenario, seed: scenario.seed + nth }
    totals = addTotals(totals, totalsOf(runWorkload(next), next))
  }
  return totals
}

function readScenario({
  scenario,
  settings = [],
}: Pick<SimulationTask, 'scenario' | 'settings'>):
  | { readonly scenario: Scenario }
  | { readonly problems: readonly string[] } {
  if (scenario === null) return builtInWorkload('job', settings)
  if (typeof scenario !== 'string') return { scenario }
  const parsed = parseScenario(scenario, { file: 'scenario', set: settings })
  return 'problems' in parsed ? { problems: parsed.problems.map(formatProblem) } : parsed
}

function withMitigation(scenario: Scenario, name: string): Scenario | null {
  const mitigation = parseMitigation(name)
  return 'error' in mitigation ? null : applyMitigation(mitigation, scenario)
}
