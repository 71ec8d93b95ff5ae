/**
 * Plans the runs in which a file's jobs have no luck with the load balancer, or with their waits between retries.
 *
 * Invariant: a plan chooses only among what the file leaves to chance, so its jobs could run the same way for real.
 * The only exception is a plan with `real`.
 */

import {
  canSwitchNodes,
  findCluster,
  findSharedReads,
  fixDelays,
  followsActiveNode,
  keepsIndex,
  listFixedPaths,
  listNamedStandbys,
  listQuickestJobs,
  listRoutes,
  listStandbys,
  ON_ACTIVE,
  removeFaults,
  removeLag,
  type Route,
} from '@fourtwelve/comparison'
import { isReadMethod, linkId, micros, milliseconds, nodeId, sumBy, type Micros } from '@fourtwelve/protocol'
import { constantLag, lagOfLink, type LagModel, type LagPlan } from '@fourtwelve/runtime-contract'
import {
  findHighestTried,
  listChain,
  measureLead,
  statesRetry,
  type ClientLoad,
  type FlowRequest,
  type Scenario,
} from '@fourtwelve/scenario'

export interface Plan {
  readonly scenario: Scenario
  /** The control has the same jobs on the active node and without lag, so its harm has another cause. */
  readonly createControl: () => Scenario
  /** The forced routes use the standby with this number. It is null if the routes are random. */
  readonly standby: number | null
  /** A plan with `real` has shorter pauses than any job. If it shows harm, these plans decide in its place. */
  readonly real?: readonly Plan[]
}

const FORCED_JOBS = 2
/** A closed loop with up to this many sessions gets a job in each, so that a further job can follow them. */
const SESSIONS_MAX = 8
/** The requests of a job take about this long at most, apart from their pauses and the lag. */
const JOB_TIME: Micros = milliseconds(200)
/** A spike is tried at no more than this many times within a job. */
const SPIKE_STARTS_MAX = 4

const isBalanced = (client: ClientLoad): boolean =>
  (canSwitchNodes(client) || client.routing.kind === 'sticky') && client.flow.some(({ node }) => node === null)

/** A client that names its nodes can still be lucky with the waits between its retries, or with a list of pauses. */
const drawsWaits = ({ mitigation, retry, flow }: ClientLoad): boolean =>
  mitigation !== 'none' || statesRetry(retry) || flow.some(({ longerPauses }) => longerPauses !== undefined)

/** Returns whether luck can decide if a job of the file meets a lagging node, or outlasts the lag. */
export function hasUnluckyJobs(scenario: Scenario): boolean {
  const { clients, topology, expect } = scenario
  const hasSecondary = topology.length > 1
  if (expect.isOnlyInvariants === true || (listStandbys(scenario).length === 0 && !hasSecondary)) return false
  return clients.some(
    (client) => isBalanced(client) || (drawsWaits(client) && (hasSecondary || !followsActiveNode(client))),
  )
}

/** Sends the requests that the load balancer would route along `route`, on which `standby` stands for the standbys. */
export function routeClient({ topology }: Scenario, client: ClientLoad, route: Route, standby: number): ClientLoad {
  if (!isBalanced(client)) return client
  const flow = client.flow.map((request, at) => {
    const { name, standbys } = topology.find((one) => one.name === findCluster(client, at)) ?? topology[0]
    const isOnStandby = request.node === null && route(at) !== null && standbys > 0
    return isOnStandby ? { ...request, node: nodeId(Math.min(standby, standbys), name) } : request
  })
  return { ...client, routing: { kind: 'active-only' }, flow }
}

/**
 * A 412 for an earlier write can hide a stale read, because the retry outlasts both. The further routes therefore begin
 * on the standby, which gets it up to date, leave it for a write, and return to it for one later request.
 */
function listAllRoutes(client: ClientLoad): readonly Route[] {
  if (!isBalanced(client)) return [ON_ACTIVE]
  const mayWrite = ({ method, save }: FlowRequest): boolean => !isReadMethod(method) || save.length > 0
  const writes = canSwitchNodes(client)
    ? client.flow.flatMap((request, at) => (at > 0 && mayWrite(request) ? at : []))
    : []
  const returning = writes.flatMap((write) =>
    [...client.flow.keys()].slice(write + 1).map(
      (last): Route =>
        (at) =>
          at < write || at === last ? 1 : null,
    ),
  )
  const listNodes = (route: Route): string => client.flow.map(({ node }, at) => node ?? route(at)).join()
  return [...new Map([...listRoutes(client), ...returning].map((route) => [listNodes(route), route])).values()]
}

