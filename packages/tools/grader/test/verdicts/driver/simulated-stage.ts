/** Implements the grader's `Stage` with a simulation in the test's own thread, which follows the test's fake clock. */

import { configureVaultServer, jsonResponse, type HttpResponse } from '@fourtwelve/http'
import { dialectOf, linkId, micros, type NodeId } from '@fourtwelve/protocol'
import { activeNode } from '@fourtwelve/runtime-contract'
import { givenRequests } from '@fourtwelve/scenario/simulated'
import { createFakeCrypto, createSimulation, type BootstrapCache } from '@fourtwelve/simulation'
import { setTimeout as sleep } from 'node:timers/promises'
import { readOptions } from '../../../../test-cluster/dist/simulate/options/read-options.js'
import { parseBody } from '../../../dist/gateway/exchanges.js'
import { setRateLimit } from '../../../dist/gateway/rate-limit.js'
import { disableWriteWait, type Stage } from '../../../dist/index.js'

export interface Request {
  readonly method: string
  readonly target: string
  readonly headers: readonly string[]
  readonly body: Buffer
}

export interface SimulatedStage extends Stage {
  /** The addresses that the nodes hand out, which are their default ones. */
  readonly addresses: Readonly<Record<NodeId, string>>
  send(node: NodeId, request: Request): Promise<HttpResponse>
}

export const GIVEN = {
  policies: { app: 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }' },
  users: {
    ci: { password: 'pw', token_policies: ['app'] },
    batch: { password: 'pw', token_policies: ['app'], token_type: 'batch' },
  },
  secrets: {
    'secret/data/db': { user: 'shop', password: 'db-password', pin: '12' },
    'secret/data/app': { password: 'old-password', color: 'blue' },
    'secret/data/hosts': { text: 'a,c', list: ['a', 'c'] },
    'secret/data/counter': { n: 7 },
    'secret/data/job': { status: 'succeeded', at: 1 },
  },
}

const CLIENT_ADDRESS = '127.0.0.1'
const WAIT_MICROS_MAX = 30_000_000
const CATCH_UP_MICROS = 1_000
/** With few seeds, most runs find their initial state in the simulation's cache. */
const SEEDS = 4
const BOOTSTRAPS: BootstrapCache = new Map()
const NO_DELAY = { dist: 'constant', value: 0 }

/** `options` are those of `simulate`. `requests` are sent after the usual data has been written. */
export function createSimulatedStage(options: object, requests: readonly object[]): SimulatedStage {
  const settings = readOptions({ given: { ...GIVEN, requests }, rootToken: 'root', lag: '0ms', ...options })
  const common = {
    ...settings,
    config: disableWriteWait(settings.config),
    scenario: 'verdicts',
    network: { client: NO_DELAY, replication: NO_DELAY, forwarding: NO_DELAY },
    flush: NO_DELAY,
    serviceTime: { read: 0, write: 0, login: 0 },
    given: givenRequests(settings.given),
    crypto: (random) => createFakeCrypto('00'.repeat(16), random),
    observe: () => undefined,
  }
  let [starts, sent, startedAt] = [0, 0, 0]
  // The seed changes, so that a run's tokens are new, as on a live cluster.
  const start = () => {
    startedAt = performance.now()
    return createSimulation({ ...common, seed: 1 + (starts++ % SEEDS) }, BOOTSTRAPS)
  }
  let simulation = start()
  const readClock = (): number => Math.round((performance.now() - startedAt) * 1_000)
  const advance = (extra = 0) => {
    simulation.run(micros(Math.max(readClock(), simulation.now()) + extra), () => false)
    return simulation
  }

  const isRunning = (node: NodeId): boolean =>
    advance()
      .state()
      .some((each) => each.node === node && each.running)

  async function send(node: NodeId, request: Request, address = CLIENT_ADDRESS): Promise<HttpResponse> {
    if (!isRunning(node)) return jsonResponse(502, { errors: [`${node} is down`] })
    const { handle } = configureVaultServer({
      node,
      dialect: settings.config.dialect,
      serve: (vaultRequest, done) => simulation.send(node, ++sent, vaultRequest, done),
      isPermitted: () => true,
      addressOf: (id) => addresses[id],
      hasDebugHeaders: true,
    })
    let response: HttpResponse | undefined
    handle({ ...request, version: '1.1', isLast: false }, (answer) => (response = answer), address, 1)
    if (response === undefined) simulation.run(micros(simulation.now() + WAIT_MICROS_MAX), () => response !== undefined)
    if (response === undefined) throw new Error(`${node} did not respond to ${request.target}`)
    await sleep(Math.max(1, Math.floor((simulation.now() - readClock()) / 1_000)))
    return response
  }

  const [first, ...standbys] = simulation.nodes
  const addresses = Object.fromEntries(simulation.nodes.map((node) => [node, `http://${node}:8200`]))
  const call = (method: string, path: string, headers: string[], body: object | undefined, address: string) =>
    send(first, { method, target: `/v1/${path}`, headers, body: Buffer.from(JSON.stringify(body) ?? '') }, address)
  return {
    dialect: dialectOf(settings.config),
    config: settings.config,
    isRealFailover: settings.config.switches.failover === 'real',
    testsWrites: true,
    rootToken: 'root',
    first,
    standbys,
    send,
    addresses,
    isRunning: async (node) => isRunning(node),
    backendOf: (node) => ({ node, address: `http://${node}` }),
    findActive: async () => activeNode(advance().state()),
    save: async () => undefined,
    reset: async () => void (simulation = start()),
    async hold(node) {
      const link = linkId(first, node)
      advance().inject({ kind: 'release', link })
      advance(CATCH_UP_MICROS).inject({ kind: 'hold', link, after: null, rejections: null })
    },
    setCondition: async (node, condition) => advance().inject({ kind: 'condition', node, condition }),
    setRateLimit: (isReached) =>
      setRateLimit(isReached, {
        async administer(method, path, body) {
          const response = await call(method, path, ['x-vault-token', 'root'], body, `2001:db8::${sent}`)
          if (response.status === 403) throw new Error(`${method} ${path} returned 403`)
          return parseBody(response.body)
        },
        knock: async () => (await call('GET', 'auth/token/lookup-self', [], undefined, CLIENT_ADDRESS)).status,
      }),
    stepDown: async (node) => advance().inject({ kind: 'step-down', node }),
    kill: async (node) => advance().inject({ kind: 'kill', node, loses: null }),
  }
}
