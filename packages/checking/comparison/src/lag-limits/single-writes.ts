/** Describes the writes that happen only once, and finds out which requests of a job they can coincide with. */

import { getOrCreate, isReadMethod, micros, sumBy, type ClusterName } from '@fourtwelve/protocol'
import { NO_RETRY_OVERRIDE, listChain, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'
import { listJobs } from './arrivals.ts'
import { findTraced, traceSchedule, type TracedRequest } from './schedule.ts'
import { SEARCHED_LAG_MAX } from './search-lags.ts'

/** A client's name cannot contain a dot, so no client of a file has this name. */
const STEPS_NAME = 'the.steps'

const WITH_STEPS = new WeakMap<Scenario, Scenario>()

/**
 * Replaces the steps with a last client that sends their requests once, to the active node, so that the rules for
 * another job's write apply to them. A scenario whose steps only read is returned unchanged.
 */
export function turnStepsIntoClient(scenario: Scenario): Scenario {
  const known = WITH_STEPS.get(scenario)
  if (known !== undefined) return known
  const flow = listStepRequests(scenario)
  if (flow.every(({ method }) => isReadMethod(method))) return scenario
  const client: ClientLoad = {
    name: STEPS_NAME,
    sessions: null,
    arrival: { kind: 'once' },
    flowsMax: null,
    cluster: scenario.topology[0].name,
    routing: { kind: 'active-only' },
    mitigation: 'none',
    retry: NO_RETRY_OVERRIDE,
    flow,
  }
  const changed = { ...scenario, steps: [], clients: [...scenario.clients, client] }
  WITH_STEPS.set(scenario, changed)
  return changed
}

function listStepRequests({ steps, topology }: Scenario): readonly FlowRequest[] {
  const findCluster = (target: string): ClusterName =>
    (topology.find(({ name }) => target.startsWith(`${name}/`)) ?? topology[0]).name
  const flow: FlowRequest[] = []
  let wait: Pick<FlowRequest, 'pause' | 'longerPauses'> = { pause: micros(0) }
  for (const step of steps) {
    if (step.kind === 'wait') wait = { ...wait, pause: micros(wait.pause + step.for) }
    // A `wait_until` step has no fixed length, so the next request may come at once, or after the highest lag.
    if (step.kind.startsWith('wait-until')) wait = { ...wait, longerPauses: [micros(0), SEARCHED_LAG_MAX] }
    if (step.kind !== 'request') continue
    flow.push({ ...step.request, ...wait, expect: null, node: null, cluster: findCluster(step.node) })
    wait = { pause: micros(0) }
  }
  return flow
}

/** A request, as an index into a client's flow. */
export interface FlowPosition {
  readonly client: ClientLoad
  readonly at: number
}

const TIMES = new WeakMap<Scenario, readonly TracedRequest[]>()

/** Returns the earliest and the latest time at which a client's first job sends a request, if no standby lags. */
function findTimes(scenario: Scenario, { client, at }: FlowPosition): readonly [earliest: number, latest: number] {
  const times = getOrCreate(TIMES, scenario, () =>
    traceSchedule({ scenario, jobs: listJobs(scenario, scenario.clients) }),
  )
  const earliest = findTraced(times, client, at)?.sent
  if (earliest === undefined) return [0, Infinity]
  const before = [...client.flow.slice(0, at + 1), ...listChain(client, scenario.clients).flatMap(({ flow }) => flow)]
  return [earliest, earliest + sumBy(before, ({ longerPauses = [] }) => Math.max(0, ...longerPauses))]
}

/** Returns whether a single write comes before, during or after the time in which a client's jobs send a request. */
export function placeWrite(scenario: Scenario, write: FlowPosition, read: FlowPosition): 'before' | 'during' | 'after' {
  const [writeFrom, writeUntil] = findTimes(scenario, write)
  const [readFrom, readUntil] = findTimes(scenario, read)
  if (writeUntil < readFrom) return 'before'
  return writeFrom > readUntil + (scenario.duration ?? 0) ? 'after' : 'during'
}

/**
 * Returns the lag above which a standby can lack the write of a step when the first job reads. Each earlier
 * `wait_until` delays the write by that lag. The result is 0 for the writes of other clients.
 */
export function findLagToCoincide(scenario: Scenario, write: FlowPosition, read: FlowPosition): number {
  if (write.client.name !== STEPS_NAME) return 0
  const waits = write.client.flow.slice(0, write.at + 1).filter(({ longerPauses }) => longerPauses !== undefined)
  return Math.max(0, findTimes(scenario, read)[0] - findTimes(scenario, write)[0]) / (waits.length + 1)
}
