/**
 * Builds the worst-case jobs of a workload. Such a job switches from the active node to a lagging standby at the worst
 * moment, stays on that standby for all its retries, and waits the shortest time between retries that its client
 * allows.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { constantLag } from '@fourtwelve/runtime-contract'
import { clusterOf, micros, milliseconds, nodeId, sumBy, type Micros } from '@fourtwelve/protocol'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import {
  findAwaited,
  findFirstWriter,
  listChain,
  namesUsedBy,
  withRetry,
  type ClientLoad,
  type FlowRequest,
  type Scenario,
} from '@fourtwelve/scenario'
import { findDependencies, findSharedReads, type Dependencies } from './dependencies.ts'
import type { JobStep } from '../measuring/job-steps.ts'
import { planDryRun, limitToOneJob, dryRun, removeFaults } from '../measuring/dry-run.ts'
import { eachClient } from '../workloads/workload-changes.ts'
import { changeLags } from '../workloads/workload.ts'

/** The time between the starts of the worst-case jobs, which keeps them from affecting each other. */
export const APART: Micros = milliseconds(250)

/**
 * One worst case for a job: when the standby starts to lag, and when the job switches to it. `lagsFrom` and `movesAt`
 * are indexes of requests in a flow.
 */
interface WorstCase {
  /**
   * The index of the request at which the standby starts to lag. The standby has applied everything that was written
   * before this request.
   */
  readonly lagsFrom: number
  /**
   * If set, `lagsFrom` refers to the flow of another client whose write this job waits for. The value is that client's
   * index in the chain of writers, where 0 is the client that this job waits for directly.
   */
  readonly writer?: number
  /** The index of the first request that the load balancer sends to the standby. All later requests go there too. */
  readonly movesAt: number
}

/**
 * Returns scenarios that run every worst-case job of each client at the given lag. One ordinary job per client runs
 * before the lag begins, because a standby would forward a user's first login, which would hide the lag. Each
 * case of a `colliding` client gets a scenario of its own.
 */
export function planWorstCaseJobs(
  scenario: Scenario,
  { clients, colliding }: { readonly clients: readonly ClientLoad[]; readonly colliding: ReadonlySet<ClientLoad> },
  jobTime: Micros,
  lag: Micros,
): readonly Scenario[] {
  const { jobs } = dryRun(scenario)
  const dependencies = findDependencies(scenario)
  const cases = scenario.clients
    .flatMap((client, at) =>
      listWorstCases(
        client,
        jobs[at] ?? [],
        dependencies[at] ?? { own: [], handed: [] },
        listWriterSteps(scenario, client),
      ).map((worstCase) => ({ client, worstCase })),
    )
    .filter(({ client }) => clients.includes(client))
  // The cases wait in the middle of their jobs, where another case's write would make a check-and-set fail.
  const conflicting = scenario.clients.filter(
    (client, at) =>
      colliding.has(client) ||
      (jobs[at]?.some(({ kind }) => kind === 'write') === true &&
        findSharedReads(scenario, client).some(({ canFailJob }) => canFailJob)),
  )
  const together = cases.filter(({ client }) => !conflicting.includes(client))
  const alone = cases.filter(({ client }) => conflicting.includes(client))
  return [
    planCases(scenario, together, jobTime, lag),
    ...alone.map((one) => planCases(scenario, [one], micros(2 * jobTime + APART), lag)),
  ]
}

/** Returns the steps of each writer that a client waits for, up to the request that hands its write over. */
function listWriterSteps(scenario: Scenario, client: ClientLoad): readonly (readonly JobStep[])[] {
  const chain = listChain(client, scenario.clients)
  return chain.map((writer, nth) => {
    const handsAt = writer.flow.findIndex(({ handOver }) => handOver === findAwaited(chain[nth - 1] ?? client))
    return dryRun(scenario).jobs[scenario.clients.indexOf(writer)]?.slice(0, handsAt + 1) ?? []
  })
}

/** `lead` is the time for the ordinary jobs, and for the requests of each case that come before the lag. */
function planCases(
  scenario: Scenario,
  cases: readonly { readonly client: ClientLoad; readonly worstCase: WorstCase }[],
  lead: Micros,
  lag: Micros,
): Scenario {
  const prepared = listPrepared(scenario)
  const spread = (cases.length + 1) * APART
  const begins = micros(lead + spread)
  const worstCaseJobs = cases.flatMap(({ client, worstCase }, nth) => {
    const pinned = pinJob(scenario, loseIndex(client), worstCase.movesAt)
    const before = sumBy(client.flow.slice(0, worstCase.lagsFrom + 1), ({ pause }) => pause)
    const jobsOfCase =
      client.arrival.kind === 'per-hand-over'
        ? addWriters(scenario, client, pinned, worstCase, begins + nth * APART)
        : [putOff(putOff(pinned, 0, Math.max(0, lead - before) + nth * APART), worstCase.lagsFrom, spread)]
    return jobsOfCase.map((job) => separate(job, nth, prepared.has(findFirstWriter(client, scenario.clients).name)))
  })
  return {
    ...startLagAt(scenario, begins, lag),
    clients: [...scenario.clients.map((client) => pinJob(scenario, client, client.flow.length)), ...worstCaseJobs],
  }
}

