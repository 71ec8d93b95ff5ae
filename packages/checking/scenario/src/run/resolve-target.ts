/**
 * Resolves roles, such as `active` or `random`, to nodes.
 * Invariant: a role resolves only to a running node. Only random targets draw from the random stream, in a fixed order
 * for the two ends of a link.
 */

import { activeNode, type Random, type Fault, type NodeStatus } from '@fourtwelve/runtime-contract'
import { clusterOf, linkId, ONLY_CLUSTER, type ClusterName, type LinkId, type NodeId } from '@fourtwelve/protocol'
import { NODE_ROLES, type LeaderRole, type LinkTarget, type NodeTarget, type PlannedFault } from '../model/scenario.ts'

type Statuses = readonly Pick<NodeStatus, 'node' | 'running' | 'role' | 'term'>[]

/** Returns the cluster of a node or role. A role without a prefix such as `west/` belongs to the first cluster. */
export function clusterOfTarget(target: NodeTarget, nodes: readonly { readonly node: NodeId }[]): ClusterName {
  const first = nodes[0] === undefined ? ONLY_CLUSTER : clusterOf(nodes[0].node)
  return target.includes('/') ? clusterOf(target as NodeId) : first
}

/** The node with this name or role; null if no node has the role now. */
export const nodeOfRole = (target: NodeId | LeaderRole, statuses: Statuses): NodeId | null =>
  resolveNode(target, { statuses, random: noRandom }, null)

const noRandom = (): Random => {
  throw new Error('a request must not have a random target')
}

export interface ResolveContext {
  readonly statuses: Statuses
  /** Returns the random stream. It is called only for `random` and `random-standby`. */
  readonly random: () => Random
}

/** The fault with nodes instead of roles; null if no node has one of the roles now. */
export function resolveFault(planned: PlannedFault, context: ResolveContext): Fault | null {
  if ('node' in planned) {
    const node = resolveNode(planned.node, context, null)
    return node === null ? null : { ...planned, node }
  }
  if (!('link' in planned)) return planned
  const link = typeof planned.link === 'string' ? planned.link : resolveLink(planned.link, context)
  return link === null ? null : { ...planned, link }
}

const roleOf = (target: NodeTarget): (typeof NODE_ROLES)[number] | undefined =>
  NODE_ROLES.find((role) => role === target.slice(target.indexOf('/') + 1))

/** Resolves a node's name or role. A role never resolves to `except`, which is the other end of a link. */
function resolveNode(target: NodeTarget, { statuses, random }: ResolveContext, except: NodeId | null): NodeId | null {
  const role = roleOf(target)
  if (role === undefined) return target as NodeId
  const cluster = clusterOfTarget(target, statuses)
  const active = activeNode(statuses, cluster)
  if (role === 'active') return active === except ? null : active
  const excluded = role === 'random' ? null : active
  const matching = statuses.filter(
    ({ node, running }) => running && node !== excluded && node !== except && clusterOf(node) === cluster,
  )
  const at = role === 'standby' || matching.length === 0 ? 0 : random().below(matching.length)
  return matching[at]?.node ?? null
}

/** Resolves the more specific end first, so that the other can be a different node. */
function resolveLink({ from, to }: Exclude<LinkTarget, string>, context: ResolveContext): LinkId | null {
  if (rankOf(to) < rankOf(from)) {
    const second = resolveNode(to, context, null)
    const first = second === null ? null : resolveNode(from, context, second)
    return first === null || second === null ? null : linkId(first, second)
  }
  const first = resolveNode(from, context, null)
  const second = first === null ? null : resolveNode(to, context, first)
  return first === null || second === null ? null : linkId(first, second)
}

/** The roles from most to least specific. A node's name is more specific than any role. */
const BY_SPECIFICITY: readonly string[] = ['active', 'standby', 'random-standby', 'random']

const rankOf = (target: NodeTarget): number => BY_SPECIFICITY.indexOf(roleOf(target) ?? '')
