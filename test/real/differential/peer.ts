/**
 * What the real server connects to: one loopback port that plays Kubernetes's token review and PostgreSQL. It accepts
 * every token and every statement, as fourtwelve does without asking anybody.
 */

import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { json } from 'node:stream/consumers'

export interface Peer {
  readonly host: string
  stop(): Promise<void>
}

export async function startPeer(): Promise<Peer> {
  const kubernetes = createHttpServer((request, response) => {
    json(request)
      .then((review) => response.writeHead(201, { 'content-type': 'application/json' }).end(reviewToken(review)))
      .catch(() => response.writeHead(401).end())
  })
  const sockets = new Set<Socket>()
  const server = createServer((socket) => {
    sockets.add(socket.setNoDelay())
    socket.on('error', () => socket.destroy()).on('close', () => sockets.delete(socket))
    socket.once('readable', () => {
      const first = socket.read() as Buffer | null
      if (first === null) return
      socket.unshift(first)
      // PostgreSQL's first message starts with its length.
      if (first[0] === 0) imitatePostgres(socket)
      else kubernetes.emit('connection', socket)
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    async stop() {
      for (const socket of sockets) socket.destroy()
      await once(server.close(), 'close')
    },
  }
}

function reviewToken(review: unknown): string {
  const { token, audiences } = (review as { spec: { token: string; audiences?: string[] } }).spec
  const claims = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) as {
    'kubernetes.io': { namespace: string; serviceaccount: { name: string; uid: string } }
  }
  const { namespace, serviceaccount } = claims['kubernetes.io']
  const user = { username: `system:serviceaccount:${namespace}:${serviceaccount.name}`, uid: serviceaccount.uid }
  return JSON.stringify({ status: { authenticated: true, user, audiences } })
}

function encodeMessage(type: string, body: string = ''): Buffer {
  const message = Buffer.from(`${type}....${body}`, 'latin1')
  message.writeInt32BE(message.length - 1, 1)
  return message
}

const READY = encodeMessage('Z', 'I')
const DONE = encodeMessage('C', 'OK\0')
const GREETING = [
  encodeMessage('R', '\0\0\0\0'),
  encodeMessage('S', 'standard_conforming_strings\0on\0'),
  encodeMessage('S', 'client_encoding\0UTF8\0'),
  READY,
]

/** Answers the messages of PostgreSQL's protocol 3.0. No statement returns a row. */
function imitatePostgres(socket: Socket): void {
  let pending = Buffer.alloc(0)
  let isGreeted = false
  let parameters = 0
  const answer = (type: string, body: string): readonly Buffer[] => {
    if (type === 'P') parameters = new Set(body.match(/\$\d/g)).size
    const texts = `\0${String.fromCharCode(parameters)}${'\0\0\0\u0019'.repeat(parameters)}`
    const answers: Record<string, readonly Buffer[]> = {
      Q: [DONE, READY],
      P: [encodeMessage('1')],
      D: [...(body.startsWith('S') ? [encodeMessage('t', texts)] : []), encodeMessage('n')],
      B: [encodeMessage('2')],
      E: [DONE],
      C: [encodeMessage('3')],
      S: [READY],
    }
    return answers[type] ?? []
  }
  socket.on('data', (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk])
    for (;;) {
      const start = isGreeted ? 1 : 0
      if (pending.length < start + 4 || pending.length < start + pending.readInt32BE(start)) return
      const end = start + pending.readInt32BE(start)
      const [type, body] = [pending.toString('latin1', 0, 1), pending.toString('latin1', start + 4, end)]
      socket.write(Buffer.concat(isGreeted ? answer(type, body) : GREETING))
      isGreeted = true
      pending = pending.subarray(end)
    }
  })
  socket.resume()
}
