/**
 * Tests a lag limit with another job's write at the worst moment. For example, a key is rotated just before a job
 * encrypts on the active node, and the job then decrypts on a standby that has everything except that rotation.
 */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { micros, milliseconds, type Micros } from '@fourtwelve/protocol'
import { findFirstWriter, listChain, namesUsedBy } from '@fourtwelve/scenario'
import type { ClientLoad, FlowRequest, Scenario } from '@fourtwelve/scenario'
import { findGap, findJobTime, listJobs, runsOnce } from './arrivals.ts'
import { findSharedReads, hasSiblings, listLinkedClients, type SharedRead } from './dependencies.ts'
import { keepsIndex } from './learned-index.ts'
import type { LimitSearch, ScheduleTest } from './limit-test.ts'
import { findSlack, measureDelay } from './overlaps.ts'
import { findCluster, listNamedStandbys, moveToStandby, ON_ACTIVE, restrictRoute, restrictRoutes } from './routes.ts'
import { findOneWayTime, findTraced, routeFirstJob, traceSchedule, type Job, type Schedule } from './schedule.ts'
import { findLagToCoincide, placeWrite, turnStepsIntoClient } from './single-writes.ts'

/** Both jobs start this much early, and wait before the two requests, in case they are slower together than alone. */
const MARGIN: Micros = milliseconds(20)

export const listInterruptions = (
  scenario: Scenario,
  reader: ClientLoad,
  search: LimitSearch,
): readonly ScheduleTest[] => listConflicts(scenario, reader).flatMap((conflict) => listTests(conflict, reader, search))

/**
 * Lists the schedules in which another client writes in the middle of a job of `reader`, and that can occur at any lag.
 * That is the case if the writer repeats its job independently of the reader, and the load balancer allows the route.
 * The reader's job comes later by `standbyLag`, so that a standby with that lag has just applied the write.
 */
export function listCoincidences(scenario: Scenario, reader: ClientLoad, standbyLag: number): readonly Schedule[] {
  const isIndependent = ({ scenario: own, shared }: Conflict): boolean => {
    const origin = findFirstWriter(shared.writer, own.clients)
    return own === scenario && !runsOnce(origin) && origin !== findFirstWriter(reader, own.clients)
  }
  return listConflicts(scenario, reader)
    .filter(isIndependent)
    .flatMap((conflict) => listSchedules(conflict, reader, standbyLag))
    .flatMap(({ schedule, isAllowed }) => (isAllowed ? schedule() : []))
}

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
 * Returns false if the file fixes the order of the write and the read. `listLagStarts` has the exact timing of two
 * single jobs, of a write before the first job's read, and of jobs that run one after another.
 */
function mayCoincide({ scenario, shared: { writer, write, read } }: Conflict, reader: ClientLoad): boolean {
  if (!runsOnce(findFirstWriter(writer, scenario.clients)))
    return writer !== reader || findSlack(scenario, reader) < Infinity
  if (runsOnce(findFirstWriter(reader, scenario.clients))) return false
  return placeWrite(scenario, { client: writer, at: write }, { client: reader, at: read }) === 'during'
}

function listTests(conflict: Conflict, reader: ClientLoad, search: LimitSearch): readonly ScheduleTest[] {
  const { scenario, shared } = conflict
  const { writer, write, read } = shared
  const first = findFirstWriter(reader, scenario.clients)
  const origin = findFirstWriter(writer, scenario.clients)
  const isHypothetical = runsOnce(origin)
    ? first.arrival.kind !== 'poisson'
    : origin === first && mayKeepJobsApart(origin)
  const gap = origin === first ? findGap(scenario, reader === first ? writer : reader, 1) : 0
  const isPossible = async (lag: Micros): Promise<boolean> => {
    if (lag <= findLagToCoincide(scenario, { client: writer, at: write }, { client: reader, at: read })) return false
    // At a higher lag, the schedules of jobs in a row already have a standby that lacks the whole previous job.
    const reach = lag > gap + 2 * findJobTime(scenario) ? 0 : lag
    return reach >= gap || reach + (await measureDelay(scenario, reader, lag, search)) > gap
  }
  return listSchedules(conflict, reader, 0).map(({ schedule, isAllowed }) => ({
    weakness: 'shared-data',
    schedule,
    countsOnlyFailures: true,
    needsStandby: scenario.topology.length === 1,
    isPossible,
    isHypothetical: isHypothetical || !isAllowed,
  }))
}

interface Interruption {
  readonly schedule: () => Schedule
  /** Whether the client's routing allows the route of the schedule. */
  readonly isAllowed: boolean
}

