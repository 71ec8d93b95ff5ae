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

/** Resolves when it serves requests. */
export async function startOpenBao(): Promise<Server> {
  const folder = newFolder()
  const [port, clusterPort] = [await freePort(), await freePort()]
  const address = `http://127.0.0.1:${port}`
  const config = join(folder, 'openbao.json')
  writeFileSync(
    config,
    JSON.stringify({
      storage: { raft: { path: folder, node_id: 'n0' } },
      listener: { tcp: { address: `127.0.0.1:${port}`, tls_disable: true } },
      api_addr: address,
      cluster_addr: `http://127.0.0.1:${clusterPort}`,
      disable_mlock: true,
    }),
  )
  // It logs errors about its lock at every start and stop.
  const child = startProcess(binary, ['server', `-config=${config}`, '-log-level=error'], 'ignore')
  const ask = async (method: string, path: string, body?: object): Promise<Record<string, unknown>> => {
    const response = await fetch(`${address}/v1/${path}`, { method, body: JSON.stringify(body) ?? null })
    return (await response.json()) as Record<string, unknown>
  }
  await until(() => ask('GET', 'sys/seal-status'))
  const { keys, root_token } = await ask('PUT', 'sys/init', { secret_shares: 1, secret_threshold: 1 })
  await ask('PUT', 'sys/unseal', { key: (keys as readonly string[])[0] })
  await until(async () => {
    if ((await ask('GET', 'sys/leader'))['is_self'] !== true) throw new Error('no leader yet')
  })
  return { pid: child.pid ?? null, address, token: String(root_token) }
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
