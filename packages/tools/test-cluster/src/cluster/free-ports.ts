/**
 * Finds the ports of a cluster before anything else starts, so that a port in use is reported first.
 * Invariant: the ports are different, and each was free a moment ago.
 */

import { createServer, type Server } from 'node:net'
import { CONTROL_HOST } from '@fourtwelve/runtime-contract'
import type { NodeId } from '@fourtwelve/protocol'
import { UserError } from '@fourtwelve/text'
import type { BalancerMode } from './validation.ts'

export interface WantedPort {
  /** What will listen there, for messages. */
  readonly for: string
  readonly host: string
  /** The port, or 0 for any free port. */
  readonly port: number
}

/** Where a cluster listens. */
export interface Listening {
  readonly host: string
  /** The port of the first node. The other nodes use the following ports. With 0, all nodes use any free ports. */
  readonly port: number
  readonly controlPort: number
  readonly balancer: { readonly port: number; readonly mode: BalancerMode } | null
  /** Only the load balancer listens on `host`, and each node is at a path of it. */
  readonly hasOnePort?: boolean
}

export const hostOfNodes = ({ host, hasOnePort }: Listening): string => (hasOnePort === true ? CONTROL_HOST : host)

export const toUrl = (scheme: string, host: string, port = 0): string => `${scheme}://${urlHost(host)}:${port}`

/** Formats a host for a URL. A server that listens on all addresses is reached on the loopback address. */
function urlHost(host: string): string {
  if (host === '0.0.0.0' || host === '::') return CONTROL_HOST
  return host.includes(':') ? `[${host}]` : host
}

/** Lists the ports of the nodes, the control API and the load balancer, in this order. */
export function wantedPorts(listening: Listening, nodes: readonly NodeId[]): WantedPort[] {
  const { host, port, controlPort, balancer } = listening
  return [
    ...nodes.map((node, at) => ({
      for: node as string,
      host: hostOfNodes(listening),
      port: port === 0 ? 0 : port + at,
    })),
    { for: 'the control API', host: CONTROL_HOST, port: controlPort },
    ...(balancer === null ? [] : [{ for: 'the load balancer', host, port: balancer.port }]),
  ]
}

/** Returns a free port for each item of `wanted`, in the same order. Throws UserError if a port cannot be used. */
export async function freePorts(wanted: readonly WantedPort[]): Promise<readonly number[]> {
  const taken = new Map<number, string>()
  const held: Server[] = []
  try {
    for (const one of wanted) {
      const before = taken.get(one.port)
      if (before !== undefined)
        throw new UserError(`port ${one.port} is for ${before} and for ${one.for}: choose another for one of them`)
      const server = await hold(one)
      held.push(server)
      const address = server.address()
      if (typeof address !== 'object' || address === null) throw new Error(`a server on ${one.host} has no port`)
      taken.set(address.port, one.for)
    }
    return [...taken.keys()]
  } finally {
    // The servers are closed only at the end, because the system could assign a closed port a second time.
    await Promise.all(held.map((server) => new Promise((closed) => server.close(closed))))
  }
}

const PORT_MAX = 65_535

function hold({ for: user, host, port }: WantedPort): Promise<Server> {
  if (port < 0 || port > PORT_MAX) throw new UserError(`there is no port ${port} for ${user}: choose another --port`)
  return new Promise((resolve, reject) => {
    const server = createServer()
    server.once('error', (error: NodeJS.ErrnoException) => reject(new UserError(portError(error, user, host, port))))
    server.listen({ host, port, exclusive: true }, () => resolve(server))
  })
}

function portError({ code, message }: NodeJS.ErrnoException, user: string, host: string, port: number): string {
  switch (code) {
    case 'EADDRINUSE':
      return `port ${port} for ${user} is in use: choose another, or stop the process that listens there`
    case 'EACCES':
      return `port ${port} for ${user} needs more privileges: choose one above 1023`
    case 'EADDRNOTAVAIL':
    case 'ENOTFOUND':
      return `${host} is not an address of this machine: choose another --host`
    default:
      return `port ${port} for ${user} on ${host} cannot be used: ${message}`
  }
}
