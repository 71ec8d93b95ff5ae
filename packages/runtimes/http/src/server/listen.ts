/** Binds a server to a TCP port. */

import { once } from 'node:events'
import type { AddressInfo, Server } from 'node:net'

/** Resolves with the port. Port 0 picks a free port. Rejects if the port cannot be bound. */
export async function listen(server: Server, port: number, host: string, backlog?: number): Promise<number> {
  await once(server.listen(port, host, backlog), 'listening')
  // A connection that could not be accepted does not affect the others.
  server.on('error', () => undefined)
  return (server.address() as AddressInfo).port
}