/** Gives each link its highest lag. With `spikeStart`, the file's spikes begin at that time, and otherwise never. */
function raiseLags({ default: usual, links }: LagPlan, spikeStart: number | null): LagPlan {
  const raise = (model: LagModel): LagModel => {
    const value = findHighestTried(model)
    if (model.kind === 'raft' || model.spikes === null || spikeStart === null) return constantLag(value)
    const spikes = { ...model.spikes, jitter: 0, first: micros(spikeStart % model.spikes.every) }
    return { kind: 'sampled', distribution: { dist: 'constant', value }, changesEvery: model.changesEvery, spikes }
  }
  return { default: raise(usual), links: links.map((row) => ({ ...row, lag: raise(row.lag) })) }
}

function listSpikeStarts({ lag, clients }: Scenario): readonly number[] {
  const models = [lag.default, ...lag.links.map((row) => row.lag)]
  if (!models.some((model) => model.kind === 'sampled' && (model.spikes?.add ?? 0) > 0)) return []
  const times = clients.flatMap((client) =>
    client.flow.map(
      (_, at) => measureLead(client, clients) + sumBy(client.flow.slice(0, at + 1), ({ pause }) => pause),
    ),
  )
  return [...new Set(times)].toSorted((a, b) => a - b).slice(0, SPIKE_STARTS_MAX)
}

/** Standbys are alike if they have the same lag, and no request names them. The first stands for all such standbys. */
function listDistinctStandbys(scenario: Scenario): readonly number[] {
  const named = listNamedStandbys(scenario)
  const describe = (number: number): string =>
    JSON.stringify([
      named.includes(number) && number,
      scenario.topology.map(({ name, standbys }) =>
        lagOfLink(scenario.lag, linkId(nodeId(0, name), nodeId(Math.min(number, standbys), name))),
      ),
    ])
  const kinds = listStandbys(scenario).map(describe)
  const distinct = listStandbys(scenario).filter((_, at) => kinds.indexOf(kinds[at] ?? '') === at)
  // Without a choice of standbys, the jobs still need one run for their waits.
  return distinct.length > 0 && scenario.clients.some(isBalanced) ? distinct : [1]
}

const listAheads = ({ arrival }: ClientLoad): readonly Micros[] => ('ahead' in arrival ? arrival.ahead : [])

/** Takes the shortest entry of each list of pauses, and a single time by which a reader starts before its writer. */
const fixPauses = ({ arrival, flow, ...client }: ClientLoad, ahead: number): ClientLoad => ({
  ...client,
  arrival: 'ahead' in arrival && arrival.ahead.length > 0 ? { ...arrival, ahead: [micros(ahead)] } : arrival,
  flow: flow.map((request) => ({ ...request, longerPauses: undefined })),
})

/** `bound` has the shortest of each pause. No real job may have them all, and `real` then has the quickest that exist. */
interface QuickJobs {
  readonly bound: readonly ClientLoad[]
  readonly real: readonly (readonly ClientLoad[])[]
}

/** Lists the quickest jobs of all clients, for the earliest and for the latest start of readers. */
function listQuickJobs(file: Scenario): readonly QuickJobs[] {
  const hasAheads = file.clients.some((client) => new Set(listAheads(client)).size > 1)
  return (hasAheads ? [Math.max, Math.min] : [Math.min]).map((choose) => {
    const choices = file.clients.map((client) => {
      const ahead = choose(...listAheads(client))
      const [bound = client, ...real] = [client, ...listQuickestJobs(client, ahead)].map((job) =>
        keepFirstAndLater(file, fixPauses(job, ahead)),
      )
      return { bound, real }
    })
    const real = Array.from({ length: countLongest(choices.map((one) => one.real)) }, (_, nth) =>
      choices.map((one) => one.real[nth] ?? one.real[0] ?? one.bound),
    )
    const [only = []] = real
    return real.length === 1 ? { bound: only, real: [] } : { bound: choices.map((one) => one.bound), real }
  })
}

const countLongest = (lists: readonly (readonly unknown[])[]): number => Math.max(...lists.map(({ length }) => length))

