/**
 * The model of load. It charges each node for what the node did in a run, with CPU times that were measured on real
 * servers. `compare`, `sweep`, the playground and `bench` all take their figures from here.
 */

import { dialectOf, MICROS_PER_SECOND, sum, sumBy } from '@fourtwelve/protocol'
import { nodesOfCluster } from '@fourtwelve/runtime-contract'
import {
  findFirstWriter,
  findJobRate,
  getCores,
  hasOwnServiceTimes,
  type ClientLoad,
  type Measurements,
  type NodeWork,
  type Scenario,
} from '@fourtwelve/scenario'
import { evenOutRouting } from './even-routing.ts'
import { classifyStep, type JobStep } from './job-steps.ts'
import { CLUSTER_COSTS, findServiceTime } from './service-times.ts'
import { getSituation, rateOf, type Workload } from '../workloads/workload.ts'

/** A load is the share of its time that a node needs for the jobs. Above 1, the node cannot keep up. */
export interface Load {
  /** The load of the active node. With several clusters, it is that of the busiest active node. */
  readonly activeLoad: number
  /** The load of the busiest standby. */
  readonly standbyLoad: number
  /** The jobs a second that cause these loads. This is the rate that the user stated, even if a run had fewer jobs. */
  readonly jobRate: number
}

/** The time in microseconds for which each kind of work on one step of a job keeps a node busy. */
type Costs = Readonly<Record<keyof NodeWork | 'applied', number>>

const isRevocation = (step: JobStep): boolean => step.kind === 'write' && step.revokesToken === true

/**
 * Every service token ends once, usually after the run, so the step that stores a token is also charged for its end. A
 * request that revokes the token adds only the work of a read.
 */
function findCosts(step: JobStep, scenario: Scenario): Costs {
  if (isRevocation(step)) return { ...findCosts({ kind: 'read' }, scenario), applied: 0 }
  const timeOf = (one: JobStep): number => findServiceTime(one, scenario)
  const [whole, read, write] = [timeOf(step), timeOf({ kind: 'read' }), timeOf({ kind: 'write' })]
  const cluster = CLUSTER_COSTS[dialectOf(scenario.server).name]
  const isToken = (step.kind === 'child' || step.kind === 'login') && !step.isBatch
  const tokenEnd = isToken ? cluster.endToken * write : 0
  // The measured batch login stored nothing, but one that has a new entity or a changed alias does.
  const writesExtra = step.kind === 'login' && step.isBatch && !hasOwnServiceTimes(scenario)
  return {
    handled: whole,
    refused: cluster.refuse * read,
    forwarded: cluster.forward * read,
    received: cluster.receive * read,
    // A standby handles a request until the request must write, and then leaves it to the active node. That first part
    // costs as much as a read. For a login, it costs as much as a login with a batch token, which stores nothing.
    begun: step.kind === 'login' ? timeOf({ ...step, isBatch: true }) : read,
    stored: writesExtra ? 0 : Math.min(whole, write),
    committed: writesExtra ? write : tokenEnd,
    applied: (isToken ? cluster.applyToken + cluster.applyTokenEnd : cluster.applyWrite) * write,
  }
}

const charge = (work: NodeWork | undefined, costs: Costs): number =>
  sumBy(Object.entries(work ?? {}), ([kind, times]) => times * costs[kind as keyof NodeWork])

/**
 * Returns the factor by which real servers would slow down a client whose sessions run one job after another. Without
 * service times, a simulated node answers at once, so such a client finishes more jobs than real servers would allow.
 */
function findSlowdown(client: ClientLoad, { flowSteps }: Measurements, workload: Workload): number {
  const { given, duration, serviceTime } = workload
  if (client.arrival.kind !== 'closed' || serviceTime.read + serviceTime.write + serviceTime.login > 0) return 1
  const times = client.flow.flatMap((_, at) => {
    const { example, onActive, onStandby } = flowSteps.find(client.name, at)
    const costs = findCosts(classifyStep(example, given), workload)
    return [...onActive.values(), ...onStandby.values()].map((work) => charge(work, costs))
  })
  // The costs are spread over all cores, but a session waits for a request that runs on one core.
  const waitOfSession = (sum(times) * getCores(workload)) / (client.sessions ?? 1)
  return 1 + waitOfSession / (duration || Infinity)
}

