/**
 * Detects and explains runs that cannot be graded, because an earlier run has left something behind on the client's
 * side, such as a file or a cached result.
 */

import type { Run } from './run-trial.ts'
import { describeBadEnd } from './trials/verdicts.ts'

const STALE_UNTIL =
  "The command of --until succeeded before the program had got any answer, so something from earlier satisfies it. Remove that first, as in: -- sh -c 'rm -f FILE; exec PROGRAM'."

/**
 * Tools that skip their work when they have a cached result, each with the advice to print. A pattern is matched
 * against the graded command and its output.
 */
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

/**
 * Checks a repeated run without faults. Returns null if it succeeded, and otherwise a message that explains that the
 * program is not repeatable.
 */
export function explainUnrepeatable(run: Run, words: readonly string[]): string | null {
  const badEnd = describeBadEnd(run.ending)
  const problem = explainUnusableRun(run, words) ?? (badEnd === null ? null : `${badEnd} ${LEFT_OVER}`)
  return problem === null ? null : `It is not repeatable: another run without faults failed. ${problem}`
}

/** Returns why a run cannot be graded, if the likely cause is something that an earlier run has left behind. */
export function explainUnusableRun({ ending, output, breakdown }: Run, words: readonly string[]): string | null {
  if (ending.until === 'stale') return STALE_UNTIL
  if (ending.exchanges.length > 0 || breakdown !== null) return null
  const cache = CACHES.find(([pattern]) => pattern.test(`${words.join(' ')}\n${output}`))?.[1] ?? KEPT_RESULT
  return `It sent no request, although it had in the baseline. ${ending.code === 0 ? cache : USED_UP}`
}
