/**
 * Tests a lag limit with a client that learns the index of another job's write, and then requires that index of a
 * standby. A pause after the job's own write does not protect such a client. It learns the index from a job that shares
 * its session or its Proxy, or from OpenBao, which also returns an index with a read.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { dialectOf, type Micros } from '@fourtwelve/protocol'
import { findFirstWriter, listChain, type ClientLoad, type OtherWrite, type Scenario } from '@fourtwelve/scenario'
import { JOBS_TOGETHER, listJobs, runsOnce } from './arrivals.ts'
import { listLinkedClients, listSteps } from './dependencies.ts'
import type { LimitSearch, ScheduleTest } from './limit-test.ts'
import { findSlack, measureDelay } from './overlaps.ts'
import { canSwitchNodes, findNamedNode, ON_STANDBY, restrictRoute } from './routes.ts'
import type { Job, Schedule } from './schedule.ts'
import { placeWrite, turnStepsIntoClient } from './single-writes.ts'
import { eachClient } from '../workloads/workload-changes.ts'

/** Describes a client whose writes can come while the tested job runs. */
interface OtherWriter {
  readonly client: ClientLoad
  /** The writes overlap with the job only if lag delays the job by this time. */
  readonly slack: number
  /** Whether random arrivals can put a write at any moment of the job. */
  readonly isRandom: boolean
}

/** Returns whether all jobs of a client remember one X-Vault-Index, as they do behind a Proxy. */
export function sharesIndex({ mitigation }: ClientLoad): boolean {
  const { index } = CLIENT_PRESETS[mitigation]
  return index.kind === 'remember' && index.sharedBy === 'all'
}

/** Returns whether a job can send the X-Vault-Index of an earlier job. */
export const keepsIndex = (client: ClientLoad): boolean =>
  sharesIndex(client) || (CLIENT_PRESETS[client.mitigation].index.kind === 'remember' && client.sessions !== null)

/**
 * Models the worst case for an OpenBao Go client that several jobs share. That client keeps the last index it saw from
 * any job, so it may send an old index that every node already has.
 */
export function loseIndexes(
  scenario: Scenario,
  losing: readonly ClientLoad[] = scenario.clients.filter((client) => keepsLastIndex(client) && sharesIndex(client)),
): Scenario {
  const lose = (client: ClientLoad): ClientLoad => ({
    ...client,
    mitigation: 'go',
    flow: client.flow.map((request) => ({ ...request, inconsistent: ['fail'] })),
  })
  return losing.length > 0 ? eachClient(scenario, (one) => (losing.includes(one) ? lose(one) : one)) : scenario
}

export function keepsLastIndex({ mitigation }: ClientLoad): boolean {
  const { index } = CLIENT_PRESETS[mitigation]
  return index.kind === 'remember' && index.merge === 'last'
}

