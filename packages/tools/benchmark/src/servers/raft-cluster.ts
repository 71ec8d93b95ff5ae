/**
 * A real Vault or OpenBao with raft storage on loopback, for benchmarks and for tests.
 *
 *     await using cluster = await startRealCluster(BAO, { delayable: true })
 *     cluster.node(1).hold()
 */

import { UserError } from '@fourtwelve/text'
import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { basename, join, resolve as resolvePath } from 'node:path'
import { startDelayProxy, type DelayProxy } from './delay-proxy.ts'
import type { Server } from '../measuring/load.ts'
import { newFolder, startProcess, stopProcess, watchStart } from './processes.ts'

export const BAO: string = process.env['BAO'] ?? 'bao'
export const VAULT: string = process.env['VAULT'] ?? 'vault'

/** `startMsMax` limits each step of a server's start. Tests raise it, because a slow machine must not fail them. */
export const PATIENCE: { startMsMax: number } = { startMsMax: 60_000 }
const POLL_MS = 100
const PORT_MIN = 20_000
const PORT_MAX = 32_768
const PORT_ATTEMPTS_MAX = 100

const givenPorts = new Set<number>()

/** Returns a text such as `Vault v1.19.0`, or null if the program does not run. */
export function versionOf(binary: string): string | null {
  const { status, stdout } = spawnSync(binary, ['version'], { encoding: 'utf8' })
  return status === 0 ? stdout.split(/[\s,]/).slice(0, 2).join(' ') : null
}

export const hasOpenBao = (): boolean => versionOf(BAO) !== null

/** More keys for a stanza of the configuration file, by the number of the node. */
type Stanza = (node: number) => object

export interface RealClusterOptions {
  /** Default: 2. */
  readonly standbys?: number
  readonly server?: Stanza
  readonly listener?: Stanza
  /** `performance_multiplier: '1'` starts sooner, but a standby that is held then loses its leader after a second. */
  readonly raft?: Stanza
  /** A second configuration file, by the number of the node. */
  readonly hcl?: (node: number) => string
  /** Puts a proxy before each cluster port, for `delay` and `hold`. */
  readonly delayable?: boolean
  /**
   * Whether to wait until the standbys are voters (default: true). Before that, the leader commits alone, the standbys
   * hardly lag, and none can take over.
   */
  readonly waitsForVoters?: boolean
}

/**
 * `delay` and `hold` affect all that the leader sends to this node. After a hold of over 5 s, the node has no leader.
 */
interface RealNode extends Server, Pick<DelayProxy, 'delay' | 'hold' | 'release'> {
  /** The node runs in this directory, so an audit device with a relative path writes the node's log there. */
  readonly folder: string
  kill(): Promise<void>
  /** Starts and unseals a killed node. Resolves when the node serves requests. */
  restart(): Promise<void>
}

export interface RealCluster extends AsyncDisposable {
  /** All nodes, each with the root token. The first is active at the start. */
  readonly nodes: readonly RealNode[]
  readonly addresses: readonly string[]
  readonly unsealKey: string
  readonly active: RealNode
  /** The first standby. Throws if there is none. */
  readonly standby: RealNode
  node(at: number): RealNode
  stop(): Promise<void>
}

interface SealedNode extends Omit<RealNode, 'restart'> {
  launch(): Promise<void>
  remove(): Promise<void>
}

/** Resolves when every node serves requests. No secrets engine is mounted. */
export async function startRealCluster(binary: string, options: RealClusterOptions = {}): Promise<RealCluster> {
  const { standbys = 2, waitsForVoters = true } = options
  const first = await createNode(binary, 0, options)
  const sealed = [first]
  const stop = async (): Promise<void> => {
    await Promise.all(sealed.map((node) => node.remove()))
  }
  try {
    for (let at = 1; at <= standbys; at++) sealed.push(await createNode(binary, at, options))
    await Promise.all(sealed.map((node) => node.launch()))
    const { keys, root_token } = await ask(first, 'PUT', 'sys/init', { secret_shares: 1, secret_threshold: 1 })
    const [key = ''] = keys as readonly string[]
    const nodes = sealed.map(({ launch, ...node }): RealNode => {
      const server = { ...node, token: String(root_token) }
      return { ...server, restart: () => launch().then(() => unseal(server, key)) }
    })
    const node = (at: number): RealNode => {
      const found = nodes[at]
      if (found === undefined) throw new Error(`this cluster has no node ${at}`)
      return found
    }
    const active = node(0)
    await unseal(active, key)
    // OpenBao serves reads before it has won its election, and then rejects writes.
    await until(() => ask(active, 'GET', 'sys/health'))
    if (standbys > 0) await addStandbys(active, nodes.slice(1), key)
    if (standbys > 0 && waitsForVoters) await waitForVoters(active)
    return {
      nodes,
      addresses: nodes.map(({ address }) => address),
      unsealKey: key,
      active,
      get standby() {
        return node(1)
      },
      node,
      stop,
      [Symbol.asyncDispose]: stop,
    }
  } catch (error) {
    await stop()
    throw error
  }
}

