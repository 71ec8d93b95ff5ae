/** Runs jobs on a live cluster over HTTP. Each job creates a token on the active node, and reads a secret with it. */

import { CLIENT_PRESETS, decide, EMPTY_MEMORY, prepare, remember, type ClientPolicy } from '@fourtwelve/client'
import { createTransport, type Transport } from '@fourtwelve/http/transport'
import {
  isBehind,
  micros,
  MICROS_PER_MS,
  nodeId,
  sum,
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
import { combineCpu, divideCpu, watchCpu } from '../measuring/cpu-time.ts'
import { Latencies } from '../measuring/latencies.ts'
import { CONNECTIONS, forMs, type Server } from '../measuring/load.ts'
import { isOverloaded, isStall } from '../measuring/overload.ts'
import { newFolder } from '../servers/processes.ts'
import { takeTurns } from '../measuring/turns.ts'
import {
  CREATE_PATH,
  describeReplication,
  describeToken,
  GIVEN,
  MITIGATIONS,
  SECRET_PATH,
  type Mitigation,
  type JobSettings,
} from './mitigations.ts'
import { findThread } from './node-threads.ts'
import type { LiveFigures } from './result.ts'

const [ACTIVE, STANDBY] = [nodeId(0), nodeId(1)]
/** The lag during the warm-up. It is above 0, so that the warm-up also runs the code for 412s and for forwarding. */
const WARM_UP_LAG = '10ms'
/**
 * V8 still optimizes some code after the warm-up. With its default of four helper threads for each cluster, that work
 * would take the cores of a small machine away from the nodes.
 */
const ONE_HELPER_THREAD = '--v8-pool-size=1'
const TURN_MS = 200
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
}

interface Job {
  /** The time at which the job received its token, in milliseconds from `performance.now()`. */
  readonly createdAt: number
  readonly isDone: boolean
  readonly rejections: number
  readonly isForwarded: boolean
}

/**
 * Starts a cluster and warms it up for `warmUpMs`, so that V8 has optimized the code for all mitigations, both in the
 * nodes and in this process.
 */
