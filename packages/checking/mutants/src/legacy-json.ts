/** The JSON fields of `mutants` in release 0.1.0. They are printed after today's. */

import { downgradeName, LEGACY_INVARIANTS } from '@fourtwelve/protocol'
import { downgradeMutantName, findMutantNumber } from './legacy-names.ts'
import type { Mutant } from './definition/mutant.ts'
import type { MutantRun, MutationTestResult } from './mutation-testing.ts'

/**
 * For a mutant that only approximates the bug that its legacy number (such as M25) denotes, explains the difference.
 */
const STANDS_IN: Readonly<Record<string, string>> = {
  'duplicate-write-dropped':
    'two in-flight writes of one session cannot change places here, because every answer waits for its own commit; so a write that follows an acknowledged one is put in its place instead.',
}

const downgradeInvariant = (name: string): string => downgradeName(name, LEGACY_INVARIANTS)

/** @deprecated Read `caught_by` and `bug` instead of `law` and `breaks`, and `name` instead of `reference`. */
export const describeLegacyMutant = ({ name, caughtBy, bug }: Mutant): object => ({
  reference: findMutantNumber(name),
  law: downgradeInvariant(caughtBy),
  breaks: bug,
  stands_in: STANDS_IN[name] ?? null,
})

/** @deprecated Read `baseline` and `mutants` instead of `silent`, `clean_seeds` and `hunts`. */
export function describeLegacyResult(
  { baseline, mutants }: MutationTestResult,
  findFile: (run: MutantRun) => string | null,
): object {
  const numbered = mutants.filter(({ mutant }) => mutant !== null && findMutantNumber(mutant.name) !== null)
  return {
    reference: { caught: numbered.filter(({ finding }) => finding !== null).length, of: numbered.length },
    silent: baseline.finding === null,
    clean_seeds: baseline.totals.scenarios,
    hunts: [baseline, ...mutants].map((run) => describeHunt(run, findFile(run))),
  }
}

const describeHunt = ({ mutant, finding, totals }: MutantRun, file: string | null): object => ({
  ...(mutant === null
    ? { mutant, reference: null, law: finding && downgradeInvariant(finding.invariant), breaks: null, stands_in: null }
    : { mutant: downgradeMutantName(mutant.name), ...describeLegacyMutant(mutant) }),
  caught: finding !== null,
  seeds: totals.scenarios,
  seed: finding?.seed ?? null,
  broken: (finding ?? totals).violated.map(downgradeInvariant),
  still_broken: finding?.stillViolated.map(downgradeInvariant) ?? null,
  steps: finding?.steps ?? null,
  prose: finding?.explanation ?? null,
  scenario: finding?.scenario ?? null,
  file,
})
