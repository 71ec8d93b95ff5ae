/** Chooses the few jobs that stand for all jobs of a client, and starts them as close together as the file allows. */

import { micros, milliseconds, seconds, sumBy, type Micros } from '@fourtwelve/protocol'
import { findFirstWriter, listChain, listWriters, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { dryRun } from '../measuring/dry-run.ts'
import { listNeededClients } from './dependencies.ts'
import type { Job } from './schedule.ts'
import { SEARCHED_LAG_MAX } from './search-lags.ts'

/** A job takes slightly longer than in the dry run, whose disks and nodes need no time. */
const GAP_MIN: Micros = milliseconds(10)
const IDLE_TIME_MAX: Micros = seconds(3_600)

export const JOBS_TOGETHER = 3

export const findJobTime = (scenario: Scenario): number => dryRun(scenario).time + GAP_MIN

export const runsOnce = ({ arrival, flowsMax }: ClientLoad): boolean => arrival.kind === 'once' || flowsMax === 1

/** Returns the time from the start of a job to that of the next. Jobs that arrive at random can follow at once. */
export function findInterval(scenario: Scenario, { arrival }: ClientLoad): number {
  if (arrival.kind === 'constant-rate') return arrival.per / arrival.count
  if (arrival.kind === 'closed') return findJobTime(scenario) + arrival.think
  return arrival.kind === 'poisson' ? (findJobTime(scenario) * (arrival.share?.of ?? 1)) / (arrival.burst ?? 1) : 0
}

/**
 * Lists up to `count` jobs of each client: its first job, its second, and the next one that begins a burst or returns
 * to the first session. A standby that applies nothing gains nothing from idle time, which is therefore left out.
 */
export function listJobs(
  scenario: Scenario,
  clients: readonly ClientLoad[],
  count: number = 1,
  lag: Micros = micros(0),
): readonly Job[] {
  const waits = sumBy(clients, ({ flow }) => flow.length) * scenario.server.replication.best_effort_wal_wait_duration
  const gapMax = 2 * findJobTime(scenario) + (lag > SEARCHED_LAG_MAX ? waits : IDLE_TIME_MAX)
  return clients.flatMap((client) => {
    const first = findFirstWriter(client, scenario.clients)
    const { arrival, flowsMax } = first
    const sessions = first.sessions ?? 1
    const burst = 'per' in arrival ? (arrival.burst ?? 1) : 1
    const jobsMax = Math.min(flowsMax ?? Infinity, arrival.kind === 'once' ? sessions : Infinity)
    const numbers = [0, 1, Math.max(2, sessions, burst)].slice(0, count).filter((nth) => nth === 0 || nth < jobsMax)
    const turn = count > 1 && arrival.share !== undefined ? arrival.share.at / arrival.share.of : 0
    return numbers.map((nth, at): Job => {
      if (arrival.kind === 'closed') return { client, nth: nth % sessions, startsAt: nth < sessions ? 0 : null }
      const due = (nth - (nth % burst) + turn) * findInterval(scenario, first)
      return { client, nth, startsAt: Math.round(Math.min(due, (at + turn) * gapMax)) }
    })
  })
}

export const delayJob = (job: Job, delay: number): Job => ({
  ...job,
  startsAt: job.startsAt === null ? null : job.startsAt + delay,
  choose(at) {
    const choices = job.choose?.(at)
    return choices?.notBefore === undefined ? choices : { ...choices, notBefore: micros(choices.notBefore + delay) }
  },
})

/**
 * Returns the shortest time without lag from the end of a job to the start of the next, or 0 if they can overlap.
 * With several `sessions`, only the jobs of the same session count.
 */
export function findGap(scenario: Scenario, client: ClientLoad, sessions: number): number {
  const chain = [client, ...listChain(client, scenario.clients)]
  const startsSeveral = (one: ClientLoad): boolean =>
    one.arrival.kind === 'per-hand-over' && (one.arrival.count > 1 || listWriters(one, scenario.clients).length > 1)
  if (chain.some(startsSeveral)) return 0
  const first = findFirstWriter(client, scenario.clients)
  const { arrival } = first
  const clients = listNeededClients(scenario, client)
  const { time } = dryRun(clients.length === scenario.clients.length ? scenario : { ...scenario, clients })
  if (first.flowsMax === 1) return Infinity
  if (arrival.kind === 'closed' || arrival.kind === 'once') {
    if ((first.sessions ?? 1) > (first === client ? sessions : 1)) return 0
    // A loop waits for its own job, but not for the readers of its hand-over.
    return arrival.kind === 'once' ? Infinity : Math.max(0, arrival.think - (first === client ? 0 : time))
  }
  if (arrival.kind !== 'constant-rate') return 0
  const { per, count, burst = 1 } = arrival
  return Math.max(0, Math.floor((Math.floor(sessions / burst) * burst * per) / count) - time)
}