function listSchedules(
  { scenario, shared }: Conflict,
  reader: ClientLoad,
  standbyLag: number,
): readonly Interruption[] {
  const { read } = shared
  const linked = listLinkedClients(scenario, [reader])
  const timings = listNamedStandbys(scenario).length > 0 ? [false, true] : [false]
  const choices = linked.flatMap((client) => timings.map((awaitsStandby) => ({ client, awaitsStandby })))
  return choices.flatMap(({ client, awaitsStandby }) => {
    const routes = client.flow.flatMap((request, from) =>
      (client === reader && from === read) || usesValueOf(reader, read)(request) ? [moveToStandby(from)] : [],
    )
    const allowed = restrictRoutes(client, routes)
    // A standby that lacks a job's token or index may forward one request, and answer the next one itself.
    const mayBeForwarded =
      client.routing.kind !== 'active-only' &&
      (read > 0 ||
        reader.flow[0]?.token.kind === 'saved' ||
        CLIENT_PRESETS[client.mitigation].index.kind === 'remember')
    return Array.from(new Set([...allowed, ...(mayBeForwarded ? routes : [])]), (route): Interruption => {
      const alone = routeFirstJob({ scenario, jobs: listJobs(scenario, linked) }, client, route)
      let schedule: Schedule | undefined
      return {
        schedule: () => (schedule ??= interrupt(alone, reader, shared, awaitsStandby, standbyLag)),
        isAllowed: allowed.includes(route),
      }
    })
  })
}

const mayKeepJobsApart = ({ arrival, sessions }: ClientLoad): boolean =>
  arrival.kind === 'constant-rate' || (arrival.kind === 'closed' && (sessions ?? 1) === 1)

/**
 * Adds the writer's job, timed so that its write is committed just before the read arrives. The lag starts at that
 * write. Unless the writer runs only once, an earlier job of it has created the data. With `awaitsStandby`, the read
 * waits as long again as the commit took, so that a standby without lag has the write, too. The reader's job
 * comes later by `standbyLag`.
 */
function interrupt(
  alone: Schedule,
  reader: ClientLoad,
  { writer, write, read }: SharedRead,
  awaitsStandby: boolean,
  standbyLag: number,
): Schedule {
  const { scenario } = alone
  const origin = findFirstWriter(writer, scenario.clients)
  const isLinked = origin === findFirstWriter(reader, scenario.clients)
  const clients = isLinked ? listLinkedClients(scenario, [writer]) : [writer, ...listChain(writer, scenario.clients)]
  // A standby delays its response, so the write's index comes too late to protect a reader that shares it.
  const route = isLinked && keepsIndex(reader) ? restrictRoute(writer, moveToStandby(write, write + 1)) : ON_ACTIVE
  const writing = routeFirstJob({ scenario, jobs: listJobs(scenario, clients) }, writer, route).jobs
  const trace = traceSchedule({ scenario, jobs: writing })
  const earlier = runsOnce(origin) ? [] : writing.map((job) => ({ ...job, nth: 2 }))
  const begins = Math.max(0, ...trace.map(({ job, ended }) => (job === undefined || runsOnce(origin) ? 0 : ended)))
  const afterEarlier = isLinked
    ? alone
    : { scenario, jobs: [...writing, ...alone.jobs.map((job) => ({ ...job, startsAt: begins }))] }
  const readAt = (findTraced(traceSchedule(afterEarlier), reader, read)?.sent ?? 0) - (isLinked ? 0 : begins)
  const { sent: writeAt = 0, ended = 0 } = findTraced(trace, writer, write) ?? {}
  const lagsFrom = begins + MARGIN + Math.max(readAt, writeAt)
  const commitTime = Math.max(0, ended - writeAt - 2 * findOneWayTime(scenario))
  const aim =
    (client: ClientLoad, position: number, time: number, delay: number) =>
    (job: Job): Job => ({
      ...job,
      startsAt: lagsFrom - MARGIN - time,
      choose: (at) => (job.client === client && at === position ? { notBefore: micros(lagsFrom + delay) } : undefined),
    })
  // The first writer's job names the session, so a sibling's write needs that job's number to reach the same path.
  const isOfSibling =
    writer === reader && hasSiblings(reader) && writer.flow[write]?.path.includes('${session}') === true
  const renumber = (job: Job): Job => ({ ...job, nth: Number(isLinked && !(isOfSibling && job.client === origin)) })
  const jobs = [
    ...writing.map(renumber).map(aim(writer, write, writeAt, 0)),
    ...alone.jobs.map(aim(reader, read, readAt - standbyLag, (awaitsStandby ? 2 : 1) * commitTime + standbyLag + 1)),
  ]
  return { scenario, jobs: [...earlier, ...jobs.toSorted((a, b) => (a.startsAt ?? 0) - (b.startsAt ?? 0))], lagsFrom }
}
