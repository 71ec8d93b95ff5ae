/**
 * Makes one real server look like the nodes of a cluster, by adding what a single server lacks: indexes, lagging
 * standbys and failing nodes. Stale reads come from a second server, which runs on an older copy of the storage.
 *
 * Invariant: a request goes to a second server only after the main server has handled it without storing anything.
 */

import { debugHeaders, jsonResponse, readVaultHeaders, type HttpResponse } from '@fourtwelve/http'
import {
  ACCESSED_KEYS_MAX,
  dialectOf,
  epoch,
  isReadMethod,
  NO_INDEX,
  walIndex,
  type ClusterId,
  type ForwardCause,
  type NodeId,
  type ServeInfo,
  type ServerConfig,
  type VaultReply,
} from '@fourtwelve/protocol'
import { createHash } from 'node:crypto'
import { fieldOf, parseBody } from '../gateway/exchanges.ts'
import type { Stage } from '../gateway/stage.ts'
import { isOutdated } from './old-answer.ts'
import { omitHeaders, type ServerRequest } from './server-api.ts'
import type { ServerProcess } from './server-process.ts'
import type { OldState, Servers } from './servers.ts'
import { decideOnNode, type EmulatedNode } from '../gateway/standby-rules.ts'

export type NodeCondition = Parameters<Stage['setCondition']>[1] | 'killed'

interface Hold {
  readonly applied: number
  readonly state: OldState
}

const FAULTS = {
  'plain-standby': [500, 'local node not active but active cluster node not found'],
  overloaded: [503, 'overloaded, try again later'],
} as const

/**
 * The consistency headers that are removed before a request is passed to a real Vault, because the gateway made up the
 * indexes and Vault must not check them. OpenBao gets the headers, because its active node only checks their format.
 */
const VAULT_CLUSTER_HEADERS = ['x-vault-index', 'x-vault-inconsistent', 'x-vault-forward']
/** The index after a reset, before the client has written anything. The saved state counts as write number 1. */
const FIRST_INDEX = 1

/** The cluster nodes that the gateway imitates in front of one real server. Each reset creates a new instance. */
export class EmulatedNodes {
  active: NodeId
  readonly conditions: Map<NodeId, NodeCondition> = new Map()
  /**
   * Whether only reads have reached the server. Any other request may change the server's memory, such as its count of
   * failed logins, without changing its storage, so the next reset must restart the server.
   */
  hasOnlyRead = true
  readonly #servers: Servers
  readonly #config: ServerConfig
  readonly #holds = new Map<NodeId, Hold>()
  /** The path of each write, in the order of their indexes. */
  readonly #writes: string[] = []
  readonly #tokenIndexes = new Map<string, number>()

  constructor(servers: Servers, config: ServerConfig, active: NodeId) {
    this.#servers = servers
    this.#config = config
    this.active = active
  }

