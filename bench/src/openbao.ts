/** A real OpenBao with raft storage, the same as that of Vault. It needs `bao` in PATH, or BAO. */

import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import type { Server } from './load.ts'
import { newFolder, startProcess } from './processes.ts'

const START_MS_MAX = 30_000
const POLL_MS = 100

const binary = process.env['BAO'] ?? 'bao'

export const hasOpenBao = (): boolean => spawnSync(binary, ['version'], { stdio: 'ignore' }).status === 0

export interface Nodes {
  readonly active: Server
  readonly standby: Server
}

interface Leader extends Server {
  readonly unsealKey: string
}

/** Starts a sealed node. With the address of a leader, it joins that cluster. */
async function startNode(name: string, leader?: string, settings: object = {}): Promise<Server> {
  const folder = newFolder()
  const [port, clusterPort] = [await freePort(), await freePort()]
  const address = `http://127.0.0.1:${port}`
  const config = join(folder, 'openbao.json')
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
  // It logs errors about its lock at every start and stop.
  const child = startProcess(binary, ['server', `-config=${config}`, '-log-level=error'], 'ignore')
  const node = { pid: child.pid ?? null, address, token: '' }
  await until(() => ask(node, 'GET', 'sys/seal-status'))
  return node
}

async function ask(node: Server, method: string, path: string, body?: object): Promise<Record<string, unknown>> {
  const headers = { 'X-Vault-Token': node.token }
  const response = await fetch(`${node.address}/v1/${path}`, { method, headers, body: JSON.stringify(body) ?? null })
  if (!response.ok) throw new Error(`${path} returned ${response.status}: ${await response.text()}`)
  return (await response.json()) as Record<string, unknown>
}

/** Resolves when it serves requests. */
export async function startOpenBao(): Promise<Leader> {
  const node = await startNode('n0')
  const { keys, root_token } = await ask(node, 'PUT', 'sys/init', { secret_shares: 1, secret_threshold: 1 })
  const [unsealKey = ''] = keys as readonly string[]
  await ask(node, 'PUT', 'sys/unseal', { key: unsealKey })
  await until(async () => {
    if ((await ask(node, 'GET', 'sys/leader'))['is_self'] !== true) throw new Error('no leader yet')
  })
  return { ...node, token: String(root_token), unsealKey }
}

/** Starts an active node, and two standbys that serve reads from their own state. `settings` are for the last. */
export async function startOpenBaoCluster(
  settings: object = {},
): Promise<Nodes & { readonly addresses: readonly string[] }> {
  const active = await startOpenBao()
  const addStandby = async (name: string, own: object = {}): Promise<Server> => {
    const node = { ...(await startNode(name, active.address, own)), token: active.token }
    await until(() => ask(node, 'PUT', 'sys/unseal', { key: active.unsealKey }))
    await until(() => ask(node, 'GET', 'sys/policies/acl/default'))
    return node
  }
  const standby = await addStandby('n1')
  const second = await addStandby('n2', settings)
  return { active, standby, addresses: [active.address, standby.address, second.address] }
}

async function until(attempt: () => Promise<unknown>): Promise<void> {
  for (const end = Date.now() + START_MS_MAX; ;) {
    try {
      await attempt()
      return
    } catch (error) {
      if (Date.now() > end) throw new Error(`${binary} does not start. Set BAO to another one.`, { cause: error })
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
