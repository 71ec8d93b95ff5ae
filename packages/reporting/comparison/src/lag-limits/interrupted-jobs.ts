/**
 * Tests a lag limit with another job's write at the worst moment. For example, a key is rotated just before a job
 * encrypts on the active node, and the job then decrypts on a standby that has everything except that rotation.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { micros, type Micros } from '@fourtwelve/protocol'
import { findFirstWriter, listChain, namesUsedBy, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { findSharedReads, listLinkedClients, type SharedRead } from './dependencies.ts'
import type { LimitTest } from './limit-test.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { mayOverlap } from './one-job.ts'
import { followRoute, ON_ACTIVE, restrictRoutes, type Route } from './routes.ts'
import { turnStepsIntoClient } from './steps-client.ts'
import { APART, listPrepared, putOff, putOffStart, separate, startLagAt } from './worst-case-jobs.ts'

/** The request that is sent right after the other job's write, as an index into a client's flow. */
interface NextRequest {
  readonly client: ClientLoad
  readonly at: number
}

export function listInterruptions(scenario: Scenario, reader: ClientLoad): readonly LimitTest[] {
  const byClients = listTests(scenario, reader, findSharedReads(scenario, reader))
  const steps = turnStepsIntoClient(scenario)
  if (steps === null) return byClients
  const withSteps = { ...scenario, steps: [], clients: [...scenario.clients, steps] }
  const reads = findSharedReads(withSteps, reader).filter(({ writer }) => writer === steps)
  return [...byClients, ...listTests(withSteps, reader, reads)]
}

function listTests(scenario: Scenario, reader: ClientLoad, reads: readonly SharedRead[]): readonly LimitTest[] {
  const first = findFirstWriter(reader, scenario.clients)
  return reads.flatMap((shared) => {
    const origin = findFirstWriter(shared.writer, scenario.clients)
    // `listTestsTogether` already has the exact timing of two single jobs, and of jobs that run one after another.
    const isSequential = shared.writer === reader && !mayOverlap([reader])
    if (!shared.canFailJob || (runsOnce(origin) && runsOnce(first)) || isSequential) return []
    const isHypothetical = runsOnce(origin)
      ? first.arrival.kind !== 'poisson'
      : origin === first && mayKeepJobsApart(origin)
    // The write is also tried before the first job, because a token from that job can expire while the read waits.
    const nextRequests = [{ client: reader, at: shared.read }, ...(reader === first ? [] : [{ client: first, at: 0 }])]
    const saved = reader.flow[shared.read]?.save.map(({ name }) => name) ?? []
    return listLinkedClients(scenario, [reader]).flatMap((client) => {
      const routes = client.flow.flatMap((request, from) =>
        (client === reader && from === shared.read) || namesUsedBy(request).some(({ name }) => saved.includes(name))
          ? [{ from, until: Infinity }]
          : [],
      )
      const plan = (next: NextRequest, route: Route, lag: Micros): Scenario =>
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
          isHypothetical: isHypothetical || !allowed.includes(route),
        })),
      )
    })
  })
}

const runsOnce = ({ arrival, flowsMax }: ClientLoad): boolean => arrival.kind === 'once' || flowsMax === 1

/** Returns whether a constant rate, a single session or a shared Proxy may keep a client's jobs from conflicting. */
const mayKeepJobsApart = (client: ClientLoad): boolean =>
  client.arrival.kind === 'constant-rate' ||
  client.sessions === 1 ||
  !mayOverlap([client]) ||
  client.mitigation.startsWith('proxy-')

/**
 * Plans four phases: an ordinary job of the writer, the reader's job up to `next`, the writer's job up to its write,
 * and then, with lag, that write and the rest of the reader's job.
 */
function planInterruption(
  scenario: Scenario,
  next: NextRequest,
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
  const writers = chain.map((client) => {
    const job = copy(client, ON_ACTIVE, 1)
    return client === writer ? endWithInterruption(putOff(job, write, phase), write) : job
  })
  const ordinary = chain.map((client) => followRoute(scenario, client, ON_ACTIVE))
  // The reader waits for the writer's response, which a real job does not. A network delay would hide that much lag.
  const network = { ...scenario.network, client: { dist: 'constant', value: micros(0) } } as const
  return { ...startLagAt(scenario, micros(3 * phase), lag), network, clients: [...ordinary, ...readers, ...writers] }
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
