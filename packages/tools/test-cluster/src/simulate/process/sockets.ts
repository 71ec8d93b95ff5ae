/**
 * Connects a program's sockets to in-memory servers. The HTTP client's own code runs unchanged on such a socket, so it
 * follows redirects, reuses connections and reports errors as it does on a real one.
 *
 * Invariant: whatever a real socket learns from the operating system arrives in its own callback of the event loop, so
 * the program's pending ticks and promises run first.
 */

import { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { setImmediate } from 'node:timers'
import tls from 'node:tls'
import { intercept, isInAbandonedProgram, type Undo } from './scope.ts'

/**
 * The domain of the simulated cluster's host names. Names below `.invalid` never resolve, so a request that is sent
 * after its run has ended cannot reach a real server.
 */
export const DOMAIN = 'fourtwelve.invalid'

interface SocketOptions {
  /** Receives the server's end of a new connection to a host below DOMAIN. Returns false to refuse the connection. */
  readonly accept: (host: string, socket: Duplex) => boolean
  readonly onRealConnection: (socket: Socket, address: string) => void
}

export interface Sockets {
  /**
   * Returns whether a client has opened a connection but has not started to use it. This happens while `fetch` compiles
   * its HTTP parser, which takes real time.
   */
  isStarting(): boolean
  /** Closes all connections, and returns whether there were any. */
  closeAll(): boolean
  /** Keeps the open connections from ever closing, so that no timeout resumes the code that waits for them. */
  freezeAll(): void
}

interface Target {
  readonly host: string
  readonly port: number
  readonly timeout: number | undefined
  readonly onConnect: (() => void) | undefined
}

/** Node.js passes all writes of a socket to this private method. */
interface SocketWriter {
  _writeGeneric(isList: boolean, data: unknown, encoding: BufferEncoding, done: () => void): void
}

const LOOPBACK = '127.0.0.1'
const CLIENT_PORT = 50_000

export function interceptSockets(undo: Undo, { accept, onRealConnection }: SocketOptions): Sockets {
  const open = new Set<Socket>()
  const unused = new Set<Socket>()

  const connect = (client: Socket, { host, port, onConnect }: Target, events: readonly string[]): Socket => {
    const server = joinInMemory(client, port)
    unused.add(client)
    server.once('data', () => unused.delete(client)).pause()
    open.add(client.once('close', () => open.delete(client)))
    if (onConnect !== undefined) client.once(events.at(-1) ?? '', onConnect)
    setImmediate(() => {
      if (client.destroyed) return
      if (!accept(host, server)) return void client.destroy(refuse(host, port))
      server.resume()
      Object.assign(client, { connecting: false })
      for (const event of events) client.emit(event)
    })
    return client
  }

  intercept(undo, Socket.prototype, 'connect', (socket, given, proceed) => {
    const target = readTarget(given)
    if (!isSimulated(target.host)) {
      onRealConnection(socket, Number.isNaN(target.port) ? target.host : `${target.host}:${target.port}`)
      return proceed()
    }
    if (!(socket instanceof tls.TLSSocket)) return connect(socket, target, ['connect', 'ready'])
    return socket.destroy(new Error('simulate: this client cannot use the option tls: remove that option'))
  })
  intercept(undo, tls, 'connect', (_, given, proceed) => {
    const target = readTarget(given)
    if (!isSimulated(target.host)) return proceed()
    const socket = Object.assign(new Socket(), { encrypted: true, authorized: true, alpnProtocol: false })
    return connect(socket.setTimeout(target.timeout ?? 0), target, ['connect', 'ready', 'secureConnect'])
  })

  return {
    isStarting() {
      for (const socket of unused)
        if (socket.destroyed || socket.listenerCount('data') + socket.listenerCount('readable') > 0)
          unused.delete(socket)
      return unused.size > 0
    },
    closeAll() {
      const hasAny = open.size > 0
      for (const socket of open) socket.destroy()
      return hasAny
    },
    freezeAll() {
      for (const socket of open) socket.destroy = () => socket
    },
  }
}

/** A socket that the server has closed takes one turn of the event loop each for `end`, `finish` and `close`. */
const TURNS_TO_CLOSE = 3

export async function waitForClosingSockets(): Promise<void> {
  for (let turn = 0; turn < TURNS_TO_CLOSE; turn++) await new Promise((done) => setImmediate(done))
}

export const isSimulated = (host: string): boolean => host.endsWith(`.${DOMAIN}`)

const refuse = (host: string, port: number): Error =>
  Object.assign(new Error(`connect ECONNREFUSED ${host}:${port}`), { code: 'ECONNREFUSED', syscall: 'connect', port })

const createResetError = (): Error =>
  Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET', syscall: 'read' })

/**
 * Parses the arguments of `socket.connect` or `tls.connect`. It accepts `(options)`, `(port, host, options)` and
 * `(path)`, each with an optional callback, and also the same arguments wrapped in an array.
 */
function readTarget(given: readonly unknown[]): Target {
  const all = given.flat()
  const options = (all.find((each) => typeof each === 'object' && each !== null) ?? {}) as Record<string, unknown>
  const [first, second] = all
  const host = [second, options['host'], options['path'], first].find((each) => typeof each === 'string')
  return {
    host: host ?? 'localhost',
    port: Number(options['port'] ?? (typeof first === 'object' ? undefined : first)),
    timeout: typeof options['timeout'] === 'number' ? options['timeout'] : undefined,
    onConnect: all.find((each): each is () => void => typeof each === 'function'),
  }
}

/** Turns an unconnected socket into one end of an in-memory connection, and returns the server's end. */
function joinInMemory(client: Socket, port: number): Duplex {
  const restartIdleTimer = (): void => {
    if (client.timeout !== undefined && client.timeout > 0) client.setTimeout(client.timeout)
  }
  const deliver = (bytes: Buffer | null): void => {
    if (client.destroyed) return
    restartIdleTimer()
    client.push(bytes)
    // This read makes a socket emit `end` even if the program does not read from it.
    if (bytes === null) client.read(0)
  }
  const server = new Duplex({
    read: () => undefined,
    write(bytes: Buffer, _, done) {
      setImmediate(deliver, bytes)
      done()
    },
    final(done) {
      setImmediate(deliver, null)
      done()
    },
    destroy(error, done) {
      // TCP resets a connection that is closed with unread bytes.
      if (this.readableLength > 0) setImmediate(() => client.destroy(createResetError()))
      else setImmediate(deliver, null)
      done(error)
    },
  })
  const original = Socket.prototype as Socket & SocketWriter
  const members: Partial<Socket> & SocketWriter = {
    connecting: true,
    remoteAddress: LOOPBACK,
    remotePort: port,
    remoteFamily: 'IPv4',
    localAddress: LOOPBACK,
    localPort: CLIENT_PORT,
    ref: () => client,
    unref: () => client,
    _read: () => undefined,
    resetAndDestroy: () => client.destroy(),
    _writeGeneric(isList, data, encoding, done) {
      // An abandoned program cannot connect, but a shared pool can give it a connection of the current run.
      if (isInAbandonedProgram()) return void client.destroy(createResetError())
      // The original methods wait for the connection, and then call these methods again.
      if (client.connecting) return original._writeGeneric.call(client, isList, data, encoding, done)
      restartIdleTimer()
      const single = { chunk: data, encoding }
      for (const part of isList ? (data as (typeof single)[]) : [single]) server.push(part.chunk, part.encoding)
      done()
    },
    _final(done) {
      if (client.connecting) return original._final.call(client, done)
      setImmediate(done)
      server.push(null)
    },
    _destroy(error, done) {
      // Without a handle to close, Node.js would emit `close` in the next tick, and without its argument `hadError`.
      Object.assign(client, { _handle: { close: setImmediate, bytesRead: 0, bytesWritten: 0 } })
      original._destroy.call(client, error, done)
      server.destroy()
    },
  }
  Object.defineProperties(client, Object.getOwnPropertyDescriptors(members))
  Object.defineProperty(client, 'pending', { get: () => client.connecting })
  // Remove the listeners to free memory. `fetch` keeps a closed socket until a full garbage collection, and the
  // listeners refer to the whole cluster.
  server.once('close', () => server.removeAllListeners())
  return Object.assign(server, { remoteAddress: LOOPBACK, remotePort: CLIENT_PORT })
}