  get #index(): number {
    return FIRST_INDEX + this.#writes.length
  }

  async hold(node: NodeId): Promise<void> {
    const before = this.#holds.get(node)
    if (before?.applied === this.#index) return
    await before?.state.discard()
    this.#holds.set(node, { applied: this.#index, state: await this.#servers.copy() })
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#holds.values(), ({ state }) => state.discard()))
  }

  /**
   * Handles a request as `node` would. Returns the response, or null if the connection should be closed without one.
   * `path` is the request's path without `/v1/` and without the query.
   */
  async serve(node: NodeId, request: ServerRequest, path: string): Promise<HttpResponse | null> {
    const condition = this.conditions.get(node) ?? 'normal'
    if (condition === 'killed') return null
    const hold = node === this.active ? undefined : this.#holds.get(node)
    const applied = hold?.applied ?? this.#index
    const refuse = ({ status, body, headers = {} }: VaultReply): HttpResponse =>
      this.#mark(jsonResponse(status, body, Object.entries(headers).flat(2)), node, { applied: walIndex(applied) })
    if (condition !== 'normal') {
      const [status, error] = FAULTS[condition]
      return refuse({ status, index: null, body: { errors: [error] } })
    }
    const { name } = dialectOf(this.#config)
    const headers = readVaultHeaders(request.headers, name)
    const decision = decideOnNode(this.#describe(node, hold), { path, headers, body: request.body })
    if (decision !== null && typeof decision !== 'string') return refuse(decision)

    const passed =
      name === 'vault' ? { ...request, headers: omitHeaders(request.headers, VAULT_CLUSTER_HEADERS) } : request
    this.hasOnlyRead &&= isReadMethod(request.method)
    const [response, hasWritten] = await sendWatched(this.#servers.current, passed)
    if (hasWritten) return this.#forwarded(response, node, decision ?? 'write', this.#noteWrite(path, response))
    if (decision !== null) return this.#forwarded(response, node, decision)
    if (hold === undefined || applied === this.#index) return this.#mark(response, node, {})
    return this.#answerFromOldState(node, hold, passed, path, response)
  }

  #describe(node: NodeId, hold: Hold | undefined): EmulatedNode {
    return {
      config: this.#config,
      cluster: this.#servers.clusterId as ClusterId,
      role: node === this.active ? 'active' : 'performance-standby',
      // A node that is not held accepts any index. Indexes restart at each reset, so an index that the client kept from
      // an earlier run can be higher than the current one.
      localIndex: walIndex(hold?.applied ?? Number.MAX_SAFE_INTEGER),
      signer: SIGNER,
      findTokenIndex: (token) => this.#tokenIndexes.get(token) ?? 0,
    }
  }

  async #answerFromOldState(
    node: NodeId,
    { applied, state }: Hold,
    request: ServerRequest,
    path: string,
    current: HttpResponse,
  ): Promise<HttpResponse> {
    const second = await state.findServer(path)
    // An engine that changes an outside system, such as `database`, gets no second server with the old state. Its reads
    // are therefore marked as forwarded writes, which no trial tests.
    if (second === null) return this.#forwarded(current, node, 'write')
    const [old, hasWritten] = await sendWatched(second, request)
    // The request wrote to the old copy, as `transit/encrypt` does when it creates a missing key. A standby cannot
    // write, so undo the write and respond as if the request had been forwarded.
    if (hasWritten && !isReadMethod(request.method))
      return state.revert().then(() => this.#forwarded(current, node, 'write'))
    const lacked = this.#writes
      .map((written, at) => ({ written, index: FIRST_INDEX + at + 1 }))
      .slice(applied - FIRST_INDEX)
    const ofPath = lacked.filter(({ written }) => written === path && isReadMethod(request.method))
    // A failed request is not sent again, because each failed login counts toward a lockout.
    const repeat = async (): Promise<HttpResponse> =>
      current.status >= 400 && !isReadMethod(request.method) ? current : this.#servers.current.api.send(request)
    const isAffected = ofPath.length === 0 && isOutdated(old, current, await repeat())
    const keys = (isAffected ? lacked : ofPath).slice(-ACCESSED_KEYS_MAX).map(({ index }) => index)
    return this.#mark(old, node, { applied: walIndex(applied), ...(keys.length === 0 ? {} : { keys }) })
  }

  /**
   * Records a write and any token that it created, and returns the values for the debug headers. A real server does not
   * report storage keys, so the write's index also serves as its only key.
   */
  #noteWrite(path: string, { body }: HttpResponse): Partial<ServeInfo> {
    this.#writes.push(path)
    const answer = parseBody(body)
    // Remember the index only for new service tokens. A renewal returns an existing token, and a batch token is not
    // stored, so every node accepts it.
    const tokens = path.includes('auth/token/renew')
      ? []
      : [fieldOf(fieldOf(answer, 'auth'), 'client_token'), fieldOf(fieldOf(answer, 'wrap_info'), 'token')]
    for (const token of tokens)
      if (typeof token === 'string' && /^(?:hv)?s\./.test(token)) this.#tokenIndexes.set(token, this.#index)
    return { lastWritten: walIndex(this.#index), keys: [this.#index] }
  }

  #forwarded(response: HttpResponse, node: NodeId, cause: ForwardCause, write: Partial<ServeInfo> = {}): HttpResponse {
    return this.#mark(response, node, {
      ...write,
      servedBy: this.active,
      forwarded: node === this.active ? null : cause,
    })
  }

  /**
   * Adds the debug headers from which the trials learn how the request was served. A successful response also gets
   * X-Vault-Index, if the request wrote or if the dialect sends an index with every success.
   */
  #mark(response: HttpResponse, node: NodeId, known: Partial<ServeInfo>): HttpResponse {
    const served: ServeInfo = {
      node,
      servedBy: node,
      applied: walIndex(this.#index),
      nodeApplied: walIndex(this.#holds.get(node)?.applied ?? this.#index),
      required: NO_INDEX,
      epoch: epoch(0),
      forwarded: null,
      lastWritten: NO_INDEX,
      waitTimedOut: false,
      ...known,
    }
    const { encodeIndex, indexOn } = dialectOf(this.#config)
    const hasIndex = response.status < 400 && (indexOn === 'successes' || served.lastWritten > 0)
    const index = hasIndex
      ? ['X-Vault-Index', encodeIndex(SIGNER, this.#servers.clusterId, served.applied, NO_INDEX)]
      : []
    return {
      ...response,
      headers: [...omitHeaders(response.headers, ['x-vault-index']), ...index, ...debugHeaders(served)],
    }
  }
}

/**
 * Signs an index with a plain hash. No key is needed, because the signature only has to detect a client that altered
 * the value.
 */
const SIGNER = { mac: (data: Uint8Array): Uint8Array => createHash('sha256').update(data).digest() }

async function sendWatched(
  server: ServerProcess,
  request: ServerRequest,
): Promise<[HttpResponse, hasWritten: boolean]> {
  const before = await server.readStorageVersion()
  const response = await server.api.send(request)
  return [response, (await server.readStorageVersion()) !== before]
}
