/**
 * Finds the targets of a control command: nodes and links by name, by role, or all.
 * Invariant: every node and link that is found exists. A missing key never means all nodes.
 */

import { activeNode, faultSpec, partOfCluster, type ClusterState, type FaultName } from '@fourtwelve/runtime-contract'
import {
  clusterLink,
  clusterName,
  clusterOf,
  linkId,
  type ClusterName,
  type JsonValue,
  type LinkId,
  type NodeId,
} from '@fourtwelve/protocol'
import { explainNoActiveNode } from './status.ts'

export type Lookup<T> = { readonly found: T } | Rejected

interface Rejected {
  readonly error: string
  /** The command is valid, but not in the cluster's present state. */
  readonly notNow?: true
}

const notNow = (error: string): Rejected => ({ error, notNow: true })

interface Targets {
  readonly nodes: readonly NodeId[]
  readonly state: ClusterState
}

const ROLES = ['active', 'standby'] as const

/** The flag of `LinkControlState` that each of these faults clears. */
const MARKS: Readonly<Partial<Record<FaultName, 'held' | 'cut'>>> = { release: 'held', heal: 'cut' }

/**
 * Resolves `word`, the value of `node` or `link`, to a fault's targets. A fault of the whole cluster has the single
 * target ''.
 */
export function findTargets(
  fault: FaultName,
  word: JsonValue | undefined,
  context: Targets,
): Lookup<readonly (NodeId | LinkId | '')[]> {
  switch (faultSpec(fault).target) {
    case 'link':
      return targetLinks(word, context, MARKS[fault] ?? null)
    case 'node':
    case 'process':
      return targetNodes(word, context)
    case 'leader':
      return targetLeaders(word, context)
    case 'cluster':
      return { found: [''] }
  }
}

export function targetNodes(word: JsonValue = null, context: Targets): Lookup<readonly NodeId[]> {
  const { nodes } = context
  if (word === null) return { error: `"node" is missing: give one of ${nodes.join(', ')}, active, standby, or all` }
  if (word === 'all') return { found: nodes }
  const found = nodeNamed(word, context)
  return 'error' in found ? found : { found: [found.found] }
}

function nodeNamed(word: JsonValue, context: Targets): Lookup<NodeId> {
  const { nodes } = context
  const found = nodes.find((node) => node === word)
  if (found !== undefined) return { found }
  const named = roleNamed(word, context)
  if (named === null) return { error: `unknown node ${JSON.stringify(word)}: the nodes are ${nodes.join(', ')}` }
  const { role, state } = named
  const active = activeNode(state.nodes)
  if (role === 'active') return active === null ? notNow(explainNoActiveNode(state, 'name a node')) : { found: active }
  const standby = state.nodes.find(({ node, running }) => running && node !== active)
  return standby === undefined ? notNow('no standby runs now') : { found: standby.node }
}

interface NamedRole {
  readonly role: (typeof ROLES)[number]
  /** The state of the one cluster that the role refers to. */
  readonly state: ClusterState
}

/**
 * Parses a role such as `active`, which refers to the first cluster, or `west/active`. Returns null for any other word.
 */
function roleNamed(word: JsonValue | undefined, { nodes, state }: Targets): NamedRole | null {
  const [first] = nodes
  if (typeof word !== 'string' || first === undefined) return null
  const role = ROLES.find((each) => word === each || word.endsWith(`/${each}`))
  if (role === undefined) return null
  const cluster = word === role ? clusterOf(first) : clusterName(word.slice(0, -role.length - 1))
  const own = partOfCluster(state, cluster)
  return own.nodes.length === 0 ? null : { role, state: own }
}

/**
 * Returns the nodes that should step down, by default the active node. `all` includes former leaders that still believe
 * that they are active.
 */
