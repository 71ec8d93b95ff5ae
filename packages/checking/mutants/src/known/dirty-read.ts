/** A standby returns a secret that is in its log but not applied. */

import type { StoredValue } from '@fourtwelve/protocol'
import type { NodeState } from '@fourtwelve/vault-node'
import { copyWith, defineMutant, type Mutant } from '../definition/mutant.ts'

interface Context {
  readonly turn: { readonly node: NodeState }
  readonly path: string
}
type Answer = (context: Context, handle: unknown) => unknown

export const DIRTY_READ: Mutant = defineMutant<Answer>({
  name: 'dirty-read',
  bug: 'A standby returns a secret that it has persisted but not applied.',
  caughtBy: 'response-matches-log',
  package: 'vault-node',
  file: 'router/plugin-backend',
  replaces: 'callPlugin',
  by: (original) => (context, handle) => {
    const { turn } = context
    const { node } = turn
    if (node.role === 'active' || !context.path.includes('/data/')) return original(context, handle)
    const ahead = new Map<string, StoredValue | null>()
    for (const { index, changes } of node.raft.log.entries.slice(node.raft.log.start))
      if (index > node.raft.log.applied) for (const { key, value } of changes) ahead.set(key, value)
    const get = (key: string): StoredValue | undefined =>
      ahead.has(key) ? (ahead.get(key) ?? undefined) : node.store.get(key)
    const copy = copyWith(node, { store: { get } as typeof node.store })
    return original({ ...context, turn: { ...turn, node: copy } }, handle)
  },
})
