/**
 * Runs a plan on a live cluster: threads, LMDB, clients over HTTP. The tests of the simulation run the same plans.
 * Delays of the network, the disks and requests are those of the machine, not of the plan.
 */

import { ROOT_WRITE } from '@fourtwelve/scenario'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createHistoryChecker, type InvariantResult } from '@fourtwelve/checker'
import { oneCluster, type SendResult } from '@fourtwelve/runtime-contract'
import { HISTORY_VERSION, micros, runSettings, type HistoryRecord, type Micros } from '@fourtwelve/protocol'
import { adaptLiveCluster } from '../../packages/tools/test-cluster/dist/cluster/live-adapter.js'
import { startScenarioCluster } from '../../packages/tools/test-cluster/dist/cluster/scenario-cluster.js'
import type { RunningCluster } from '../../packages/tools/test-cluster/dist/cluster/cluster.js'
import { configOf, GIVEN, lagOf, type Plan } from '../../packages/runtimes/simulation/test/plan.ts'
import { runActions, type ActionResults } from '../../packages/runtimes/simulation/test/run-actions.ts'
import { WAIT_TIMEOUT_MS } from '../kit/timeouts.ts'
import { eventually } from '../kit/waiting.ts'
import { readDisks } from './read-disks.ts'

export interface LivePlanResult {
  readonly verdicts: readonly InvariantResult[]
  readonly results: ReadonlyMap<number, SendResult>
  readonly sent: number
  /** Of each node, at the end. */
  readonly disks: ReturnType<typeof readDisks> extends Promise<infer D> ? D : never
}

/** Entries between checkpoints, so that even a short plan has several. */
const CHECKPOINT_EVERY = 60
const POLL_MS = 10
/** The last records arrive after the nodes have settled. */
const LAST_RECORDS_MS = 100

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** Throws if a request gets no reply, the nodes do not settle, or a node exits. */
export async function runLivePlan(plan: Plan): Promise<LivePlanResult> {
  const data = mkdtempSync(join(tmpdir(), 'fourtwelve-plan-'))
  const records: HistoryRecord[] = []
  const exits: string[] = []
  try {
    const running = await serve(plan, data, records, exits)
    let result: Omit<LivePlanResult, 'disks'>
    try {
      result = await runOnCluster(running, plan, records)
    } finally {
      await running.stop()
    }
    if (exits.length > 0) throw new Error(exits.join('; '))
    return { ...result, disks: await readDisks(data) }
  } finally {
    rmSync(data, { recursive: true })
  }
}

const serve = (plan: Plan, data: string, records: HistoryRecord[], exits: string[]): Promise<RunningCluster> =>
  startScenarioCluster(
    {
      topology: oneCluster(plan.standbys),
      config: configOf(plan),
      lag: { default: plan.lag ?? lagOf(20), links: [] },
      given: {
        policies: [],
        users: [],
        secrets: [],
        requests: GIVEN.map(({ path, body }) => ({
          ...ROOT_WRITE,
          place: 'plan',
          path,
          body: body.kind === 'json' ? body.value : {},
        })),
      },
    },
    (received) => void records.push(...received),
    { data, checkpointEvery: CHECKPOINT_EVERY, onNodeExit: (node, why) => void exits.push(`${node} exited: ${why}`) },
  )

async function runOnCluster(
  running: RunningCluster,
  plan: Plan,
  records: HistoryRecord[],
): Promise<Omit<LivePlanResult, 'disks'>> {
  const { cluster } = running
  const start = cluster.clock()
  const live = adaptLiveCluster(running, plan.seed, start, records)
  try {
    const actions = runActions(plan, live.contract)
    await stopWhenAnswered(actions, live.contract.now)
    await recordFinalState(running, records)
    await sleep(LAST_RECORDS_MS)
    const checks = createHistoryChecker()
    const config = configOf(plan)
    checks.observe({
      kind: 'run',
      t: micros(0),
      version: HISTORY_VERSION,
      scenario: 'plan',
      seed: plan.seed,
      runtime: 'live',
      cluster: cluster.id,
      nodes: cluster.nodes,
      ...runSettings(config),
    })
    for (const part of [cluster.bootstrapRecords, records])
      for (const record of inOrder(part, start)) checks.observe(record)
    return { verdicts: checks.verdicts(), results: actions.results, sent: actions.sent() }
  } finally {
    await live.close()
  }
}

async function stopWhenAnswered({ results, sent, last }: ActionResults, now: () => Micros): Promise<void> {
  const checkReplies = (): void => {
    if (now() <= last || results.size < sent())
      throw new Error(`${sent() - results.size} of ${sent()} requests have no reply`)
  }
  await eventually(checkReplies, { interval: POLL_MS })
}

/** Waits until all nodes have applied the same log, and records their final state. */
async function recordFinalState({ cluster }: RunningCluster, records: HistoryRecord[]): Promise<void> {
  const end = performance.now() + WAIT_TIMEOUT_MS
  for (;;) {
    const nodes = await Promise.all(cluster.nodes.map((node) => cluster.status(node)))
    const all = nodes.flatMap((status) => (status === null ? [] : [status]))
    const isSettled = new Set(all.flatMap(({ applied, persisted }) => [applied, persisted])).size === 1
    if (isSettled && all.length === nodes.length) {
      const t = cluster.clock()
      for (const { node, role, term, persisted, applied, chain } of all)
        records.push({ kind: 'final-state', t, node, running: true, role, term, persisted, applied, chain, pending: 0 })
      return
    }
    if (performance.now() > end) throw new Error(`the nodes do not settle: ${JSON.stringify(nodes)}`)
    await sleep(POLL_MS)
  }
}

/** Sorts the records of all threads, with times from the start of the run. */
const inOrder = (records: readonly HistoryRecord[], start: Micros): readonly HistoryRecord[] =>
  records.map((record) => ({ ...record, t: micros(Math.max(0, record.t - start)) })).toSorted((a, b) => a.t - b.t)
