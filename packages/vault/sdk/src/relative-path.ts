/** Vault's storage refuses a key with two dots in a row, wherever they are (docs/vault/secrets.md#kv1). */

import { wrappedErrorOutcome, type ErrorResult } from './outcome.ts'
import type { PathOperation } from './path-spec.ts'

/** Returns Vault's error if the path contains `..`, or else null. */
export function refuseRelativePath(operation: PathOperation, path: string): ErrorResult | null {
  if (!path.includes('..')) return null
  if (operation === 'write') return wrappedErrorOutcome(500, 'internal error')
  return wrappedErrorOutcome(400, `${operation === 'read' ? 'read failed: ' : ''}relative paths not supported`)
}
