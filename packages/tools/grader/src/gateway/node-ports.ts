/**
 * Gives each node a port of the gateway. The nodes hand out these addresses as their own, so a client that follows
 * `leader_address` or a redirect is still graded.
 */

import { createProxy, type ProxyOptions } from '@fourtwelve/http'
import type { NodeId } from '@fourtwelve/protocol'

export interface NodePorts {
  readonly addresses: Readonly<Record<NodeId, string>>
  /** Installs a handler for each node's port. Until then, the ports close every connection. */
  receive(createHandler: (node: NodeId) => ProxyOptions['handle']): void
}

export const HOST = '127.0.0.1'

export const formatAddress = (tls: ProxyOptions['tls'], port: number): string =>
  `${tls === undefined ? 'http' : 'https'}://${HOST}:${port}`

/** Keeps the ports open until `use` has ended. They open before the nodes start, which need their addresses. */
export async function withNodePorts<Result>(
  nodes: readonly NodeId[],
  tls: ProxyOptions['tls'],
  use: (ports: NodePorts) => Promise<Result>,
): Promise<Result> {
  let handlers: readonly ProxyOptions['handle'][] = []
  const servers = nodes.map((node, at) => ({
    node,
    server: createProxy({ tls, handle: async (...request) => handlers[at]?.(...request) ?? null }),
  }))
  try {
    const addresses: Record<NodeId, string> = {}
    for (const { node, server } of servers) addresses[node] = formatAddress(tls, await server.listen(0, HOST))
    return await use({ addresses, receive: (createHandler) => void (handlers = nodes.map(createHandler)) })
  } finally {
    await Promise.all(servers.map(({ server }) => server.close()))
  }
}
