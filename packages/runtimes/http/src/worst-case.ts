/**
 * Implements the worst routing for a client: writes go to the active node, and reads to the standby that is furthest
 * behind.
 */

import { activeNode, type ClusterState, type NodeControlState } from '@fourtwelve/runtime-contract'
import { clusterOf, isReadMethod, linkEnds } from '@fourtwelve/protocol'
import type { HttpRequest } from './server/request-reader.ts'

/** Scripts wait until this path returns 200, which by default it does only on the active node. */
const HEALTH_CHECK = /^\/v1\/sys\/health(?:\?|$)/

/** Lists only nodes of the first cluster, because a service token works only in its own cluster. */
export function listRunningNodes({ nodes }: ClusterState): readonly NodeControlState[] {
  const [first] = nodes
  return nodes.filter(
    ({ node, running }) => running && first !== undefined && clusterOf(node) === clusterOf(first.node),
  )
}

/**
 * Prefers the active node for a write or a health check, and otherwise the performance standby that is furthest behind.
 */
export function chooseWorstNode(
  state: ClusterState,
  { method, target }: Pick<HttpRequest, 'method' | 'target'>,
): NodeControlState | null {
  const running = listRunningNodes(state)
  const leader = activeNode(running)
  const active = running.find(({ node }) => node === leader)
  const isHeld = ({ node }: NodeControlState): number =>
    Number(state.links.some(({ link, held }) => held && linkEnds(link)[1] === node))
  // If two standbys are equally far behind, prefer one that is held, because it will not catch up.
  const [standby] = running
    .filter((each) => each.role === 'performance-standby' && !each.paused && each.condition === 'normal')
    .toSorted((a, b) => (a.applied ?? 0) - (b.applied ?? 0) || isHeld(b) - isHeld(a))
  const prefersStandby = isReadMethod(method) && !HEALTH_CHECK.test(target)
  return (prefersStandby ? (standby ?? active) : (active ?? standby)) ?? running[0] ?? null
}
