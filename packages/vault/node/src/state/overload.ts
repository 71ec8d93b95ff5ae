/**
 * Write overload protection: the active node rejects writes of clients beyond a rate (docs/vault/http.md#overload).
 * Invariant: what the node writes by itself, such as revocations, is never rejected.
 */

import { errorOutcome, wrappedErrorOutcome, type ErrorResult } from '@fourtwelve/vault-sdk'
import type { Turn } from './turn.ts'

/**
 * Returns whether the current request may write. Call this before its first write. A request counts against the limit
 * only once, so it is never rejected halfway, for example after it has used up a secret ID.
 */
export function admitWrite(turn: Turn): boolean {
  turn.isAdmitted ||= takeFromBudget(turn)
  return turn.isAdmitted
}

function takeFromBudget({ node, monotonicNow }: Turn): boolean {
  if (node.condition === 'overloaded') return false
  const limit = node.config.max_writes_per_second
  return limit === null || node.writeBudget.take(limit, monotonicNow)
}

const TRY_LATER = 'overloaded, try again later'
export const OVERLOADED: ErrorResult = wrappedErrorOutcome(503, TRY_LATER)
/** The error for a login or a token creation on an overloaded node. */
export const OVERLOADED_BY_TOKENS: ErrorResult = errorOutcome(
  503,
  `failed to create token: failed to persist accessor index entry: ${TRY_LATER}: internal error`,
)
