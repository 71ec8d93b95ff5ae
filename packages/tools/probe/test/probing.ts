/** Runs `probe`, and watches what it sends. */

import type { ProbeResult } from '@fourtwelve/probe'
import { main } from 'fourtwelve/commands'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer, request, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import type { TestContext } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { memoryIo } from '../../../fourtwelve/test/memory-io.ts'
import { BIN } from '../../../fourtwelve/test/start-process.ts'

/** The default rate makes a probe take longer. */
const chooseRate = (words: readonly string[]) => (words.includes('--rate') ? [] : ['--rate', '50'])
/** `delayWrite` closes the connection instead of sending this status. */
const LOST = 599

export function startProbe({ onTestFinished }: TestContext, words: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const child = spawn(process.execPath, [BIN, 'probe', ...chooseRate(words), ...words], { env })
  onTestFinished(() => void child.kill('SIGKILL'))
  let [out, err] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text: string) => (out += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => (err += text))
  return { child, ended: once(child, 'close').then(() => describeEnd(child.exitCode, out, err)) }
}

/** In this process, which is quicker where no signal is needed. */
export async function probe(words: readonly string[], env: NodeJS.ProcessEnv = {}, rate = chooseRate(words)) {
  const io = memoryIo({ env })
  const code = await main(['probe', ...rate, ...words], { ...io, untilSignal: () => new Promise(() => undefined) })
  return { ...describeEnd(code, io.out(), io.err()), files: io.files }
}

const describeEnd = (code: number | null, out: string, err: string) => ({
  code,
  out,
  err,
  /** Without the line breaks of wrapping. */
  text: (err + out).replaceAll(/\s+/g, ' '),
  json: (out.startsWith('{') ? JSON.parse(out) : null) as ProbeResult,
})

export interface Seen {
  readonly method: string
  readonly path: string
  readonly token: string | undefined
  readonly namespace: string | undefined
  readonly body: string
  readonly at: number
}

interface ProxyOptions {
  /** A status with which the proxy answers itself. */
  readonly refuse?: (seen: Seen) => number | null
  readonly create?: (listener: RequestListener) => Server
}

/** A proxy in front of a node, which records the requests. */
export async function watchNode({ onTestFinished }: TestContext, node: string, options: ProxyOptions = {}) {
  const { refuse = () => null, create = (listener) => createServer(listener) } = options
  const requests: Seen[] = []
  const server = create(async (incoming, response) => {
    const { method = '', url = '', headers } = incoming
    const body = await buffer(incoming).catch(() => Buffer.alloc(0))
    const [token, namespace] = [headers['x-vault-token'], headers['x-vault-namespace']] as (string | undefined)[]
    const seen = { method, path: url.slice('/v1/'.length), token, namespace, body: String(body), at: performance.now() }
    requests.push(seen)
    const status = refuse(seen)
    if (status !== null) return void response.writeHead(status).end('{"errors":["refused by the test"]}')
    request(node + url, { method, headers }, (answer) =>
      answer.on('error', () => response.destroy()).pipe(response.writeHead(answer.statusCode ?? 0, answer.headers)),
    )
      .on('error', () => response.destroy())
      .end(body)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const { port } = server.address() as AddressInfo
  return { address: `http://127.0.0.1:${port}`, port, requests }
}

/**
 * A proxy that closes the connection of the first POST that matches `isLate`, and passes that request to the node only
 * after the response to a request that matches `isDue`, or when the test calls `deliver`.
 */
export async function delayWrite(
  context: TestContext,
  node: string,
  isLate: (seen: Seen) => boolean,
  isDue: (method: string, path: string) => boolean = () => false,
) {
  let late: Seen | undefined
  let delivered: Promise<number> | undefined
  const deliver = (): Promise<number> => {
    if (late === undefined) throw new Error('no write was delayed')
    const { path, token, body } = late
    return (delivered ??= send(node, path, { token, body: JSON.parse(body) }).then(({ status }) => status))
  }
  const watched = await watchNode(context, node, {
    refuse: (seen) => (late === undefined && seen.method === 'POST' && isLate(seen) ? ((late = seen), LOST) : null),
    create: (listener) =>
      createServer(async (incoming, response) => {
        await delivered
        const writeHead = response.writeHead.bind(response)
        response.writeHead = (status, headers) => {
          if (status === LOST) incoming.socket.destroy()
          else if (late !== undefined && isDue(incoming.method ?? '', incoming.url ?? '')) void deliver()
          return writeHead(status, headers)
        }
        listener(incoming, response)
      }),
  })
  return { ...watched, deliver }
}
