/**
 * Runs a scenario on a live cluster: worker threads, real time, and clients over HTTP. Steps, clients, faults and
 * checks are those of a simulated run. There is no fingerprint, and `live-delays.ts` says which delays apply.
 */

import { OVERLOAD_WARNING, type MachineLoad } from '@fourtwelve/benchmark/overload'
import { INVARIANTS, createHistoryChecker } from '@fourtwelve/checker'
import { DataDirError } from '@fourtwelve/live'
import {
  HISTORY_VERSION,
  micros,
  MICROS_PER_MS,
  runSettings,
  type HistoryRecord,
  type Micros,
} from '@fourtwelve/protocol'
import { nodesOfTopology, type Cluster } from '@fourtwelve/runtime-contract'
import { noteVaultWarning, type Listeners } from '@fourtwelve/scenario/simulated'
import {
  evaluateRun,
  getWrittenName,
  listThresholds,
  prepareRun,
  sumPlannedTime,
  type Scenario,
  type ScenarioRun,
  type Threshold,
} from '@fourtwelve/scenario'
import { adaptLiveCluster, clusterFields, startScenarioCluster, type RunningCluster } from '@fourtwelve/test-cluster'
import { UserError } from '@fourtwelve/text'
import { judgeRun, type LiveReport } from '@fourtwelve/verdict'
import { checkHeap, createFullHeapError, isHeapNearlyFull } from './check-heap.ts'
import { delayClients, isAppliedLive, listNotApplied } from './live-delays.ts'
import { addSchedule, BACKLOG_MAX } from './live-schedule.ts'
import { watchQueues } from './node-queues.ts'
import { countAffordableConnections } from './open-files.ts'
import { isDistorted, timeJob, watchStalls, type TimedJob } from './stalls.ts'

const RECORDS_PER_HEAP_CHECK = 256
/** A Node.js timer overflows at about 24.8 days, and then fires at once. */
const LIVE_DAYS_MAX = 24
const PROGRESS_MS = 500
const HEAP_CHECK_MS = 50
/** A finished run waits this long for the last records of the worker threads. */
const LAST_RECORDS_MS = 100

export const P99 = { kind: 'percentile', percent: 99 } as const

export interface LiveRun extends LiveReport {
  /** Returns whether this machine has distorted a figure. */
  readonly isDisturbed: (figure: Pick<Threshold, 'metric' | 'aggregate'>) => boolean
}

/** These hooks let the caller run several scenarios side by side, and watch their nodes. */
export interface LiveHooks {
  /** The run waits for this hook before it starts. */
  readonly beforeStart: (serving: RunningCluster) => Promise<void>
  /** Is called when the run starts. `isOverloaded` returns whether the machine has failed to keep up so far. */
  readonly onStart: (cluster: Cluster, isOverloaded: () => boolean) => void
  /** The run waits for this hook before it checks the history, which blocks this thread. */
  readonly beforeCheck: () => Promise<void>
}

export function checkLiveTime(scenario: Scenario, advice: string = 'shorten it, or remove --live'): void {
  if (sumPlannedTime(scenario) > LIVE_DAYS_MAX * 86_400e6)
    throw new UserError(`a live run takes real time, and the limit is ${LIVE_DAYS_MAX} days: ${advice}`)
}

