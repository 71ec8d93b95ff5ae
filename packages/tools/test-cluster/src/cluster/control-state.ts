/**
 * Describes the nodes and replication links of a cluster, with their current faults, in the form that the control API
 * returns.
 */

import { clusterLink, clusterOf, linkId, micros, type LinkId, type NodeId } from '@fourtwelve/protocol'
import {
  activeNode,
  type ActiveFaults,
  type LagModel,
  type LinkControlState,
  type NodeControlState,
  type NodeStatus,
  type ReplicatedClusterState,
} from '@fourtwelve/runtime-contract'

const NO_FORWARDING_FAULT: NodeControlState['forwarding'] = { delay: micros(0), fails: false }

interface ReportedStatus extends Pick<NodeStatus, 'role' | 'term' | 'persisted' | 'applied' | 'chain'> {
  /** A live node reports its condition, which requests such as `sys/unseal` change without a fault. */
  readonly condition?: NodeControlState['condition']
}

/** Returns a node's state for the control API. Pass null as `status` if the node is not running. */
export function describeNode(
  node: NodeId,
  address: string,
  status: ReportedStatus | null,
  faults: ActiveFaults,
): NodeControlState {
  const { role = null, term = null, persisted = null, applied = null, chain = null } = status ?? {}
  const { delay, fails } = faults.get('forwarding', node) ?? NO_FORWARDING_FAULT
  const paused = status !== null && faults.get('pause', node) !== undefined
  const injected = status === null ? undefined : faults.get('condition', node)?.condition
  // A paused node does not report an injected condition before it resumes.
  const condition = paused ? (injected ?? status.condition) : (status?.condition ?? injected)
  return {
    node,
    address,
    running: status !== null,
    paused,
    condition: condition ?? 'normal',
    role,
    term,
    persisted,
    applied,
    chain,
    forwarding: { delay, fails },
  }
}

/**
 * Lists the replication links that the control API shows: from each active node to its standbys, from each primary
 * cluster to its secondaries, and any other link that has a fault.
 */
export function listLinks(
  states: readonly NodeControlState[],
  clusters: readonly ReplicatedClusterState[],
  faults: ActiveFaults,
  lagOf: (link: LinkId) => LagModel,
): readonly LinkControlState[] {
  const shown = new Set(faults.all().flatMap((fault) => ('link' in fault ? [fault.link] : [])))
  for (const { name, primary } of clusters) {
    const own = states.map(({ node }) => node).filter((node) => clusterOf(node) === name)
    const leader = activeNode(states, name) ?? own[0]
    for (const node of own) if (leader !== undefined && node !== leader) shown.add(linkId(leader, node))
    if (primary !== null) shown.add(clusterLink(primary, name))
  }
  return Array.from(shown, (link) => {
    const cut = faults.get('cut', link)
    return {
      link,
      lag: faults.get('lag', link)?.lag ?? lagOf(link),
      held: faults.get('hold', link) !== undefined,
      cut: cut !== undefined && (!cut.one_way || cut.link === link),
    }
  })
}
