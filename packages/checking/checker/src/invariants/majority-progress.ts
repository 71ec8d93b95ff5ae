/**
 * The invariant `majority-progress` checks liveness as TigerBeetle's simulator does: all faults end, except that a
 * minority of the nodes stays down permanently. The other nodes must then agree on a leader and commit its log without
 * them. `convergence` cannot detect a cluster that waits for a dead node, because it only checks runs in which every
 * node comes back.
 */

import { step } from '../checking/counterexample.ts'
import type { CheckResult, Invariant } from '../checking/invariant.ts'
import { checkFinalStates, findDivergence, type RunEnd } from '../checking/final-states.ts'

export const MAJORITY_PROGRESS: Invariant = {
  name: 'majority-progress',
  statement: 'While a minority stays down for good, the other nodes have an active node, and commit and apply its log.',
  start: (facts) => checkFinalStates(facts, check),
}

function check(end: RunEnd): CheckResult {
  const { up, down, hasCommittedSinceKill } = end
  if (down.length === 0) return 'not-applicable'
  if (up.length <= down.length) return 'no-majority'
  const kills = down.map((kill) => step(`${kill.target} was killed, and stayed down`, kill))
  const divergence = findDivergence({ ...end, required: requireProgress(end) }, kills)
  if (divergence !== null) return () => divergence
  return hasCommittedSinceKill ? 'ok' : 'nothing-written'
}

/**
 * Returns the log index that all running nodes must have reached. Besides the usual requirement, a new leader must
 * commit its own first entry, even if no client writes after the election. And once no client is waiting, the last
 * write must be committed, even if it was never acknowledged.
 */
function requireProgress({ up, required, election, lastWrite }: RunEnd): RunEnd['required'] {
  const isQuiet = up.every(({ pending }) => pending === 0)
  const candidates = [
    ...(required === null ? [] : [required]),
    ...(election === null ? [] : [{ index: election.index + 1, since: election }]),
    ...(lastWrite === null || !isQuiet ? [] : [{ index: lastWrite.index, since: lastWrite }]),
  ]
  return candidates.toSorted((a, b) => b.index - a.index)[0] ?? null
}
