/**
 * Runs the conformance suite in a simulation. `test/live/conformance.alone.test.ts` runs the same cases on a live
 * cluster.
 */

import { constantLag, FAULT_NAMES, oneCluster, type FaultName } from '@fourtwelve/runtime-contract'
import { DEFAULT_SERVER_CONFIG, micros } from '@fourtwelve/protocol'
import { createSimulation, createFakeCrypto } from '@fourtwelve/simulation'
import { expect, test, vi } from 'vitest'
import { CONFORMANCE_CASES, runCase, type ConformanceCase } from '../../contract/test/conformance.ts'
import { FAULT_EFFECTS } from '../../contract/test/fault-effects.ts'

const constant = (value: number): { readonly dist: 'constant'; readonly value: ReturnType<typeof micros> } => ({
  dist: 'constant',
  value: micros(value),
})

/** Throws if the case fails. The runtime ignores the fault `dropped`, as if its handler did nothing. */
function simulateCase(row: ConformanceCase, dropped?: FaultName): void {
  const { standbys, lag, replication, switches, given } = row.spec
  const simulation = createSimulation({
    scenario: row.name,
    seed: 1,
    topology: oneCluster(standbys),
    config: {
      ...DEFAULT_SERVER_CONFIG,
      replication: { ...DEFAULT_SERVER_CONFIG.replication, ...replication },
      switches: { ...DEFAULT_SERVER_CONFIG.switches, ...switches },
    },
    lag: { default: constantLag(lag), links: [] },
    network: { client: constant(0), replication: constant(200), forwarding: constant(500) },
    flush: constant(100),
    serviceTime: { read: micros(0), write: micros(0), login: micros(0) },
    given,
    rootToken: null,
    crypto: (random) => createFakeCrypto('conformance', random),
    observe: () => undefined,
  })
  const inject = simulation.inject.bind(simulation)
  vi.spyOn(simulation, 'inject').mockImplementation((fault) => (fault.kind === dropped ? undefined : inject(fault)))
  let result: unknown
  runCase(simulation, row, (error) => {
    if (error !== null) throw error
    result = 'passed'
  })
  simulation.run(micros(3_600_000_000), () => result !== undefined)
  expect(result).toBe('passed')
}

test.each(CONFORMANCE_CASES)('$name', (row) => expect(() => simulateCase(row)).not.toThrow())

test.each(FAULT_NAMES)('the fault %s has an effect, and its script fails without it', (fault) => {
  const effect = FAULT_EFFECTS.find(({ shows }) => shows.includes(fault))
  if (effect === undefined) throw new Error(`no script shows the effect of ${fault}: add one to fault-effects.ts`)
  const row = { name: fault, spec: { standbys: 2, lag: micros(0), replication: {}, given: [] }, run: effect.run }
  simulateCase(row)
  expect(() => simulateCase(row, fault)).toThrow(/^expected |^this did not happen|^no response/)
})