export function listLearnedIndexes(
  scenario: Scenario,
  reader: ClientLoad,
  search: LimitSearch,
): readonly ScheduleTest[] {
  const place = findCommonPlace([reader])
  if (CLIENT_PRESETS[reader.mitigation].index.kind !== 'remember' || place === 'active-only') return []
  const linked = listLinkedClients(scenario, [reader])
  const createTests = (
    writers: readonly OtherWriter[],
    count: number,
    choose: NonNullable<Job['choose']>,
  ): ScheduleTest[] => {
    const slack = Math.min(...writers.map((writer) => writer.slack))
    if (slack === Infinity) return []
    const route = restrictRoute(reader, ON_STANDBY)
    const schedule = (lag: Micros): Schedule => ({
      scenario,
      jobs: listJobs(scenario, linked, count, lag).map((job) =>
        job.client === reader ? { ...job, route, choose } : job,
      ),
    })
    const isPossible = async (lag: Micros): Promise<boolean> =>
      slack === 0 || (await measureDelay(scenario, reader, lag, search)) > slack
    const isHypothetical = !writers.some(({ isRandom }) => isRandom)
    return [{ weakness: 'shared-data', schedule, countsOnlyFailures: true, isHypothetical, isPossible }]
  }
  const readsBringIndex = dialectOf(scenario.server).indexOn === 'successes'
  const seen = readsBringIndex ? listOtherWriters(turnStepsIntoClient(scenario), reader, 1) : []
  // The sharers pass their index to the reader's jobs through a session or a Proxy. The reader can be one of them.
  const sharers = linked.filter((one) => (one === reader ? keepsIndex(one) : sharesIndex(reader) && sharesIndex(one)))
  const isOnSameNode = sharesOneNode(reader, sharers)
  const slack = Math.min(...sharers.map((sharer) => findSlackTo(scenario, reader, sharer, countIndexes(reader))))
  // A sharer that reads on the reader's own node learns no index that this node lacks.
  const passedOn =
    readsBringIndex && !isOnSameNode
      ? seen.map((writer) => ({ ...writer, slack: Math.max(writer.slack, slack) }))
      : listOtherWriters(scenario, reader, countIndexes(reader)).filter(({ client }) => sharers.includes(client))
  // A job's own read brings an index that matters if its next request, or its session's next job, uses another node.
  const maySwitchAfter = (at: number): boolean =>
    findPlace(reader, at) === null || findPlace(reader, at) !== findPlace(reader, (at + 1) % reader.flow.length)
  const fromRead: OtherWrite = { place: 'after', isShared: true }
  return [
    ...createTests(passedOn, 1, () => ({ otherWrite: { place: 'before', isShared: true, isOnSameNode } })),
    ...createTests(place === null ? seen : [], keepsIndex(reader) ? JOBS_TOGETHER : 1, (at) =>
      maySwitchAfter(at) ? { otherWrite: fromRead } : undefined,
    ),
  ]
}

/** Returns how many separate X-Vault-Index values a client remembers: one behind a Proxy, or one for each session. */
const countIndexes = (client: ClientLoad): number => (sharesIndex(client) ? 1 : (client.sessions ?? 1))

/** Returns the delay after which a job of `reader` overlaps with one of `other` that shares one of its `sessions`. */
function findSlackTo(scenario: Scenario, reader: ClientLoad, other: ClientLoad, sessions: number): number {
  const endsFirst =
    listChain(reader, scenario.clients).includes(other) &&
    other.flow.findIndex(({ handOver }) => handOver !== undefined) === other.flow.length - 1 &&
    reader.flow[0]?.after !== undefined
  return other === reader || endsFirst ? findSlack(scenario, reader, sessions) : 0
}

function listOtherWriters(scenario: Scenario, reader: ClientLoad, sessions: number): readonly OtherWriter[] {
  const first = findFirstWriter(reader, scenario.clients)
  return scenario.clients.flatMap((client) => {
    const writes = listSteps(scenario, client).flatMap((step, at) =>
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
    return [{ client, slack: findSlackTo(scenario, reader, client, sessions), isRandom }]
  })
}

/** Returns a name for the node that gets a request, or null if the load balancer chooses a node for each attempt. */
const findPlace = (client: ClientLoad, at: number): string | null =>
  findNamedNode(client, at) ?? (canSwitchNodes(client) ? null : client.routing.kind)

/** Returns the result of `findPlace` if it is the same for all requests of these clients, and otherwise null. */
function findCommonPlace(clients: readonly ClientLoad[]): string | null {
  const [place = null, ...others] = clients.flatMap((client) => client.flow.map((_, at) => findPlace(client, at)))
  return others.every((other) => other === place) ? place : null
}

/** Returns whether all jobs that share the reader's index use one node. Sticky routing picks a node per session. */
function sharesOneNode(reader: ClientLoad, sharers: readonly ClientLoad[]): boolean {
  const place = findCommonPlace(sharers)
  const joinsSessions = sharers.length > 1 || (countIndexes(reader) === 1 && (reader.sessions ?? Infinity) > 1)
  return place === 'sticky' ? !joinsSessions : place !== null
}