/** Returns the scenario without faults, and with standbys that keep up until `begins` and lag from then on. */
export function startLagAt(scenario: Scenario, begins: Micros, lag: Micros): Scenario {
  const spikes = { every: begins, for: begins, add: lag, jitter: 0 }
  return {
    ...removeFaults(scenario),
    duration: begins,
    lag: changeLags({ default: constantLag(micros(0)), links: [] }, (model) => ({ ...model, spikes })),
  }
}

export const putOff = (client: ClientLoad, position: number, delay: number): ClientLoad => ({
  ...client,
  flow: client.flow.map((request, at) =>
    at === position ? { ...request, pause: micros(request.pause + delay) } : request,
  ),
})

/**
 * Delays a job's first request. A job that begins by waiting for a hand-over is returned unchanged, because delaying
 * its writer already delays it.
 */
export const putOffStart = (client: ClientLoad, delay: number): ClientLoad =>
  client.flow[0]?.after === undefined ? putOff(client, 0, delay) : client

const PREPARED = new WeakMap<Scenario, ReadonlySet<string>>()

/**
 * Returns the names of the clients that must keep their original session name. Their jobs fail under a new name,
 * because the scenario has prepared data for the original one, such as a secret with `${session}` in its path.
 */
export function listPrepared(scenario: Scenario): ReadonlySet<string> {
  const { clients } = scenario
  const usesSession = clients.some(({ flow }) => flow.flatMap(namesUsedBy).some(({ name }) => name === 'session'))
  if (!usesSession) return new Set()
  const known = PREPARED.get(scenario)
  if (known !== undefined) return known
  const { measurements } = runWorkload(planDryRun(eachClient(scenario, (client) => separate(client, 0, false))))
  const failing = clients.filter(
    ({ name }) => measurements.value({ name: 'failed_jobs', client: `${name} 0` }, { kind: 'count' }) > 0,
  )
  const prepared = new Set(failing.map((client) => findFirstWriter(client, clients).name))
  PREPARED.set(scenario, prepared)
  return prepared
}

/**
 * Returns a copy of the client with names that are unique to the worst case number `nth`, so that the cases do not
 * interfere. Its hand-overs then reach only jobs of the same case, and a secret with `${session}` in its path does not
 * exist yet. If `isPrepared` is set, the session name is kept.
 */
export function separate(client: ClientLoad, nth: number, isPrepared: boolean): ClientLoad {
  const session = client.sessionName ?? client.name
  const rename = (name: string | undefined): string | undefined => (name === undefined ? name : `${name} ${nth}`)
  return {
    ...client,
    name: `${client.name} ${nth}`,
    // A client's name cannot contain a dot, so no other client has this session name.
    sessionName: isPrepared ? session : `${session}.${nth}`,
    flow: client.flow.map((request) => ({
      ...request,
      handOver: rename(request.handOver),
      after: rename(request.after),
    })),
  }
}

/** Returns whether `separate` has made this name from that of the client. */
export const isCopyOf = (name: string, client: ClientLoad): boolean => name.replace(/ \d+$/, '') === client.name

/**
 * Returns the reader together with the clients whose writes it waits for, timed so that the lag begins at the chosen
 * request. The writers use the active node, because a standby waits until it has applied a write that it forwards,
 * which would hide its lag.
 */
function addWriters(
  scenario: Scenario,
  client: ClientLoad,
  reader: ClientLoad,
  { lagsFrom, writer }: WorstCase,
  untilLag: number,
): readonly ClientLoad[] {
  const chain = listChain(client, scenario.clients).map((one) => pinJob(scenario, one, Infinity))
  const putOffWriter = (nth: number, position: number, delay: number): readonly ClientLoad[] =>
    chain.map((one, at) => (at === nth ? putOff(one, position, delay) : one))
  if (writer !== undefined) return [reader, ...putOffWriter(writer, lagsFrom, untilLag)]
  const { arrival, flow } = client
  const isBeforeWrite = lagsFrom < flow.findIndex(({ after }) => after !== undefined)
  const ahead = 'ahead' in arrival && arrival.ahead.length > 0 ? Math.min(...arrival.ahead) : 0
  return [putOff(reader, lagsFrom, untilLag), ...(isBeforeWrite ? putOffWriter(0, 0, untilLag + ahead) : chain)]
}

