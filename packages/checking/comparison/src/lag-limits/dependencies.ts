/**
 * Finds out which reads of a job depend on which writes, by comparing the storage keys that the requests touch. A write
 * counts as a read too, if a standby that lacks an earlier write answers it instead of forwarding it.
 */

import { getOrCreate, isReadMethod, micros, nodeId, sharesKey } from '@fourtwelve/protocol'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import {
  dropOwnPolicies,
  findAwaited,
  findFirstWriter,
  isBuiltFrom,
  listChain,
  namesUsedBy,
  type ClientLoad,
  type Exchange,
  type FlowRequest,
  type Measurements,
  type Scenario,
} from '@fourtwelve/scenario'
import { lagEverywhere, replaceLag } from './hostile-lags.ts'
import { chooseLag } from './search-lags.ts'
import { dryRun, planDryRun } from '../measuring/dry-run.ts'
import { isTriedStep, type JobStep } from '../measuring/job-steps.ts'
import { eachClient } from '../workloads/workload-changes.ts'
import type { Workload } from '../workloads/workload.ts'

/**
 * A write and a read that depends on it. Each number is the index of a request in a client's flow (its list of
 * requests).
 */
interface Dependency {
  readonly write: number
  readonly read: number
  /** This field is present if `read` is itself a write, and says what a standby that lacks `write` does with it. */
  readonly tried?: TriedResult
}

/** A `refused` write fails its job. A `lost` write gets a response that the job accepts, but changes nothing. */
type TriedResult = 'refused' | 'lost'

interface HandedDependency extends Dependency {
  /**
   * Which client made the write, as an index into the reader's chain of writers: 0 is the client that the reader waits
   * for, 1 is the client that this writer waits for, and so on. `write` is an index into that client's flow.
   */
  readonly writer: number
  /**
   * Whether the reader's request uses a value that the write returned, such as a new token. Such a request fails on a
   * node that has not applied the write.
   */
  readonly isByValue: boolean
}

export interface Dependencies {
  /** The dependencies in which a job reads what it has written itself. */
  readonly own: readonly Dependency[]
  /**
   * The dependencies in which a job reads what another job has written, or uses a value that the other job has handed
   * over.
   */
  readonly handed: readonly HandedDependency[]
}

const RECORDED = new WeakMap<Scenario, Measurements['flowSteps']>()
let lastRun: { readonly key: string; readonly flowSteps: Measurements['flowSteps'] } | null = null
const TRIED = new WeakMap<Measurements['flowSteps'], Map<string, TriedResult | null>>()

/** Runs each job once on a standby. The last run is kept, because most mitigations do not change it. */
function recordSteps(scenario: Scenario): Measurements['flowSteps'] {
  const known = RECORDED.get(scenario)
  if (known !== undefined) return known
  const planned = sendToStandby(planDryRun(scenario))
  const key = JSON.stringify(planned)
  if (lastRun?.key !== key) lastRun = { key, flowSteps: runWorkload(planned).measurements.flowSteps }
  RECORDED.set(scenario, lastRun.flowSteps)
  return lastRun.flowSteps
}

/** Identifies a request by its client and its index in that client's flow. */
type Place = readonly [client: ClientLoad, at: number]

/**
 * Returns what a lagging standby does with the write `later`, or null if it forwards that write, or if the two requests
 * do not write the same storage key.
 */
function findTriedResult(scenario: Scenario, later: Place, earlier: Place): TriedResult | null {
  const flowSteps = recordSteps(scenario)
  const [second, first] = [later, earlier].map(([{ name }, at]) => flowSteps.find(name, at).example?.served)
  if (scenario.server.switches.standby_writes === 'forwarded' || !second?.lastWritten || !first?.lastWritten)
    return null
  if (!sharesKey(second, first) || !isTriedStep(listSteps(scenario, later[0])[later[1]])) return null
  const known = getOrCreate(TRIED, flowSteps, () => new Map())
  const key = `${later[1]} ${later[0].name}`
  if (!known.has(key)) known.set(key, tryOnStuckStandby(scenario, later))
  return known.get(key) ?? null
}

/**
 * Runs each job once, and sends only one request to a standby, which applies nothing. That request has the root token,
 * because the standby would refuse a new token before it tries the write.
 */
