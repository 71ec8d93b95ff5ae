/** Connects a client of the load balancer with a node that has accepted the client's WebSocket. */

import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { headerLines, type HttpResponse } from './server/http-response.ts'

/** A node sends a ping every 30 s, so a tunnel is idle for this long only if its client has stopped reading. */
const IDLE_MS_MAX = 120_000

/** `received` holds the bytes that the node has sent after the headers of its `reply`. */
export function createTunnel(reply: IncomingMessage, node: Socket, received: Buffer): HttpResponse {
  node.on('error', () => node.destroy())
  return {
    status: 101,
    headers: reply.rawHeaders,
    body: null,
    takeOver(client, headers) {
      if (client === null) return void node.destroy()
      client.write(`HTTP/1.1 101 Switching Protocols\r\n${headerLines(headers)}\r\n`, 'latin1')
      client.write(received)
      const closeClient = (): void => void client.end(() => client.destroy())
      if (node.destroyed) return closeClient()
      node.on('close', closeClient)
      client.on('close', () => node.destroy())
      node.setTimeout(IDLE_MS_MAX, () => client.destroy())
      node.pipe(client, { end: false })
      client.pipe(node)
    },
  }
}
