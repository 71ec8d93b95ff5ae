/**
 * Measures a single token lookup on the active node, on a standby, and forwarded by a standby. It compares fourtwelve
 * with real three-node clusters of Vault and OpenBao, if they are installed.
 */

import { Latencies } from '@fourtwelve/scenario'
import { startClusterProcess } from '../servers/cluster-process.ts'
import { combineCpu, divideCpu, watchCpu } from '../measuring/cpu-time.ts'
import { hasVault } from '../servers/dev-vault.ts'
import { sendOne, forMs, forRequests, runRound, type Server } from '../measuring/load.ts'
import { BAO, hasOpenBao, startRealCluster, until, VAULT, versionOf } from '../servers/raft-cluster.ts'
import { LOOKUP, SERVICE, withNewToken } from '../measuring/requests.ts'
import { median } from '../measuring/result.ts'
import { takeTurns } from '../measuring/turns.ts'
import { markFailover } from './failovers.ts'
import type { Host } from './host.ts'
import { findThread } from './node-threads.ts'
import type { RequestRow } from './result.ts'

const ONE_CONNECTION_MS = 250
const MANY_CONNECTIONS_MS = 400
/**
 * A node of fourtwelve (`own`) or of a real server (`rival`) warms up with this many requests for each round.
 * fourtwelve needs more, because V8 compiles its code while it runs.
 */
const WARM_UP_REQUESTS = { own: 2000, rival: 50 } as const
export const OWN_NAME = 'fourtwelve'

interface Contestant extends Pick<RequestRow, 'server' | 'way'> {
  /** The node that the requests are sent to. */
  readonly node: Server
  readonly active: Server
}

/**
 * Prepares the node `to` for measurement with a new service token, and waits until the node accepts it. The root token
 * is not used, because it has no index or policy that the node must check.
 */
async function enter(server: string, way: RequestRow['way'], active: Server, to: Server): Promise<Contestant> {
  const node = { ...to, token: (await withNewToken(active, SERVICE)).token }
  await until(() => sendOne(node, LOOKUP))
  return { server, way, node, active }
}

async function startOwn(bin: string): Promise<readonly Contestant[]> {
  const reading = await startClusterProcess({ bin, standbys: 2 })
  const forwarding = await startClusterProcess({
    bin,
    standbys: 2,
    flags: ['--set', 'disable_performance_standby=true'],
  })
  const active = await findThread(reading.active)
  return [
    await enter(OWN_NAME, 'active node', active, active),
    await enter(OWN_NAME, 'standby', active, reading.standby),
    await enter(OWN_NAME, 'forwarded', await findThread(forwarding.active), forwarding.standby),
  ]
}

/**
 * Starts a real Vault cluster to compare with. It has no row for a read on a standby, because the standbys of Vault
 * Community forward every request.
 */
async function startVault(): Promise<readonly Contestant[]> {
  const { active, standby } = await startRealCluster(VAULT)
  const name = versionOf(VAULT) ?? VAULT
  return [await enter(name, 'active node', active, active), await enter(name, 'forwarded', active, standby)]
}

async function startOpenBao(): Promise<readonly Contestant[]> {
  const cluster = await startRealCluster(BAO, { server: (node) => ({ disable_standby_reads: node === 2 }) })
  const { active } = cluster
  const name = versionOf(BAO) ?? BAO
  return [
    await enter(name, 'active node', active, active),
    await enter(name, 'standby', active, cluster.node(1)),
    await enter(name, 'forwarded', active, cluster.node(2)),
  ]
}

export async function measureOneRequest(rounds: number, { bin, onStage }: Host): Promise<readonly RequestRow[]> {
  onStage('one request: starting the clusters')
  const contestants = (
    await Promise.all([
      startOwn(bin).then((own) => warmUp(own, rounds * WARM_UP_REQUESTS.own)),
      hasVault() ? startVault().then((rivals) => warmUp(rivals, rounds * WARM_UP_REQUESTS.rival)) : [],
      hasOpenBao() ? startOpenBao().then((rivals) => warmUp(rivals, rounds * WARM_UP_REQUESTS.rival)) : [],
    ])
  ).flat()
  const actives = contestants.map(({ active }) => active)
  return markFailover(actives, () => {
    onStage('one request: measuring')
    return measureRounds(rounds, contestants)
  })
}

async function measureRounds(rounds: number, contestants: readonly Contestant[]): Promise<readonly RequestRow[]> {
  const results = await takeTurns(rounds, contestants, async ({ node, active }) => {
    const one = await runRound(node, LOOKUP, forMs(ONE_CONNECTION_MS), 1)
    const readCpu = watchCpu(active)
    const many = await runRound(node, LOOKUP, forMs(MANY_CONNECTIONS_MS))
    return {
      latencies: one.latencies,
      hasStalled: one.hasStalled || many.hasStalled,
      perSecond: many.perSecond,
      cpuMicros: divideCpu(readCpu(), many.latencies.count),
    }
  })
  return contestants.map(({ server, way }, at) => {
    const measured = results[at] ?? []
    const latencies = new Latencies()
    for (const round of measured) for (const ms of round.latencies.sorted()) latencies.add(ms)
    return {
      server,
      way,
      p50Ms: latencies.value({ kind: 'percentile', percent: 50 }),
      p99Ms: latencies.value({ kind: 'percentile', percent: 99 }),
      perSecond: median(measured.map(({ perSecond }) => perSecond)),
      activeCpuMicros: combineCpu(
        measured.map(({ cpuMicros }) => cpuMicros),
        median,
      ),
      hasStalled: measured.some((round) => round.hasStalled),
    }
  })
}

async function warmUp(contestants: readonly Contestant[], requests: number): Promise<readonly Contestant[]> {
  for (const { node } of contestants) await runRound(node, LOOKUP, forRequests(requests))
  return contestants
}
