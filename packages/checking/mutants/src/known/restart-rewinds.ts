/** A node that restarts a second time shows the state of its first restart. */

import type { NodeState, PersistedState } from '@fourtwelve/vault-node'
import { defineMutant, type Mutant } from '../definition/mutant.ts'

type Recover = (options: { readonly id: string }, recovered: PersistedState, now: number, crypto: object) => NodeState

/**
 * The disk state of each node at its first restart. The key is the `CryptoPort`, which all nodes of a simulation share.
 */
const DISKS = new WeakMap<object, Map<string, PersistedState>>()

export const RESTART_REWINDS: Mutant = defineMutant<Recover>({
  name: 'restart-rewinds',
  bug: 'A node that restarts a second time shows the state of its first restart.',
  caughtBy: 'applied-index-monotonic',
  package: 'vault-node',
  file: 'recover',
  replaces: 'recoverNode',
  by: (original) => (options, recovered, now, crypto) => {
    const disks = DISKS.get(crypto) ?? new Map<string, PersistedState>()
    DISKS.set(crypto, disks)
    const first = disks.get(options.id) ?? { ...recovered, values: [...recovered.values] }
    disks.set(options.id, first)
    const node = original(options, { ...first, hardState: recovered.hardState }, now, crypto)
    node.raft.isCatchingUp = false
    return node
  },
})