export function estimateLoad(measurements: Measurements, workload: Workload): Load {
  const { clients, given, duration, topology } = workload
  const thinning = (rateOf(workload) ?? 1) / (rateOf({ clients }) ?? 1)
  const countJobs = ({ name }: ClientLoad): number =>
    measurements.value({ name: 'jobs', client: name }, { kind: 'count' })
  const findRealDuration = (client: ClientLoad): number =>
    (duration || Infinity) * findSlowdown(findFirstWriter(client, clients), measurements, workload)
  const findRate = (client: ClientLoad): number =>
    findJobRate(client, clients) * thinning || (countJobs(client) * MICROS_PER_SECOND) / findRealDuration(client)
  const [primary] = topology
  const steps = clients.flatMap((client) =>
    client.flow.map((_, at) => {
      const { example, ...work } = measurements.flowSteps.find(client.name, at)
      const { onActive, onStandby } = workload.isThinned === true ? evenOutRouting(work, primary.standbys) : work
      const loadPerMicro = findRate(client) / (countJobs(client) || Infinity) / MICROS_PER_SECOND
      return { step: classifyStep(example, given), onActive, onStandby, loadPerMicro }
    }),
  )
  const clusters = topology.map((cluster) => {
    const loads = { active: 0, standbys: new Map(nodesOfCluster(cluster).map((node) => [node, 0])) }
    for (const { step, onActive, onStandby, loadPerMicro } of steps) {
      const costs = findCosts(step, workload)
      const own = onActive.get(cluster.name)
      // A secondary copies the writes of the primary, but not its tokens and leases.
      const isCopied = cluster !== primary && step.kind === 'write' && !isRevocation(step)
      const copied = isCopied ? (onActive.get(primary.name)?.committed ?? 0) : 0
      loads.active += (charge(own, costs) + copied * costs.handled) * loadPerMicro
      const applying = ((own?.committed ?? 0) + copied) * costs.applied
      for (const [node, load] of loads.standbys)
        loads.standbys.set(node, load + (charge(onStandby.get(node), costs) + applying) * loadPerMicro)
    }
    return { active: loads.active, standby: cluster.standbys === 0 ? 0 : Math.max(...loads.standbys.values()) }
  })
  return {
    activeLoad: Math.max(...clusters.map(({ active }) => active)),
    standbyLoad: Math.max(...clusters.map(({ standby }) => standby)),
    jobRate: sumBy(clients, findRate),
  }
}

interface Loaded {
  readonly totals: Load
}

/** Returns the share of its time for which the active node is busy, with the user's other traffic. */
export const estimateBusy = ({ totals }: Loaded, workload: Workload): number =>
  getSituation(workload).activeBusy + totals.activeLoad

/** The load in a thinned sample can be too low by about this share, which must not make a full node look safe. */
const THIN_SAMPLE_ERROR = 0.03

export function isOverloaded(result: Loaded, workload: Workload): boolean {
  const loadMax = workload.isThinned === true ? 1 - THIN_SAMPLE_ERROR : 1
  return Math.max(estimateBusy(result, workload), result.totals.standbyLoad) > loadMax
}

export interface Capacity {
  /** The rate of jobs at which the first node is busy all the time. */
  readonly jobsPerSecond: number
  readonly fullFirst: 'active' | 'standby'
}

const CAPACITY_DIGITS = 3

/** Returns null if the jobs caused no work. */
export function estimateCapacity({ totals }: Loaded, workload: Workload): Capacity | null {
  const { activeLoad, standbyLoad, jobRate } = totals
  if (activeLoad + standbyLoad === 0) return null
  const ofActive = activeLoad === 0 ? Infinity : (jobRate * (1 - getSituation(workload).activeBusy)) / activeLoad
  const ofStandby = jobRate / standbyLoad
  return {
    jobsPerSecond: Number(Math.min(ofActive, ofStandby).toPrecision(CAPACITY_DIGITS)),
    fullFirst: ofActive <= ofStandby ? 'active' : 'standby',
  }
}
