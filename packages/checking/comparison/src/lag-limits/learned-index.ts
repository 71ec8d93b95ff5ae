/**
 * Tests a lag limit with a client that learns the index of another job's write, and then requires that index of a
 * standby. A pause after the job's own write does not protect such a client. It learns the index from a job that shares
 * its session or its Proxy, or from OpenBao, which also returns an index with a read.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { clusterOf, dialectOf, micros, nodeId, type Micros } from '@fourtwelve/protocol'
import { findFirstWriter, listChain, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'
import { listLinkedClients } from './dependencies.ts'
import { GAP_MAX, keepsIndex, sharesIndex } from './jobs-together.ts'
import { withConstantLag, type LimitTest } from './limit-test.ts'
import { dryRun, removeFaults } from '../measuring/dry-run.ts'
import { OTHER_WRITE } from './other-write.ts'
import { findGap, findOverlapLag } from './overlaps.ts'
import { followRoute, ON_ACTIVE, preferStandby, type Route } from './routes.ts'
import { placeWrite, runsOnce, turnStepsIntoClient } from './single-writes.ts'
import { APART } from './worst-case-jobs.ts'

/** Describes a client whose writes can come while the tested job runs. */
interface OtherWriter {
  readonly client: ClientLoad
  /** The writes overlap with the job only above this lag. */
  readonly onlyAbove: number
  /** Whether random arrivals can put a write at any moment of the job. */
  readonly isRandom: boolean
}

export function listLearnedIndexes(scenario: Scenario, reader: ClientLoad): readonly LimitTest[] {
  const isOnActive = reader.flow.every((request) => findPlace(reader, request) === 'active-only')
  if (CLIENT_PRESETS[reader.mitigation].index.kind !== 'remember' || isOnActive) return []
  return [...listIndexesFromSharers(scenario, reader), ...listIndexesFromReads(scenario, reader)]
}

/** Tests a job that gets an index from another job of its session or its Proxy, just before each request. */
function listIndexesFromSharers(scenario: Scenario, reader: ClientLoad): readonly LimitTest[] {
  const sharers = listSharers(scenario, reader)
  const isOneNode = sharesOneNode(reader, sharers)
  // A sharer that reads on the reader's own node learns no index that this node lacks.
  const writers =
    readsBringIndex(scenario) && !isOneNode
      ? listWritersSeenBy(scenario, reader, sharers)
      : listOtherWriters(scenario, reader, countIndexes(reader)).filter(({ client }) => sharers.includes(client))
  return createTests(scenario, reader, writers, (job) => writeBeforeRequests(job, isOneNode))
}

/** Tests a job that gets an index from its own read on one node, and then sends a request to another node. */
function listIndexesFromReads(scenario: Scenario, reader: ClientLoad): readonly LimitTest[] {
  if (!readsBringIndex(scenario) || findCommonPlace([reader]) !== null) return []
  const writers = listAllWriters(scenario, reader)
  return createTests(scenario, reader, writers, (job) => writeAfterResponses(scenario, reader, job))
}

/**
 * Returns a test in which `insertWrites` has added the writes of other jobs to the reader's flow. Returns no test if
 * none of the `writers` can run at the same time as the reader.
 */
function createTests(
  scenario: Scenario,
  reader: ClientLoad,
  writers: readonly OtherWriter[],
  insertWrites: (job: ClientLoad) => FlowRequest[],
): readonly LimitTest[] {
  const onlyAbove = Math.min(...writers.map((writer) => writer.onlyAbove))
  if (onlyAbove === Infinity) return []
  const plan = (route: Route, lag: Micros): Scenario => {
    const clients = listLinkedClients(scenario, [reader]).map((one) => {
      const job = followRoute(scenario, one, one === reader ? route : ON_ACTIVE)
      return one === reader ? { ...job, flow: insertWrites(job) } : job
    })
    return withConstantLag({ ...removeFaults(scenario), clients, duration: APART }, lag)
  }
  return [
    {
      weakness: 'shared-data',
      plan: (lag) => plan(preferStandby(reader), lag),
      control: () => plan(ON_ACTIVE, micros(0)),
      countsOnlyFailures: true,
      isHypothetical: !writers.some(({ isRandom }) => isRandom),
      onlyAbove,
    },
  ]
}

const readsBringIndex = ({ server }: Scenario): boolean => dialectOf(server).indexOn === 'successes'

/**
 * Lists the sharers: the clients whose jobs pass their index to a job of `reader` through a session or a Proxy.
 * `reader` itself can be one of them.
 */
const listSharers = (scenario: Scenario, reader: ClientLoad): readonly ClientLoad[] =>
  listLinkedClients(scenario, [reader]).filter((one) =>
    one === reader ? keepsIndex(reader) : sharesIndex(reader) && sharesIndex(one),
  )

/** Lists the writers of the whole scenario, including its steps. */
const listAllWriters = (scenario: Scenario, reader: ClientLoad): readonly OtherWriter[] =>
  listOtherWriters(turnStepsIntoClient(scenario), reader, 1)

