/** Finds the nodes of a real cluster behind the given addresses. It sends no token. */

import { nodeId, type NodeId } from '@fourtwelve/protocol'
import {
  CAUTIOUS_RATE,
  createEndpoint,
  describeQuotaStop,
  discoverCluster,
  isQuotaRefusal,
  readConnectionSettings,
  readStatus,
  sampleRoles,
  toQuotaStop,
  type Endpoint,
  type Environment,
  type QuotaStop,
  type Server,
  type Target,
} from '@fourtwelve/real-cluster'
import type { Scenario } from '@fourtwelve/scenario'
import { count, UserError } from '@fourtwelve/text'
import { DEFAULT_RATE } from '../plan/load.ts'

export interface RemoteNode extends Target {
  readonly node: NodeId
  /** Whether the node was active in its latest status response. */
  isActive: boolean
}

export interface Connection {
  readonly server: Server
  /** The node that was active at the start is the first. A single address may be that of a load balancer. */
  readonly nodes: readonly RemoteNode[]
  /** The limit of requests per second to each address. Unless the user set it, it applies only after `useFullRate`. */
  rate: number
  readonly isRateGiven: boolean
  /** Raises the limit from the cautious initial rate to `rate`. Call this after the user has confirmed the plan. */
  useFullRate(): void
  /** Returns the first refusal by a quota, or null. After a refusal, requests are sent at a cautious rate. */
  readonly readQuotaStop: () => QuotaStop | null
  readonly skipsVerification: boolean
  /** Updates the roles. Returns whether any address has answered. */
  look(): Promise<boolean>
  close(): void
}

const NEVER = new AbortController().signal

/** Throws UserError if the addresses do not lead to one usable cluster, or if a quota refuses a request. */
export async function connect(
  given: readonly string[],
  env: Environment,
  givenRate: number | null,
  signal: AbortSignal,
): Promise<Connection> {
  const { addresses, tls } = readConnectionSettings(given, env)
  let stop: QuotaStop | null = null
  const readQuotaStop = (): QuotaStop | null => stop
  // The active node also counts the requests that the others forward to it.
  const rateAfterRefusal = Math.max(1, Math.floor(CAUTIOUS_RATE / addresses.length))
  const endpoints: readonly Endpoint[] = addresses.map((address) => {
    const endpoint = createEndpoint(address, tls, givenRate ?? CAUTIOUS_RATE)
    const send: Endpoint['send'] = async (request) => {
      const reply = await endpoint.send(request)
      if (!('status' in reply && isQuotaRefusal(reply))) return reply
      stop ??= toQuotaStop(address, reply)
      for (const one of endpoints) one.setRate(Math.min(one.readRate(), rateAfterRefusal))
      return reply
    }
    return { ...endpoint, send }
  })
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
    const connection: Connection = {
      server,
      nodes,
      rate: givenRate ?? DEFAULT_RATE,
      isRateGiven: givenRate !== null,
      useFullRate: () => endpoints.forEach((endpoint) => endpoint.setRate(connection.rate)),
      readQuotaStop,
      skipsVerification: tls.skipsVerification,
      look,
      close,
    }
    refuseAfterQuota(connection)
    return connection
  } catch (error) {
    close()
    refuseAfterQuota({ readQuotaStop })
    throw error
  }
}

export function refuseAfterQuota({ readQuotaStop }: Pick<Connection, 'readQuotaStop'>): void {
  const stop = readQuotaStop()
  if (stop !== null) throw new UserError(`nothing was written, because ${describeQuotaStop(stop)}`)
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

/**
 * Throws UserError if the scenario names a node that has no address. A single address counts as that of the active node
 * only if the active node answers a whole series of status requests there.
 */
export async function requireNodes(
  { steps, clients }: Scenario,
  connection: Connection,
  signal: AbortSignal,
): Promise<void> {
  const { nodes, server } = connection
  const named = new Set<string | null>([
    ...steps.map((step) => ('node' in step ? step.node : null)),
    ...clients.flatMap(({ routing, flow }) => [
      routing.kind === 'node' ? routing.node : null,
      ...flow.flatMap(({ node, role, waits = [] }) => [
        role ?? node,
        ...waits.map((one) => ('node' in one ? one.node : null)),
      ]),
    ]),
  ])
  const known = ['active', ...nodes.map(({ node }) => node)]
  const missing = [...named].find(
    (name) => name !== null && !known.includes(name) && (name !== 'standby' || nodes.length === 1),
  )
  if (missing !== undefined)
    throw new UserError(
      `it sends to the node ${missing}, but --against names ${count(nodes.length, 'node')}: give the address of every node`,
    )
  const [first] = nodes
  if (first === undefined || !first.isShared || !(named.has('active') || named.has(first.node))) return
  // One response from the active node proves nothing, because a load balancer can send the next request to a standby.
  const { roles, error } = await sampleRoles(first, server, signal)
  const { address } = first.endpoint
  refuseAfterQuota(connection)
  if (!first.isActive || roles.includes(false))
    throw new UserError(
      `the scenario sends to the active node, but a standby answers at ${address}: give the address of every node, or use only clients that name no node`,
    )
  if (error !== null)
    throw new UserError(
      `cannot confirm that ${address} leads only to the active node (${error}): try again, or give the address of every node`,
    )
}
