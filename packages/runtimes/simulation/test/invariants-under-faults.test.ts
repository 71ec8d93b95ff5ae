/**
 * Small clusters whose nodes are killed, paused, elected, promoted and restored, while clients create, use, renew and
 * revoke tokens. No invariant is violated, and in many runs every invariant checks something.
 */

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { simulatePlan } from './simulate-plan.ts'
import { plansWithNodeFaults } from './random-plans.ts'

const RUNS = leaveRunsToCi(40)
/** Some invariants check what few plans have. */
const RUNS_FOR_ALL = 300
/** Needs a record that only scenarios have. */
const UNCHECKED: ReadonlySet<string> = new Set(['convergence'])

test(`${RUNS} random plans with faults of nodes violate no invariant`, () => {
  const checks = new Map<string, number>()
  let runCount = 0
  fc.assert(
    fc.property(plansWithNodeFaults, (plan) => {
      const { verdicts } = simulatePlan(plan)
      runCount++
      for (const { name, checked } of verdicts) checks.set(name, (checks.get(name) ?? 0) + checked)
      const violated = verdicts.filter(({ verdict }) => verdict === 'violated')
      expect(violated.map(({ name, counterexample }) => `${name}: ${counterexample?.explanation}`)).toEqual([])
    }),
    { numRuns: RUNS },
  )
  if (runCount < RUNS_FOR_ALL) return
  const unchecked = [...checks].filter(([name, checked]) => checked === 0 && !UNCHECKED.has(name))
  expect(unchecked.map(([name]) => name)).toEqual([])
})
