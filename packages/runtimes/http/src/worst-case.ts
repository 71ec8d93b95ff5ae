/**
 * Implements the worst routing for a client: writes go to the active node, and reads to the standby that is furthest
 * behind.
 */

import { activeNode, type ClusterState, type NodeControlState } from '@fourtwelve/runtime-contract'
import { clusterOf, isReadMethod, linkEnds, type Micros, type NodeId } from '@fourtwelve/protocol'
import type { HttpRequest } from './server/request-reader.ts'

/** Scripts wait until this path returns 200, which by default it does only on the active node. */
const HEALTH_CHECK = /^\/v1\/sys\/health(?:\?|$)/

/** The worst-case load balancer chooses a node by these fields. */
export interface RankedNode extends Pick<
  NodeControlState,
  'node' | 'running' | 'paused' | 'condition' | 'role' | 'term' | 'applied'
> {
  /** A node is held if a hold is in effect on a link to it. */
  readonly held: boolean
  /** `lag` is the current lag, including what faults add to it. */
  readonly lag: Micros
}

/** Lists only nodes of the first cluster, because a service token works only in its own cluster. */
export function listRankedNodes(
  { nodes, links }: ClusterState,
  findLag: (node: NodeId) => Micros,
): readonly RankedNode[] {
  const [first] = nodes
  return nodes
    .filter(({ node }) => first !== undefined && clusterOf(node) === clusterOf(first.node))
    .map((each) => ({
      ...each,
      lag: findLag(each.node),
      held: links.some(({ link, held }) => held && linkEnds(link)[1] === each.node),
    }))
}

/**
 * Prefers the active node for a write or a health check, and otherwise the performance standby that is furthest behind.
 */
export function chooseWorstNode<Node extends RankedNode>(
  nodes: readonly Node[],
  { method, target }: Pick<HttpRequest, 'method' | 'target'>,
): Node | null {
  const running = nodes.filter((each) => each.running)
  const leader = activeNode(running)
  const active = running.find(({ node }) => node === leader)
  // If two standbys are equally far behind, prefer the one that will catch up last.
  const [standby] = running
    .filter((each) => each.role === 'performance-standby' && !each.paused && each.condition === 'normal')
    .toSorted((a, b) => (a.applied ?? 0) - (b.applied ?? 0) || Number(b.held) - Number(a.held) || b.lag - a.lag)
  const prefersStandby = isReadMethod(method) && !HEALTH_CHECK.test(target)
  return (prefersStandby ? (standby ?? active) : (active ?? standby)) ?? running[0] ?? null
}
