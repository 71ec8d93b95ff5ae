/** Begins TLS on a connection, or tells a client that it has sent plain HTTP, as Go's server does. */

import type { Socket } from 'node:net'
import { createServer, type TlsOptions } from 'node:tls'
import { startRunningTimeout } from './running-timeout.ts'
import { LINGER_MS } from './options.ts'

const RECORD_HEADER_BYTES = 5
/** Go recognizes plain HTTP on a TLS port only by these first bytes, so LIST, PATCH and DELETE get no response. */
const PLAIN_STARTS: ReadonlySet<string> = new Set(['GET /', 'HEAD ', 'POST ', 'PUT /', 'OPTIO'])
const NOT_TLS = 'HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n'

/**
 * Returns a handler for new connections, which passes each to `accept` after the TLS handshake. The client must begin
 * the handshake within `timeoutMs`.
 */
export function createTlsHandshake(
  options: TlsOptions,
  timeoutMs: number,
  accept: (socket: Socket) => void,
): (socket: Socket) => void {
  const server = createServer({ ...options, ALPNProtocols: ['http/1.1'] }, accept)
  return (socket) => {
    const destroy = (): void => void socket.destroy()
    const cancelTimeout = startRunningTimeout(timeoutMs, destroy)
    const peek = (): void => {
      const start: unknown = socket.read(RECORD_HEADER_BYTES)
      if (!Buffer.isBuffer(start)) return
      if (start.length < RECORD_HEADER_BYTES) return destroy()
      cancelTimeout()
      socket.off('readable', peek).off('end', destroy)
      if (PLAIN_STARTS.has(start.toString('latin1'))) {
        // Closing with unread bytes would reset the connection, and the client could lose the response.
        socket.end(NOT_TLS).resume()
        return void setTimeout(destroy, LINGER_MS).unref()
      }
      socket.unshift(start)
      server.emit('connection', socket)
    }
    socket.on('readable', peek).on('end', destroy).on('error', destroy).on('close', cancelTimeout)
  }
}
