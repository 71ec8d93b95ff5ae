/**
 * Injects the node faults (step-down, crash, pause and partition) that the `faults` option of `simulate` lists. Each is
 * triggered when the program sends the request with the given number.
 */

import { targetNodes } from '@fourtwelve/http'
import { clusterOf, linkId, type NodeId } from '@fourtwelve/protocol'
import type { Fault } from '@fourtwelve/runtime-contract'
import { isNodeFault, type NodeFaultName } from '../conditions/conditions.ts'
import type { FaultPlan } from '../options/read-options.ts'
import type { ClusterOfRun } from './simulated-cluster.ts'

/**
 * The low-level faults that start a planned fault, and those that end it. For example, a crash is a `kill` and then a
 * `restart`.
 */
type Stages = readonly [begin: readonly Fault[], end: readonly Fault[]]

const STAGES: Readonly<Record<NodeFaultName, (node: NodeId, peers: readonly NodeId[]) => Stages>> = {
  'step-down': (node) => [[{ kind: 'step-down', node }], []],
  crash: (node) => [[{ kind: 'kill', node, loses: 'unflushed' }], [{ kind: 'restart', node }]],
  pause: (node) => [[{ kind: 'pause', node }], [{ kind: 'resume', node }]],
  partition: (node, peers) => [
    peers.map((peer) => ({ kind: 'cut', link: linkId(node, peer), one_way: false })),
    peers.map((peer) => ({ kind: 'heal', link: linkId(node, peer) })),
  ],
}

/**
 * Injects or schedules the node faults that are planned for request number `request`. Call this before that request is
 * routed to a node.
 */
export function injectPlannedFaults(cluster: ClusterOfRun, plans: readonly FaultPlan[], request: number): void {
  for (const plan of plans) {
    if (plan.request !== request) continue
    if (plan.after === null) inject(cluster, plan)
    else cluster.simulation.after(plan.after, () => inject(cluster, plan))
  }
}

/** Starts a planned node fault, and schedules its end if it has a duration. */
function inject({ simulation, state }: ClusterOfRun, plan: FaultPlan): void {
  if (!isNodeFault(plan.fault)) return
  const { nodes, faults } = simulation
  const targets = targetNodes(plan.node, { nodes, state: state() })
  const [node] = 'found' in targets ? targets.found : []
  if (node === undefined || faults.get('kill', node) !== undefined) return
  const peers = nodes.filter((peer) => peer !== node && clusterOf(peer) === clusterOf(node))
  const [begin, end] = STAGES[plan.fault](node, peers)
  for (const fault of begin) simulation.inject(fault)
  if (plan.for === null) return
  simulation.after(plan.for, () => {
    for (const fault of end) if (faults.isEndedBy(fault)) simulation.inject(fault)
  })
}
