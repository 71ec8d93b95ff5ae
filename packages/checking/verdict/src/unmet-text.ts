/** Names the conditions that a file states, but that its run has not met. */

import type { Unmet, UnmetCondition } from '@fourtwelve/scenario'
import { count, joinWords } from '@fourtwelve/text'

/** The result completes the sentence "This run did not test …". */
export const nameUnmet = ({ kind, name, occurred }: Unmet | UnmetCondition): string =>
  occurred && ['spike', 'repeated-fault', 'trace'].includes(kind) ? `other moments for ${name}` : name

/** A sentence names at most this many conditions, so that it stays short. */
const NAMED_MAX = 3

/** Names the conditions, beginning with those that never occurred. */
export function joinUnmet(unmet: readonly Unmet[]): string {
  const names = unmet.toSorted((a, b) => Number(a.occurred) - Number(b.occurred)).map(nameUnmet)
  const others = count(names.length - NAMED_MAX + 1, 'more condition')
  return joinWords(names.length > NAMED_MAX ? [...names.slice(0, NAMED_MAX - 1), `${others} (see --json)`] : names)
}

/** Returns the one warning of a command that does not repeat its runs. `subject` names those runs. */
export const warnOfUnmet = (subject: string, unmet: readonly Unmet[] = []): readonly string[] =>
  unmet.length === 0 ? [] : [`${subject} did not test ${joinUnmet(unmet)}. To check that, use \`fourtwelve run\`.`]
