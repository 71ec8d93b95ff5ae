/**
 * Rejects faults that cannot occur in a dialect's server, such as a DR promotion in OpenBao, because the result would
 * say nothing about that server.
 */

import type { Dialect } from '@fourtwelve/protocol'
import type { FaultName } from './fault-catalog.ts'

interface NamedFault {
  readonly kind: FaultName
  readonly condition?: unknown
}

/** Explains to the user why the dialect does not support this fault, or returns null if it does. */
export function explainMissingFault({ kind, condition }: NamedFault, dialect: Dialect): string | null {
  if (dialect.hasEnterpriseFaults) return null
  const refuse = (why: string, instead: string): string =>
    `${dialect.product} ${why}: use ${instead}, or the dialect vault`
  if (kind === 'promote') return refuse('has no DR secondary to promote', 'backup and restore')
  if (condition === 'dr-secondary') return refuse('has no DR secondary', 'another condition')
  return condition === 'overloaded' ? refuse('rejects no writes when it is overloaded', 'a rate limit quota') : null
}