const limitJobs = (client: ClientLoad, jobsMax: number): ClientLoad => ({
  ...client,
  flowsMax: Math.min(client.flowsMax ?? Infinity, jobsMax),
  hasShortestWaits: true,
})

/**
 * Reduces a client to its first job and a later one. The later job starts when the standbys have applied the first,
 * because a standby that lacks a user's first login may forward requests that it would otherwise answer.
 */
function keepFirstAndLater({ lag, duration }: Scenario, client: ClientLoad): ClientLoad {
  const { arrival, flow, flowsMax, sessions } = client
  const highest = Math.max(...[lag.default, ...lag.links.map((row) => row.lag)].map(findHighestTried))
  const settled = Math.min(2 * highest + sumBy(flow, ({ pause }) => pause) + JOB_TIME, (duration ?? 0) - 1)
  if (arrival.kind === 'closed') {
    const think = micros(Math.max(arrival.think, Math.floor(settled / 2)))
    return limitJobs({ ...client, arrival: { ...arrival, think } }, Math.min(sessions ?? 1, SESSIONS_MAX) + 1)
  }
  if (!('per' in arrival)) return limitJobs(client, FORCED_JOBS)
  const { burst = 1, count, per } = arrival
  const interval = (burst * per) / count
  const lastStart = Math.floor(((flowsMax ?? Infinity) - 1) / burst) * interval
  const gap = micros(Math.ceil(Math.max(interval, Math.min(settled, lastStart))))
  return limitJobs(
    { ...client, arrival: { ...arrival, kind: 'constant-rate', count: 1, per: gap, burst: 1 } },
    FORCED_JOBS,
  )
}

const prepare = (file: Scenario, spikeStart: number | null): Scenario => ({
  ...removeFaults(file),
  lag: raiseLags(file.lag, spikeStart),
  crypto: 'fake',
  skipsIdleTime: file.skipsIdleTime ?? 'at-once',
})

const createControl = (scenario: Scenario): Scenario =>
  removeLag({ ...scenario, clients: scenario.clients.map((client) => routeClient(scenario, client, ON_ACTIVE, 1)) })

/**
 * Lists the plans with forced routes. All clients take their nth route in the same run, unless one waits for another. A
 * writer then stays on the active node, because a standby would delay its hand-over and so hide the lag.
 */
export function* listForcedPlans(file: Scenario): Generator<Plan> {
  const depths = file.clients.map((client) => listChain(client, file.clients).length)
  const routes = file.clients.map(listAllRoutes)
  const quickJobs = listQuickJobs(file)
  const bases = [null, ...listSpikeStarts(file)].map((spikeStart) => fixDelays(prepare(file, spikeStart))[0])
  const places = bases.flatMap((base) => listDistinctStandbys(base).map((standby) => ({ base, standby })))
  for (let nth = 0; nth < countLongest(routes); nth += 1)
    for (const depth of new Set(depths.filter((_, at) => routes[at]?.[nth] !== undefined)))
      for (const { base, standby } of places) {
        const findRoute = (at: number): Route => (depths[at] === depth ? routes[at]?.[nth] : undefined) ?? ON_ACTIVE
        const plan = (jobs: readonly ClientLoad[]): Plan => ({
          scenario: { ...base, clients: jobs.map((client, at) => routeClient(base, client, findRoute(at), standby)) },
          createControl: () => createControl({ ...base, clients: jobs }),
          standby,
        })
        for (const { bound, real } of quickJobs)
          yield { ...plan(bound), ...(real.length > 0 && { real: real.map(plan) }) }
      }
}

/** Returns whether a job can depend on the writes of jobs other than those that it waits for. */
export const sharesData = (file: Scenario): boolean =>
  file.clients.some(
    (client) => keepsIndex(client) || listFixedPaths(file, client).length + findSharedReads(file, client).length > 0,
  )

/**
 * Returns a plan with up to `jobsMax` jobs of each client, for the harm that takes several jobs on different nodes.
 * Each request goes to a random node, and all its retries to the same one.
 */
export function createRandomPlan(file: Scenario, seed: number, jobsMax: number): Plan {
  const clients = file.clients.map((client): ClientLoad => ({
    ...limitJobs(client, jobsMax),
    ...(canSwitchNodes(client) && { routing: { kind: 'random' }, retriesOnSameNode: true }),
  }))
  const scenario = { ...prepare(file, null), seed, clients }
  return { scenario, createControl: () => createControl(scenario), standby: null }
}
