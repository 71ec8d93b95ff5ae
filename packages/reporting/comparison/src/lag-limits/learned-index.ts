/**
 * Tests a lag limit with a client that learns the index of another job's write, and then requires that index of a
 * standby. A pause after the job's own write does not protect such a client. It learns the index from a job that shares
 * its session or its Proxy, or from OpenBao, which also returns an index with a read.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { clusterOf, dialectOf, micros, nodeId, type Micros } from '@fourtwelve/protocol'
import { findFirstWriter, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'
import { listLinkedClients } from './dependencies.ts'
import { GAP_MAX, keepsIndex, sharesIndex } from './jobs-together.ts'
import { withConstantLag, type LimitTest } from './limit-test.ts'
import { dryRun, removeFaults } from '../measuring/dry-run.ts'
import type { JobStep } from '../measuring/job-steps.ts'
import { OTHER_WRITE } from './other-write.ts'
import { followRoute, ON_ACTIVE, ON_STANDBY, restrictRoutes, type Route } from './routes.ts'
import { turnStepsIntoClient } from './steps-client.ts'
import { APART } from './worst-case-jobs.ts'

const OVERLAP = -1

/** Says when a job learns an index, and from the writes of which clients. */
interface Lesson {
  readonly when: 'before-request' | 'with-previous-response'
  readonly writers: readonly ClientLoad[]
}

export function listLearnedIndexes(scenario: Scenario, reader: ClientLoad): readonly LimitTest[] {
  const [allowed = ON_STANDBY] = restrictRoutes(reader, [])
  const staysOnActive = allowed === ON_ACTIVE && !namesNodes(reader)
  if (CLIENT_PRESETS[reader.mitigation].index.kind !== 'remember' || staysOnActive) return []
  const arrivesAtRandom = (client: ClientLoad): boolean =>
    findFirstWriter(client, scenario.clients).arrival.kind === 'poisson'
  const plan = (lesson: Lesson, route: Route, lag: Micros): Scenario => {
    const clients = listLinkedClients(scenario, [reader]).map((one) =>
      one === reader ? insertWrites(scenario, reader, lesson, route) : followRoute(scenario, one, ON_ACTIVE),
    )
    return withConstantLag({ ...removeFaults(scenario), clients, duration: APART }, lag)
  }
  return listLessons(scenario, reader).map((lesson) => ({
    weakness: 'shared-data',
    plan: (lag) => plan(lesson, allowed, lag),
    control: () => plan(lesson, ON_ACTIVE, micros(0)),
    countsOnlyFailures: true,
    isHypothetical: ![reader, ...lesson.writers].some(arrivesAtRandom),
  }))
}

function listLessons(scenario: Scenario, reader: ClientLoad): readonly Lesson[] {
  const { jobs } = dryRun(scenario)
  const runsBeside = (client: ClientLoad): boolean => client !== reader || findGap(scenario, reader, 1) < 0
  const writers = scenario.clients.filter((client, at) => jobs[at]?.some(writesToLog) === true && runsBeside(client))
  const learnsFromReads =
    dialectOf(scenario.server).indexOn === 'successes' && (canSwitch(reader) || namesNodes(reader))
  const steps = turnStepsIntoClient(scenario)
  const seenByReads = learnsFromReads ? [...writers, ...(steps === null ? [] : [steps])] : []
  const sharers = listLinkedClients(scenario, [reader]).filter((client) =>
    client === reader ? findSessionGap(scenario, reader) < 0 : sharesIndex(reader) && sharesIndex(client),
  )
  const shared = learnsFromReads && sharers.length > 0 ? seenByReads : writers.filter((one) => sharers.includes(one))
  const lessons: readonly Lesson[] = [
    { when: 'before-request', writers: shared },
    { when: 'with-previous-response', writers: shared.length > 0 ? [] : seenByReads },
  ]
  return lessons.filter((lesson) => lesson.writers.length > 0)
}

const writesToLog = (step: JobStep): boolean => step.kind !== 'read' && !('isBatch' in step && step.isBatch)

const canSwitch = (client: ClientLoad): boolean => restrictRoutes(client, []).length === 0
const namesNodes = ({ flow }: ClientLoad): boolean => flow.some(({ node }) => node !== null)

/** Returns the time from the end of a job to the start of the next job that gets its index. */
const findSessionGap = (scenario: Scenario, client: ClientLoad): number =>
  keepsIndex(client) ? findGap(scenario, client, sharesIndex(client) ? 1 : (client.sessions ?? 1)) : Infinity

/**
 * Returns the shortest time from the end of a job to the start of the next, if a client's jobs are dealt out to this
 * many `groups`. The time is negative if the jobs of a group can overlap without lag.
 */
function findGap(scenario: Scenario, { arrival, sessions, flowsMax }: ClientLoad, groups: number): number {
  if (flowsMax === 1) return Infinity
  if (arrival.kind === 'closed' || arrival.kind === 'once') {
    if ((sessions ?? 1) > groups) return OVERLAP
    return arrival.kind === 'closed' ? arrival.think : Infinity
  }
  if (arrival.kind !== 'constant-rate' || (arrival.burst ?? 1) > groups) return OVERLAP
  return Math.floor((groups * arrival.per) / arrival.count) - dryRun(scenario).time
}

/** Returns one job that sends the other jobs' writes itself, which gives it their indexes at the same moments. */
function insertWrites(scenario: Scenario, reader: ClientLoad, { when }: Lesson, route: Route): ClientLoad {
  const job = followRoute(scenario, reader, route)
  const writeOnActive = ({ node }: FlowRequest): FlowRequest => ({
    ...OTHER_WRITE,
    pause: micros(0),
    node: nodeId(0, node === null ? reader.cluster : clusterOf(node)),
  })
  if (when === 'before-request') {
    // The jobs of a sticky session write through the same node, which catches up before it responds.
    const usesSameNode = !canSwitch(reader) && !namesNodes(reader) && !sharesIndex(reader)
    const flow = job.flow.flatMap((request) => [
      {
        ...writeOnActive(request),
        ...(usesSameNode && { node: request.node }),
        pause: request.pause,
        after: request.after,
      },
      { ...request, pause: micros(0), after: undefined },
    ])
    return { ...job, flow }
  }
  const gap = Math.max(0, findSessionGap(scenario, reader))
  const nextJob = job.flow
    .slice(0, gap < GAP_MAX ? 1 : 0)
    .map((first) => ({ ...first, pause: micros(first.pause + gap), after: undefined, handOver: undefined }))
  const flow = [...job.flow, ...nextJob].flatMap((request, at) =>
    at > 0 && switchesAfter(reader, at - 1) ? [writeOnActive(request), request] : [request],
  )
  return { ...job, flow }
}

/** Returns whether the next request can reach another node. The next job follows the last request of a flow. */
function switchesAfter(client: ClientLoad, at: number): boolean {
  const [node, next] = [at, (at + 1) % client.flow.length].map((position) => client.flow[position]?.node)
  return node !== next || (node === null && canSwitch(client))
}
