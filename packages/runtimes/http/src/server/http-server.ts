/**
 * An HTTP/1.1 server that handles requests and responses as whole values. The server of Node.js takes twice the CPU
 * time, because each request and response is a stream, and its parser rejects the method LIST.
 */

import { createServer, type Socket } from 'node:net'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { Connection, type ConnectionOptions } from './connection.ts'
import { CLOSE_GRACE_MS } from './options.ts'
import { createTlsHandshake } from './tls-handshake.ts'
import { listen } from './listen.ts'

export interface HttpServer {
  /** Starts listening, and resolves with the port. Port 0 picks a free port. Rejects if the port cannot be bound. */
  listen(port: number, host: string): Promise<number>
  /** Stops accepting connections, and closes the open ones within `graceMs`. */
  close(graceMs?: number): Promise<void>
}

export interface HttpServerOptions extends ConnectionOptions {
  /**
   * The server's key and certificate in PEM. Without them, the server speaks plain HTTP. With `asksForCertificate`, a
   * client certificate is requested, but neither required nor verified.
   */
  readonly tls?: { readonly key: string; readonly cert: string; readonly asksForCertificate?: boolean } | undefined
}

/** Limits for the interval at which timeouts of connections are checked, in milliseconds. */
const CHECK_INTERVAL_MIN_MS = 10
const CHECK_INTERVAL_MAX_MS = 250
/**
 * The most connections that may wait to be accepted. The kernel lowers this to its own limit (`somaxconn`), which is
 * what Vault gets from Go. With the 511 of Node.js, a burst of connections to a busy node would be delayed or reset.
 */
const BACKLOG_MAX = 65_535

export function createHttpServer({ tls, ...options }: HttpServerOptions): HttpServer {
  const connections = new Map<Socket, Connection>()
  const accept = (socket: Socket): void => {
    connections.set(socket, new Connection(socket, options))
    socket.on('close', () => connections.delete(socket))
  }
  const { readHeaders, readRequest, response, idle } = options.limits
  const asking = tls?.asksForCertificate === true ? { requestCert: true, rejectUnauthorized: false } : {}
  const begin =
    tls === undefined ? accept : createTlsHandshake({ ...tls, ...asking }, readHeaders / MICROS_PER_MS, accept)
  /** All open sockets, including those whose TLS handshake is not complete. */
  const sockets = new Set<Socket>()
  // Half-open connections are allowed, because a client may close its side and still read the response.
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    sockets.add(socket.on('close', () => sockets.delete(socket)))
    begin(socket)
  })
  const shortestMs = Math.min(readHeaders, readRequest, response, idle) / MICROS_PER_MS
  const interval = Math.min(CHECK_INTERVAL_MAX_MS, Math.max(CHECK_INTERVAL_MIN_MS, shortestMs / 4))
  let checkedAt = performance.now()
  const timer = setInterval(() => {
    const now = performance.now()
    const stalledMs = Math.max(0, now - checkedAt - 2 * interval)
    checkedAt = now
    for (const connection of connections.values()) connection.checkTimeout(now, stalledMs)
  }, interval).unref()

  return {
    listen: (port, host) => listen(server, port, host, BACKLOG_MAX),
    close: (graceMs = CLOSE_GRACE_MS) =>
      new Promise((resolve) => {
        const grace = setTimeout(() => {
          for (const socket of sockets) socket.destroy()
        }, graceMs)
        server.close(() => {
          clearTimeout(grace)
          clearInterval(timer)
          resolve()
        })
        for (const connection of connections.values()) connection.close()
      }),
  }
}
