/**
 * The model detects mutants of the node. Only functions that other files import can be replaced here. `fourtwelve
 * mutants` runs all mutants, against the invariants.
 */

import * as fc from 'fast-check'
import { afterEach, expect, test, vi } from 'vitest'
import { compareReplies } from './model/compare-replies.ts'
import { useMutant } from './model/mutated-nodes.ts'
import { modeledPlansWithNodeFaults, watchPlan } from './model/watched-plan.ts'

vi.mock(import('@fourtwelve/vault-node'), async (real) =>
  (await import('./model/node-observer.ts')).observable(await real()),
)
vi.mock(import('../../../vault/node/dist/auth/index-checks.js'), async (real) =>
  (await import('./model/mutated-nodes.ts')).mutable(await real(), 'auth/index-checks'),
)
vi.mock(import('../../../vault/node/dist/state/apply-change.js'), async (real) =>
  (await import('./model/mutated-nodes.ts')).mutable(await real(), 'state/apply-change'),
)
afterEach(() => useMutant(null))

test.each(['no-token-index-check', 'epoch-ignored', 'header-off-by-one', 'child-revocation-skipped'])(
  'the replies of the mutant %s differ from the model',
  (name) => {
    useMutant(name)
    const result = fc.check(
      fc.property(modeledPlansWithNodeFaults, (plan) => compareReplies(watchPlan(plan)).differences.length === 0),
      { seed: 1, numRuns: 200, endOnFailure: true },
    )
    expect(result.counterexample).not.toBeNull()
  },
)
