/**
 * Runs a draft and lists the invariants that it violates.
 * A run that throws violates RUN_COMPLETES, in addition to the violations before.
 */

import type { InvariantResult } from '@fourtwelve/checker'
import type { Scenario, ScenarioRun } from '@fourtwelve/scenario'
import { withForgeries } from './forge.ts'
import type { Draft } from './generate-scenario.ts'
import { readScenarioFile, tryScenarioFile, type ScenarioFile } from './scenario-file.ts'

export interface RunOutcome {
  readonly verdicts: readonly InvariantResult[]
  /** The finished run, or null if it threw an error or reached the limit of simulated time. */
  readonly run: ScenarioRun | null
  /** The error that the run threw, with its stack trace if it has one, or null. */
  readonly threw: string | null
  readonly events: number
  readonly operations: number
}

export type RunScenario = (scenario: Scenario) => RunOutcome

export interface DraftRun {
  readonly draft: Draft
  /** The draft's file, with its forged tokens filled in. */
  readonly file: ScenarioFile
  readonly outcome: RunOutcome
}

/** The invariant that a run violates by throwing. */
export const RUN_COMPLETES = 'runs-to-its-end'

/** Throws if the draft is invalid. */
export const runDraft = (draft: Draft, run: RunScenario): DraftRun =>
  checkScenario(draft, readScenarioFile(draft.file), run)

export function tryDraft(draft: Draft, run: RunScenario): DraftRun | null {
  const scenario = tryScenarioFile(draft.file)
  return typeof scenario === 'string' ? null : checkScenario(draft, scenario, run)
}

function checkScenario(draft: Draft, scenario: Scenario, run: RunScenario): DraftRun {
  const first = run(scenario)
  if (draft.forgeries.length === 0) return { draft, file: draft.file, outcome: first }
  // Forgeries are made from the tokens of the first run. The second creates the same tokens.
  const file = withForgeries(draft.file, draft.forgeries, first.run)
  return { draft, file, outcome: run({ ...scenario, values: file.values ?? {} }) }
}

/** The names of the violated invariants, RUN_COMPLETES last. */
export const violationsIn = ({ verdicts, threw }: RunOutcome): readonly string[] => [
  ...verdicts.flatMap(({ name, verdict }) => (verdict === 'violated' ? [name] : [])),
  ...(threw === null ? [] : [RUN_COMPLETES]),
]

export const explanationOf = ({ verdicts, threw }: RunOutcome, law: string): string =>
  law === RUN_COMPLETES
    ? (threw ?? '')
    : (verdicts.find(({ name }) => name === law)?.counterexample?.explanation ?? 'no explanation')
