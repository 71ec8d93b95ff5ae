/**
 * Implements the faults that a node's thread injects into itself. The others are in `cluster/live-control.ts` of the
 * package test-cluster.
 */

import { handleFault, type Fault, type FaultHandlers, type FaultName } from '@fourtwelve/runtime-contract'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import type { LiveNode } from './node-operations.ts'
import type { NodeLinks } from './node-links.ts'

/** The faults that involve several threads, or that end a thread, so that a node cannot inject them itself. */
export const CLUSTER_FAULTS = ['cut', 'heal', 'kill', 'restart', 'promote', 'backup', 'restore'] as const
export type ClusterFaultName = (typeof CLUSTER_FAULTS)[number]
type NodeFaultName = Exclude<FaultName, ClusterFaultName>
export type NodeFault = Extract<Fault, { readonly kind: NodeFaultName }>

const handlersOf = (node: LiveNode, links: NodeLinks): FaultHandlers<void, NodeFaultName> => ({
  lag: ({ link, lag }) => node.changeGate(link, (gate, now) => gate.setLag(lag, now)),
  spike: ({ link, add }) => node.changeGate(link, (gate) => gate.delay(add)),
  hold: ({ link, after }) => node.changeGate(link, (gate) => gate.hold(after ?? 0)),
  release: ({ link }) => node.changeGate(link, (gate) => gate.release()),
  pause: () => node.pause(),
  resume: () => node.resume(),
  forwarding: ({ delay, fails }) => links.setForwarding(delay / MICROS_PER_MS, fails),
  'slow-disk': ({ by }) => node.slowDisk(by),
  'slow-apply': ({ by }) => node.slowApply(by),
  'clock-skew': ({ by }) => node.setSkew(by),
  'shipper-buffer': ({ entries }) => node.handle({ kind: 'shipper-buffer', entries }),
  'step-down': () => node.handle({ kind: 'step-down' }),
  condition: ({ condition }) => node.handle({ kind: 'condition', condition }),
})

export function injectIntoNode(node: LiveNode, links: NodeLinks, fault: NodeFault): void {
  node.faults.add(fault)
  handleFault(handlersOf(node, links), fault)
}
