/**
 * The same options give the same history, another seed gives another one. The fingerprints in `scenarios/expected` show
 * that this holds for other processes and machines too.
 */

import { micros, nodeId, vaultRequest } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import type { Plan } from './plan.ts'
import { plans } from './random-plans.ts'
import { historyText, simulatePlan } from './simulate-plan.ts'

test('another seed gives another history and another fingerprint', () => {
  const actions: Plan['actions'] = [{ at: 5, node: 0, request: 'write', token: 0 }]
  const outcome = [1, 2, -1, 2 ** 32 + 1].map((seed) => simulatePlan({ seed, standbys: 1, actions }))
  expect(new Set(outcome.map(historyText)).size).toBe(outcome.length)
  expect(new Set(outcome.map(({ simulation }) => simulation.fingerprint())).size).toBe(outcome.length)
})

test('replies affect the fingerprint, even if nothing else differs', () => {
  const outcome = [
    vaultRequest('GET', 'sys/health'),
    vaultRequest('GET', 'sys/health', { query: { perfstandbyok: 'true' } }),
    vaultRequest('POST', 'secret/data/a'),
    vaultRequest('GET', 'sys/seal-status'),
  ].map((request) => {
    const { simulation } = simulatePlan({ seed: 1, standbys: 1, actions: [] })
    let status = 0
    simulation.send(nodeId(1), 1, request, (result) => {
      if (result.kind === 'reply') status = result.value.reply.status
    })
    simulation.run(micros(simulation.now() + 1_000_000), () => false)
    return { status, events: simulation.events(), fingerprint: simulation.fingerprint() }
  })
  expect(outcome.map(({ status }) => status)).toEqual([473, 200, 403, 200])
  expect(new Set(outcome.map(({ events }) => events)).size).toBe(1)
  expect(new Set(outcome.map(({ fingerprint }) => fingerprint)).size).toBe(outcome.length)
})

test('any plan has the same result twice', () => {
  fc.assert(
    fc.property(plans, (plan) => {
      const [first, second] = [simulatePlan(plan), simulatePlan(plan)]
      expect(historyText(second)).toBe(historyText(first))
      expect(second.simulation.fingerprint()).toBe(first.simulation.fingerprint())
      expect(second.simulation.events()).toBe(first.simulation.events())
    }),
    { numRuns: leaveRunsToCi(20) },
  )
})
