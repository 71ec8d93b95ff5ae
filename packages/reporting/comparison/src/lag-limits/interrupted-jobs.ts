/**
 * Tests a lag limit with another job's write at the worst moment. For example, a key is rotated just before a job
 * encrypts on the active node, and the job then decrypts on a standby that has everything except that rotation.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { micros, type Micros } from '@fourtwelve/protocol'
import {
  findFirstWriter,
  listChain,
  listHandedValues,
  namesUsedBy,
  type ClientLoad,
  type Scenario,
} from '@fourtwelve/scenario'
import { findSharedReads, listLinkedClients, type SharedRead } from './dependencies.ts'
import type { LimitTest } from './limit-test.ts'
import { dryRun } from '../measuring/dry-run.ts'
import { followRoute, ON_ACTIVE, restrictRoutes, type Route } from './routes.ts'
import { APART, listPrepared, putOff, separate, startLagAt } from './worst-case-jobs.ts'

export function listInterruptions(scenario: Scenario, reader: ClientLoad): readonly LimitTest[] {
  const first = findFirstWriter(reader, scenario.clients)
  return findSharedReads(scenario, reader).flatMap((shared) => {
    const origin = findFirstWriter(shared.writer, scenario.clients)
    const { arrival, sessions, flowsMax, mitigation } = origin
    // `listTestsTogether` already has the exact timing of a single job, and of jobs that run one after another.
    const isSequential = origin === first && arrival.kind === 'closed' && (sessions ?? 1) === 1
    if (!shared.canFailJob || arrival.kind === 'once' || flowsMax === 1 || isSequential) return []
    // Even intervals or a shared index can keep a client's jobs apart, but only until lag delays one of those jobs.
    const isHypothetical =
      origin === first && (arrival.kind === 'constant-rate' || sessions === 1 || mitigation.startsWith('proxy-'))
    const saved = reader.flow[shared.read]?.save.map(({ name }) => name) ?? []
    const mayHaveNewToken =
      shared.read > 0 || reader.flow.slice(0, 1).some((one) => listHandedValues(one, scenario.clients).length > 0)
    return listLinkedClients(scenario, [reader]).flatMap((client) => {
      const routes = client.flow.flatMap((request, from) =>
        (client === reader && from === shared.read) || namesUsedBy(request).some(({ name }) => saved.includes(name))
          ? [{ from, until: Infinity }]
          : [],
      )
      const plan = (route: Route, lag: Micros): Scenario =>
        planInterruption(scenario, reader, shared, (one) => (one === client ? route : ON_ACTIVE), lag)
      const allowed = restrictRoutes(client, routes)
      // A standby that lacks a job's token or index may forward one request, and answer the next one itself.
      const mayBeForwarded =
        client.routing.kind !== 'active-only' &&
        (mayHaveNewToken || CLIENT_PRESETS[client.mitigation].index.kind === 'remember')
      return [...new Set([...allowed, ...(mayBeForwarded ? routes : [])])].map((route): LimitTest => ({
        weakness: 'shared-data',
        plan: (lag) => plan(route, lag),
        control: () => plan(ON_ACTIVE, micros(0)),
        countsOnlyFailures: true,
        isHypothetical: isHypothetical || !allowed.includes(route),
      }))
    })
  })
}

/**
 * Plans four phases: an ordinary job of the writer, the reader's job up to its read, the writer's job up to its write,
 * and then, with lag, that write and the rest of the reader's job.
 */
function planInterruption(
  scenario: Scenario,
  reader: ClientLoad,
  { writer, write, read }: SharedRead,
  chooseRoute: (client: ClientLoad) => Route,
  lag: Micros,
): Scenario {
  const phase = dryRun(scenario).time + APART
  const copy = (client: ClientLoad, route: Route, nth: number): ClientLoad => {
    const isPrepared = listPrepared(scenario).has(findFirstWriter(client, scenario.clients).name)
    const job = separate(followRoute(scenario, client, route), nth, isPrepared)
    // A job that begins with a wait is already delayed by the job that it waits for.
    return waitsBefore(client, 0) ? job : putOff(job, 0, (nth + 1) * phase)
  }
  const readers = listLinkedClients(scenario, [reader]).map((client) => {
    const job = copy(client, chooseRoute(client), 0)
    return client === reader ? awaitInterruption(job, read) : job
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
