/** Finds the nodes of a real cluster behind the given addresses. It sends no token. */

import { UserError } from '@fourtwelve/files'
import {
  createEndpoint,
  discoverCluster,
  readConnectionSettings,
  readStatus,
  type Environment,
  type Server,
  type Target,
} from '@fourtwelve/probe'
import { nodeId, type NodeId } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/report/text'
import type { Scenario } from '@fourtwelve/scenario'

export interface RemoteNode extends Target {
  readonly node: NodeId
  /** At the last look. */
  isActive: boolean
}

export interface Connection {
  readonly server: Server
  /** The node that was active at the start is the first. A single address may be that of a load balancer. */
  readonly nodes: readonly RemoteNode[]
  /** Requests a second, to each address. */
  readonly rate: number
  readonly skipsVerification: boolean
  /** Updates the roles. Returns whether any address has answered. */
  look(): Promise<boolean>
  close(): void
}

const NEVER = new AbortController().signal

/** Throws UserError. */
export async function connect(
  given: readonly string[],
  env: Environment,
  rate: number,
  signal: AbortSignal,
): Promise<Connection> {
  if (given.join('').replaceAll(/[\s,]/g, '') === '')
    throw new UserError('--against needs addresses, as in https://vault-0:8200,https://vault-1:8200')
  const { addresses, tls } = readConnectionSettings(given, env)
  const endpoints = addresses.map((address) => createEndpoint(address, tls, rate))
  const close = (): void => endpoints.forEach((endpoint) => endpoint.close())
  try {
    const { server, targets } = await discoverCluster(endpoints, signal)
    const nodes = await nameNodes(targets, server, signal)
    const lookAt = async (node: RemoteNode): Promise<boolean> => {
      const status = await readStatus(node, server, NEVER)
      if (!('error' in status)) node.isActive = status.isActive
      return !('error' in status) || status.isRateLimited === true
    }
    const look = async (): Promise<boolean> => (await Promise.all(nodes.map(lookAt))).includes(true)
    return { server, nodes, rate, skipsVerification: tls.skipsVerification, look, close }
  } catch (error) {
    close()
    throw error
  }
}

async function nameNodes(targets: readonly Target[], server: Server, signal: AbortSignal): Promise<RemoteNode[]> {
  const found = await Promise.all(
    targets.map(async (target) => {
      const { address } = target.endpoint
      const status = await readStatus(target, server, signal)
      if ('error' in status) throw new UserError(`${address} does not serve requests: ${status.error}`)
      if (target.isShared && targets.length > 1)
        throw new UserError(`${address} is a load balancer: give it alone, or give only nodes`)
      return { ...target, isActive: status.isActive }
    }),
  )
  const active = found.filter(({ isActive }) => isActive).length
  if (found.length > 1 && active !== 1)
    throw new UserError(
      active === 0
        ? 'none of the addresses is the active node: add it'
        : 'several addresses reach the active node: give each node once',
    )
  return found
    .toSorted((a, b) => Number(b.isActive) - Number(a.isActive))
    .map((target, at) => ({ ...target, node: nodeId(at) }))
}

/** Throws UserError if the scenario names a node that has no address. */
export function requireNodes({ steps, clients }: Scenario, { nodes }: Connection): void {
  const named = new Set<string | null>([
    ...steps.map((step) => ('node' in step ? step.node : null)),
    ...clients.flatMap(({ routing, flow }) => [
      routing.kind === 'node' ? routing.node : null,
      ...flow.map(({ node }) => node),
    ]),
  ])
  const known = nodes[0]?.isActive === true ? ['active', ...nodes.map(({ node }) => node)] : []
  const missing = [...named].find(
    (name) => name !== null && !known.includes(name) && (name !== 'standby' || nodes.length === 1),
  )
  if (missing !== undefined)
    throw new UserError(
      `it sends to the node ${missing}, but --against names ${count(nodes.length, 'node')}: give the address of every node`,
    )
}