/** Lists the writers whose index a sharer can read, and pass on while a job of `reader` runs. */
function listWritersSeenBy(
  scenario: Scenario,
  reader: ClientLoad,
  sharers: readonly ClientLoad[],
): readonly OtherWriter[] {
  const writers = listAllWriters(scenario, reader)
  return sharers.flatMap((sharer) => {
    const shared = findSharedLag(scenario, reader, sharer, countIndexes(reader))
    return writers.map((writer) => ({ ...writer, onlyAbove: Math.max(writer.onlyAbove, shared) }))
  })
}

/** Returns how many separate X-Vault-Index values a client remembers: one behind a Proxy, or one for each session. */
const countIndexes = (client: ClientLoad): number => (sharesIndex(client) ? 1 : (client.sessions ?? 1))

/**
 * Returns the lag above which a job of `other` can run at the same time as a job of `reader`. With several `sessions`,
 * only the jobs of the same session count.
 */
function findSharedLag(scenario: Scenario, reader: ClientLoad, other: ClientLoad, sessions: number): number {
  const endsFirst =
    listChain(reader, scenario.clients).includes(other) &&
    other.flow.findIndex(({ handOver }) => handOver !== undefined) === other.flow.length - 1 &&
    reader.flow[0]?.after !== undefined
  return other === reader || endsFirst ? findOverlapLag(scenario, reader, sessions) : 0
}

function listOtherWriters(scenario: Scenario, reader: ClientLoad, sessions: number): readonly OtherWriter[] {
  const first = findFirstWriter(reader, scenario.clients)
  return scenario.clients.flatMap((client, nth) => {
    const steps = dryRun(scenario).jobs[nth] ?? []
    const writes = steps.flatMap((step, at) =>
      step.kind === 'read' || ('isBatch' in step && step.isBatch) ? [] : [at],
    )
    const origin = findFirstWriter(client, scenario.clients)
    const places = writes.flatMap((write) =>
      reader.flow.map((_, read) =>
        runsOnce(origin) ? placeWrite(scenario, { client, at: write }, { client: reader, at: read }) : 'during',
      ),
    )
    if (places.every((place) => place === 'after')) return []
    const isRandom = places.includes('during') && [first, origin].some(({ arrival }) => arrival.kind === 'poisson')
    return [{ client, onlyAbove: findSharedLag(scenario, reader, client, sessions), isRandom }]
  })
}

/** Returns a name for the node that gets a request, or null if the load balancer chooses a node for each attempt. */
function findPlace({ routing }: ClientLoad, { node }: FlowRequest): string | null {
  if (node !== null) return node
  if (routing.kind === 'node') return routing.node
  return routing.kind === 'sticky' || routing.kind === 'active-only' ? routing.kind : null
}

/** Returns the result of `findPlace` if it is the same for all requests of these clients, and otherwise null. */
function findCommonPlace(clients: readonly ClientLoad[]): string | null {
  const [place = null, ...others] = clients.flatMap((client) => client.flow.map((one) => findPlace(client, one)))
  return others.every((other) => other === place) ? place : null
}

/** Returns whether all jobs that share the reader's index use one node. Sticky routing picks a node per session. */
function sharesOneNode(reader: ClientLoad, sharers: readonly ClientLoad[]): boolean {
  const place = findCommonPlace(sharers)
  const joinsSessions = sharers.length > 1 || (countIndexes(reader) === 1 && (reader.sessions ?? Infinity) > 1)
  return place === 'sticky' ? !joinsSessions : place !== null
}

/**
 * Returns a write to the active node that stands for another job's write. The tested job sends this write itself,
 * because that is the simplest way to give the job the write's index.
 */
const writeOnActive = (job: ClientLoad, { node }: FlowRequest): FlowRequest => ({
  ...OTHER_WRITE,
  pause: micros(0),
  node: nodeId(0, node === null ? job.cluster : clusterOf(node)),
})

/**
 * Inserts another job's write just before each request. If all jobs use one standby, the write goes through that
 * standby, which delays its response to catch up. Otherwise, the write goes to the active node.
 */
const writeBeforeRequests = (job: ClientLoad, isOneNode: boolean): FlowRequest[] =>
  job.flow.flatMap((request) => {
    const { node, pause, after } = request
    const write = { ...writeOnActive(job, request), ...(isOneNode && { node }), pause, after }
    return [write, { ...request, pause: micros(0), after: undefined }]
  })

/** Adds a write wherever the job can switch nodes, including before the first request of its session's next job. */
function writeAfterResponses(scenario: Scenario, reader: ClientLoad, job: ClientLoad): FlowRequest[] {
  const gap = keepsIndex(reader) ? findGap(scenario, reader, countIndexes(reader)) : Infinity
  const nextJob = job.flow.slice(0, gap === Infinity ? 0 : 1).map((first) => {
    return { ...first, pause: micros(first.pause + Math.min(gap, GAP_MAX)), after: undefined, handOver: undefined }
  })
  const places = [...reader.flow, ...reader.flow].map((request) => findPlace(reader, request))
  return [...job.flow, ...nextJob].flatMap((request, at) =>
    at > 0 && (places[at] === null || places[at] !== places[at - 1])
      ? [writeOnActive(job, request), request]
      : [request],
  )
}
