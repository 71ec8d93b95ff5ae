/** Starts a live cluster, and runs a job on it: the job creates a token on the active node, and reads with it. */

import { decide, EMPTY_MEMORY, prepare, remember, type ClientPolicy } from '@fourtwelve/client'
import { createTransport, type Transport } from '@fourtwelve/http/transport'
import {
  isBehind,
  micros,
  MICROS_PER_MS,
  nodeId,
  vaultRequest,
  type NodeId,
  type ServedReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { UserError } from '@fourtwelve/text'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { startClusterProcess, type ClusterProcess } from '../servers/cluster-process.ts'
import { CONNECTIONS, type Server } from '../measuring/load.ts'
import { DELAY_MS_MAX } from '../measuring/overload.ts'
import { newFolder } from '../servers/processes.ts'
import { watchFailover, type FailoverWatch } from './failovers.ts'
import type { Job } from './job-tally.ts'
import {
  CREATE_PATH,
  describeReplication,
  describeToken,
  FORWARDED_WAIT_MS_MAX,
  GIVEN,
  SECRET_PATH,
  type Mitigation,
} from './mitigations.ts'
import { findThread } from './node-threads.ts'

const [ACTIVE, STANDBY] = [nodeId(0), nodeId(1)]
/**
 * V8 still optimizes some code after the warm-up. With its default of four helper threads for each cluster, that work
 * would take the cores of a small machine away from the nodes.
 */
const ONE_HELPER_THREAD = '--v8-pool-size=1'
/**
 * The most connections for reads. The limit is high because a forwarded read occupies its connection for the whole lag,
 * and the jobs of other mitigations must not have to wait for a free one.
 */
const READ_CONNECTIONS_MAX = 10_000
/**
 * The most tokens that are created at once. If the machine cannot keep up with the rate, further jobs wait in this
 * process, and the wait counts as part of their time. Thousands of requests at once would overflow the active node's
 * listen queue.
 */
const CREATIONS_MAX = CONNECTIONS

export interface JobCluster {
  readonly process: ClusterProcess
  readonly active: Server
  readonly creations: Transport
  readonly reads: Transport
  readonly hasFailedOver: FailoverWatch
  lagMs: number
}

export async function startJobCluster(bin: string, standbys: number, forwardsNewTokens: boolean): Promise<JobCluster> {
  const config = join(newFolder(), 'cluster.yaml')
  writeFileSync(config, JSON.stringify({ given: GIVEN, replication: describeReplication(forwardsNewTokens) }))
  const process = await startClusterProcess({
    bin,
    standbys,
    lag: '0s',
    execArgv: [ONE_HELPER_THREAD],
    storage: 'nosync',
    flags: ['--config', config, '--no-history'],
  })
  const addressOf = (node: NodeId): string => (node === ACTIVE ? process.active : process.standby).address
  return {
    process,
    active: await findThread(process.active),
    creations: createTransport(addressOf, { connectionsMax: CREATIONS_MAX }),
    reads: createTransport(addressOf, { connectionsMax: READ_CONNECTIONS_MAX }),
    hasFailedOver: await watchFailover(process.active),
    lagMs: 0,
  }
}

/** Resolves when new entries have the new lag. Until then, they would wait behind entries with a higher lag. */
export async function setLag(cluster: JobCluster, lagMs: number): Promise<void> {
  await cluster.process.inject('lag', { link: 'all', lag: `${lagMs}ms` })
  await sleep(Math.max(0, cluster.lagMs - lagMs))
  cluster.lagMs = lagMs
}

export async function stopJobCluster({ process, creations, reads }: JobCluster): Promise<void> {
  await Promise.all([creations.close(), reads.close()])
  await process.stop()
}

/**
 * Sends a request, and resolves with its response if that is a 200 or a 412. Any other result rejects with a UserError,
 * because it means that the machine is overloaded or the benchmark is broken.
 */
const send = (transport: Transport, node: NodeId, request: VaultRequest): Promise<ServedReply> =>
  new Promise((resolve, reject) =>
    transport.send(node, request, (result) => {
      if (result.kind === 'reply' && (result.value.reply.status === 200 || isBehind(result.value.reply)))
        return resolve(result.value)
      const what = result.kind === 'lost' ? result.reason : JSON.stringify(result.value.reply)
      reject(new UserError(`${request.path} failed on ${node}: ${what}. If the machine is busy, lower --rate.`))
    }),
  )

/**
 * Runs one job. `due` is its scheduled start, in the time of `performance.now()`. After a failover, an unexpected
 * response only fails the job, because the table is then marked as not valid.
 */
export const runLiveJob: typeof createAndRead = (cluster, mitigation, policy, due) =>
  createAndRead(cluster, mitigation, policy, due).catch(async (error: unknown) => {
    if (!(await cluster.hasFailedOver().catch(() => false))) throw error
    return { totalMs: performance.now() - due, waitedMs: 0, isDone: false, rejections: 0, isForwarded: false }
  })

async function createAndRead(
  cluster: JobCluster,
  mitigation: Mitigation,
  policy: ClientPolicy,
  due: number,
): Promise<Job> {
  const { creations, reads, active } = cluster
  const body = { kind: 'json', value: describeToken(mitigation) } as const
  const created = await send(creations, ACTIVE, vaultRequest('POST', CREATE_PATH, { token: active.token, body }))
  const token = (created.reply.body as { auth: { client_token: string } }).auth.client_token
  const memory = remember(policy.index, EMPTY_MEMORY, created.reply.index)
  const read = prepare(policy, memory, vaultRequest('GET', SECRET_PATH, { token }))
  const createdAt = performance.now()
  let waitedMs = 0
  for (let number = 1; ; number++) {
    const isWithinLag = performance.now() - createdAt <= cluster.lagMs + DELAY_MS_MAX
    const { reply, served } = await send(reads, mitigation.reader === 'n0' ? ACTIVE : STANDBY, read)
    const isForwarded = served.forwarded !== null
    if (isForwarded) waitedMs += Math.min(cluster.lagMs, FORWARDED_WAIT_MS_MAX)
    const job = { totalMs: performance.now() - due, waitedMs, isForwarded }
    if (reply.status === 200) return { ...job, isDone: true, rejections: number - 1 }
    const elapsed = micros((performance.now() - createdAt) * MICROS_PER_MS)
    const decision = decide(policy, { number, elapsed, status: reply.status }, Math.random())
    if (decision.kind !== 'retry') return { ...job, isDone: false, rejections: number }
    // The wait counts for the mitigation only if the lag explains the 412. After a later 412, it counts as a delay that
    // the machine has caused.
    if (isWithinLag) waitedMs += decision.after / MICROS_PER_MS
    await sleep(decision.after / MICROS_PER_MS)
  }
}
