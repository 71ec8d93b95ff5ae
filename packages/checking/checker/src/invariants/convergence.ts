/**
 * The invariant `convergence` checks that all nodes agree at the end of a run. If some nodes are never restarted, it is
 * skipped, and `majority-progress` checks the remaining nodes instead.
 */

import type { CheckResults, Invariant } from '../checking/invariant.ts'
import { checkFinalStates, explainStates, findDivergence, type RunEnd } from '../checking/final-states.ts'
import type { RunFacts } from '../facts/run-facts.ts'

export const CONVERGENCE: Invariant = {
  name: 'convergence',
  statement: 'After the last fault all nodes run, one is active, all logs match, and no operation is pending.',
  start: (facts) => checkFinalStates(facts, (end) => check(end, facts)),
}

function check(end: RunEnd, { replication }: RunFacts): CheckResults {
  if (end.down.length > 0) return 'nodes-stay-down'
  const divergence = findDivergence(end)
  if (divergence !== null) return () => divergence
  const busy = end.up.find(({ pending }) => pending > 0)
  if (busy === undefined) return 'ok'
  // Pending operations are excused if another cluster has a dead node. `pending` includes that cluster's clients, which
  // may still be retrying on the dead node.
  if (replication.others.some(({ killed }) => killed.size > 0)) return ['ok', 'nodes-stay-down']
  return () => explainStates([busy], 'Expected no pending operations of clients.')
}
