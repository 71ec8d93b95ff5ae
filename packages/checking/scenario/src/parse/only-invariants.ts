/** Refuses an expectation that `expect.only_invariants` would leave unchecked. */

import type { Scenario } from '../model/scenario.ts'
import { problem, type Finding } from '../problems/problem.ts'

export function checkOnlyInvariants({ expect, steps, clients }: Scenario): readonly Finding[] {
  if (expect.isOnlyInvariants !== true) return []
  const requests = [
    ...steps.flatMap((step) => (step.kind === 'request' ? step.request : [])),
    ...clients.flatMap(({ flow }) => flow),
  ]
  const conditions = [...expect.thresholds, ...(expect.liveThresholds ?? []), ...expect.mustHappen]
  return conditions.length > 0 || requests.some((request) => request.expect !== null)
    ? [
        problem(
          ['expect', 'only_invariants'],
          'cannot be combined with `thresholds`, `must_happen` or the `expect` of a request: remove them, or this key',
        ),
      ]
    : []
}