/**
 * Models the worst case for an OpenBao Go client that several jobs share. That client keeps the last index it saw from
 * any job, so it may send an old index that every node already has. Other clients are returned unchanged.
 */
function loseIndex(client: ClientLoad): ClientLoad {
  if (client.mitigation !== 'bao-strong-shared') return client
  return { ...client, mitigation: 'go', flow: client.flow.map((request) => ({ ...request, inconsistent: ['fail'] })) }
}

/**
 * Lists the combinations of when the standby starts to lag and when the job switches to it. The lag may start at any
 * write, not only at the login: a standby that has the token but lacks a later write can return stale data, whereas a
 * standby that lacks the token may forward the request.
 */
function listWorstCases(
  { routing, flow }: ClientLoad,
  steps: readonly JobStep[],
  { own, handed }: Dependencies,
  writers: readonly (readonly JobStep[])[],
): readonly WorstCase[] {
  const listMoves = (wanted: readonly number[]): readonly number[] => {
    if (routing.kind === 'active-only') return [flow.length]
    if (routing.kind === 'sticky' || routing.kind === 'node') return [0]
    return [...new Set(wanted)].filter((at) => at < flow.length)
  }
  const listFrom = (first: number): readonly number[] => [...flow.keys()].slice(first)
  const ofOwn = flow.flatMap((_, lagsFrom) => {
    if (lagsFrom > 0 && steps[lagsFrom]?.kind === 'read') return []
    const reads = own.flatMap(({ write, read }) => (write === lagsFrom ? [read] : []))
    const later = listEarliestWrites(steps).includes(lagsFrom) ? listFrom(lagsFrom + 1) : []
    const moves = lagsFrom === 0 ? listFrom(0) : [lagsFrom + 1, ...reads, ...later]
    return listMoves(moves).map((movesAt) => ({ lagsFrom, movesAt }))
  })
  // Also let the lag start at each writer's earliest writes, because a write can affect the reader without sharing a
  // storage key with its reads. A policy is an example.
  const waitsAt = flow.findIndex(({ after }) => after !== undefined)
  const firstWrites = writers.flatMap((ofWriter, writer) =>
    listEarliestWrites(ofWriter).flatMap((write) => listFrom(waitsAt).map((read) => ({ writer, write, read }))),
  )
  const ofWriter = [...firstWrites, ...handed].flatMap(({ writer, write, read }) =>
    listMoves([read]).map((movesAt): WorstCase => ({ lagsFrom: write, writer, movesAt })),
  )
  return [...ofOwn, ...ofWriter]
}

/**
 * Lists a job's first request, and the first write after each new token. A standby that lags from there on lacks as
 * many writes as it can without lacking the token. Any later request may need one of them, even a write or a login, so
 * the search tries every switch to that standby.
 */
export function listEarliestWrites(steps: readonly JobStep[]): readonly number[] {
  const writes = [...steps.keys()].filter((at) => steps[at]?.kind !== 'read')
  const createsToken = (at: number = -1): boolean => steps[at]?.kind === 'login' || steps[at]?.kind === 'child'
  return [0, ...writes.filter((_, nth) => createsToken(writes[nth - 1]))]
}

export function pinJob({ topology }: Scenario, client: ClientLoad, movesAt: number): ClientLoad {
  const { routing } = client
  const pin = (request: FlowRequest, at: number): FlowRequest => {
    const named = request.node ?? (routing.kind === 'node' ? routing.node : null)
    const cluster = named === null ? (request.cluster ?? client.cluster) : clusterOf(named)
    const standby = topology.some(({ name, standbys }) => name === cluster && standbys > 0) ? 1 : 0
    const isFirstJob = movesAt === client.flow.length && routing.kind !== 'active-only'
    const node = (isFirstJob ? null : named) ?? nodeId(at < movesAt ? 0 : standby, cluster)
    return { ...request, node, longerPauses: undefined }
  }
  return { ...limitToOneJob(client), retry: shortenWaits(client), flow: client.flow.map(pin) }
}

function shortenWaits(client: ClientLoad): ClientLoad['retry'] {
  const { retry } = withRetry(CLIENT_PRESETS[client.mitigation], client.retry)
  return retry.kind === 'none' ? client.retry : { ...client.retry, skipsJitter: true }
}
