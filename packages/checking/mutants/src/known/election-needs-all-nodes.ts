/**
 * In this mutant, a node starts an election only while it is connected to all other nodes, although a majority would be
 * enough. No safety invariant is violated, and the cluster converges once every node is back, so only a liveness check
 * can catch it.
 */

import type { NodeState } from '@fourtwelve/vault-node'
import { defineMutant, type Mutant } from '../definition/mutant.ts'

type CanReachQuorum = (raft: NodeState['raft']) => boolean

export const ELECTION_NEEDS_ALL_NODES: Mutant = defineMutant<CanReachQuorum>({
  name: 'election-needs-all-nodes',
  bug: 'A node campaigns only while it is connected to all other nodes, although a majority would do.',
  caughtBy: 'majority-progress',
  liveness: true,
  package: 'raft',
  file: 'election',
  replaces: 'canReachQuorum',
  by: () => (raft) => [...raft.peers.values()].every(({ isConnected }) => isConnected),
})
