/**
 * Lists the schedules in which a job takes longest. Short waits use up a job's retries first, but long waits use up
 * its token, or the time until the next job.
 */

import { listWaits } from '@fourtwelve/client'
import { dialectOf, linkId, micros, milliseconds, nodeId, sumBy, type Micros } from '@fourtwelve/protocol'
import { constantLag, type LagPlan } from '@fourtwelve/runtime-contract'
import { resolvePolicy, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { findGap } from './arrivals.ts'
import { listSteps } from './dependencies.ts'
import type { ScheduleTest } from './limit-test.ts'
import { listPlacements } from './placements.ts'
import { canSwitchNodes, moveToStandby, restrictRoute, restrictRoutes, type Route } from './routes.ts'
import { findOneWayTime, findWriteBefore, routeFirstJob, traceSchedule, type Job, type Schedule } from './schedule.ts'

/** A node needs less than this time to commit a write. */
const COMMIT_TIME: Micros = milliseconds(10)

/** Returns the variants of `base` in which the client's first job takes each route with its slowest retries. */
export function listSlowJobs(scenario: Scenario, client: ClientLoad, base: ScheduleTest): readonly ScheduleTest[] {
  const alternating = [0, 1].map(
    (parity): Route =>
      (at) =>
        at % 2 === parity ? 1 : null,
  )
  const variants = [
    ...restrictRoutes(client, [...client.flow.map((_, at) => moveToStandby(at)), ...alternating]).map(
      (route): Change =>
        (schedule) =>
          routeFirstJob(schedule, client, route),
    ),
    ...listDoubleWaits(scenario, client),
  ]
  return listPlacements(scenario, base).flatMap(({ schedule }) =>
    variants.map((vary) => ({ ...base, schedule: (lag) => retryLate(vary(schedule(lag)), client, lag) })),
  )
}

type Change = (schedule: Schedule) => Schedule

/**
 * Makes a job wait twice. The first standby delays its response to a write until it has caught up. The next request
 * reaches a standby that is further behind, so the job must retry. The writes of other jobs prolong those delays.
 */
function listDoubleWaits(scenario: Scenario, client: ClientLoad): readonly Change[] {
  const hasTwoStandbys = scenario.topology.some(({ name, standbys }) => name === client.cluster && standbys > 1)
  if (!hasTwoStandbys || (!canSwitchNodes(client) && client.flow.every(({ node }) => node === null))) return []
  const isRead = (at: number): boolean => listSteps(scenario, client)[at]?.kind === 'read'
  const isAlone = scenario.clients.length === 1 && client.arrival.kind === 'closed' && findGap(scenario, client, 1) > 0
  const addWrites = (job: Job): Job => ({
    ...job,
    choose: (at) => ({ ...(at > 0 && { otherWrite: { place: 'before', isShared: false } }), ...job.choose?.(at) }),
  })
  return client.flow.flatMap(({ pause }, switchesAt): readonly Change[] => {
    if (switchesAt === 0 || isRead(switchesAt - 1)) return []
    // The second standby must still lack the write when the next request arrives.
    const lead = pause + COMMIT_TIME + 4 * findOneWayTime(scenario)
    const route: Route = (at) => ((at - switchesAt) % 2 === 0 || isRead(at) ? 2 : 1)
    const change: Change = (schedule) => {
      const link = linkId(nodeId(0, client.cluster), nodeId(schedule.standby ?? 1, client.cluster))
      const planLag = (lag: Micros): LagPlan => ({
        default: constantLag(lag),
        links: [{ link, lag: constantLag(micros(Math.max(0, lag - lead))) }],
      })
      const jobs = schedule.jobs.map((job) => (job.client === client && !isAlone ? addWrites(job) : job))
      return routeFirstJob({ ...schedule, jobs, planLag }, client, restrictRoute(client, route))
    }
    return [change]
  })
}

/** Times the retries so that one comes just before the standby has caught up, and the next as late as it can. */
function retryLate(schedule: Schedule, client: ClientLoad, lag: Micros): Schedule {
  const waits = listWaits(resolvePolicy(client, dialectOf(schedule.scenario.server)).retry)
  if (waits.every(({ min, max }) => min === max)) return schedule
  const trace = traceSchedule(schedule, lag)
  const chooseJitters = (job: Job, at: number): readonly number[] => {
    const request = trace.find((one) => one.job === job && one.at === at)
    const refused = request?.attempts.slice(1, -1) ?? []
    const caughtUp = ((request && findWriteBefore(trace, request))?.attempts.at(-1) ?? 0) + lag
    const spread = sumBy(waits.slice(0, refused.length), ({ min, max }) => max - min)
    const share = Math.min(1, Math.max(0, caughtUp - (refused.at(-1) ?? 0)) / (spread || 1))
    return waits.map((_, nth) => (nth < refused.length ? share : 1))
  }
  const slowDown = (job: Job): Job => ({
    ...job,
    choose: (at) => ({ ...job.choose?.(at), jitters: chooseJitters(job, at) }),
  })
  return { ...schedule, jobs: schedule.jobs.map((job) => (job.client === client ? slowDown(job) : job)) }
}
