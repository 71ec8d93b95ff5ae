/**
 * Watches the connections from a program to servers that it has started itself. Simulated time may advance while no
 * bytes are in transit on these connections.
 */

import { Server, type Socket } from 'node:net'
import { intercept, type Undo } from './scope.ts'

interface Handle {
  readonly bytesRead: number
  readonly bytesWritten: number
  readonly reading?: boolean
  /** The underlying TCP handle, if this is a TLS handle. */
  readonly _parent?: Handle
}

const readHandle = (socket: Socket): Handle | undefined => {
  const { _handle: handle } = socket as { _handle?: Handle | null }
  return handle?._parent ?? handle ?? undefined
}

const hasUnread = (from: Handle, to: Handle): boolean => to.reading !== false && from.bytesWritten > to.bytesRead

export interface OwnServers {
  /** Returns whether a client socket is connected to one of these servers, and has no bytes in transit. */
  isIdle(client: Socket): boolean
  /** Closes the servers that still listen, and all connections that any of the servers has accepted. */
  closeAll(): void
}

export function watchOwnServers(undo: Undo): OwnServers {
  const servers = new Set<Server>()
  const open = new Set<Socket>()
  const accepted = new Map<string, Socket>()
  const accept = (socket: Socket): void => {
    open.add(socket.once('close', () => open.delete(socket)))
    accepted.set(`${socket.remotePort} ${socket.localPort}`, socket)
  }
  intercept(undo, Server.prototype, 'listen', (server, _, proceed) => {
    servers.add(server.prependListener('connection', accept))
    undo.push(() => server.off('connection', accept))
    return proceed()
  })
  const isIdle = (client: Socket): boolean => {
    const peer = client.connecting ? undefined : accepted.get(`${client.localPort} ${client.remotePort}`)
    const [near, far] = [readHandle(client), peer && readHandle(peer)]
    if (near === undefined || far === undefined) return false
    // A socket that was neither written to nor listened on is not idle yet: `fetch` is still compiling its HTTP parser,
    // in real time.
    const isStarting = near.bytesWritten === 0 && client.listenerCount('data') + client.listenerCount('readable') === 0
    return !isStarting && !hasUnread(near, far) && !hasUnread(far, near)
  }
  return {
    isIdle,
    closeAll() {
      for (const server of servers) if (server.listening) server.close()
      for (const socket of open) socket.destroy()
    },
  }
}
