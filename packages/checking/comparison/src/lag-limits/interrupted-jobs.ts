/**
 * Tests a lag limit with another job's write at the worst moment. For example, a key is rotated just before a job
 * encrypts on the active node, and the job then decrypts on a standby that has everything except that rotation.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { clusterOf, micros, type ClusterName, type Micros } from '@fourtwelve/protocol'
import {
  findFirstWriter,
  listChain,
  namesUsedBy,
  type ClientLoad,
  type FlowRequest,
  type Scenario,
} from '@fourtwelve/scenario'
import { findSharedReads, listLinkedClients, type SharedRead } from './dependencies.ts'
import type { LimitTest } from './limit-test.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { mayOverlap } from './one-job.ts'
import { followRoute, ON_ACTIVE, restrictRoutes, type Route } from './routes.ts'
import { findLagToCoincide, placeWrite, runsOnce, turnStepsIntoClient, type FlowPosition } from './single-writes.ts'
import { APART, listPrepared, putOff, putOffStart, separate, startLagAt } from './worst-case-jobs.ts'

export const listInterruptions = (scenario: Scenario, reader: ClientLoad): readonly LimitTest[] =>
  listConflicts(scenario, reader).flatMap((conflict) => listTests(conflict, reader))

/**
 * Returns whether a job in a secondary cluster needs the same version of replicated data twice. For example, it
 * encrypts and decrypts with a key that the primary rotates. No limit test covers the moment when the secondary's
 * active node has the rotation, but its standbys do not.
 */
export const usesReplicatedValue = (scenario: Scenario, reader: ClientLoad): boolean =>
  scenario.topology.length > 1 &&
  listConflicts(scenario, reader).some(({ scenario: both, shared: { writer, write, read } }) => {
    const cluster = findCluster(reader, read)
    const isUsed = listLinkedClients(both, [reader]).some((client) => {
      const reads = findSharedReads(both, client).filter((one) => one.writer === writer)
      return reads.flatMap((one) => client.flow[one.read] ?? []).some(usesValueOf(reader, read))
    })
    return isUsed && cluster !== scenario.topology[0].name && cluster !== findCluster(writer, write)
  })

/** Returns a predicate for the requests that use a value which `reader.flow[read]` saves from its response. */
function usesValueOf(reader: ClientLoad, read: number): (request: FlowRequest) => boolean {
  const saved = reader.flow[read]?.save.map(({ name }) => name) ?? []
  return (request) => namesUsedBy(request).some(({ name }) => saved.includes(name))
}

function findCluster({ flow, routing, cluster }: ClientLoad, at: number): ClusterName {
  const node = flow[at]?.node ?? (routing.kind === 'node' ? routing.node : null)
  return node === null ? (flow[at]?.cluster ?? cluster) : clusterOf(node)
}

/**
 * Pairs a read with another job's write that can make the read fail. If a step makes the write, `scenario` is the copy
 * in which the steps are a client.
 */
interface Conflict {
  readonly scenario: Scenario
  readonly shared: SharedRead
}

function listConflicts(scenario: Scenario, reader: ClientLoad): readonly Conflict[] {
  const withSteps = turnStepsIntoClient(scenario)
  const ofSteps = findSharedReads(withSteps, reader).filter(({ writer }) => !scenario.clients.includes(writer))
  const conflicts = [
    ...findSharedReads(scenario, reader).map((shared) => ({ scenario, shared })),
    ...ofSteps.map((shared) => ({ scenario: withSteps, shared })),
  ].filter((conflict) => conflict.shared.canFailJob && mayCoincide(conflict, reader))
  // Steps may write to the same path many times. Only the first of those writes is tested, to keep the search short.
  const nameWrite = ({ scenario: own, shared: { writer, write, read } }: Conflict): string =>
    JSON.stringify([
      writer.name,
      read,
      own === scenario ? write : [writer.flow[write]?.method, writer.flow[write]?.path],
    ])
  const names = conflicts.map(nameWrite)
  return conflicts.filter((conflict, at) => names.indexOf(nameWrite(conflict)) === at)
}

/**
 * Returns false if the file fixes the order of the write and the read. `listTestsTogether` has the exact timing of two
 * single jobs, of a write before the first job's read, and of jobs that run one after another.
 */
function mayCoincide({ scenario, shared: { writer, write, read } }: Conflict, reader: ClientLoad): boolean {
  if (!runsOnce(findFirstWriter(writer, scenario.clients))) return writer !== reader || mayOverlap([reader])
  if (runsOnce(findFirstWriter(reader, scenario.clients))) return false
  return placeWrite(scenario, { client: writer, at: write }, { client: reader, at: read }) === 'during'
}

