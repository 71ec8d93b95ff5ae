/** Nodes of a real Vault or OpenBao with raft storage, on loopback. */

import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import type { Server } from './load.ts'
import { newFolder, startProcess, stopProcess } from './processes.ts'

const START_MS_MAX = 60_000
const POLL_MS = 100

/** Such as `Vault v1.19.0`; null if the program does not run. */
export function versionOf(binary: string): string | null {
  const { status, stdout } = spawnSync(binary, ['version'], { encoding: 'utf8' })
  return status === 0 ? stdout.split(/[\s,]/).slice(0, 2).join(' ') : null
}

export interface RaftNode extends Server {
  kill(): Promise<void>
  /** Starts it again after `kill`. It is sealed then. */
  restart(): Promise<void>
}

export interface Leader extends RaftNode {
  readonly unsealKey: string
}

/** Starts a sealed node. With the address of a leader, it joins that cluster. */
async function startNode(binary: string, name: string, leader?: string, settings: object = {}): Promise<RaftNode> {
  const folder = newFolder()
  const [port, clusterPort] = [await freePort(), await freePort()]
  const address = `http://127.0.0.1:${port}`
  const config = join(folder, 'server.json')
  writeFileSync(
    config,
    JSON.stringify({
      storage: {
        raft: {
          path: folder,
          node_id: name,
          ...(leader === undefined ? {} : { retry_join: [{ leader_api_addr: leader }] }),
        },
      },
      listener: {
        tcp: { address: `127.0.0.1:${port}`, cluster_address: `127.0.0.1:${clusterPort}`, tls_disable: true },
      },
      api_addr: address,
      cluster_addr: `http://127.0.0.1:${clusterPort}`,
      disable_mlock: true,
      ...settings,
    }),
  )
  const env = { PATH: process.env['PATH'], HOME: folder }
  // It logs errors about its lock at every start and stop.
  const launch = (): ReturnType<typeof startProcess> =>
    startProcess(binary, ['server', `-config=${config}`, '-log-level=error'], 'ignore', env)
  let child = launch()
  const node = { pid: child.pid ?? null, address, token: '' }
  const listening = (): Promise<void> => until(() => ask(node, 'GET', 'sys/seal-status'))
  await listening()
  return {
    ...node,
    kill: () => stopProcess(child, 'SIGKILL'),
    restart() {
      child = launch()
      return listening()
    },
  }
}

export async function ask(node: Server, method: string, path: string, body?: object): Promise<Record<string, unknown>> {
  const headers = { 'X-Vault-Token': node.token }
  const response = await fetch(`${node.address}/v1/${path}`, { method, headers, body: JSON.stringify(body) ?? null })
  if (!response.ok) throw new Error(`${path} returned ${response.status}: ${await response.text()}`)
  return response.status === 204 ? {} : ((await response.json()) as Record<string, unknown>)
}

/** Starts a cluster of one node. Resolves when it serves requests. */
export async function startLeader(binary: string): Promise<Leader> {
  const node = await startNode(binary, 'n0')
  const { keys, root_token } = await ask(node, 'PUT', 'sys/init', { secret_shares: 1, secret_threshold: 1 })
  const [unsealKey = ''] = keys as readonly string[]
  await ask(node, 'PUT', 'sys/unseal', { key: unsealKey })
  await until(async () => {
    if ((await ask(node, 'GET', 'sys/leader'))['is_self'] !== true) throw new Error('no leader yet')
  })
  return { ...node, token: String(root_token), unsealKey }
}

/** Resolves when it serves requests. It may not be a voter yet. */
export async function addStandby(
  binary: string,
  name: string,
  leader: Leader,
  settings: object = {},
): Promise<RaftNode> {
  const node = { ...(await startNode(binary, name, leader.address, settings)), token: leader.token }
  await unseal(node, leader.unsealKey)
  return node
}

/** Resolves when it serves requests. */
export async function unseal(node: Server, key: string): Promise<void> {
  await until(() => ask(node, 'PUT', 'sys/unseal', { key }))
  await until(() => ask(node, 'GET', 'sys/policies/acl/default'))
}

/** Repeats an attempt until it does not throw. */
export async function until(attempt: () => Promise<unknown>): Promise<void> {
  for (const end = Date.now() + START_MS_MAX; ;) {
    try {
      await attempt()
      return
    } catch (error) {
      if (Date.now() > end)
        throw new Error(`a server is not ready after ${START_MS_MAX / 1000} s: ${String(error)}`, { cause: error })
      await new Promise((resolve) => setTimeout(resolve, POLL_MS))
    }
  }
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = server.address()
  server.close()
  return typeof address === 'object' && address !== null ? address.port : 0
}