function tryOnStuckStandby(scenario: Scenario, [{ name }, position]: Place): TriedResult | null {
  const planned = eachClient(sendToStandby(planDryRun(scenario)), (client) => ({
    ...client,
    routing: { kind: 'active-only' },
    flow: client.flow.map((request, at) =>
      client.name === name && at === position ? { ...request, token: { kind: 'root' } } : { ...request, node: null },
    ),
  }))
  const { measurements } = runWorkload(replaceLag(planned, lagEverywhere(chooseLag('any')), micros(0)))
  if (measurements.flowSteps.find(name, position).missed === 0) return null
  return measurements.value({ name: 'failed_jobs', client: name }, { kind: 'count' }) > 0 ? 'refused' : 'lost'
}

const KNOWN = new WeakMap<Scenario, readonly Dependencies[]>()

/**
 * Returns the dependencies of each client, in the order of `scenario.clients`. It finds them by simulating each
 * client's job once without lag.
 */
export function findDependencies(scenario: Scenario): readonly Dependencies[] {
  const known = KNOWN.get(scenario)
  if (known !== undefined) return known
  const { clients } = scenario
  const flowSteps = recordSteps(scenario)
  const findExample = ({ name }: ClientLoad, at: number): Exchange | null => flowSteps.find(name, at).example
  const pair = (writer: ClientLoad, reader: ClientLoad): readonly Dependency[] =>
    reader.flow.flatMap((reading, read) =>
      writer.flow.flatMap((writing, write) => {
        if (writer === reader && write >= read) return []
        const [second, first] = [findExample(reader, read), findExample(writer, write)]
        const isBuilt = second !== null && first !== null && isBuiltFrom(second, first)
        if (isReadBack(reading, writing) || isReadOf(second, first) || isBuilt) return [{ write, read }]
        const tried = findTriedResult(scenario, [reader, read], [writer, write])
        return tried === null ? [] : [{ write, read, tried }]
      }),
    )
  const listHanded = (reader: ClientLoad): readonly HandedDependency[] => {
    const chain = listChain(reader, clients)
    const waitsAt = reader.flow.findIndex(({ after }) => after !== undefined)
    return chain.flatMap((client, writer) => {
      const handsAt = client.flow.findIndex(({ handOver }) => handOver === findAwaited(chain[writer - 1] ?? reader))
      const values = writer === 0 ? (client.flow[handsAt]?.save.map(({ name }) => name) ?? []) : []
      const byValue = reader.flow.flatMap((request, read) =>
        namesUsedBy(request).some(({ name }) => values.includes(name)) ? [{ write: handsAt, read }] : [],
      )
      const isByValue = ({ read }: Dependency): boolean =>
        reader.flow[read]?.method !== 'GET' && byValue.some((one) => one.read === read)
      return [
        ...pair(client, reader).map((one) => ({ ...one, writer, isByValue: isByValue(one) })),
        ...byValue.map((one) => ({ ...one, writer, isByValue: true })),
      ].filter(({ write, read }) => write <= handsAt && read >= waitsAt)
    })
  }
  const found = clients.map((client) => ({
    own: pair(client, client),
    handed: listHanded(client),
  }))
  KNOWN.set(scenario, found)
  return found
}

/** A read of data that another job writes. That job can belong to the same client. */
export interface SharedRead extends Dependency {
  readonly writer: ClientLoad
  /** Whether a stale answer can fail the job, even when the data has been written before. */
  readonly canFailJob: boolean
}

/** Returns whether one hand-over starts several jobs of the client, which then have the same `${session}`. */
export const hasSiblings = ({ arrival, flowsMax }: ClientLoad): boolean =>
  arrival.kind === 'per-hand-over' && arrival.count > 1 && flowsMax !== 1

