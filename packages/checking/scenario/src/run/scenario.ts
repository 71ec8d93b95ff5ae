/**
 * Runs the steps, clients and faults of a scenario on a cluster, simulated or live.
 * The run ends with the scenario's cooldown, in which no fault is active except a kill with `for: forever`.
 */

import { activeNode, constantLag, type Cluster, type SendResult } from '@fourtwelve/runtime-contract'
import {
  clusterOf,
  linkId,
  micros,
  seconds,
  STEP_DOWN_PERIOD,
  type HistoryRecord,
  type Micros,
  type NodeId,
  type VaultRequest,
} from '@fourtwelve/protocol'
import type { FinishedJob } from '../evaluate/jobs.ts'
import { Measurements } from '../evaluate/measurements.ts'
import { runClients } from './clients.ts'
import { createFaultRunner, type FaultRunner } from './faults.ts'
import type { RunCounters } from '../requests/operation.ts'
import { collectSharedValues } from '../requests/request.ts'
import { runSteps, type StepResult } from './steps.ts'
import type { Scenario } from '../model/scenario.ts'
import { pollUntil, waitUntil, whenSettled } from './wait-until.ts'

export interface ScenarioRun {
  readonly steps: readonly StepResult[]
  readonly measurements: Measurements
  /** The time at which the run ended, after its cooldown. */
  readonly ended: Micros
}

export interface RunObserver {
  /** The caller must pass every history record to this method. Records before `start` are ignored. */
  observe(record: HistoryRecord): void
  /** Starts the scenario, and returns the measurements that it will fill. `over` is called once. */
  start(cluster: Cluster, over: (run: ScenarioRun) => void): Measurements
}

/** Gets a request of a client with its result. `id` is that of its `call` in the history. */
export type OnExchange = (id: number, request: VaultRequest, result: SendResult) => void

/** `onJob` is called for each job when it ends, with the time that the job has waited for a hand-over. */
export function prepareRun(
  scenario: Scenario,
  onJob: (job: FinishedJob, waited: number) => void = () => undefined,
  onExchange?: OnExchange,
): RunObserver {
  /** The measurements are null until the scenario starts. */
  let measurements: Measurements | null = null
  return {
    observe: (record) => measurements?.observe(record),
    start(cluster, over) {
      measurements = new Measurements(activeNodes(cluster), scenario.clients)
      start(
        scenario,
        onExchange === undefined ? cluster : tapRequests(cluster, onExchange),
        { measurements, onJob },
        over,
      )
      return measurements
    },
  }
}

const tapRequests = (cluster: Cluster, onExchange: OnExchange): Cluster => ({
  ...cluster,
  send: (node, id, request, onResult) =>
    cluster.send(node, id, request, (result) => {
      onExchange(id, request, result)
      onResult(result)
    }),
})

function activeNodes(cluster: Cluster): readonly NodeId[] {
  const statuses = cluster.state()
  return [...new Set(cluster.nodes.map(clusterOf))].flatMap((name) => activeNode(statuses, name) ?? [])
}

function start(
  scenario: Scenario,
  cluster: Cluster,
  {
    measurements,
    onJob,
  }: { readonly measurements: Measurements; readonly onJob: (job: FinishedJob, waited: number) => void },
  over: (run: ScenarioRun) => void,
): void {
  const { cooldown, clients } = scenario
  const checksFinalState = cooldown > 0 || killsForever(scenario)
  const counters: RunCounters = { attempts: 0, operations: 0 }
  const faults = createFaultRunner(cluster, scenario, measurements)
  let steps: readonly StepResult[] = []
  let running = 1 + clients.length
  let isCooling = false
  const duration = scenario.duration ?? micros(0)
  const untilDuration = (): number => (cluster.schedule?.isStopped() ? 0 : Math.max(0, duration - cluster.now()))

  const coolDown = (): void => {
    if (isCooling) return
    isCooling = true
    const finish = (): void => {
      const end = (): void => over({ steps, measurements, ended: cluster.now() })
      if (!checksFinalState) return end()
      // Count the pending operations now, so that one which ends only during the following wait still counts as late.
      const pending = counters.operations - measurements.counts().operations
      const record = (): void => recordFinalState(cluster, pending, end)
      if (cluster.nodes.some((node) => faults.staysDown(node))) awaitMajority(scenario, cluster, faults, record)
      else awaitRecovery(scenario, cluster, measurements, record)
    }
    cluster.after(micros(untilDuration() + cooldown), () => whenSettled(cluster, finish))
  }
  const ended = (): void => {
    running -= 1
    if (running === 0) coolDown()
  }
  const stepsEnded = (): void => {
    // Without clients or a check of the final state, faults are not ended, so the run ends with the state after its
    // last step.
    if (hasFaults(scenario) && (clients.length > 0 || checksFinalState)) {
      if (untilDuration() === 0) faults.endAll()
      else waitUntil(cluster, duration, faults.endAll)
    }
    if (checksFinalState && running > 1) cluster.after(micros(untilDuration() + CLIENTS_TIMEOUT), coolDown)
    ended()
  }

  const shared = collectSharedValues(scenario, cluster.given)
  faults.start(scenario.faults)
  runClients(cluster, scenario, { shared, counters, measurements, faults, onJob }, ended)
  runSteps(cluster, scenario, { shared, counters, measurements, faults }, (results) => {
    steps = results
    stepsEnded()
  })
}

