/**
 * Tracks a program's real I/O, such as file access, so that simulated time can stand still until that I/O has finished.
 */

import { ChildProcess } from 'node:child_process'
import { webcrypto } from 'node:crypto'
import { Socket } from 'node:net'
import type { OwnServers } from './own-servers.ts'
import { intercept, type Undo } from './scope.ts'

export interface RealIo {
  /**
   * Records an asynchronous resource that the program has created. `type` is the resource's type in `node:async_hooks`.
   */
  begin(id: number, type: string, resource: object): void
  /** Records that the callback of the resource with this ID has run, so that its operation has finished. */
  end(id: number): void
  /** Records a socket that the program connects to a real address, outside the simulated cluster. */
  connect(socket: Socket, address: string): void
  /** Describes an unfinished operation, such as `a file` or `node:crypto`, or returns null if there is none. */
  findOperation(): string | null
  /**
   * Describes a real connection or a child process that the program may be waiting for, or returns null if there is
   * none.
   */
  findPeer(): string | null
  /** The real addresses that the program has connected to. */
  readonly addresses: ReadonlySet<string>
}

interface Resource {
  /** The completion callback of a `node:crypto` job. A job that runs synchronously has none. */
  readonly ondone?: unknown
  /** The input that a `node:zlib` stream is processing. It is null or undefined while the stream is idle. */
  readonly buffer?: unknown
}

const FILE_OR_NAME = /^(?:FSREQ|FILEHANDLECLOSEREQ|GETADDRINFOREQ|GETNAMEINFOREQ|QUERYWRAP)/
const CRYPTOGRAPHY = /(?<!^HTTPCLIENT)REQUEST$/

export function watchRealIo(undo: Undo, ownServers: OwnServers): RealIo {
  const operations = new Map<number, string>()
  const jobs = new Map<number, Resource>()
  const compressions = new Set<Resource>()
  const children = new Set<ChildProcess>()
  const opened = new Map<Socket, string>()
  /**
   * The real connections that the program has written to, including those opened before the run. Each maps to its
   * `bytesRead` at the last write, so an unchanged count means that the response is still outstanding.
   */
  const used = new Map<Socket, number>()
  const addresses = new Set<string>()
  const isAwaited = (socket: Socket): boolean => isHeld(socket) && !ownServers.isIdle(socket)
  let promised = 0

  intercept(undo, Socket.prototype, 'write', (socket, _, proceed) => {
    if (isHeld(socket) && socket.remotePort !== undefined && !isAccepted(socket)) used.set(socket, socket.bytesRead)
    return proceed()
  })
  intercept(undo, ChildProcess.prototype as ChildProcess & { spawn(): void }, 'spawn', (child, _, proceed) => {
    children.add(child.once('close', () => children.delete(child)))
    return proceed()
  })
  // Track `crypto.subtle` through its promises, because from Node.js 24 on its jobs have no callback.
  const subtle = Object.getPrototypeOf(webcrypto.subtle) as Record<string, unknown>
  for (const name of Object.keys(subtle))
    intercept(undo, subtle, name, (_, __, proceed) => {
      promised += 1
      return Promise.resolve(proceed()).finally(() => (promised -= 1))
    })

  return {
    addresses,
    begin(id, type, resource) {
      if (FILE_OR_NAME.test(type)) operations.set(id, type.startsWith('F') ? 'a file' : 'a name lookup')
      else if (CRYPTOGRAPHY.test(type)) jobs.set(id, resource)
      else if (type === 'ZLIB') compressions.add(resource)
    },
    end(id) {
      operations.delete(id)
      jobs.delete(id)
    },
    connect(socket, address) {
      opened.set(socket, address)
      addresses.add(address)
    },
    findOperation() {
      for (const name of operations.values()) return name
      for (const [id, { ondone }] of jobs) {
        if (ondone !== undefined) return 'node:crypto'
        jobs.delete(id)
      }
      for (const { buffer } of compressions) if (buffer != null) return 'node:zlib'
      return promised > 0 ? 'crypto.subtle' : null
    },
    findPeer() {
      for (const { spawnfile } of children) return `the process ${spawnfile}`
      for (const [socket, address] of opened) if (isAwaited(socket)) return `its connection to ${address}`
      for (const [socket, bytes] of used)
        if (isAwaited(socket) && socket.bytesRead === bytes)
          return `a response from ${socket.remoteAddress}:${socket.remotePort}`
      return null
    },
  }
}

/**
 * Returns whether a socket is ref'ed, so that it keeps the process running. HTTP clients unref their idle connections,
 * so a ref'ed socket is probably in use.
 */
const isHeld = (socket: Socket): boolean => {
  const { _handle: handle } = socket as { _handle?: { hasRef?(): boolean; _parent?: { hasRef(): boolean } } | null }
  // For a TLS socket, the TCP handle is in `_parent`.
  return (handle?._parent ?? handle)?.hasRef?.() === true
}

const isAccepted = (socket: Socket): boolean => (socket as { server?: unknown }).server != null
