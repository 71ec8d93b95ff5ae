/** Finds the requests that read a saved version of a secret, and measures how long each needs KV to keep it. */

import { asObject, isReadMethod, micros, seconds, sumBy, type Micros } from '@fourtwelve/protocol'
import {
  findAwaited,
  findFirstWriter,
  listChain,
  namesUsedBy,
  type ClientLoad,
  type FlowRequest,
  type Scenario,
} from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { planDryRun } from '../../measuring/dry-run.ts'
import { eachClient } from '../../workloads/workload-changes.ts'

/** KV keeps this many versions if neither the mount nor the secret sets `max_versions`. */
const DEFAULT_MAX_VERSIONS = 10
/** To measure the time to a read under lag, each client runs this many jobs, so that some reach a lagging node. */
const JOBS_WITH_LAG = 60
/**
 * The run that measures the time to a read starts jobs at each client's own interval, limited to this range. A shorter
 * interval could exceed a rate limit quota, and the retries would then count as time to the read.
 */
const GAP = { min: seconds(1), max: seconds(600) }
const VERSIONED_PATH = /\/(?:data|subkeys)\/(.*)/

/** Identifies a request by its client and its index in that client's flow. */
interface Place {
  readonly client: ClientLoad
  readonly at: number
}

export interface VersionRead extends Place {
  readonly request: FlowRequest
  /** The request that saves the version. It belongs to the same job, or to the job that hands the version over. */
  readonly source: Place
}

export const listVersionReads = ({ clients }: Scenario): readonly VersionRead[] =>
  clients.flatMap((client) =>
    client.flow.flatMap((request, at) => {
      if (request.query['version'] === undefined || !VERSIONED_PATH.test(request.path)) return []
      const used = namesUsedBy(request).flatMap(({ name, where }) => (where === 'query' ? [name] : []))
      const savedAt = client.flow.slice(0, at).findLastIndex(({ save }) => save.some(({ name }) => used.includes(name)))
      const source = savedAt === -1 ? findHandOver(client, clients) : { client, at: savedAt }
      return used.length === 0 || source === null ? [] : [{ client, at, request, source }]
    }),
  )

export function findHandOver(reader: ClientLoad, clients: readonly ClientLoad[]): Place | null {
  const [client] = listChain(reader, clients)
  if (client === undefined) return null
  return { client, at: client.flow.findIndex(({ handOver }) => handOver === findAwaited(reader)) }
}

/** Asks the simulated cluster how many versions of the secret it keeps, after the file's steps. */
export function countKeptVersions(scenario: Scenario, { client, at, request }: VersionRead): number {
  const pause = micros(seconds(1) + sumBy(scenario.steps, (step) => (step.kind === 'wait' ? step.for : 0)))
  const { wrapTtl: _wrapTtl, ...unwrapped } = request
  const questions = ['/config', '/metadata/$1'].map((ending): FlowRequest => {
    const path = request.path.replace(VERSIONED_PATH, ending)
    return { ...unwrapped, path, pause, token: { kind: 'root' }, query: {}, save: [], expect: null }
  })
  const asking = replaceFlow(scenario, client, [...client.flow.slice(0, at), ...questions])
  const { flowSteps } = runWorkload(planDryRun(asking)).measurements
  const answers = questions.map((_, nth) =>
    asObject(flowSteps.find(client.name, at + nth).example?.reply.body?.['data']),
  )
  return Math.max(...answers.map((data) => Number(data['max_versions'] ?? 0))) || DEFAULT_MAX_VERSIONS
}

/**
 * Estimates the longest time from the last moment at which the version was certainly current until its read. The
 * estimate includes the retries of the job's earlier requests. `scenario` must have `lag` on every link.
 */
export function measureTimeToRead(scenario: Scenario, read: VersionRead, lag: Micros): number {
  const { client, source } = read
  let longest = 0
  const { flowSteps } = runWorkload(planLatestReads(scenario, read, lag === 0 ? 1 : JOBS_WITH_LAG), {
    onJob: (job) => {
      if (job.client === client.name) longest = Math.max(longest, job.ended - job.began)
    },
  }).measurements
  const { onStandby, onActive, example } = flowSteps.find(source.client.name, source.at)
  const laggingLinks =
    Number([...onStandby.values()].some(({ handled }) => handled > 0)) +
    Number([...onActive.keys()].some((cluster) => cluster !== scenario.topology[0].name))
  const staleness = example !== null && isReadMethod(example.request.method) ? laggingLinks * lag : 0
  const savedAfter = (source.client === client ? 0 : findLeastAhead(client)) + sumWaits(source, scenario.clients)
  return Math.max(0, longest - savedAfter) + staleness
}

/**
 * Plans jobs with their shortest pauses before they save the version, and their longest pauses from there until they
 * read it. The jobs end with that read.
 */
function planLatestReads(scenario: Scenario, { client, at, source }: VersionRead, jobs: number): Scenario {
  const flow = client.flow.slice(0, at + 1).map((request, nth) => {
    const { pause, longerPauses = [] } = request
    const isEarlier = source.client === client && nth <= source.at
    return isEarlier ? request : { ...request, pause: micros(pause + Math.max(0, ...longerPauses)) }
  })
  const duration = micros(jobs * chooseGap(findFirstWriter(client, scenario.clients)))
  return eachClient({ ...replaceFlow(scenario, client, flow), duration }, (one) => ({
    ...takeShortestPauses(one),
    flowsMax: one.arrival.kind === 'once' ? 1 : jobs,
    arrival:
      one.arrival.kind === 'per-hand-over'
        ? { kind: 'per-hand-over', count: 1, ahead: [findLeastAhead(one)] }
        : { kind: 'constant-rate', count: 1, per: chooseGap(one) },
  }))
}

function chooseGap({ arrival }: ClientLoad): Micros {
  const think = arrival.kind === 'closed' ? arrival.think : 0
  const gap = 'per' in arrival ? Math.ceil(arrival.per / arrival.count) : think
  return micros(Math.min(GAP.max, Math.max(GAP.min, gap)))
}

export const takeShortestPauses = (client: ClientLoad): ClientLoad => ({
  ...client,
  flow: client.flow.map((request) => ({ ...request, longerPauses: [] })),
})

/** Gives a client another flow, and removes the clients that wait for it, whose hand-over that flow may lack. */
const replaceFlow = (scenario: Scenario, client: ClientLoad, flow: readonly FlowRequest[]): Scenario => ({
  ...scenario,
  clients: scenario.clients
    .filter((one) => !listChain(one, scenario.clients).includes(client))
    .map((one) => (one === client ? { ...one, flow } : one)),
})

const findLeastAhead = ({ arrival }: ClientLoad): Micros =>
  micros('ahead' in arrival && arrival.ahead.length > 0 ? Math.min(...arrival.ahead) : 0)

/** Returns the shortest time for which a job pauses or waits for a hand-over before it sends this request. */
function sumWaits({ client, at }: Place, clients: readonly ClientLoad[]): number {
  const handOver = findHandOver(client, clients)
  const handedAfter = handOver === null ? 0 : findLeastAhead(client) + sumWaits(handOver, clients)
  return client.flow
    .slice(0, at + 1)
    .reduce((time, { after, pause }) => Math.max(time, after === undefined ? 0 : handedAfter) + pause, 0)
}
