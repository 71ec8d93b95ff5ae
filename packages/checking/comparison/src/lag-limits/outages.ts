/**
 * Places the file's outages, such as a cut link or a killed node, within a schedule. An outage keeps its time, and the
 * jobs start later instead. A random sample has few jobs at those times.
 */

import { getOrCreate, micros, type Micros } from '@fourtwelve/protocol'
import { isDelay, isOutageThat } from '@fourtwelve/runtime-contract'
import type { ClientLoad, Scenario, TimedFault } from '@fourtwelve/scenario'
import { delayJob, findJobTime } from './arrivals.ts'
import type { ScheduleTest } from './limit-test.ts'
import { listNamedStandbys, listStandbys, moveToStandby, ON_ACTIVE, restrictRoute } from './routes.ts'
import { findOneWayTime, findTraced, findWriteBefore, routeFirstJob, traceSchedule } from './schedule.ts'
import type { Job, Outage, Schedule, TracedRequest } from './schedule.ts'
import { findRequestTimeMax } from './short-tokens.ts'

/** Lets each outage begin where the test's lag starts, because a node that is cut off lacks all later writes. */
export const listOutagesAtLagStart = (scenario: Scenario, test: ScheduleTest): readonly ScheduleTest[] =>
  placeOutages(scenario, test, [0], ({ lagsFrom = 0 }) => lagsFrom, dropRepeats)

/** Keeps only the last of several equal faults, so that jobs have time for their requests before that fault. */
const dropRepeats = (faults: readonly TimedFault[]): readonly TimedFault[] => [
  ...new Map(faults.map((row) => [JSON.stringify([row.fault, row.for]), row])).values(),
]

/**
 * Moves a job to the affected node at each of its requests. The write before that request comes at the start, the
 * middle or the end of the outage, or the outage begins at the request's last attempt, or just before its response.
 */
export function listOutagesAtRequests(
  scenario: Scenario,
  client: ClientLoad,
  base: ScheduleTest,
): readonly ScheduleTest[] {
  return client.flow.flatMap((_, at) => {
    const route = restrictRoute(client, moveToStandby(at))
    const test: ScheduleTest = { ...base, schedule: (lag) => routeFirstJob(base.schedule(lag), client, route) }
    const traces = new Map<Micros, readonly TracedRequest[]>()
    const place = (
      shares: readonly number[],
      choose: (request: TracedRequest, write: TracedRequest) => number,
    ): readonly ScheduleTest[] =>
      placeOutages(scenario, test, shares, (schedule, lag) => {
        const trace = getOrCreate(traces, lag, () => traceSchedule(schedule, lag))
        const request = findTraced(trace, client, at)
        return request === undefined ? 0 : choose(request, findWriteBefore(trace, request) ?? request) - 1
      })
    return [
      ...place([0, 0.5, 1], (__, write) => write.sent),
      ...place([0], ({ attempts }) => Math.max(...attempts)),
      ...place([0], ({ ended }) => ended - findOneWayTime(scenario)),
    ]
  })
}

/** Delays a test's jobs until `findMoment` falls into each fault. A share of 0 is its start, and 1 its end. */
function placeOutages(
  scenario: Scenario,
  test: ScheduleTest,
  shares: readonly number[],
  findMoment: (schedule: Schedule, lag: Micros) => number,
  select: typeof dropRepeats = (faults) => faults,
): readonly ScheduleTest[] {
  return listOutages(scenario).flatMap((outage) => {
    const plan = (time: number, node: number, lag: Micros): Schedule => {
      const schedule = test.schedule(lag)
      const delay = Math.max(0, Math.round(time) - findMoment(schedule, lag))
      const move = ({ route = ON_ACTIVE, ...job }: Job): Job =>
        delayJob({ ...job, route: (at) => (route(at) === null ? null : node) }, delay)
      return { ...schedule, jobs: schedule.jobs.map(move), lagsFrom: (schedule.lagsFrom ?? 0) + delay, outage }
    }
    return select(outage.faults).flatMap(({ at, for: lasts }) =>
      [...new Set(shares.map((share) => at + share * (lasts ?? 0)))].flatMap((time) =>
        listAffected(
          scenario,
          outage.faults.filter((other) => other.at <= at && at <= other.at + (other.for ?? Infinity)),
        ).map((node): ScheduleTest => ({ ...test, weakness: 'outage', schedule: (lag) => plan(time, node, lag) })),
      ),
    )
  })
}

/** Returns the number of the standby that a single fault names, and otherwise the numbers of all nodes. */
function listAffected(scenario: Scenario, faults: readonly TimedFault[]): readonly number[] {
  const targets = faults.flatMap(({ fault }) => readTargets(fault)).filter((one) => !/(^|\/)(n0|active)$/.test(one))
  const [all, named] = [listStandbys(scenario), listNamedStandbys(scenario, targets)]
  return faults.length === 1 && targets.length === 1 && named.length === 1 && all.length > 1 ? named : [0, ...all]
}

