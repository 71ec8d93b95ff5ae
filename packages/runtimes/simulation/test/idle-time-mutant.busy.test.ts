/**
 * The comparison of runs with and without skipping detects a mutant that skips an expiry. `fourtwelve mutants` cannot
 * run this mutant, because its scenarios never wait for a minute.
 */

import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { expectSameRun, longWaits } from './long-waits.ts'

const mutant = vi.hoisted(() => ({ isOn: false }))

// The mutant does not end a pause for an expiry, and revokes the lease only at the end of that pause.
vi.mock(import('@fourtwelve/vault-node'), async (load) => {
  const real = await load()
  return {
    ...real,
    nextWork: (node) => (mutant.isOn ? null : real.nextWork(node)),
    skipCanaries(node, until) {
      real.skipCanaries(node, until)
      const findSkipped = () => (mutant.isOn ? node.expiries.firstExpired((until - 1) as typeof until) : null)
      for (let lease = findSkipped(); lease !== null; lease = findSkipped()) node.expiries.set(lease, until)
    },
  }
})

test('a run that skips an expiry differs from the run without skipping', () => {
  mutant.isOn = true
  const property = fc.property(longWaits, (drawn) => void expectSameRun(drawn))
  const [drawn] = fc.check(property, { seed: 1, numRuns: 20, endOnFailure: true }).counterexample ?? []
  expect(drawn).toBeDefined()
  mutant.isOn = false
  expectSameRun(drawn)
})
