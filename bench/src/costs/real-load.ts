/** Prepares a real cluster for the benchmarks of load, and measures the CPU time that each of its nodes needs. */

import { watchCpu } from '@fourtwelve/benchmark/measuring/cpu-time'
import { ask, until, type RealCluster } from '@fourtwelve/benchmark/servers/raft-cluster'
import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'

/** A standby applies a write up to 100 ms after the response, and that work belongs to the measurement. */
const SETTLE_MS = 120
const IDLE_MS = 3000

export const SHORT_TTL_MS = 2000

const ROLES = {
  service: { token_type: 'service', token_ttl: '20m' },
  batch: { token_type: 'batch', token_ttl: '20m' },
  short: { token_type: 'service', token_ttl: `${SHORT_TTL_MS}ms` },
}

const POLICY = 'path "secret/*" { capabilities = ["create", "read", "update"] }'

export interface Reply {
  readonly status: number
  readonly index: string | undefined
  readonly body: string
}

/** Sends a GET, or a POST if there is a body. `fetch` would take more of the CPU time that the servers need. */
export async function send(
  address: string,
  path: string,
  headers: Readonly<Record<string, string>>,
  body?: object,
): Promise<Reply> {
  const sent = request(`${address}/v1/${path}`, { method: body === undefined ? 'GET' : 'POST', headers })
  const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage]
  const index = response.headers['x-vault-index']?.toString()
  return { status: response.statusCode ?? 0, index, body: await text(response) }
}

export const readToken = ({ body }: Reply): string =>
  (JSON.parse(body) as { auth: { client_token: string } }).auth.client_token

/** Logs in on the active node, and returns the token. */
export const logIn = async ({ active }: RealCluster, role: 'service' | 'short'): Promise<string> =>
  readToken(await send(active.address, 'auth/approle/login', {}, { role_id: role, secret_id: 'id' }))

/** Counts the stored tokens, including those that have expired and are not deleted yet. */
export async function countTokens({ active }: RealCluster): Promise<number> {
  const { body } = await send(active.address, 'auth/token/accessors?list=true', { 'X-Vault-Token': active.token })
  return (JSON.parse(body) as { data: { keys: readonly string[] } }).data.keys.length
}

/** Creates the secret `app`, the policy `ci`, and the AppRoles of ROLES with the secret ID `id`. */
export async function prepareCluster({ active }: RealCluster): Promise<void> {
  await ask(active, 'POST', 'sys/mounts/secret', { type: 'kv-v2' })
  await ask(active, 'POST', 'sys/policy/ci', { policy: POLICY })
  await ask(active, 'POST', 'sys/auth/approle', { type: 'approle' })
  for (const [name, settings] of Object.entries(ROLES)) {
    const role = { ...settings, token_policies: ['ci'], role_id: name }
    await ask(active, 'POST', `auth/approle/role/${name}`, role)
    await ask(active, 'POST', `auth/approle/role/${name}/custom-secret-id`, { secret_id: 'id' })
  }
  await until(() => ask(active, 'POST', 'secret/data/app', { data: { color: 'blue' } }))
}

/** Runs the work, and returns the CPU time of each node in microseconds, less what the node needs when it is idle. */
export type CpuMeter = (work: () => Promise<unknown>) => Promise<readonly number[]>

export async function createCpuMeter({ nodes }: RealCluster): Promise<CpuMeter> {
  const measure = async (work: () => Promise<unknown>): Promise<{ used: readonly number[]; ms: number }> => {
    const [watches, began] = [nodes.map(watchCpu), performance.now()]
    await work()
    await sleep(SETTLE_MS)
    const used = watches.flatMap((read) => read() ?? [])
    if (used.length < nodes.length) throw new Error('the CPU time of a node is not in /proc: run this on Linux')
    return { used, ms: performance.now() - began }
  }
  const idle = await measure(() => sleep(IDLE_MS))
  return async (work) => {
    const { used, ms } = await measure(work)
    return used.map((micros, at) => micros - ((idle.used[at] ?? 0) * ms) / idle.ms)
  }
}
