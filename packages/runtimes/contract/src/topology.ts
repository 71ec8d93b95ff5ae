/** The clusters of a run and their nodes. */

import {
  clusterOf,
  linkEnds,
  nodeId,
  ONLY_CLUSTER,
  type ClusterName,
  type LinkId,
  type NodeId,
} from '@fourtwelve/protocol'

/** The primary comes first. The others are its performance secondaries. */
export type Topology = readonly [ClusterSize, ...ClusterSize[]]

export interface ClusterSize {
  readonly name: ClusterName
  readonly standbys: number
}

/** One cluster, without performance replication. */
export const oneCluster = (standbys: number): Topology => [{ name: ONLY_CLUSTER, standbys }]

/** Returns the ids of a cluster's nodes. The first node is active at the start. */
export const nodesOfCluster = ({ name, standbys }: ClusterSize): readonly NodeId[] =>
  Array.from({ length: standbys + 1 }, (_, ordinal) => nodeId(ordinal, name))

export const nodesOfTopology = (topology: Topology): readonly NodeId[] => topology.flatMap(nodesOfCluster)

interface ClustersState {
  readonly nodes: readonly { readonly node: NodeId }[]
  readonly links: readonly { readonly link: LinkId }[]
}

const isNodeOf = (end: NodeId | ClusterName, cluster: ClusterName): boolean =>
  cluster === ONLY_CLUSTER ? !end.includes('/') : end.startsWith(`${cluster}/`)

/** Narrows a state to the nodes of one cluster and the links between them. */
export const partOfCluster = <S extends ClustersState>(state: S, cluster: ClusterName): S => ({
  ...state,
  nodes: state.nodes.filter(({ node }) => clusterOf(node) === cluster),
  links: state.links.filter(({ link }) => linkEnds(link).every((end) => isNodeOf(end, cluster))),
})

/** Returns the nodes at one end of a link, which names either a single node or a whole cluster. */
export const nodesAt = (end: string, nodes: readonly NodeId[]): readonly NodeId[] =>
  nodes.filter((node) => node === end || `${clusterOf(node)}` === end)

/** The pairs of nodes that a link connects. A link between clusters connects each node of one to each of the other. */
export function connectedNodes(
  link: LinkId,
  nodes: readonly NodeId[],
): readonly (readonly [from: NodeId, to: NodeId])[] {
  const [from, to] = linkEnds(link)
  return nodesAt(from, nodes).flatMap((a) => nodesAt(to, nodes).map((b) => [a, b] as const))
}
