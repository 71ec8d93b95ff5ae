/**
 * Runs a scenario on a live cluster: worker threads, real time, and clients over HTTP. Steps, clients, faults and
 * checks are those of a simulated run. There is no fingerprint, and `live-delays.ts` says which delays apply.
 */

import { disturbsP99, OVERLOAD_WARNING } from '@fourtwelve/benchmark/overload'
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
import type { LiveReport } from '@fourtwelve/report'
import type { Listeners } from '@fourtwelve/scenario/simulated'
import { evaluateRun, prepareRun, sumPlannedTime, type Scenario, type ScenarioRun } from '@fourtwelve/scenario'
import { adaptLiveCluster, clusterFields, startScenarioCluster } from '@fourtwelve/test-cluster'
import { UserError } from '@fourtwelve/text'
import { delayClients, isAppliedLive, listNotApplied } from './live-delays.ts'
import { addSchedule, findConnectionsMax } from './live-schedule.ts'
import { watchQueues } from './node-queues.ts'

/** A live run keeps all its records in memory, at 100 bytes or more each. */
const RECORDS_MAX = 5_000_000
/** A Node.js timer overflows at about 24.8 days, and then fires at once. */
const LIVE_DAYS_MAX = 24
const PROGRESS_MS = 500
/** A finished run waits this long for the last records of the worker threads. */
const LAST_RECORDS_MS = 100

/** If `signal` aborts, this stops the cluster and rejects with the signal's reason. */
export async function runLive(
  scenario: Scenario,
  { observe, onJob, onExchange, onProgress, warn = () => undefined }: Omit<Listeners, 'realCrypto'> = {},
  signal?: AbortSignal,
): Promise<LiveReport> {
  signal?.throwIfAborted()
  if (sumPlannedTime(scenario) > LIVE_DAYS_MAX * 86_400e6)
    throw new UserError(
      `a live run takes real time, and the limit is ${LIVE_DAYS_MAX} days: shorten it, or remove --live`,
    )
  const records: HistoryRecord[] = []
  let abort: (error: Error) => void = () => undefined
  const addRecords = (added: readonly HistoryRecord[]): void => {
    for (const record of added) records.push(record)
    if (records.length > RECORDS_MAX)
      abort(new UserError(`more than ${RECORDS_MAX} records: reduce the duration or the rates`))
  }
  const { topology, server: config, lag, given, network, clients } = scenario
  const serving = await startScenarioCluster({ topology, config, lag, given }, addRecords, {
    seed: scenario.seed,
    forwardingDelay: isAppliedLive(network.forwarding) ? network.forwarding : undefined,
    onWarning: warn,
  }).catch((error: unknown) => {
    throw error instanceof DataDirError ? new UserError(error.message) : error
  })
  // Every request of the backlog can have its own connection, so that none waits behind a held response.
  const connectionsMax = findConnectionsMax(serving.cluster.nodes.length)
  const adapter = adaptLiveCluster(serving, scenario.seed, serving.cluster.clock(), records, { connectionsMax })
  const cluster = addSchedule(adapter.contract, connectionsMax)
  const progress = setInterval(() => onProgress?.(cluster.now()), PROGRESS_MS)
  const interrupt = (): void => abort(signal?.reason as Error)
  signal?.addEventListener('abort', interrupt)
  try {
    const began = await adapter.connect()
    signal?.throwIfAborted()
    // The bootstrap records are read before the run, because a promotion or a restore replaces them.
    const { bootstrapRecords } = serving.cluster
    const prepared = prepareRun(scenario, onJob, onExchange)
    const judgeQueues = watchQueues(cluster, clients.length === 0 ? [] : Object.values(serving.addresses))
    const run = await new Promise<ScenarioRun>((resolve, reject) => {
      abort = reject
      prepared.start(delayClients(cluster, network.client), resolve)
    })
    await new Promise((resolve) => setTimeout(resolve, LAST_RECORDS_MS))
    // On a busy machine, a node's thread may not have sent its last records yet.
    await serving.cluster.collectRecords()
    await adapter.close()
    const loads = [cluster.judgeStarts(), ...judgeQueues(run.measurements.lastJobEnd())]
    const p99Ms = run.measurements.jobTimes().value({ kind: 'percentile', percent: 99 }) / MICROS_PER_MS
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
    return {
      scenario,
      seed: scenario.seed,
      runtime: 'live',
      fingerprint: null,
      events: records.length,
      run,
      evaluation: evaluateRun(scenario, run, checks.verdicts(), true),
      live: {
        overload: loads.some(({ isOverloaded }) => isOverloaded) ? OVERLOAD_WARNING : null,
        isP99Disturbed: loads.some(({ p99DelayMs }) =>
          Number.isFinite(p99Ms) ? disturbsP99(p99Ms, Math.max(0, p99Ms - p99DelayMs)) : disturbsP99(p99DelayMs, 0),
        ),
        whyStopped: cluster.explainStop(),
        notApplied: listNotApplied(scenario),
      },
    }
  } finally {
    signal?.removeEventListener('abort', interrupt)
    clearInterval(progress)
    await adapter.close()
    await serving.stop()
  }
}

/** Sorts the records of all threads by time, and counts the time from the start of the run. */
function inOrder(records: readonly HistoryRecord[], began: Micros): readonly HistoryRecord[] {
  return records
    .map((record) => ({ ...record, t: micros(Math.max(0, record.t - began)) }))
    .toSorted((a, b) => a.t - b.t)
}
