/** Finds out whether jobs conflict if they overlap, and at which lag they can overlap. */

import { micros, milliseconds, sum, type Micros } from '@fourtwelve/protocol'
import { dropOwnPolicies, findFirstWriter, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { findGap, findJobTime, listJobs } from './arrivals.ts'
import { listFixedPaths, listLinkedClients, listNeededClients } from './dependencies.ts'
import { planControl, type FoundLimit, type LimitSearch, type ScheduleTest } from './limit-test.ts'
import { removeLag } from '../measuring/dry-run.ts'
import { listOutagesAtRequests } from './outages.ts'
import { followsActiveNode } from './routes.ts'
import { planSchedule, type Job } from './schedule.ts'
import { chooseLag, searchBelow } from './search-lags.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'
import { findRenewedTtl } from './short-tokens.ts'
import { listSlowJobs } from './slow-jobs.ts'

/** Lag delays a job if it adds more than this to the job's time. */
const DELAY_MIN: Micros = milliseconds(10)

/** Returns a test of a client's first jobs on the active node, which other tests vary. */
export function createPlainTest(scenario: Scenario, client: ClientLoad, count: number = 1): ScheduleTest {
  const clients = listNeededClients(scenario, client)
  const hiddenAbove = findRenewedTtl(scenario, client)
  return {
    weakness: 'timing',
    hiddenAbove,
    schedule: (lag) => ({ scenario, jobs: listJobs(scenario, clients, count, lag) }),
  }
}

/** Returns the longest time that a lag and the file's outages add to a job, and to the jobs that are linked to it. */
export async function measureDelay(
  scenario: Scenario,
  client: ClientLoad,
  lag: Micros,
  { run }: LimitSearch,
): Promise<number> {
  const measure = async ({ schedule }: ScheduleTest): Promise<number> => {
    const planned = planSchedule(schedule(lag), lag)
    const [slow, usual] = await Promise.all([run(planned), run(planControl(planned))])
    if (slow.failed > usual.failed) return Infinity
    if (sum(slow.times) - sum(usual.times) <= DELAY_MIN) return 0
    // The time between jobs comes from a dry run, so the time that disks and nodes need counts as delay.
    return Math.max(DELAY_MIN, sum(slow.times) - sum((await run(removeLag(planControl(planned)))).times))
  }
  const delays = listLinkedClients(scenario, [client]).map(async (one) => {
    const plain = createPlainTest(scenario, one)
    const outages = followsActiveNode(one) ? [] : listOutagesAtRequests(scenario, one, plain)
    const tests = [...listSlowJobs(scenario, one, plain), ...outages]
    return Math.max(0, ...(await Promise.all(tests.map(measure))))
  })
  return sum(await Promise.all(delays))
}

/** Returns the time by which lag can delay a job before another job of its client starts. A loop waits for its job. */
export function findSlack(scenario: Scenario, client: ClientLoad, sessions: number = 1): number {
  if (client.arrival.kind === 'closed') return (client.sessions ?? 1) > sessions ? 0 : Infinity
  return findGap(scenario, client, sessions)
}

/** Returns whether a job fails on the active node if another job of its client runs between two of its requests. */
export async function conflictsWithItself(workload: Scenario, own: ClientLoad, { run }: LimitSearch): Promise<boolean> {
  if (listFixedPaths(workload, own).length === 0) return false
  // The pauses are left out, so that no token expires while its job is held back.
  const clients = listLinkedClients(workload, [own]).map((one): ClientLoad => ({
    ...one,
    mitigation: 'none',
    flow: dropOwnPolicies(one.flow).map((request) => ({ ...request, pause: micros(0), longerPauses: undefined })),
  }))
  const scenario = { ...workload, clients }
  const [begins, time] = [findJobTime(workload), findJobTime(scenario)]
  const nth = findFirstWriter(own, workload.clients).sessions ?? 1
  const countFailed = async (heldAt: number): Promise<number> => {
    const choose: Job['choose'] = (at) => (at === heldAt ? { notBefore: micros(begins + 2 * time) } : undefined)
    const jobs = clients.flatMap((client): readonly Job[] => [
      { client, nth: 0, startsAt: begins, ...(client.name === own.name && { choose }) },
      { client, nth, startsAt: begins + time },
    ])
    return (await run(removeLag(planControl(planSchedule({ scenario, jobs }, micros(0)))))).failed
  }
  const [apart = 0, ...overlapping] = await Promise.all([Infinity, ...own.flow.keys()].map(countFailed))
  return overlapping.some((failed) => failed > apart)
}

/**
 * Lowers a limit until the conflicting jobs of a client cannot overlap. An overlap does not prove a failure, so the
 * limit is unknown instead if they can overlap at the file's own lag, or if another client writes to the same path.
 */
export async function avoidOverlaps(
  scenario: Scenario,
  client: ClientLoad,
  found: FoundLimit,
  search: LimitSearch,
): Promise<FoundLimit> {
  const paths = listFixedPaths(scenario, client)
  const others = scenario.clients.filter((one) => !listLinkedClients(scenario, [client]).includes(one))
  const hasRival = others.some((one) => listFixedPaths(scenario, one).some((path) => paths.includes(path)))
  const slack = hasRival ? 0 : findSlack(scenario, client)
  const holdsAt = async (lag: Micros): Promise<boolean> => (await measureDelay(scenario, client, lag, search)) <= slack
  if (found.limit === 0 || slack === Infinity || (await holdsAt(chooseLag(found.limit)))) return found
  const limit = slack === 0 ? micros(0) : await searchBelow(found.limit, holdsAt, search.ownLag)
  if (limit === 0 || limit < findWorstLag(scenario)) return { ...found, isLimitUnknown: true, doubt: 'shared-data' }
  return { ...found, limit, weakness: 'overlap', counterexample: undefined }
}