function targetLeaders(word: JsonValue = 'active', context: Targets): Lookup<readonly NodeId[]> {
  const leaders = context.state.nodes
    .filter(({ running, role }) => running && role === 'active')
    .map(({ node }) => node)
  const asked = roleNamed(word === 'all' ? 'active' : word, context)
  if (asked?.role === 'active' && !asked.state.nodes.some(({ node }) => leaders.includes(node)))
    return notNow(explainNoActiveNode(asked.state, null))
  if (word === 'all') return { found: leaders }
  const named = nodeNamed(word, context)
  if ('error' in named) return named
  const { found } = named
  if (leaders.includes(found)) return { found: [found] }
  const own = partOfCluster(context.state, clusterOf(found))
  const active = activeNode(own.nodes)
  const explanation = active === null ? explainNoActiveNode(own, null) : `${active} is. Use step-down without a node`
  return notNow(`${found} is not active: ${explanation}`)
}

/**
 * Resolves `word` to links. `n0->n1` is a link between two nodes of a cluster, and `east->west` a link between
 * clusters. `n1` is the link from the active node to n1, and `west` the link from that cluster's primary. `all`, the
 * default, means every link from an active node.
 *
 * `ends` adds the links that are held or cut, even if their source is no longer active. If no node is active, the links
 * in the state are used, so that `heal` can end the cut that caused the outage.
 */
function targetLinks(
  word: JsonValue = 'all',
  context: Targets,
  ends: 'held' | 'cut' | null,
): Lookup<readonly LinkId[]> {
  const { nodes, state } = context
  const clusters = [...new Set(nodes.map(clusterOf))]
  const usual = clusters.flatMap((cluster) => linksFromActive(partOfCluster(state, cluster)))
  const marked = ends === null ? [] : state.links.filter((link) => link[ends]).map(({ link }) => link)
  const all = [...new Set([...usual, ...marked])]
  if (word === 'all') return all.length === 0 ? { error: NO_LINK } : { found: all }
  const between = linkBetween(word, clusters, state)
  if (between !== null) return { found: [between] }
  const known = [...new Set([...all, ...state.links.map(({ link }) => link)])]
  if (known.length === 0) return { error: NO_LINK }
  const none = { error: `there is no link ${JSON.stringify(word)}: there are ${known.join(', ')}${cutOff(word)}` }
  if (typeof word !== 'string') return none
  const [from = '', to] = word.split('->', 2)
  const second = nodeNamed(to ?? from, context)
  if ('error' in second) return roleNamed(to ?? from, context) === null ? none : second
  const end = second.found
  if (to === undefined) {
    const own = partOfCluster(state, clusterOf(end))
    const active = activeNode(own.nodes)
    const here = all.filter((link) => link.endsWith(`->${end}`))
    if (here.length > 0) return { found: active === null || ends !== null ? here : here.slice(0, 1) }
    return active === end
      ? { error: `there is no such link: ${word} is the active node itself` }
      : notNow(explainNoActiveNode(own, `name both ends of the link to ${word}`))
  }
  const first = nodeNamed(from, context)
  if ('error' in first) return roleNamed(from, context) === null ? none : first
  if (first.found === end) return { error: `there is no such link: ${word} links a node to itself` }
  return clusterOf(first.found) === clusterOf(end) ? { found: [linkId(first.found, end)] } : none
}

/** Returns the links from one cluster's active node to its standbys, or all links in the state if no node is active. */
function linksFromActive({ nodes, links }: ClusterState): readonly LinkId[] {
  const active = activeNode(nodes)
  if (active === null) return links.map(({ link }) => link)
  return nodes.filter(({ node }) => node !== active).map(({ node }) => linkId(active, node))
}

/**
 * Parses a link between clusters: `east->west`, or `west` for the link from its primary. Returns null for other words.
 */
function linkBetween(word: JsonValue, clusters: readonly ClusterName[], { links }: ClusterState): LinkId | null {
  if (typeof word !== 'string' || clusters.length < 2) return null
  const [from, to] = word.split('->', 2).map((end) => clusters.find((cluster) => cluster === end))
  if (from === undefined) return null
  if (!word.includes('->')) return links.find(({ link }) => link.endsWith(`->${from}`))?.link ?? null
  return to === undefined || from === to ? null : clusterLink(from, to)
}

const NO_LINK = 'this cluster has no standby, and so no link'

const cutOff = (word: JsonValue): string =>
  typeof word === 'string' && word.endsWith('-')
    ? ' (a shell takes > for itself: write n1, or put n0->n1 in quotes)'
    : ''