function listTests({ scenario, shared }: Conflict, reader: ClientLoad): readonly LimitTest[] {
  const first = findFirstWriter(reader, scenario.clients)
  const origin = findFirstWriter(shared.writer, scenario.clients)
  const isHypothetical = runsOnce(origin)
    ? first.arrival.kind !== 'poisson'
    : origin === first && mayKeepJobsApart(origin)
  const onlyAbove = findLagToCoincide(
    scenario,
    { client: shared.writer, at: shared.write },
    { client: reader, at: shared.read },
  )
  // A reader of a hand-over may have received a token that expires while the test holds back its read. A second test
  // therefore puts the interrupting write before the job that creates the token.
  const nextRequests = [{ client: reader, at: shared.read }, ...(reader === first ? [] : [{ client: first, at: 0 }])]
  const usesValue = usesValueOf(reader, shared.read)
  return listLinkedClients(scenario, [reader]).flatMap((client) => {
    const routes = client.flow.flatMap((request, from) =>
      (client === reader && from === shared.read) || usesValue(request) ? [{ from, until: Infinity }] : [],
    )
    const plan = (next: FlowPosition, route: Route, lag: Micros): Scenario =>
      planInterruption(scenario, next, shared, (one) => (one === client ? route : ON_ACTIVE), lag)
    const allowed = restrictRoutes(client, routes)
    // A standby that lacks a job's token or index may forward one request, and answer the next one itself.
    const mayBeForwarded =
      client.routing.kind !== 'active-only' &&
      (shared.read > 0 || CLIENT_PRESETS[client.mitigation].index.kind === 'remember')
    return [...new Set([...allowed, ...(mayBeForwarded ? routes : [])])].flatMap((route) =>
      nextRequests.map((next): LimitTest => ({
        weakness: 'shared-data',
        plan: (lag) => plan(next, route, lag),
        control: () => plan(next, ON_ACTIVE, micros(0)),
        countsOnlyFailures: true,
        onlyAbove,
        isHypothetical: isHypothetical || !allowed.includes(route),
      })),
    )
  })
}

/** Returns whether a constant rate, a single session or a shared Proxy may keep a client's jobs from conflicting. */
const mayKeepJobsApart = (client: ClientLoad): boolean =>
  client.arrival.kind === 'constant-rate' ||
  client.sessions === 1 ||
  !mayOverlap([client]) ||
  client.mitigation.startsWith('proxy-')

/**
 * Plans four phases: an ordinary job of the writer, the reader's job up to `next`, the writer's job up to its write,
 * and then, with lag, that write and the rest of the reader's job. `next` is the request that follows the write. A
 * writer that runs once may not be able to run twice, so its only job starts in the first phase.
 */
function planInterruption(
  scenario: Scenario,
  next: FlowPosition,
  { writer, write }: SharedRead,
  chooseRoute: (client: ClientLoad) => Route,
  lag: Micros,
): Scenario {
  const phase = dryRun(scenario).time + APART
  const copy = (client: ClientLoad, route: Route, nth: number): ClientLoad => {
    const isPrepared = listPrepared(scenario).has(findFirstWriter(client, scenario.clients).name)
    return putOffStart(separate(followRoute(scenario, client, route), nth, isPrepared), (nth + 1) * phase)
  }
  const readers = listLinkedClients(scenario, [next.client]).map((client) => {
    const job = copy(client, chooseRoute(client), 0)
    return client === next.client ? awaitInterruption(job, next.at) : job
  })
  const chain = [writer, ...listChain(writer, scenario.clients)]
  const ordinary = chain.map((client) => followRoute(scenario, client, ON_ACTIVE))
  const interrupt = (jobs: readonly ClientLoad[], delay: number): readonly ClientLoad[] =>
    jobs.map((job, at) => (at === 0 ? endWithInterruption(putOff(job, write, delay), write) : job))
  const copies = chain.map((client) => copy(client, ON_ACTIVE, 1))
  const clients = runsOnce(findFirstWriter(writer, scenario.clients))
    ? [...interrupt(ordinary, 3 * phase), ...readers]
    : [...ordinary, ...readers, ...interrupt(copies, phase)]
  // The reader waits for the writer's response, which a real job does not. A network delay would hide that much lag.
  const network = { ...scenario.network, client: { dist: 'constant', value: micros(0) } } as const
  return { ...startLagAt(scenario, micros(3 * phase), lag), network, clients }
}

const waitsBefore = ({ flow }: ClientLoad, position: number): boolean =>
  flow.some(({ after }, at) => after !== undefined && at <= position)

const awaitInterruption = (client: ClientLoad, position: number): ClientLoad => ({
  ...client,
  flow: client.flow.map((request, at) => (at === position ? { ...request, interruption: 'read' } : request)),
})

/**
 * Ends a client's flow with the write at `position`. If that removes the flow's wait for a hand-over, no other client
 * starts the job, so the job starts by itself.
 */
const endWithInterruption = (client: ClientLoad, position: number): ClientLoad => ({
  ...client,
  arrival: waitsBefore(client, position) ? client.arrival : { kind: 'once' },
  flow: client.flow
    .slice(0, position + 1)
    .map((request, at) => (at === position ? { ...request, interruption: 'write', save: [] } : request)),
})
