/**
 * What a value of X-Vault-Index requires of the primary's log (docs/vault/replication.md#performance-replication). A
 * secondary compares that with how far it has copied that log:
 *
 * | value of | requires |
 * |---|---|
 * | the secondary itself | its replicated index |
 * | its primary | its local index |
 * | any other cluster | what no node has |
 */

import { decodeIndexState, isIndexStateError } from '@fourtwelve/protocol'
import type { RunFacts } from './run-facts.ts'

/**
 * The index of the primary's log that a value requires. `foreign` means that the value is treated as forged, and null
 * that it requires nothing of a primary, or that this is unknown.
 */
export type RequiredOfPrimary = number | 'foreign' | null

export function requiredOfPrimary(value: string, facts: RunFacts): RequiredOfPrimary {
  const { replication, indexes } = facts
  if (!replication.hasOthers) return null
  const isPrimary = replication.positions.isEmpty && !replication.mayHaveNewRole
  const own = indexes.find(value)
  if (own !== undefined) return isPrimary || !indexes.isCurrent(own) ? null : replicatedIn(value)
  const other = replication.indexOfOther(value)
  if (other === undefined || replication.mayHaveNewRole) return null
  const { issuer, issued } = other
  if (isPrimary || issuer !== replication.primary || facts.switches.primary_index === 'foreign') return 'foreign'
  return issuer.indexes.isCurrent(issued) ? issued.local : null
}

function replicatedIn(value: string): number | null {
  const state = decodeIndexState(value)
  return isIndexStateError(state) ? null : Number(state.replicatedIndex)
}

/**
 * Returns how far a node had copied the primary's log when it had applied its own log up to `applied`, if that is
 * known.
 */
export const copiedAt = (applied: number | undefined, { replication }: RunFacts): number | undefined =>
  applied === undefined ? undefined : replication.positions.at(applied)?.primaryIndex
