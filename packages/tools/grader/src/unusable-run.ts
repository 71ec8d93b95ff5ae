/** Finds the runs that say nothing about the client, because something from an earlier run is left on its side. */

import type { Run } from './run-trial.ts'
import { describeBadEnd } from './trials/verdicts.ts'

const STALE_UNTIL =
  "The command of --until succeeded before the program had got any answer, so something from earlier satisfies it. Remove that first, as in: -- sh -c 'rm -f FILE; exec PROGRAM'."

/** By what the command or its output shows. */
const CACHES: readonly (readonly [RegExp, string])[] = [
  [/\bgo test\b|^ok\s.*\(cached\)$/m, 'go test has probably answered from its cache: add -count=1.'],
  [/\bgradlew?\b/, 'Gradle probably takes the task for up to date: add --rerun-tasks.'],
  [/\bbazel(?:isk)? test\b/, 'Bazel has probably answered from its cache: add --nocache_test_results.'],
  [/\bmake\b/, 'make probably takes the target for up to date: add --always-make.'],
]
const KEPT_RESULT = 'It has probably kept a result of an earlier run in a cache or a file: remove that in the command.'
const LEFT_OVER = 'Remove what an earlier run leaves, such as a file, in the command.'
const USED_UP =
  'An earlier run has probably used up a file, such as that of a secret ID, or left a lock: restore that in the command.'

/** Returns why a repeated baseline shows that the program is not repeatable, or null if it has succeeded. */
export function explainUnrepeatable(run: Run, words: readonly string[]): string | null {
  const badEnd = describeBadEnd(run.ending)
  const problem = explainUnusableRun(run, words) ?? (badEnd === null ? null : `${badEnd} ${LEFT_OVER}`)
  return problem === null ? null : `It is not repeatable: another run without faults failed. ${problem}`
}

/** Null if the run can be judged. */
export function explainUnusableRun({ ending, output, breakdown }: Run, words: readonly string[]): string | null {
  if (ending.until === 'stale') return STALE_UNTIL
  if (ending.exchanges.length > 0 || breakdown !== null) return null
  const cache = CACHES.find(([pattern]) => pattern.test(`${words.join(' ')}\n${output}`))?.[1] ?? KEPT_RESULT
  return `It sent no request, although it had in the baseline. ${ending.code === 0 ? cache : USED_UP}`
}
