/** Finds the policies that change during a log. */

import { findChangedPolicy } from './operation.ts'
import { NO_VALUE } from './references.ts'
import type { RequestLog } from './request-log.ts'

interface PolicyWrites {
  readonly path: number
  /** `texts` has a digest of each text that was written. */
  readonly texts: Set<number>
  count: number
}

/** Maps the name of each policy that changes to a summary of its writes. */
export function findChangedPolicies(log: RequestLog, rows: Uint32Array): ReadonlyMap<string, PolicyWrites> {
  const changed = new Map<string, PolicyWrites>()
  for (const row of rows) {
    const { operation, path, named, refusal } = log.at(row)
    const name = refusal === null ? findChangedPolicy(operation) : null
    if (name === null) continue
    const policy = changed.get(name) ?? { path, texts: new Set(), count: 0 }
    changed.set(name, policy)
    policy.texts.add(named)
    policy.count += 1
  }
  // A policy that is written again and again with the same text does not change.
  for (const [name, { texts, count }] of changed)
    if (count > 1 && texts.size === 1 && !texts.has(NO_VALUE)) changed.delete(name)
  return changed
}
