/**
 * Runs the same programs on real and on simulated sockets, and compares the order of their events, ticks and promises.
 * Each step of a program is caused by the step before, so the order does not depend on the machine's speed.
 */

import { simulate } from '@fourtwelve/test-cluster/fixture'
import { once, type EventEmitter } from 'node:events'
import http from 'node:http'
import { connect, createServer, Socket, type AddressInfo, type Server } from 'node:net'
import type { Duplex } from 'node:stream'
import { describe, expect, onTestFinished, test } from 'vitest'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { runInScope } from '../dist/simulate/process/scope.js'
import { DOMAIN, interceptSockets } from '../dist/simulate/process/sockets.js'

type Note = (what: string) => void
type Address = { readonly host: string; readonly port: number }
type Client = (address: Address, note: Note) => Promise<unknown>
/** The value null stands for a server that refuses connections. */
type Serve = ((socket: Duplex) => void) | null

const EVENTS = ['socket', 'connect', 'ready', 'response', 'data', 'aborted', 'end', 'finish', 'error', 'close']
const RESPONSE = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'

const describeValue = (value: unknown): string => (typeof value === 'boolean' ? value : (Object(value).code ?? ''))

/** Notes the events of a socket, request or response until it closes. */
function watch(name: string, emitter: EventEmitter, note: Note): Promise<unknown> {
  for (const event of EVENTS) emitter.on(event, (value) => note(`${name} ${event} ${describeValue(value)}`))
  return new Promise((done) => emitter.once('close', done))
}

const useSocket =
  (act: (socket: Socket, onWritten: (error?: unknown) => void) => unknown): Client =>
  (address, note) => {
    const socket = connect(address)
    const closed = watch('socket', socket, note)
    act(socket, (error) => note(`written ${describeValue(error)}`))
    return closed
  }

const CLIENTS: Record<string, Client> = {
  'writes at once': useSocket((socket, done) => socket.write('a', done)),
  'writes when connected': useSocket((socket, done) => socket.on('connect', () => socket.write('a', done))),
  'ends at once': useSocket((socket) => socket.end()),
  'gives up at once': useSocket((socket, done) => [socket.write('a', done), socket.destroy()]),
  'fails when connected': useSocket((socket) => socket.on('connect', () => socket.destroy(new Error('no')))),
  'resets when connected': useSocket((socket) => socket.on('ready', () => socket.resetAndDestroy())),
  'uses node:http': (address, note) =>
    new Promise((done) => {
      const request = http.get({ ...address, agent: new http.Agent({ keepAlive: true }) })
      void watch('request', request, note)
      request.on('response', (response) => void watch('response', response, note))
      // Newer versions of Node.js watch an idle socket through its native handle, which a simulated socket lacks.
      request.on('socket', (socket) =>
        done(
          watch(
            'socket',
            socket.on('free', () => socket.destroy()),
            note,
          ),
        ),
      )
    }),
}

function reset(socket: Duplex): void {
  if (socket instanceof Socket) return void socket.resetAndDestroy()
  socket.pause().unshift('unread')
  socket.destroy()
}

const onRequest =
  (act: (socket: Duplex) => unknown): Serve =>
  (socket) =>
    socket
      .once('data', () => act(socket))
      .on('end', () => socket.end())
      .on('error', () => undefined)

const SERVERS: Record<string, Serve> = {
  answered: onRequest((socket) => socket.end(RESPONSE)),
  refused: null,
  reset: onRequest(reset),
  'closed before the response': onRequest((socket) => socket.destroy()),
  'closed during the response': onRequest((socket) => socket.end(RESPONSE.slice(0, -1))),
}

/** Node.js runs ticks first after a callback, but promises first after a promise. */
const STARTS = [setImmediate, queueMicrotask]

async function trace(client: Client, address: Address): Promise<readonly string[]> {
  const lines: string[] = []
  const note: Note = (what) => {
    lines.push(what)
    process.nextTick(() => lines.push(`tick after ${what}`))
    void Promise.resolve().then(() => lines.push(`promise after ${what}`))
  }
  for (const start of STARTS) {
    await new Promise((done) => start(() => [done(client(address, note)), note('started')]))
    await new Promise((done) => setImmediate(done))
  }
  return lines
}

async function listen(server: Server): Promise<Address> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
}

async function traceReal(client: Client, serve: Serve): Promise<readonly string[]> {
  const address = await listen(createServer(serve ?? undefined))
  if (serve !== null) return trace(client, address)
  // The local port of a connection refuses others, and no other test can get that port meanwhile.
  const holder = connect({ ...address, localAddress: address.host })
  await once(holder, 'connect')
  return trace(client, { ...address, port: Number(holder.localPort) }).finally(() => holder.destroy())
}

const traceSimulated = (client: Client, serve: Serve): Promise<readonly string[]> =>
  runInScope((undo) => {
    interceptSockets(undo, {
      accept(_, socket) {
        serve?.(socket)
        return serve !== null
      },
      onRealConnection: () => expect.unreachable(),
    })
    return trace(client, { host: `n0.${DOMAIN}`, port: 8200 })
  })

describe.skipIf(lacksOnWindows('POSIX sockets')).each(Object.entries(SERVERS))(
  'a connection that is %s',
  (_, serve) => {
    test.each(Object.entries(CLIENTS))('has the real order of events if the client %s', async (__, client) => {
      const real = await traceReal(client, serve)
      expect(real.filter((line) => line.startsWith('socket close'))).toHaveLength(STARTS.length)
      expect(await traceSimulated(client, serve)).toEqual(real)
    })
  },
)

test('a client can handle a refusal with a listener that it adds one promise later, as got 11 does', async () => {
  const code = await simulate({ allow: ['failed-requests'] }, async ({ kill, address }) => {
    await kill('n1')
    const request = await new Promise<EventEmitter>((done) => process.nextTick(() => done(http.get(address('n1')))))
    return (await once(request, 'error'))[0].code
  })
  expect(code).toBe('ECONNREFUSED')
})

test.each([
  ['kill', 'ECONNREFUSED'],
  ['restart', 200],
] as const)(
  'after %s, a client does not reuse its closed connection, as on a live cluster',
  async (fault, expected) => {
    await simulate({ allow: ['failed-requests'] }, async (cluster) => {
      const ask = (): Promise<unknown> =>
        once(http.get(`${cluster.address('n1')}/v1/sys/seal-status`), 'response').then(
          ([response]) => response.resume().statusCode,
          ({ code }) => code,
        )
      await ask()
      await cluster.sleep('10ms')
      await cluster[fault]('n1')
      expect(await ask()).toBe(expected)
    })
  },
)

test('many refused connections in a row take no simulated time', async () => {
  await simulate({ allow: ['failed-requests'] }, async ({ kill, address }) => {
    await kill('n1')
    const deadline = AbortSignal.timeout(1_000)
    for (let attempt = 0; attempt < 150; attempt++) await once(http.get(address('n1')), 'error')
    expect(deadline.aborted).toBe(false)
  })
})

test('fetch times out at the same simulated time before and after a real request', async () => {
  const run = (): Promise<unknown> =>
    simulate({ allow: ['failed-requests'] }, async ({ pause, address }) => {
      await pause('n1')
      return fetch(`${address('n1')}/v1/sys/seal-status`).catch(({ cause }) => [cause.code, Date.now()])
    })
  const before = await run()
  expect(before).toContain('UND_ERR_HEADERS_TIMEOUT')
  const { host, port } = await listen(http.createServer((_, response) => response.end()))
  await (await fetch(`http://${host}:${port}`)).text()
  expect(await run()).toEqual(before)
})
