/** Passes a WebSocket through the load balancer, by piping the client's connection to the node that has accepted it. */

import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { headerLines, type HttpResponse } from './server/http-response.ts'

/**
 * How long a tunnel may be idle before it is closed. A node sends a ping every 30 s, so this happens only if the client
 * has stopped reading or the node has stopped sending.
 */
const IDLE_MS_MAX = 120_000

/**
 * Returns a 101 response that takes over the client's connection and pipes it to and from the socket `node`. `reply` is
 * the node's own 101 response, and `received` holds the bytes that followed its headers.
 */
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
