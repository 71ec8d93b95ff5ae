/** Watches the connections from a program to its own servers. Simulated time may pass while they carry no bytes. */

import { Server, type Socket } from 'node:net'
import { intercept, type Undo } from './scope.ts'

interface Handle {
  readonly bytesRead: number
  readonly bytesWritten: number
  readonly reading?: boolean
  /** TLS wraps the handle of the connection. */
  readonly _parent?: Handle
}

const readHandle = (socket: Socket): Handle | undefined => {
  const { _handle: handle } = socket as { _handle?: Handle | null }
  return handle?._parent ?? handle ?? undefined
}

const hasUnread = (from: Handle, to: Handle): boolean => to.reading !== false && from.bytesWritten > to.bytesRead

/** Returns a function that checks whether a socket leads to a server of the program, and has nothing in transit. */
export function watchOwnServers(undo: Undo): (client: Socket) => boolean {
  const accepted = new Map<string, Socket>()
  const accept = (socket: Socket): void => void accepted.set(`${socket.remotePort} ${socket.localPort}`, socket)
  intercept(undo, Server.prototype, 'listen', (server, _, proceed) => {
    server.prependListener('connection', accept)
    undo.push(() => server.off('connection', accept))
    return proceed()
  })
  return (client) => {
    const peer = client.connecting ? undefined : accepted.get(`${client.localPort} ${client.remotePort}`)
    const [near, far] = [readHandle(client), peer && readHandle(peer)]
    if (near === undefined || far === undefined) return false
    // Before `fetch` reads its first connection, it compiles its parser in real time.
    const isStarting = near.bytesWritten === 0 && client.listenerCount('data') + client.listenerCount('readable') === 0
    return !isStarting && !hasUnread(near, far) && !hasUnread(far, near)
  }
}