export function findSharedReads(scenario: Scenario, reader: ClientLoad): readonly SharedRead[] {
  const flowSteps = recordSteps(scenario)
  return scenario.clients.flatMap((writer) => {
    const removes = writer.flow.some(({ method, path }) => method === 'DELETE' || /\/(delete|destroy)\//.test(path))
    const reusesSession = writer === reader && (reader.sessions !== null || hasSiblings(reader))
    return reader.flow.flatMap((reading, read) =>
      writer.flow.flatMap((writing, write) => {
        if (!reusesSession && [reading, writing].every(({ path }) => path.includes('${session}'))) return []
        const { example, rejection } = flowSteps.find(reader.name, read)
        // The schedules of a client's own jobs in a row already test the writes to their fixed paths.
        const isShared =
          isReadBack(reading, writing) ||
          isReadOf(example ?? rejection, flowSteps.find(writer.name, write).example) ||
          (writer !== reader && findTriedResult(scenario, [reader, read], [writer, write]) !== null)
        return isShared ? [{ writer, write, read, canFailJob: removes || usesAnswer(reading) }] : []
      }),
    )
  })
}

/** Returns whether a job needs more from a read than that the data exists. Decrypting is such a read. */
const usesAnswer = ({ method, save, expect }: FlowRequest): boolean =>
  !isReadMethod(method) || save.length > 0 || (expect !== null && expect.body.length > 0)

/** Returns these clients together with all that hand-overs link them to. */
export function listLinkedClients({ clients }: Scenario, some: readonly ClientLoad[]): readonly ClientLoad[] {
  const firstWriters = new Set(some.map((client) => findFirstWriter(client, clients)))
  return clients.filter((client) => firstWriters.has(findFirstWriter(client, clients)))
}

/**
 * Returns `client` and the clients that share hand-overs with it. If their jobs fail without the scenario's other
 * clients, returns all clients.
 */
export function listNeededClients(scenario: Scenario, client: ClientLoad): readonly ClientLoad[] {
  const clients = listLinkedClients(scenario, [client])
  const isEnough = clients.length === scenario.clients.length || dryRun({ ...scenario, clients }).error === null
  return isEnough ? clients : scenario.clients
}

export const listSteps = (scenario: Scenario, client: ClientLoad): readonly JobStep[] =>
  dryRun(scenario).jobs[scenario.clients.indexOf(client)] ?? []

/** Lists the paths that more than one job writes to. The built-in jobs are known not to disturb each other. */
export const listFixedPaths = (scenario: Workload, client: ClientLoad): readonly string[] =>
  listLinkedClients(scenario, scenario.isBuiltIn === true ? [] : [client]).flatMap((one) =>
    one.flow
      .filter((_, at) => listSteps(scenario, one)[at]?.kind === 'write')
      .filter(({ path }) => one.sessions !== null || !path.includes('${session}'))
      .map(({ path }) => path.replaceAll('${session}', one.name)),
  )

/**
 * Returns whether `read` is a GET of the same path that the other request writes or deletes. Comparing paths also
 * covers a read that is expected to find nothing, for which the simulation keeps no example to compare storage keys
 * with.
 */
const isReadBack = (read: FlowRequest, { method, path }: FlowRequest): boolean =>
  read.method === 'GET' && read.path === path && !isReadMethod(method)

/**
 * Returns whether the read consulted a storage key that the write changed. A write that creates a token does not count,
 * because a standby that lacks the token refuses or forwards the request instead of returning stale data.
 */
const isReadOf = (read: Exchange | null, write: Exchange | null): boolean =>
  read?.served.lastWritten === 0 &&
  write !== null &&
  write.served.lastWritten > 0 &&
  (write.reply.body?.['auth'] ?? null) === null &&
  sharesKey(read.served, write.served)

/**
 * Returns the scenario with its requests routed to a standby that serves reads. This is needed because the simulator
 * records which storage keys a read consults only on nodes that can lag.
 */
export function sendToStandby(scenario: Scenario): Scenario {
  const { server, topology, clients } = scenario
  const [first, ...others] = topology
  const withStandbys = new Set([first, ...others.filter(({ standbys }) => standbys > 0)].map(({ name }) => name))
  return {
    ...scenario,
    cooldown: micros(0),
    topology: [{ ...first, standbys: Math.max(1, first.standbys) }, ...others],
    server: {
      ...server,
      disable_performance_standby: false,
      listener: { ...server.listener, consistency_missing_header_forward: false },
      switches: { ...server.switches, storage: 'raft', edition: 'enterprise' },
    },
    clients: clients.map((client) => ({
      ...client,
      mitigation: 'none',
      flow: dropOwnPolicies(client.flow).map((request) => {
        const cluster = request.cluster ?? client.cluster
        const node = request.node ?? (withStandbys.has(cluster) ? nodeId(1, cluster) : null)
        return { ...request, forward: false, node }
      }),
    })),
  }
}
