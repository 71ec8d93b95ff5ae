/**
 * Implements `Stage`, the server that the trials run against, with a live cluster. If several clusters are running, the
 * trials use only the first.
 */

import { activeNode, partOfCluster, type ClusterState } from '@fourtwelve/runtime-contract'
import type { Backend } from '@fourtwelve/http'
import { clusterOf, type JsonObject, type JsonValue, type NodeId, type ServerConfig } from '@fourtwelve/protocol'
import { testControl, type RunningCluster } from '@fourtwelve/test-cluster'
import { Agent, request } from 'undici'
import { parseBody } from './exchanges.ts'
import { setRateLimit } from './rate-limit.ts'
import type { Stage } from './stage.ts'

/** How long to wait for a standby to catch up. This is far more than a standby needs, even on a busy machine. */
const CATCH_UP_MS_MAX = 30_000

/**
 * Wraps a running live cluster as the server that the trials use. The cluster must be configured with a fixed root
 * token, with `disableWriteWait`, and to increment its epoch when a backup is restored.
 */
export function createSimulatedStage(
  running: RunningCluster,
  config: ServerConfig,
): Stage & { close(): Promise<void> } {
  const control = testControl(running.control)
  const [first] = running.active
  const cluster = clusterOf(first)
  const backendOf = (node: NodeId): Backend => ({ node, address: running.addresses[node] ?? '' })
  // Certificates are not verified, because the nodes run on this machine with a self-signed one.
  const dispatcher = new Agent({ connect: { rejectUnauthorized: false } })
  const urlOf = (path: string): string => `${backendOf(first).address}/v1/${path}`
  const readState = (): Promise<ClusterState> => new Promise((done) => running.control.state(done))
  let sent = 0

  const administer = async (method: 'GET' | 'PUT' | 'DELETE', path: string, body?: JsonObject): Promise<JsonValue> => {
    // Each request claims a new client address to avoid the rate limit, which is counted per address.
    const address = `2001:db8::${(++sent % 0x10000).toString(16)}`
    const headers = { 'X-Vault-Token': running.rootToken() ?? '', 'X-Fourtwelve-Client-Address': address }
    const text = body === undefined ? null : JSON.stringify(body)
    const response = await request(urlOf(path), { dispatcher, method, headers, body: text })
    const answer = await response.body.text()
    if (response.statusCode >= 400 && response.statusCode !== 404)
      throw new Error(`${method} ${path} returned ${response.statusCode} ${answer.trim()}`)
    return parseBody(answer)
  }

  const knock = async (): Promise<number> => {
    const response = await request(urlOf('auth/token/lookup-self'), { dispatcher })
    await response.body.dump()
    return response.statusCode
  }

  return {
    dialect: running.dialect,
    config,
    isRealFailover: config.switches.failover === 'real',
    testsWrites: true,
    rootToken: running.rootToken(),
    first,
    standbys: running.control.nodes.filter((node) => node !== first && clusterOf(node) === cluster),
    backendOf,
    findActive: async () => activeNode(partOfCluster(await readState(), cluster).nodes),
    isRunning: async (node) => (await readState()).nodes.some((each) => each.node === node && each.running),
    save: () => control.backup(),
    reset: () => control.restore(),
    async hold(standby) {
      await control.release(standby)
      await control.waitUntilApplied(standby, CATCH_UP_MS_MAX)
      await control.hold(standby)
    },
    setCondition: (node, condition) => control.condition(node, condition),
    setRateLimit: (isReached) => setRateLimit(isReached, { administer, knock }),
    stepDown: (node) => control.stepDown(node),
    kill: (node) => control.kill(node),
    close: () => dispatcher.destroy(),
  }
}
