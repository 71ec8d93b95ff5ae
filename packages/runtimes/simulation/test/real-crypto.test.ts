import type { ServeInfo } from '@fourtwelve/protocol'
import type { NodeStatus } from '@fourtwelve/runtime-contract'
import { createRealCrypto } from '@fourtwelve/live'
import type { RandomStream } from '@fourtwelve/simulation'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { simulatePlan, type SimulatedPlan } from './simulate-plan.ts'
import { plans } from './random-plans.ts'

const KEYS = {
  indexKey: '0f8fad5b-d9cb-469f-a165-70867728950e',
  sealKey: new Uint8Array(32).fill(7),
  saltKey: new Uint8Array(32).fill(9),
}

let source: RandomStream | null = null
const real = createRealCrypto(KEYS, (length) => {
  if (source === null) throw new Error('the cluster has no stream yet')
  return source.bytes(length)
})

/** The digests of storage keys depend on ids, so only their number is compared. */
const withoutDigests = (served: ServeInfo) => ({
  ...served,
  keys: served.keys?.length,
  tokenKeys: served.tokenKeys?.length,
  reversingKeys: served.reversingKeys?.length,
  builtFrom: served.builtFrom?.length,
})

/** The results without ids. */
const resultsOf = ({ results }: SimulatedPlan): unknown =>
  [...results].map(([id, result]) =>
    result.kind === 'lost' ? [id, result.reason] : [id, result.value.reply.status, withoutDigests(result.value.served)],
  )

test('a plan has the same replies with fake and real cryptography', () => {
  fc.assert(
    fc.property(plans, (plan) => {
      const withReal = simulatePlan(plan, {
        crypto(random) {
          source = random
          return real
        },
      })
      expect(resultsOf(withReal)).toEqual(resultsOf(simulatePlan(plan)))
      expect(withReal.simulation.state().map(withoutChain)).toEqual(
        simulatePlan(plan).simulation.state().map(withoutChain),
      )
    }),
    { numRuns: leaveRunsToCi(10) },
  )
})

/** The chain depends on ids. */
const withoutChain = ({ chain: _chain, ...rest }: NodeStatus): Omit<NodeStatus, 'chain'> => rest
