/**
 * Implements `Stage`, the server that the trials run against, with the user's own `vault` or `bao` program
 * (docs/guides/grade-real-server.md).
 */

import { createProxy, jsonResponse, type HttpResponse } from '@fourtwelve/http'
import {
  dialectOf,
  isJsonObject,
  type JsonValue,
  type NodeId,
  type ServerConfig,
  type VaultReply,
} from '@fourtwelve/protocol'
import { stringify, unescape } from 'node:querystring'
import type { Given } from '@fourtwelve/scenario'
import { checkGivenReplies, givenRequests } from '@fourtwelve/scenario/simulated'
import { parseBody } from '../gateway/exchanges.ts'
import { setRateLimit } from '../gateway/rate-limit.ts'
import type { Stage } from '../gateway/stage.ts'
import { EmulatedNodes } from './emulated-nodes.ts'
import { findRefusal } from './refusals.ts'
import type { ServerRequest } from './server-api.ts'
import type { ServerSetup } from './server-process.ts'
import { startServers, type Servers } from './servers.ts'

export interface RealStageOptions extends Omit<ServerSetup, 'apiAddress'> {
  /** The nodes that the gateway imitates. The first is the active node, and the others are standbys. */
  readonly nodes: readonly NodeId[]
  readonly config: ServerConfig
  readonly given: Given
  readonly rootToken: string
  readonly warn: (warning: string) => void
}

const HOST = '127.0.0.1'

/**
 * Starts a real server, calls `use` with it, and stops all servers when `use` has ended. Throws UserError if a server
 * does not start, and GivenError if it rejects the data of `given`.
 */
export async function withRealStage<Result>(
  options: RealStageOptions,
  use: (stage: Stage) => Promise<Result>,
): Promise<Result> {
  const { config, rootToken, warn } = options
  const [first, ...standbys] = options.nodes
  if (first === undefined) throw new Error('a cluster must have a node')
  let serve: (node: NodeId, request: ServerRequest) => Promise<HttpResponse | null> = () => Promise.resolve(null)
  /**
   * The grader's own errors while serving requests. They are rethrown later, because to the client they look like an
   * injected fault, which would make the verdict meaningless.
   */
  const errors: unknown[] = []
  const check = (): void => {
    if (errors.length > 0) throw errors[0]
  }
  const undo: (() => Promise<void>)[] = []
  try {
    const addresses = new Map<NodeId, string>()
    for (const node of options.nodes) {
      const listener = createProxy({
        handle: (request) => serve(node, request).catch((error: unknown) => (errors.push(error), null)),
      })
      undo.push(() => listener.close())
      addresses.set(node, `http://${HOST}:${await listener.listen(0, HOST)}`)
    }
    const setup = { ...options, apiAddress: addresses.get(first) ?? '' }
    const servers = await startServers(setup, rootToken, warn)
    let nodes = new EmulatedNodes(servers, config, first)
    undo.push(() => nodes.close().finally(() => servers.stop()))
    const refusals = new Set<string>()
    serve = async (node, request) => {
      // Decode the path as the server does, so that it can be compared with the mount paths that the server lists.
      const path = unescape(request.target.replace(/^\/v1\/|\?.*/g, ''))
      const refusal = await findRefusal(request, path, setup, servers)
      if (refusal === null) return nodes.serve(node, request, path)
      if (refusals.size < refusals.add(refusal).size)
        warn(`--real-server refuses ${request.method} ${path}: ${refusal}`)
      return jsonResponse(400, { errors: [`fourtwelve: ${refusal}`] })
    }
    await writeGiven(options, servers, (request) => serve(first, request))

    let savedVersion: JsonValue = null
    const startAgain = async (): Promise<void> => {
      await nodes.close()
      nodes = new EmulatedNodes(servers, config, first)
      savedVersion = await servers.current.readStorageVersion()
    }
    const findSuccessor = (node: NodeId): NodeId =>
      options.nodes.find((each) => each !== node && nodes.conditions.get(each) !== 'killed') ?? node
    const handOver = (node: NodeId): Promise<void> => {
      if (nodes.active === node) nodes.active = findSuccessor(node)
      return Promise.resolve()
    }
    const result = await use({
      dialect: dialectOf(config),
      config,
      isRealFailover: false,
      testsWrites: false,
      rootToken,
      first,
      standbys,
      backendOf: (node) => ({ node, address: addresses.get(node) ?? '' }),
      findActive: () => Promise.resolve(nodes.active),
      isRunning: (node) => Promise.resolve(nodes.conditions.get(node) !== 'killed'),
      save: () => servers.keep().then(startAgain),
      async reset() {
        check()
        if (!nodes.hasOnlyRead || savedVersion !== (await servers.current.readStorageVersion())) await servers.reset()
        await startAgain()
      },
      hold: (standby) => nodes.hold(standby),
      setCondition: (node, condition) => Promise.resolve(void nodes.conditions.set(node, condition)),
      setRateLimit: (isReached) => limitRate(servers, isReached),
      stepDown: handOver,
      kill(node) {
        nodes.conditions.set(node, 'killed')
        return handOver(node)
      },
    })
    check()
    return result
  } finally {
    for (const step of undo.toReversed()) await step()
  }
}

async function writeGiven(
  { given, rootToken, warn }: RealStageOptions,
  { current }: Servers,
  send: (request: ServerRequest) => Promise<HttpResponse | null>,
): Promise<void> {
  const earlier: { readonly reply: VaultReply }[] = []
  for (const row of givenRequests(given)) {
    const request = row.complete(earlier, rootToken)
    if (request === null) throw new Error('checkGivenReplies refuses a response without a value to save')
    const { method, token, wrapTtl } = request
    const query = stringify({ ...request.query, ...(method === 'LIST' && { list: 'true' }) })
    let reply: VaultReply = { status: 502, index: null, body: null }
    await current.waitFor(async () => {
      const response = await send({
        method: method === 'LIST' ? 'GET' : method,
        target: `/v1/${encodeURI(request.path)}${query === '' ? '' : `?${query}`}`,
        headers: [
          ...(token === null ? [] : ['x-vault-token', token]),
          ...(wrapTtl === '' ? [] : ['x-vault-wrap-ttl', wrapTtl]),
          ...(method === 'PATCH' ? ['content-type', 'application/merge-patch+json'] : []),
          'x-forwarded-for',
          HOST,
        ],
        body: Buffer.from(request.body.kind === 'json' ? JSON.stringify(request.body.value) : ''),
      })
      const body = parseBody(response?.body ?? null)
      reply = { ...reply, status: response?.status ?? reply.status, body: isJsonObject(body) ? body : null }
      // Retry while a new KV version 2 mount is upgrading its storage, because it rejects requests until then.
      return reply.status < 400 || !String(response?.body).includes('pgrading from non-versioned')
    })
    checkGivenReplies([row], [{ reply }]).forEach(warn)
    earlier.push({ reply })
  }
}

/**
 * Turns the rate limit on or off with a real quota, so that the 429 has the headers that the server is configured to
 * send.
 */
const limitRate = ({ current: { api }, ownToken }: Servers, isReached: boolean): Promise<void> =>
  setRateLimit(isReached, {
    administer: (method, path, body) => api.ask(method, path, ownToken, body),
    async knock() {
      const request = { method: 'GET', target: '/v1/auth/token/lookup-self', body: Buffer.alloc(0) }
      return (await api.send({ ...request, headers: ['X-Forwarded-For', HOST] })).status
    },
  })
