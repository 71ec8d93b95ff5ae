/** A standby does not apply the revocation of a child token. */

import type { StoredValue } from '@fourtwelve/protocol'
import type { NodeState } from '@fourtwelve/vault-node'
import { defineMutant, type Mutant } from '../definition/mutant.ts'

type Apply = (
  node: NodeState,
  change: { readonly key: string; readonly value: StoredValue | null },
) => StoredValue | null

/** The last value of each token and lease that a standby saw before its revocation. */
const KEPT = new WeakMap<NodeState, Map<string, StoredValue>>()

export const CHILD_REVOCATION_SKIPPED: Mutant = defineMutant<Apply>({
  name: 'child-revocation-skipped',
  bug: 'A standby does not apply the revocation of a child token.',
  caughtBy: 'revocation-is-final',
  package: 'vault-node',
  file: 'state/apply-change',
  replaces: 'applyChange',
  by: (original) => (node, change) => {
    const replaced = original(node, change)
    const { key, value } = change
    const id = /^sys\/(?:token\/id|expire\/id)\/(.+)$/.exec(key)?.[1]
    if (id === undefined || node.role === 'active') return replaced
    const kept = KEPT.get(node) ?? new Map<string, StoredValue>()
    KEPT.set(node, kept)
    const child = kept.get(`sys/token/id/${id}`)
    const isDead = value === null || (value as { readonly numUses?: number }).numUses === -1
    if (!isDead) kept.set(key, value)
    const before = kept.get(key)
    const hasParent = (child as { readonly parent?: string } | undefined)?.parent !== ''
    if (isDead && child !== undefined && hasParent && before !== undefined)
      node.store.applyChange({ key, value: before })
    return replaced
  },
})
