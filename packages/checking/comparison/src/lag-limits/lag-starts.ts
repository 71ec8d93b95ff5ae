/**
 * Enumerates the schedules of a client's jobs. A standby always has a prefix of the log, so the main choices are the
 * write at which the standby starts to lag, and the requests that reach it.
 */

import type { Micros } from '@fourtwelve/protocol'
import { findFirstWriter, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { delayJob, findInterval, findJobTime, JOBS_TOGETHER, listJobs, runsOnce } from './arrivals.ts'
import { findSharedReads, hasSiblings, listFixedPaths, listLinkedClients, listNeededClients } from './dependencies.ts'
import { listFirstLogins, listSecondaryLogins } from './first-logins.ts'
import { keepsIndex } from './learned-index.ts'
import type { ScheduleTest, Weakness } from './limit-test.ts'
import { canSwitchNodes, listRoutes, ON_ACTIVE, restrictRoute, type Route } from './routes.ts'
import { staysWith, traceSchedule, type Job, type TracedRequest } from './schedule.ts'
import { findRenewedTtl } from './short-tokens.ts'

/** A group describes the jobs that a series of schedules has in common. */
interface Group {
  readonly clients: readonly ClientLoad[]
  /** Each client runs up to this many jobs. */
  readonly count: number
  /** If this flag is set, an earlier job of each client has ended before the lag starts. */
  readonly isLater?: boolean
  /** If this flag is set, only the second job of the tested client takes the route. */
  readonly routesSecond?: boolean
  /** This client starts two jobs for one hand-over. */
  readonly doubled?: ClientLoad
  /** A failure has this reason if the lag starts at a user's first login. */
  readonly ofFirstLogin?: Weakness
}

/**
 * The simplest schedules come first, because a limit keeps the reason of the first schedule that reaches it. A job is
 * also tested after an earlier one if that leaves something behind, such as the entity of a user's first login.
 */
export function* listLagStarts(scenario: Scenario, client: ClientLoad): Generator<ScheduleTest> {
  const needed = listNeededClients(scenario, client)
  const shared = findSharedReads(scenario, client).filter(({ writer, canFailJob }) => canFailJob || writer !== client)
  const leavesData =
    listFixedPaths(scenario, client).length > 0 || needed.some((one) => listFirstLogins(scenario, one).length > 0)
  const isLater = leavesData && !runsOnce(findFirstWriter(client, scenario.clients))
  yield* enumerate(scenario, client, { clients: needed, count: 1, isLater })
  yield* listSecondaryLogins(scenario, client)
  if (isLater) yield* enumerate(scenario, client, { clients: needed, count: 1, ofFirstLogin: 'first-login' })
  if (hasSiblings(client))
    for (const routesSecond of [false, true])
      yield* enumerate(scenario, client, { clients: needed, count: 1, doubled: client, routesSecond })
  if (!leavesData && !keepsIndex(client) && shared.length + scenario.steps.length === 0) return
  const clients = listLinkedClients(scenario, [...needed, ...shared.map(({ writer }) => writer)])
  for (const routesSecond of new Set([false, client.routing.kind === 'sticky']))
    yield* enumerate(scenario, client, { clients, count: JOBS_TOGETHER, routesSecond })
}

/** Lists the schedules of a client's first job alone. */
export const listLagStartsOfOneJob = (scenario: Scenario, client: ClientLoad): Iterable<ScheduleTest> =>
  enumerate(scenario, client, { clients: listNeededClients(scenario, client), count: 1 })

/** The latest writes come first, so the first schedule that fails starts at the write that the job needs. */
function* enumerate(scenario: Scenario, client: ClientLoad, group: Group): Generator<ScheduleTest> {
  const { earlier, listTested } = planGroup(scenario, group)
  const place = (findRoute: (nth: number) => Route, lag?: Micros): readonly Job[] => {
    const tested = listTested(lag)
    const own = tested.filter((job) => job.client === client)
    const isRouted = (job: Job): boolean => (group.routesSecond === true ? staysWith(job, own[1]) : own.includes(job))
    return [...earlier, ...tested.map((job) => (isRouted(job) ? { ...job, route: findRoute(own.indexOf(job)) } : job))]
  }
  const jobs = place(() => restrictRoute(client, ON_ACTIVE))
  const trace = traceSchedule({ scenario, jobs })
  const tested = jobs.slice(earlier.length)
  const own = tested.filter((job) => job.client === client)
  const requests = trace.filter(({ job }) => job !== undefined && own.includes(job))
  const isOfFirstJob = ({ job }: TracedRequest): boolean => job === tested.find((one) => one.client === job?.client)
  const writes = trace.filter((one) => one.isWrite && isOfFirstJob(one) && one.sent <= (requests.at(-1)?.sent ?? 0))
  const startsWithWrite = group.isLater === true || writes[0]?.sent === 0
  const hiddenAbove = findRenewedTtl(scenario, client)
  for (const write of [...writes.toReversed(), ...(startsWithWrite ? [] : [undefined])]) {
    const { sent = 0, ended = 0 } = write ?? {}
    // The lag starts just after the write is sent, so that the standby has everything that was committed before.
    const lagsFrom = sent === 0 ? 0 : Math.min(sent + 1, ended)
    // Requests before the start of the lag stay on the active node, so that they keep the times of the trace.
    const counts = own.map((job) => requests.filter((one) => one.job === job && one.sent < sent).length)
    const weakness = blame(scenario, client, group, write)
    const seen = new Set<string>()
    for (const route of listRoutes(client)) {
      const findRoute =
        (nth: number): Route =>
        (at) =>
          canSwitchNodes(client) && at < (counts[nth] ?? 0) ? null : route(at)
      const nodes = own.flatMap((_, nth) => Array.from(client.flow.keys(), findRoute(nth))).join()
      if (seen.has(nodes)) continue
      seen.add(nodes)
      yield { weakness, hiddenAbove, schedule: (lag) => ({ scenario, jobs: place(findRoute, lag), lagsFrom }) }
    }
  }
}

function planGroup(
  scenario: Scenario,
  { clients, count, isLater = false, doubled }: Group,
): { readonly earlier: readonly Job[]; readonly listTested: (lag?: Micros) => readonly Job[] } {
  const repeating = clients.filter((client) => isLater && !runsOnce(findFirstWriter(client, clients)))
  const delay = Math.ceil(Math.max(findJobTime(scenario), ...repeating.map((one) => findInterval(scenario, one))))
  const putOff = (job: Job): Job =>
    repeating.includes(job.client) ? { ...delayJob(job, delay), nth: job.nth + 1 } : job
  const double = (job: Job): readonly Job[] => (job.client === doubled ? [job, { ...job, nth: job.nth + 1 }] : [job])
  return {
    earlier: listJobs(scenario, repeating),
    listTested: (lag) => listJobs(scenario, clients, count, lag).map(putOff).flatMap(double),
  }
}

function blame(
  scenario: Scenario,
  client: ClientLoad,
  { count, doubled, ofFirstLogin }: Group,
  write?: TracedRequest,
): Weakness {
  if (count > 1 || doubled !== undefined) return 'shared-data'
  if (write === undefined) return 'timing'
  const { job, at = 0 } = write
  if (job === undefined || !listLinkedClients(scenario, [client]).includes(job.client)) return 'shared-data'
  return listFirstLogins(scenario, job.client).includes(at) ? (ofFirstLogin ?? 'timing') : 'timing'
}
