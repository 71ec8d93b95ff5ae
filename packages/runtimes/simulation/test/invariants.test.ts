/**
 * Small clusters with random requests, faults and switches. No invariant is violated, every request has a reply, and in
 * the end all nodes have applied the same log.
 */

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import type { Plan } from './plan.ts'
import { simulatePlan, type SimulatedPlan } from './simulate-plan.ts'
import { plans } from './random-plans.ts'

function expectValid(plan: Plan, { verdicts, results, sent, simulation }: SimulatedPlan): void {
  const violated = verdicts.filter(({ verdict }) => verdict === 'violated')
  expect(violated.map(({ name, counterexample }) => `${name}: ${counterexample?.explanation}`)).toEqual([])
  expect(results.size).toBe(sent)
  const [active, ...standbys] = simulation.state()
  for (const { applied, persisted } of standbys)
    expect([applied, persisted]).toEqual([active?.applied, active?.applied])
  for (const [id, result] of results) {
    if (result.kind === 'lost') throw new Error(`request ${id} was stepped away: ${result.reason}`)
    const { reply, served } = result.value
    // A fault explains every internal error.
    if (reply.status >= 500 && reply.status !== 503) expect(JSON.stringify(reply.body)).toMatch(EXPLAINED)
    if (reply.status >= 400) expect(reply.index).toBeNull()
    if (served.lastWritten > 0 && reply.status < 300 && plan.switches?.edition !== 'community') {
      expect(served.lastWritten).toBeLessThanOrEqual(active?.applied ?? 0)
    }
  }
}

/** A standby may have applied a token without its lease, or the metadata of a version without its data. */
const EXPLAINED = new RegExp(
  [
    'context deadline exceeded',
    'internal error',
    'no lease entry found',
    'could not find version data',
    'is incorrect: err',
    'failed to unmarshal',
  ].join('|'),
)

const RUNS = leaveRunsToCi(150)

test(`${RUNS} random plans violate no invariant`, () => {
  fc.assert(
    fc.property(plans, (plan) => expectValid(plan, simulatePlan(plan))),
    { numRuns: RUNS },
  )
})