export async function startJobCluster(
  bin: string,
  standbys: number,
  forwardsNewTokens: boolean,
  warmUpMs: number,
): Promise<JobCluster> {
  const config = join(newFolder(), 'cluster.yaml')
  writeFileSync(config, JSON.stringify({ given: GIVEN, replication: describeReplication(forwardsNewTokens) }))
  const process = await startClusterProcess({
    bin,
    standbys,
    execArgv: [ONE_HELPER_THREAD],
    storage: 'nosync',
    flags: ['--config', config],
  })
  const addressOf = (node: NodeId): string => (node === ACTIVE ? process.active : process.standby).address
  const cluster = {
    process,
    active: await findThread(process.active),
    creations: createTransport(addressOf, { connectionsMax: CREATIONS_MAX }),
    reads: createTransport(addressOf, { connectionsMax: READ_CONNECTIONS_MAX }),
  }
  // The first call of the control API loads and compiles code, which must not happen during the measurement.
  await process.inject('lag', { link: 'all', lag: WARM_UP_LAG })
  const hasTime = forMs(warmUpMs)
  const warmUp = async (): Promise<void> => {
    while (hasTime())
      for (const mitigation of MITIGATIONS)
        await runLiveJob(cluster, mitigation, { ...CLIENT_PRESETS[mitigation.preset], retry: { kind: 'none' } })
  }
  await Promise.all(Array.from({ length: CONNECTIONS / 4 }, warmUp))
  return cluster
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

async function runLiveJob(cluster: JobCluster, mitigation: Mitigation, policy: ClientPolicy): Promise<Job> {
  const { creations, reads, active } = cluster
  const body = { kind: 'json', value: describeToken(mitigation) } as const
  const created = await send(creations, ACTIVE, vaultRequest('POST', CREATE_PATH, { token: active.token, body }))
  const token = (created.reply.body as { auth: { client_token: string } }).auth.client_token
  const memory = remember(policy.index, EMPTY_MEMORY, created.reply.index)
  const read = prepare(policy, memory, vaultRequest('GET', SECRET_PATH, { token }))
  const createdAt = performance.now()
  for (let number = 1; ; number++) {
    const { reply, served } = await send(reads, mitigation.reader === 'n0' ? ACTIVE : STANDBY, read)
    if (reply.status === 200)
      return { createdAt, isDone: true, rejections: number - 1, isForwarded: served.forwarded !== null }
    const elapsed = micros((performance.now() - createdAt) * MICROS_PER_MS)
    const decision = decide(policy, { number, elapsed, status: reply.status }, Math.random())
    if (decision.kind !== 'retry') return { createdAt, isDone: false, rejections: number, isForwarded: false }
    await sleep(decision.after / MICROS_PER_MS)
  }
}

/** Accumulates the results of all jobs that use one mitigation. */
class Tally {
  readonly latencies = new Latencies()
  readonly creations = new Latencies()
  started = 0
  failed = 0
  rejections = 0
  forwarded = 0
  readonly cpuMicros: (number | null)[] = []

  add({ createdAt, isDone, rejections, isForwarded }: Job, due: number): void {
    this.creations.add(createdAt - due)
    if (isDone) this.latencies.add(performance.now() - due)
    else this.latencies.addFailure()
    this.failed += Number(!isDone)
    this.rejections += rejections
    this.forwarded += Number(isForwarded)
  }

  summarize(): LiveFigures {
    const jobs = this.latencies.count
    return {
      p50Ms: this.latencies.percentile(50),
      p99Ms: this.latencies.percentile(99),
      isOverloaded: isOverloaded(this.creations) || isStall(this.creations.percentile(100) ?? 0),
      failed: this.failed / jobs,
      rejections: this.rejections / jobs,
      forwarded: this.forwarded / jobs,
      activeCpuMicros: divideCpu(combineCpu(this.cpuMicros, sum), jobs),
    }
  }
}

/** Sleeps until `performance.now()` has reached `time`. It loops because a timer can fire early. */
async function sleepUntil(time: number): Promise<void> {
  while (performance.now() < time) await sleep(time - performance.now())
}

/**
 * Runs `jobs` jobs for each mitigation at a fixed rate, and returns the figures of each mitigation. A job's time is
 * measured from its scheduled start, so a stall counts for all jobs that it delays.
 *
 * The mitigations alternate in short turns, because the speed of a machine drifts by more than the cost of forwarding.
 * The active node's CPU time is attributed to the current turn, which is correct because the retries of earlier turns
 * reach only the standby.
 */
export async function runLiveJobs(
  clusterOf: (mitigation: Mitigation) => JobCluster,
  { rate, jobs }: Pick<JobSettings, 'rate' | 'jobs'>,
): Promise<readonly (readonly [Mitigation, LiveFigures])[]> {
  const rows = MITIGATIONS.map((mitigation) => ({ mitigation, cluster: clusterOf(mitigation), tally: new Tally() }))
  const jobsEachTurn = Math.ceil((rate * TURN_MS) / 1000)
  const running: Promise<unknown>[] = []
  const errors: unknown[] = []
  let next = performance.now()
  await takeTurns(Math.ceil(jobs / jobsEachTurn), rows, async ({ mitigation, cluster, tally }) => {
    const readCpu = watchCpu(cluster.active)
    for (let nth = 0; nth < jobsEachTurn && tally.started < jobs && errors.length === 0; nth++) {
      const due = next
      tally.started += 1
      running.push(
        runLiveJob(cluster, mitigation, CLIENT_PRESETS[mitigation.preset]).then(
          (job) => tally.add(job, due),
          (error: unknown) => errors.push(error),
        ),
      )
      next += 1000 / rate
      await sleepUntil(next)
    }
    tally.cpuMicros.push(readCpu())
  })
  await Promise.all(running)
  if (errors.length > 0) throw errors[0]
  return rows.map(({ mitigation, tally }) => [mitigation, tally.summarize()])
}
