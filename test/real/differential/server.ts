/** The two servers: one real node with Raft storage, and one node of fourtwelve. Both are sent real HTTP requests. */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { Agent, request as httpRequest } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SERVER_STARTED, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { BIN } from '../../../packages/fourtwelve/test/start-process.ts'
import { launch } from '../../kit/programs.ts'
import { freePort } from '../../kit/real-servers.ts'
import { WAIT_TIMEOUT_MS } from '../../kit/timeouts.ts'
import { eventually } from '../../kit/waiting.ts'
import type { Referee } from './referees.ts'
import { textAt, type StepRequest } from './sequence.ts'

export interface Answer {
  readonly status: number
  /** Parsed; the text itself if it is not JSON; null if there is none. */
  readonly body: JsonValue
}

interface Connection {
  /** `request` has its values filled in. */
  send(request: StepRequest): Promise<Answer>
  stop(): Promise<void>
}

export interface Server extends Connection {
  readonly version: string
  /** What every sequence may name: `root`, `unsealKey` and `address`. */
  readonly given: Readonly<Record<string, string>>
}

/** A file system in memory spares the real server a flush for every write. */
const newFolder = (): string => mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'differential-'))

/** Dev mode has no Raft, so its status paths would not be comparable. */
export async function startReal({ program }: Referee): Promise<Server> {
  const folder = newFolder()
  const [host, clusterHost] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`]
  const config = {
    storage: { raft: { path: folder, node_id: 'n0', performance_multiplier: '1' } },
    listener: [{ tcp: { address: host, cluster_address: clusterHost, tls_disable: true } }],
    api_addr: `http://${host}`,
    cluster_addr: `https://${clusterHost}`,
    disable_mlock: true,
  }
  writeFileSync(join(folder, 'config.json'), JSON.stringify(config))
  return start(program, ['server', '-config=config.json'], folder, config.api_addr, SERVER_STARTED)
}

export async function startFourtwelve({ edition }: Referee, version: string): Promise<Server> {
  const port = await freePort()
  const settings = [
    edition === 'openbao' ? '--dialect=openbao' : `--set=switches.edition=${edition}`,
    `--set=version=${version}`,
  ]
  const options = ['--uninitialized', '--standbys=0', '--storage=memory', '--no-history', ...settings]
  const ports = [`--port=${port}`, `--control-port=${await freePort()}`]
  const address = `http://127.0.0.1:${port}`
  return start(process.execPath, [BIN, 'serve', ...options, ...ports], newFolder(), address, address)
}

/** The server gets no request before it prints `whenReady`, because another process may have taken its port. */
async function start(
  program: string,
  words: readonly string[],
  folder: string,
  address: string,
  whenReady: string,
): Promise<Server> {
  const env = { PATH: process.env['PATH'], HOME: folder, TMPDIR: folder }
  const { end, printed } = launch([program, ...words], { cwd: folder, env, stdio: ['ignore', 'pipe', 'ignore'] })
  const stop = async (): Promise<void> => {
    await end('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
  try {
    await eventually(() => {
      if (!printed.out.includes(whenReady)) throw new Error(`${program} has not opened ${address}: ${printed.out}`)
    })
  } catch (error) {
    await stop()
    throw error
  }
  return setUp(connect(address, stop), address)
}

/** Initializes and unseals a server, and mounts `secret/`. Stops it if that fails. */
async function setUp(connection: Connection, address: string): Promise<Server> {
  const repeat = async (method: string, path: string, token: string | null, body?: JsonObject): Promise<JsonValue> => {
    const attempt = async (): Promise<JsonValue> => {
      const answer = await connection.send({ method, path, token, ...(body && { body }) }).catch(String)
      if (typeof answer !== 'string' && answer.status < 300) return answer.body
      throw new Error(`${method} ${path} at ${address} fails after ${WAIT_TIMEOUT_MS} ms: ${JSON.stringify(answer)}`)
    }
    try {
      return await eventually(attempt)
    } catch (error) {
      await connection.stop()
      throw error
    }
  }
  const keys = await repeat('POST', 'sys/init', null, { secret_shares: 1, secret_threshold: 1 })
  const [root, unsealKey] = [textAt(keys, 'root_token') ?? '', textAt(keys, 'keys.0') ?? '']
  await repeat('POST', 'sys/unseal', null, { key: unsealKey })
  const health = await repeat('GET', 'sys/health', null)
  await repeat('POST', 'sys/mounts/secret', root, { type: 'kv', options: { version: '2' } })
  await repeat('GET', 'secret/config', root)
  return { ...connection, version: textAt(health, 'version') ?? '', given: { root, unsealKey, address } }
}

export function connect(address: string, stop: () => Promise<void>): Connection {
  const agent = new Agent({ keepAlive: true })
  return {
    send: (request) => send(address, agent, request),
    async stop() {
      agent.destroy()
      await stop()
    },
  }
}

function send(
  address: string,
  agent: Agent,
  { method, path, token, headers, body, raw }: StepRequest,
): Promise<Answer> {
  const text = raw ?? (body === undefined ? undefined : JSON.stringify(body))
  const length = text === undefined ? {} : { 'content-length': String(Buffer.byteLength(text)) }
  const sent = { ...(token === null ? {} : { 'x-vault-token': token }), ...length, ...headers }
  return new Promise((done, fail) => {
    const options = { method, path: `/v1/${path}`, agent, headers: sent, timeout: WAIT_TIMEOUT_MS }
    const call = httpRequest(address, options, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('error', fail)
      response.on('end', () =>
        done({ status: response.statusCode ?? 0, body: parseBody(Buffer.concat(chunks).toString()) }),
      )
    })
    call.on('timeout', () => call.destroy(new Error(`${method} ${path}: no response after ${WAIT_TIMEOUT_MS} ms`)))
    call.on('error', fail)
    call.end(text)
  })
}

function parseBody(text: string): JsonValue {
  if (text === '') return null
  try {
    return JSON.parse(text) as JsonValue
  } catch {
    return text
  }
}
