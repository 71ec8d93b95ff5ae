/**
 * A standby alternates between two read views and rarely refreshes one of them.
 * Each view matches its index, so only a session that reads twice notices.
 */

import type { VaultRequest } from '@fourtwelve/protocol'
import type { NodeState } from '@fourtwelve/vault-node'
import { copyWith, defineMutant, type Mutant } from '../definition/mutant.ts'

type Receive = (turn: { readonly node: NodeState }, id: number, request: VaultRequest) => void
type Store = NodeState['store']
interface View {
  readonly store: Store
  readonly localIndex: NodeState['localIndex']
}
interface Views {
  reads: number
  old: View
}

/** The number of reads after which the old view is refreshed. */
const RENEWED_AFTER = 8

const VIEWS = new WeakMap<NodeState, Views>()

export const STALE_READ_VIEW: Mutant = defineMutant<Receive>({
  name: 'stale-read-view',
  bug: 'A standby alternates between two read views and rarely refreshes one of them.',
  caughtBy: 'monotonic-reads',
  package: 'vault-node',
  file: 'request/serve',
  replaces: 'receiveRequest',
  by: (original) => (turn, id, request) => {
    const { node } = turn
    if (node.role !== 'performance-standby' || request.method !== 'GET') return original(turn, id, request)
    const views = VIEWS.get(node) ?? { reads: 0, old: viewOf(node) }
    VIEWS.set(node, views)
    views.reads += 1
    if (views.reads % RENEWED_AFTER === 0) views.old = viewOf(node)
    if (views.reads % 2 === 1) return original(turn, id, request)
    const { store, localIndex } = views.old
    original({ ...turn, node: copyWith(node, { store, mounts: null, localIndex }) }, id, request)
  },
})

function viewOf({ store, localIndex }: NodeState): View {
  const copy = new (store.constructor as new () => Store)()
  for (const [key, value] of store.entries()) copy.applyChange({ key, value })
  return { store: copy, localIndex }
}
