/** Reads what a simulated cluster has committed, without an event, a history record or a random number of the run. */

import {
  micros,
  NO_INDEX,
  walIndex,
  type ClusterName,
  type Micros,
  type NodeId,
  type ServedReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { readCommitted } from '@fourtwelve/vault-node'
import type { InitialCluster } from './create-clusters.ts'
import { createRandomStreams } from './random-streams.ts'
import type { SimulationRecorder } from './recorder.ts'
import { RUN_START, type SimulatedNode } from './simulated-node.ts'
import type { SimulationOptions } from './simulation-options.ts'

export type CommittedReader = (cluster: ClusterName, request: VaultRequest) => ServedReply

interface ReaderDeps {
  readonly clusters: readonly InitialCluster[]
  readonly nodeOf: (id: NodeId) => SimulatedNode
  readonly recorder: SimulationRecorder
  readonly now: () => Micros
}

export function createCommittedReader(
  options: SimulationOptions,
  { clusters, nodeOf, recorder, now }: ReaderDeps,
): CommittedReader {
  return (name, request) => {
    const cluster = clusters.find((each) => each.name === name)
    if (cluster === undefined) throw new Error(`unknown cluster ${name}`)
    const source = {
      options: cluster.options,
      nodes: cluster.nodes.map((id) => nodeOf(id).state),
      committed: walIndex(Math.max(...cluster.nodes.map((id) => recorder.commits.get(id) ?? NO_INDEX))),
      rootToken: cluster.initial.rootToken,
    }
    const crypto = options.crypto(createRandomStreams(options.seed).stream('committed'))
    const current = readCommitted(source, request, micros(RUN_START + now()), crypto)
    if (current.served.lastWritten === NO_INDEX) return current
    // The read may have rotated a due transit key, to a version that the cluster will never have. At time 0, nothing
    // is due, so a read returns what is stored.
    return readCommitted(source, request, micros(0), crypto)
  }
}