/** Returns the nodes and roles that a fault names. */
export function readTargets(fault: TimedFault['fault']): readonly string[] {
  if ('node' in fault) return [fault.node]
  return 'link' in fault && typeof fault.link !== 'string' ? [fault.link.from, fault.link.to] : []
}

/**
 * Returns whether a job can spend its retries on a lagging standby, and then send its last attempt to a node that is
 * down. The outage tests keep all attempts on one node, so they do not cover that.
 */
export const mayRetryOnStoppedNode = (scenario: Scenario): boolean =>
  scenario.clients.some(({ routing }) => routing.kind !== 'active-only') &&
  listOutages(scenario)
    .flatMap(({ faults }) => faults)
    .some(({ fault }) => isOutageThat('refusesClients', fault.kind))

/** Lists the faults of a scenario, with those of its steps. */
export const listFaults = ({ faults, steps }: Scenario): readonly TimedFault['fault'][] =>
  [...faults, ...steps].flatMap((row) => (row.kind === 'repeated' ? row.faults : 'fault' in row ? [row.fault] : []))

/**
 * Returns whether a fault can harm a job without any lag. A slow disk can, because it delays commits, unless it is a
 * standby's and the other nodes are always a majority.
 */
export function isOutage(scenario: Scenario, fault: TimedFault['fault']): boolean {
  if (fault.kind !== 'slow-disk') return !isDelay(fault)
  const isOnStandby = /(standby|(^|\/)n[1-9]\d*)$/.test(fault.node)
  return !isOnStandby || scenario.topology.some(({ standbys }) => standbys < 2) || sharesMajority(scenario, fault)
}

const isDrawn = (fault: TimedFault['fault']): boolean =>
  readTargets(fault).some((target) => /(^|\/)random(-standby)?$/.test(target))

/** Returns whether `fault` is a slow disk, and another fault can keep a further node from acknowledging writes. */
const sharesMajority = (scenario: Scenario, fault: TimedFault['fault']): boolean =>
  fault.kind === 'slow-disk' &&
  listFaults(scenario).some((other) =>
    other.kind === 'slow-disk' ? other.node !== fault.node || (other !== fault && isDrawn(fault)) : !isDelay(other),
  )

/** Returns whether a slow disk and another fault can cost the majority at a time or a node that chance decides. */
export function mayLoseMajority(scenario: Scenario): boolean {
  const faults = listFaults(scenario)
  const isRandom = faults.some(isDrawn) || scenario.faults.some(({ kind }) => kind === 'repeated')
  return isRandom && faults.some((fault) => sharesMajority(scenario, fault))
}

/**
 * Ends the run with the last fault, to save time. A fault that begins before `end` lasts for its whole `for`, because
 * a longer run would have all of it. Without `for`, it lasts until `end`, or until the steps have `waited`.
 */
function toOutage(scenario: Scenario, rows: readonly TimedFault[], end: number, waited: number = 0): Outage {
  const faults = rows.filter(({ fault }) => isOutage(scenario, fault))
  const ends = faults.map(
    ({ at, for: lasts }) => at + Math.max(1, at > end ? 0 : (lasts ?? Math.max(end, waited) - at)),
  )
  return { faults, duration: micros(Math.max(0, ...ends)) }
}

/**
 * Returns the sets of faults to test. The faults with a known time stay together, because one can end or worsen
 * another. Each repeated fault is tested alone, for its longest time, and on both roles if its target is random.
 * Faults that only add lag are left out, because `findWorstLag` accounts for them.
 */
export function listOutages(scenario: Scenario): readonly Outage[] {
  const timed = scenario.faults.filter((row) => row.kind === 'once')
  let waited = 0
  for (const step of scenario.steps) {
    if (step.kind === 'wait') waited += step.for
    if (step.kind === 'fault') timed.push({ ...step, kind: 'once', at: micros(waited) })
  }
  const at = micros(2 * findJobTime(scenario) + findRequestTimeMax(scenario))
  const duration = scenario.duration ?? 0
  const repeated = scenario.faults.flatMap((row) =>
    row.kind === 'once'
      ? []
      : row.faults
          .flatMap(listTargets)
          .map((fault) => toOutage(scenario, [{ kind: 'once', at, fault, for: row.for?.max ?? null }], at + duration)),
  )
  return [toOutage(scenario, timed, duration, waited), ...repeated].filter(({ faults }) => faults.length > 0)
}

function listTargets(fault: TimedFault['fault']): readonly TimedFault['fault'][] {
  if ('node' in fault && fault.node === 'random')
    return [
      { ...fault, node: 'standby' },
      { ...fault, node: 'active' },
    ]
  if (!('link' in fault) || typeof fault.link === 'string' || fault.link.from !== 'random') return [fault]
  return [fault, { ...fault, link: { ...fault.link, from: 'active' } }]
}