/** If `signal` aborts, this stops the cluster and rejects with the signal's reason. */
export async function runLive(
  scenario: Scenario,
  { observe, onJob, onExchange, onProgress, warn = () => undefined }: Omit<Listeners, 'realCrypto'> = {},
  signal?: AbortSignal,
  hooks?: LiveHooks,
): Promise<LiveRun> {
  signal?.throwIfAborted()
  checkLiveTime(scenario)
  const records: HistoryRecord[] = []
  const ending = new AbortController()
  const { topology, server: config, lag, given, values, network, clients } = scenario
  const names = new Map(clients.map((client) => [client.name, getWrittenName(client)]))
  const jobs: TimedJob[] = []
  const prepared = prepareRun(
    scenario,
    (job, waited) => {
      jobs.push(timeJob(job, waited, names.get(job.client)))
      onJob?.(job)
    },
    onExchange,
  )
  const addRecords = (added: readonly HistoryRecord[]): void => {
    for (const record of added) {
      records.push(record)
      // Stale reads are counted during the run, so the writes of a replaced log must be forgotten at once.
      if (record.kind === 'renumber') prepared.observe(record)
    }
  }
  // Every request of the backlog can have its own connection, so that none waits behind a held response.
  const affordable = countAffordableConnections(nodesOfTopology(topology).length)
  const connectionsMax = Math.min(BACKLOG_MAX, affordable)
  const serving = await startScenarioCluster({ topology, config, lag, given, values }, addRecords, {
    seed: scenario.seed,
    forwardingDelay: isAppliedLive(network.forwarding) ? network.forwarding : undefined,
    onWarning: (line) => warn(line, noteVaultWarning(line)),
    onNodeExit: (node, why) => ending.abort(explainError(new Error(`${node} exited unexpectedly: ${why}`))),
  }).catch((error: unknown) => Promise.reject(explainError(error)))
  const adapter = adaptLiveCluster(serving, scenario.seed, serving.cluster.clock(), records, { connectionsMax })
  const cluster = addSchedule(adapter.contract, affordable)
  const progress = setInterval(() => onProgress?.(cluster.now()), PROGRESS_MS)
  const heapCheck = setInterval(() => isHeapNearlyFull() && ending.abort(createFullHeapError()), HEAP_CHECK_MS)
  const interrupt = (): void => ending.abort(signal?.reason)
  signal?.addEventListener('abort', interrupt)
  try {
    await hooks?.beforeStart(serving)
    const began = await adapter.connect()
    signal?.throwIfAborted()
    // The bootstrap records are read before the run, because a promotion or a restore replaces them.
    const { bootstrapRecords } = serving.cluster
    const readStalls = watchStalls(cluster, (node) => serving.cluster.status(node))
    const judgeQueues = watchQueues(cluster, clients.length === 0 ? [] : Object.values(serving.addresses))
    const judgeLoads = (end: Micros): readonly MachineLoad[] => [cluster.judgeStarts(), ...judgeQueues(end)]
    hooks?.onStart(cluster, () => judgeLoads(cluster.now()).some(({ isOverloaded }) => isOverloaded))
    const run = await new Promise<ScenarioRun>((resolve, reject) => {
      ending.signal.throwIfAborted()
      ending.signal.addEventListener('abort', () => reject(ending.signal.reason))
      prepared.start(delayClients(cluster, network.client), resolve)
    })
    await new Promise((resolve) => setTimeout(resolve, LAST_RECORDS_MS))
    // On a busy machine, a node's thread may not have sent its last records yet.
    await serving.cluster.collectRecords()
    await adapter.close()
    await hooks?.beforeCheck()
    ending.signal.throwIfAborted()
    const loads = judgeLoads(run.measurements.lastJobEnd())
    const { stalls, pings } = readStalls()
    const waits = [...stalls, ...loads.flatMap((load) => load.waits)]
    const isDisturbed: LiveRun['isDisturbed'] = (figure) =>
      isDistorted(figure, run.measurements.valueOfWhole(figure.metric, figure.aggregate) / MICROS_PER_MS, jobs, waits)
    const first: HistoryRecord = {
      kind: 'run',
      t: micros(0),
      version: HISTORY_VERSION,
      scenario: scenario.name,
      seed: scenario.seed,
      runtime: 'live',
      ...clusterFields(serving.cluster),
      ...runSettings(scenario.server),
    }
    const checks = createHistoryChecker(INVARIANTS)
    const check = (record: HistoryRecord): void => {
      checks.observe(record)
      observe?.(record)
    }
    for (const record of [first, ...inOrder(bootstrapRecords, began)]) check(record)
    for (const record of inOrder(records, began)) {
      check(record)
      prepared.observe(record)
    }
    return judgeRun({
      scenario,
      seed: scenario.seed,
      runtime: 'live',
      fingerprint: null,
      events: records.length,
      run,
      evaluation: evaluateRun(scenario, run, checks.verdicts(), true),
      isDisturbed,
      live: {
        overload: loads.some(({ isOverloaded }) => isOverloaded) ? OVERLOAD_WARNING : null,
        isP99Disturbed: isDisturbed({ metric: { name: 'job_time', client: null }, aggregate: P99 }),
        whyStopped: cluster.explainStop(),
        hasStalled: waits.length > 0,
        disturbed: listThresholds(scenario, true).flatMap((one) => (isDisturbed(one) ? one.text : [])),
        notApplied: listNotApplied(scenario),
        pings,
      },
    })
  } finally {
    signal?.removeEventListener('abort', interrupt)
    clearInterval(progress)
    clearInterval(heapCheck)
    await adapter.close()
    await serving.stop()
    // Pending timers and `isDisturbed` would keep the records alive during the next run.
    records.length = 0
  }
}

/** Turns an error that is due to a limit of this machine into a UserError. */
function explainError(error: unknown): unknown {
  if (String(error).includes('JS heap out of memory')) return createFullHeapError()
  return error instanceof DataDirError ? new UserError(error.message) : error
}

/**
 * Sorts the records of all threads by time, and counts the time from the start of the run. Throws UserError if the
 * caller fills the heap meanwhile.
 */
function* inOrder(records: readonly HistoryRecord[], began: Micros): Generator<HistoryRecord> {
  const findTime = ({ t }: HistoryRecord): Micros => micros(Math.max(0, t - began))
  for (const [at, record] of records.toSorted((a, b) => findTime(a) - findTime(b)).entries()) {
    if (at % RECORDS_PER_HEAP_CHECK === 0) checkHeap()
    yield { ...record, t: findTime(record) }
  }
}
