/**
 * Every reply of a node follows from the log that it has applied and its clock, under any faults. The model (`model/`)
 * replays that log, and has a few hundred lines of rules.
 */

import * as fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { compareReplies, type Distortion } from './model/compare-replies.ts'
import { modeledPlans, modeledPlansWithNodeFaults, watchPlan } from './model/watched-plan.ts'

vi.mock(import('@fourtwelve/vault-node'), async (real) =>
  (await import('./model/node-observer.ts')).observable(await real()),
)

test.each([
  ['with faults of links', modeledPlans, 60],
  ['with faults of nodes', modeledPlansWithNodeFaults, 40],
] as const)('every reply in random plans %s matches the model', (_, plans, count) => {
  const counts = new Map<number, number>()
  fc.assert(
    fc.property(plans, (plan) => {
      const { compared, differences } = compareReplies(watchPlan(plan))
      for (const [status, count] of compared) counts.set(status, (counts.get(status) ?? 0) + count)
      expect(differences).toEqual([])
    }),
    { numRuns: leaveRunsToCi(count) },
  )
  if (process.env['FOURTWELVE_PROPERTY'] !== undefined) return
  const seen = [200, 204, 400, 403, 404, 412].filter((status) => (counts.get(status) ?? 0) > 0)
  expect(seen).toEqual([200, 204, 400, 403, 404, 412])
})

/** Models with one mistake. */
const WRONG: Readonly<Record<string, Distortion>> = {
  'has one entry less': (moment) => ({ ...moment, index: moment.index - 1 }),
  'has one entry more': (moment) => ({ ...moment, index: moment.index + 1 }),
  'never expires a lease': (moment) => ({ ...moment, now: 0 }),
  'does not count uses': (moment) => ({ ...moment, state: without(moment.state, 'sys/token/id/', 'numUses', 0) }),
  'treats every token as an orphan': (moment) => ({
    ...moment,
    state: without(moment.state, 'sys/token/id/', 'parent', ''),
  }),
  'ignores changes of a policy': (moment) => ({ ...moment, state: withoutKeys(moment.state, 'sys/policy/app') }),
  'ignores metadata of secrets': (moment) => ({ ...moment, state: withoutKeys(moment.state, '/metadata/') }),
  'treats every node as the active one': (moment) => ({ ...moment, role: 'active' }),
}

type State = Parameters<Distortion>[0]['state']

const without = (state: State, folder: string, field: string, value: unknown): State =>
  new Map([...state].map(([key, stored]) => [key, key.startsWith(folder) ? { ...stored, [field]: value } : stored]))

const withoutKeys = (state: State, part: string): State => new Map([...state].filter(([key]) => !key.includes(part)))

describe('the test fails for a model that', () => {
  test.each(Object.entries(WRONG))('%s', (_, distort) => {
    const result = fc.check(
      fc.property(
        modeledPlansWithNodeFaults,
        (plan) => compareReplies(watchPlan(plan), distort).differences.length === 0,
      ),
      { seed: 1, numRuns: 200, endOnFailure: true },
    )
    expect(result.failed).toBe(true)
  })
})