async function createNode(binary: string, at: number, options: RealClusterOptions): Promise<SealedNode> {
  const folder = newFolder()
  const [port, clusterPort] = [await freePort(), await freePort()]
  const proxy = options.delayable === true ? await startDelayProxy(clusterPort) : null
  const address = `http://127.0.0.1:${port}`
  const config = join(folder, 'server.json')
  const tcp = { address: `127.0.0.1:${port}`, cluster_address: `127.0.0.1:${clusterPort}`, tls_disable: true }
  const raft = { path: folder, node_id: `n${at}`, autopilot_reconcile_interval: '3s' }
  writeFileSync(
    config,
    JSON.stringify({
      storage: { raft: { ...raft, ...options.raft?.(at) } },
      listener: { tcp: { ...tcp, ...options.listener?.(at) } },
      api_addr: address,
      cluster_addr: `https://127.0.0.1:${proxy?.port ?? clusterPort}`,
      disable_mlock: true,
      ...options.server?.(at),
    }),
  )
  const hcl = join(folder, 'more.hcl')
  writeFileSync(hcl, options.hcl?.(at) ?? '')
  const files = options.hcl === undefined ? [config] : [config, hcl]
  const env = { PATH: process.env['PATH'], HOME: folder }
  const program = basename(binary) === binary ? binary : resolvePath(binary)
  const words = ['server', ...files.map((file) => `-config=${file}`), '-log-level=error']
  // The server's stderr is ignored, because it logs errors about its lock at every start and stop.
  const spawn = (): ReturnType<typeof startProcess> => startProcess(program, words, 'ignore', env, folder)
  let child = spawn()
  let requireStart = watchStart(child)
  const server = { pid: child.pid ?? null, address, token: '' }
  const kill = (): Promise<void> => stopProcess(child, 'SIGKILL')
  const needProxy = (): DelayProxy => {
    if (proxy === null) throw new Error('start the cluster with `delayable: true`')
    return proxy
  }
  return {
    ...server,
    folder,
    delay: (ms) => needProxy().delay(ms),
    hold: () => needProxy().hold(),
    release: () => needProxy().release(),
    kill,
    launch() {
      if (child.killed) {
        child = spawn()
        requireStart = watchStart(child)
      }
      return until(() => {
        requireStart()
        return ask(server, 'GET', 'sys/seal-status')
      })
    },
    async remove() {
      await kill()
      proxy?.close()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

async function addStandbys(active: Server, standbys: readonly Server[], key: string): Promise<void> {
  await until(() =>
    ask(active, 'POST', 'sys/storage/raft/autopilot/configuration', { server_stabilization_time: '1s' }),
  )
  for (const standby of standbys)
    await until(() => ask(standby, 'POST', 'sys/storage/raft/join', { leader_api_addr: active.address }))
  await Promise.all(standbys.map((standby) => unseal(standby, key)))
}

const waitForVoters = (active: Server): Promise<void> =>
  until(async () => {
    const { data } = await ask(active, 'GET', 'sys/storage/raft/configuration')
    if (JSON.stringify(data).includes('"voter":false')) throw new Error('a node is no voter yet')
  })

/** Resolves when the node serves requests. */
async function unseal(node: Server, key: string): Promise<void> {
  await until(() => ask(node, 'PUT', 'sys/unseal', { key }))
  await until(() => ask(node, 'GET', 'sys/policies/acl/default'))
}

export async function ask(node: Server, method: string, path: string, body?: object): Promise<Record<string, unknown>> {
  // Under `consistency_missing_header_forward`, a sealed node tries to forward requests without X-Vault-Inconsistent.
  const headers = { 'X-Vault-Token': node.token, 'X-Vault-Inconsistent': 'fail' }
  const response = await fetch(`${node.address}/v1/${path}`, { method, headers, body: JSON.stringify(body) ?? null })
  if (!response.ok) throw new Error(`${path} returned ${response.status}: ${await response.text()}`)
  return response.status === 204 ? {} : ((await response.json()) as Record<string, unknown>)
}

/** Calls `attempt` until it succeeds. Throws UserError after `PATIENCE.startMsMax`, or if `attempt` throws one. */
export async function until(attempt: () => Promise<unknown>): Promise<void> {
  for (const end = Date.now() + PATIENCE.startMsMax; ;) {
    try {
      await attempt()
      return
    } catch (error) {
      if (error instanceof UserError) throw error
      if (Date.now() > end)
        throw new UserError(`a server is not ready after ${PATIENCE.startMsMax / 1000} s: ${String(error)}`)
      await new Promise((resolve) => setTimeout(resolve, POLL_MS))
    }
  }
}

/** Returns the HCL of one more listener with the given settings, so that one cluster can try several options. */
export async function planListener(lines: string): Promise<{ readonly address: string; readonly hcl: string }> {
  const [port, clusterPort] = [await freePort(), await freePort()]
  const hcl = `listener "tcp" {
address = "127.0.0.1:${port}"
cluster_address = "127.0.0.1:${clusterPort}"
tls_disable = true
${lines}
}
`
  return { address: `http://127.0.0.1:${port}`, hcl }
}

/**
 * Returns a free port below the range from which the system gives ports to outgoing connections. A server opens its
 * cluster port only when it is unsealed, and a port of that range could be taken by then.
 */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < PORT_ATTEMPTS_MAX; attempt++) {
    const port = randomInt(PORT_MIN, PORT_MAX)
    if (!givenPorts.has(port) && (await canListen(port))) {
      givenPorts.add(port)
      return port
    }
  }
  throw new Error(`none of ${PORT_ATTEMPTS_MAX} random ports from ${PORT_MIN} to ${PORT_MAX} is free`)
}

async function canListen(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1')
  try {
    await once(server, 'listening')
  } catch {
    return false
  }
  await once(server.close(), 'close')
  return true
}
