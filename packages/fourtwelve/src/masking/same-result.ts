/** Checks whether a scenario with placeholders can stand in for the real one, on a page or in a saved file. */

import { DIGEST_START, mixText } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { GivenError, InstantLoopError, runWorkload } from '@fourtwelve/scenario/simulated'
import type { Mask } from './mask.ts'

/**
 * Simulates a scenario, and returns a digest of its statuses, times and outcomes, or null if it cannot run. No path or
 * value goes into the digest, so it can be published.
 */
export function digestResult(scenario: Scenario): string | null {
  let digest = DIGEST_START
  const add = (...facts: readonly unknown[]): void => void (digest = mixText(digest, facts.join(' ')))
  try {
    const { steps } = runWorkload(scenario, {
      observe: (record) => add(record.kind, 't' in record && record.t, 'status' in record && record.status),
      onJob: ({ outcome, ended }) => add(outcome, ended),
    })
    for (const { verdict, failures } of steps) add(verdict, failures.length)
  } catch (error) {
    if (error instanceof GivenError || error instanceof InstantLoopError) return null
    throw error
  }
  return digest.toString(16)
}

export function haveSameResult(real: Scenario, masked: Scenario): boolean {
  const digest = digestResult(masked)
  return digest !== null && digest === digestResult(real)
}

/** Returns the scenario with its placeholders, or null if they change its result. */
export function maskScenario<Parsed extends Scenario>(scenario: Parsed, mask: Mask): Parsed | null {
  const masked = mask.data(scenario)
  return masked === scenario || haveSameResult(scenario, masked) ? masked : null
}
