/** A schedule runs a few of the user's jobs with their unchanged requests, at chosen times and on chosen nodes. */

import { clusterOf, micros, nodeId, type Micros } from '@fourtwelve/protocol'
import { constantLag, quantileOf, type LagPlan } from '@fourtwelve/runtime-contract'
import {
  listWriters,
  type ClientLoad,
  type Scenario,
  type ScheduledRequest,
  type TimedFault,
} from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { lagEverywhere, replaceLag } from './hostile-lags.ts'
import { changeLags } from '../workloads/workload.ts'
import { findCluster, findNamedNode, ON_ACTIVE, type Route } from './routes.ts'

export interface Job {
  readonly client: ClientLoad
  /** `nth` and `startsAt` mean the same as in a `ScheduledJob`. */
  readonly nth: number
  readonly startsAt: number | null
  /** By default, a job uses the active node, because a standby would delay its responses and so hide the lag. */
  readonly route?: Route
  readonly choose?: (at: number) => Omit<ScheduledRequest, 'node'> | undefined
}

export interface Schedule {
  readonly scenario: Scenario
  /** The jobs of each client are listed in the order of their starts. */
  readonly jobs: readonly Job[]
  /** The lag applies only to the writes that are committed at or after `lagsFrom`. The default is 0. */
  readonly lagsFrom?: number
  /** By default, all links have the same lag. */
  readonly planLag?: (lag: Micros) => LagPlan
  /** This standby and the first one swap their places in all routes. */
  readonly standby?: number
  readonly outage?: Outage
}

export interface Outage {
  readonly faults: readonly TimedFault[]
  readonly duration: Micros
}

export function planSchedule(schedule: Schedule, lag: Micros): Scenario {
  const { scenario, jobs, lagsFrom = 0, planLag = lagEverywhere, outage } = schedule
  const clients = scenario.clients.flatMap((client) => {
    const own = jobs.filter((job) => job.client === client)
    return own.length === 0 ? [] : [scheduleClient(schedule, client, own)]
  })
  return {
    ...replaceLag(scenario, startLagAt(planLag(lag), micros(lagsFrom)), lag),
    skipsIdleTime: scenario.skipsIdleTime ?? 'at-once',
    clients,
    duration: micros(1),
    ...outage,
  }
}

/** Turns each constant lag into spikes that follow each other without a gap. */
const startLagAt = (plan: LagPlan, begins: Micros): LagPlan =>
  changeLags(plan, (model) => {
    const spikes = { every: begins, for: begins, add: micros(quantileOf(model.distribution)(0)), jitter: 0 }
    return begins === 0 ? model : { ...constantLag(micros(0)), spikes }
  })

function scheduleClient(schedule: Schedule, client: ClientLoad, jobs: readonly Job[]): ClientLoad {
  const { topology, clients } = schedule.scenario
  const { standby = 1 } = schedule
  const handOvers = schedule.jobs.filter((job) => listWriters(client, clients).includes(job.client)).length
  const count = Math.ceil(jobs.length / Math.max(1, handOvers))
  const { arrival, routing, flow } = client
  const scheduleRequest = ({ route = ON_ACTIVE, choose }: Job, at: number): ScheduledRequest => {
    const { name, standbys } = topology.find((one) => one.name === findCluster(client, at)) ?? topology[0]
    const number = route(at) === 1 ? standby : route(at) === standby ? 1 : route(at)
    const node = number === null ? null : nodeId(Math.min(number, standbys), name)
    const named = findNamedNode(client, at)
    return { ...choose?.(at), node: named ?? node, skipsUnhealthyNode: named === null }
  }
  return {
    ...client,
    arrival:
      'ahead' in arrival ? { ...arrival, count, ahead: arrival.ahead.toSorted((a, b) => a - b).slice(0, 1) } : arrival,
    flowsMax: jobs.length,
    cluster: routing.kind === 'node' ? clusterOf(routing.node) : client.cluster,
    routing: { kind: 'active-only' },
    scheduled: jobs.map((job) => ({
      nth: job.nth,
      startsAt: job.startsAt === null ? null : micros(job.startsAt),
      requests: flow.map((_, at) => scheduleRequest(job, at)),
    })),
  }
}

/** Gives a client's first job a route. The later jobs of a sticky session get it, too. */
export function routeFirstJob(schedule: Schedule, client: ClientLoad, route: Route): Schedule {
  const first = schedule.jobs.find((job) => job.client === client)
  return { ...schedule, jobs: schedule.jobs.map((job) => (staysWith(job, first) ? { ...job, route } : job)) }
}

/** Returns whether `job` is `other`, or must use the same node because both belong to one sticky session. */
export function staysWith(job: Job, other: Job | undefined): boolean {
  const { routing, sessions } = job.client
  if (job.client !== other?.client) return false
  return job === other || (routing.kind === 'sticky' && (job.nth - other.nth) % (sessions ?? Infinity) === 0)
}

export const findOneWayTime = ({ network }: Scenario): number => Math.ceil(quantileOf(network.client)(0))

export interface TracedRequest {
  /** `job` has sent the request, which has the index `at` in its flow. A step or an `OtherWrite` has neither. */
  job?: Job | undefined
  at?: number
  readonly sent: number
  /** `attempts` has the time at which each attempt was sent. */
  readonly attempts: number[]
  ended: number
  isWrite: boolean
}

/** Simulates a schedule, and returns its requests in the order in which they were first sent. */
export function traceSchedule(schedule: Schedule, lag: Micros = micros(0)): readonly TracedRequest[] {
  const byOperation = new Map<number, TracedRequest>()
  const byAttempt = new Map<number, TracedRequest>()
  const update = (request: TracedRequest | undefined, fields: Partial<TracedRequest>): void =>
    void Object.assign(request ?? {}, fields)
  runWorkload(planSchedule(schedule, lag), {
    observe(record) {
      if (record.kind === 'reply') update(byAttempt.get(record.id), { ended: record.t })
      if (record.kind !== 'call') return
      const request = byOperation.get(record.op) ?? { sent: record.t, attempts: [], ended: record.t, isWrite: false }
      request.attempts.push(record.t)
      byOperation.set(record.op, request)
      byAttempt.set(record.id, request)
    },
    onExchange: (id, _, result) =>
      update(byAttempt.get(id), { isWrite: result.kind === 'reply' && result.value.served.lastWritten > 0 }),
    onJob({ client, nth, operations }) {
      const job = schedule.jobs.filter((one) => one.client.name === client)[nth]
      for (const [at, operation] of operations.entries()) update(byOperation.get(operation), { job, at })
    },
  })
  return [...byOperation.values()]
}

/** Finds a request of a client's first job. */
export function findTraced(trace: readonly TracedRequest[], client: ClientLoad, at: number): TracedRequest | undefined {
  const first = trace.find(({ job }) => job?.client === client)?.job
  return trace.find((request) => request.job === first && request.at === at)
}

export const findWriteBefore = (trace: readonly TracedRequest[], { sent }: TracedRequest): TracedRequest | undefined =>
  trace.findLast((request) => request.isWrite && request.sent < sent)
