/** The sessions of a client: what each remembers, and to which node it sends. */

import type { ClientPolicy } from '@fourtwelve/client'
import { activeNode, type Cluster } from '@fourtwelve/runtime-contract'
import { clusterOf, getOrCreate, type ClusterName, type Dialect, type NodeId } from '@fourtwelve/protocol'
import { findSender, hasOwnPolicy } from '../model/request-policy.ts'
import { resolvePolicy, type Sender } from '../model/retry-override.ts'
import type { FlowRequest, ClientLoad } from '../model/scenario.ts'
import { createMemory, createSession, type Session, type SessionMemory } from '../requests/operation.ts'

export interface RoutedSession {
  readonly session: Session
  /** Returns the node of a cluster for the next attempt. */
  readonly route: (cluster: ClusterName) => NodeId
  /** Returns the session with the `mitigation` and the `retry` of a request, if the request has its own. */
  readonly adapt: (request: FlowRequest) => Session
}

export interface Sessions {
  /** The number of sessions that start jobs at the same time with the arrival `closed` or `once`. */
  readonly count: number
  forFlow(nth: number): RoutedSession
}

/**
 * A client with a new session for each job reuses its random streams after this many jobs, because a run has a limit on
 * streams.
 */
const STREAMS_MAX = 10_000

export const usesProxy = ({ mitigation }: ClientLoad): boolean => mitigation.startsWith('proxy-')

/** `proxy` is the memory of a Proxy that other clients use, too. */
export function createSessions(cluster: Cluster, load: ClientLoad, dialect: Dialect, proxy?: SessionMemory): Sessions {
  const { sendsHigherIndex } = load
  const findPolicy = (sender: Sender): ClientPolicy => {
    const preset = resolvePolicy(sender, dialect)
    return sendsHigherIndex === true ? { ...preset, sendsHigherIndex } : preset
  }
  const policy = findPolicy(load)
  const ownPolicies = new Map<FlowRequest, ClientPolicy>()
  const shared = proxy ?? createMemory()
  const isShared = ({ index }: ClientPolicy): boolean => index.kind === 'remember' && index.sharedBy === 'all'
  const create = (name: string, stream: number): RoutedSession => {
    const memory = createMemory()
    const random = cluster.random(`client ${load.sessions === 1 ? load.name : `${load.name}-${stream + 1}`}`)
    const open = (own: ClientPolicy): Session =>
      createSession(cluster, name, own, { memory: isShared(own) ? shared : memory, random })
    const session = open(policy)
    const adapt = (request: FlowRequest): Session =>
      hasOwnPolicy(request)
        ? open(getOrCreate(ownPolicies, request, () => findPolicy(findSender(load, request))))
        : session
    return { session, route: createRoutes(cluster, load, stream), adapt }
  }
  if (load.sessions === null)
    return { count: 1, forFlow: (nth) => create(`${load.name}-${nth + 1}`, nth % STREAMS_MAX) }
  const { sessions: count } = load
  const sessions = Array.from({ length: count }, (_, at) =>
    create(count === 1 ? load.name : `${load.name}-${at + 1}`, at),
  )
  return {
    count,
    forFlow(nth) {
      const session = sessions[nth % count]
      if (session === undefined) throw new Error(`${load.name} has no session for flow ${nth}`)
      return session
    },
  }
}

/**
 * Returns a session's routing function. It keeps separate state for each cluster, such as the position in a round
 * robin.
 */
function createRoutes(cluster: Cluster, load: ClientLoad, session: number): (name: ClusterName) => NodeId {
  const routes = new Map<ClusterName, () => NodeId>()
  return (name) => {
    const route = getOrCreate(routes, name, () => createRoute(cluster, load, session, name))
    return route()
  }
}

/** Returns a function that chooses the node for each attempt within one cluster. */
function createRoute(cluster: Cluster, load: ClientLoad, session: number, name: ClusterName): () => NodeId {
  const nodes = cluster.nodes.filter((node) => clusterOf(node) === name)
  const at = (index: number): NodeId => nodes[index % nodes.length] as NodeId
  const { routing } = load
  // The reader of a hand-over starts at a random node. It can have the same session number as its writer, which would
  // always put both on the same node.
  const first =
    load.arrival.kind === 'per-hand-over' ? cluster.random(`first node ${load.name}`).below(nodes.length) : session
  switch (routing.kind) {
    case 'sticky':
      return () => at(first)
    case 'round-robin': {
      let next = first
      return () => at(next++)
    }
    case 'random': {
      const random = cluster.random(`routing ${load.name} ${session}`)
      return () => at(random.below(nodes.length))
    }
    case 'active-only':
      return () => activeNode(cluster.state(), name) ?? at(0)
    case 'node':
      return () => routing.node
  }
}