/** How long the cooldown waits for clients: twice the default timeout of Vault's Go client. */
const CLIENTS_TIMEOUT: Micros = seconds(120)

const hasFaults = ({ faults, steps }: Scenario): boolean =>
  faults.length > 0 || steps.some(({ kind }) => kind === 'fault')

/** Whether a scenario keeps a node down for good. Such a scenario is checked for liveness, even without a cooldown. */
export const killsForever = ({ faults, steps }: Scenario): boolean =>
  [...faults, ...steps].some((planned) => 'forever' in planned && planned.forever === true)

/** Records the state of all nodes after the cooldown, for the invariant that they converge. */
function recordFinalState(cluster: Cluster, pending: number, done: () => void): void {
  for (const { node, running, role, term, persisted, applied, chain } of cluster.state()) {
    cluster.record({
      kind: 'final-state',
      t: cluster.now(),
      node,
      running,
      role,
      term,
      persisted,
      applied,
      chain,
      pending,
    })
  }
  done()
}

/**
 * Waits after the cooldown for an election and for the nodes to converge. With `failover: real`, no cooldown is sure to
 * outlast a failover, and a live cluster on a busy machine can also take longer.
 */
function awaitRecovery({ server }: Scenario, cluster: Cluster, measurements: Measurements, done: () => void): void {
  const isReal = server.switches.failover === 'real'
  const clusters = new Set(cluster.nodes.map(clusterOf)).size
  const isElected = (): boolean => !isReal || activeNodes(cluster).length === clusters
  // The winner of an election may have stepped down just before, and then stays a standby for a while.
  const longest = micros(
    Math.min(ELECTION_TIMEOUTS_MAX * server.election_timeout + STEP_DOWN_PERIOD, ELECTION_WAIT_MAX),
  )
  pollUntil(cluster, isElected, longest, () => {
    const waits = cluster.runtime === 'live' || (isReal && measurements.counts().elections > 0)
    pollUntil(cluster, () => !waits || hasConverged(cluster.state()), CONVERGENCE_WAIT_MAX, done)
  })
}

/**
 * The wait for an active node lasts up to this many election timeouts, enough to notice the leader's loss and hold four
 * elections.
 */
const ELECTION_TIMEOUTS_MAX = 12
const ELECTION_WAIT_MAX: Micros = seconds(60)
const CONVERGENCE_WAIT_MAX: Micros = seconds(10)

/**
 * The wait for a majority allows this many election timeouts for electing a leader. A bare majority can fail many
 * elections, because each needs the vote of every node that is left.
 */
const MAJORITY_TIMEOUTS_MAX = 40

/** Waits until the nodes that do not stay down have converged, in each cluster in which they are a majority. */
function awaitMajority({ server }: Scenario, cluster: Cluster, faults: FaultRunner, done: () => void): void {
  const mustConverge = (node: NodeId): boolean => {
    const members = cluster.nodes.filter((other) => clusterOf(other) === clusterOf(node))
    const down = members.filter((other) => faults.staysDown(other))
    return !down.includes(node) && 2 * down.length < members.length
  }
  const awaited = new Set(cluster.nodes.filter(mustConverge))
  const longest = micros(MAJORITY_TIMEOUTS_MAX * server.election_timeout + CONVERGENCE_WAIT_MAX)
  const readAwaited = (): ReturnType<Cluster['state']> => cluster.state().filter(({ node }) => awaited.has(node))
  const isConverged = (): boolean => hasConverged(readAwaited())
  pollUntil(cluster, isConverged, longest, (isInTime) => {
    if (isInTime) return done()
    // A scenario's lag can be longer than any wait. A standby that stays behind without lag is broken.
    letStandbysCatchUp(cluster, readAwaited())
    pollUntil(cluster, isConverged, CONVERGENCE_WAIT_MAX, done)
  })
}

/** Sets the lag of each standby among these nodes to 0, so that it applies all committed entries at once. */
function letStandbysCatchUp(cluster: Cluster, statuses: ReturnType<Cluster['state']>): void {
  for (const { node } of statuses) {
    const active = activeNode(statuses, clusterOf(node))
    if (active !== null && active !== node)
      cluster.inject({ kind: 'lag', link: linkId(active, node), lag: constantLag(micros(0)) })
  }
}

function hasConverged(statuses: ReturnType<Cluster['state']>): boolean {
  const names = new Set(statuses.map(({ node }) => clusterOf(node)))
  return [...names].every((name) => {
    const nodes = statuses.filter(({ node }) => clusterOf(node) === name)
    const [first] = nodes
    return (
      nodes.filter(({ role }) => role === 'active').length === 1 &&
      nodes.every(({ running, applied, chain }) => running && applied === first?.applied && chain === first?.chain)
    )
  })
}
