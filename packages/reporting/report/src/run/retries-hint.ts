/** Suggests the sweep that finds how many retries a client needs. */

import { parseMitigation } from '@fourtwelve/comparison'
import { hasOwnPolicy, getWrittenName, RETRIES_MAX } from '@fourtwelve/scenario'
import type { Hint } from '@fourtwelve/text'
import { findDecisiveCause, type RunReport } from '@fourtwelve/verdict'
import { sweepCommand, type ReproOptions } from '../repro-command.ts'

/**
 * Returns a hint with a `sweep` command if the run has failed because a client ran out of retries. Otherwise returns an
 * empty list.
 */
export function suggestRetries(report: RunReport, flags: Omit<ReproOptions, 'seed'>): readonly Hint[] {
  const cause = findDecisiveCause(report)
  const client = report.scenario.clients.find(({ name }) => name === cause?.client)
  if (cause?.kind !== 'retries-ended' || client === undefined || replacesRetries(flags.mitigation)) return []
  if (report.scenario.unlucky !== undefined) return []
  // A request with its own `retry` or `mitigation` ignores its client's `retry`.
  if (client.flow.some(hasOwnPolicy)) return []
  const path = `clients.${getWrittenName(client)}.retry.max`
  const command = sweepCommand({ ...flags, seed: report.seed }, path, `0..${RETRIES_MAX}`)
  return [{ purpose: 'find enough retries', command }]
}

/** Returns whether a mitigation overrides the file's retries. `sweep` would then refuse to vary their number. */
function replacesRetries(name: string | undefined): boolean {
  const mitigation = name === undefined || name === 'none' ? null : parseMitigation(name)
  return (
    mitigation !== null && ('error' in mitigation || mitigation.changes.some(({ decides }) => decides === 'retries'))
  )
}
