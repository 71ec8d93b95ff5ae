/** Finds the moments of a run at which a spike or a fault meets its requests. */

import { MICROS_PER_MS, MICROS_PER_SECOND, sumBy } from '@fourtwelve/protocol'
import { findJobRate, measureLead } from '../model/hand-overs.ts'
import type { ClientLoad, Scenario } from '../model/scenario.ts'
import type { ScenarioRun } from './scenario.ts'

export interface Timeline {
  /** No spike or fault is forced before `start`, so that it spares the steps that only prepare for repeated jobs. */
  readonly start: number
  /** No step or job starts after this time. */
  readonly end: number
  readonly stepsEnd: number
  /** `gap` is the time between two jobs of the rarest client, or null if no client repeats its flow. */
  readonly gap: number | null
  /** `singles` has the times of the requests that are not repeated, such as those of steps. */
  readonly singles: readonly number[]
  /** The offsets are the times of the requests within a repeated job. */
  readonly offsets: readonly number[]
}

/** If a run has more request times than this, the repeats try an evenly spaced selection of them. */
const TIMES_MAX = 16

function selectTimes(times: readonly number[]): readonly number[] {
  const all = [...new Set(times)].toSorted((a, b) => a - b)
  return all.filter((_, at) => at % Math.ceil(all.length / TIMES_MAX) === 0)
}

export const countMoments = ({ singles, offsets }: Timeline): number => singles.length + offsets.length

export function readTimeline({ clients, duration, steps }: Scenario, run: ScenarioRun): Timeline {
  const gaps = clients.flatMap((client) => findGap(client, clients) ?? [])
  const gap = gaps.length === 0 ? null : Math.ceil(Math.max(...gaps))
  const sent = run.steps.flatMap(({ at, reply }) => (reply === null ? [] : [{ at, end: at + reply.took }]))
  const stepsEnd = sent.at(-1)?.end ?? 0
  const prepared = run.steps[steps.findIndex(({ kind }) => kind === 'wait')]?.at ?? stepsEnd
  const start = gap === null || sent.length === 0 ? 0 : prepared + 1
  const ofJobs = clients.flatMap((client) =>
    client.flow.map(
      (_, at) => measureLead(client, clients) + sumBy(client.flow.slice(0, at + 1), ({ pause }) => pause),
    ),
  )
  const jobsEnd = run.measurements.lastJobEnd()
  return {
    start,
    end: gap === null ? Math.max(stepsEnd, jobsEnd) : Math.min(duration ?? 0, jobsEnd + gap),
    stepsEnd,
    gap,
    singles: selectTimes([...sent.flatMap(({ at }) => (at < start ? [] : at)), ...(gap === null ? ofJobs : [])]),
    offsets: gap === null ? [] : selectTimes([0, ...ofJobs]),
  }
}

function findGap(client: ClientLoad, clients: readonly ClientLoad[]): number | null {
  const { arrival, flow } = client
  if (arrival.kind === 'closed') return Math.max(MICROS_PER_MS, arrival.think + sumBy(flow, ({ pause }) => pause))
  if (arrival.kind !== 'constant-rate' && arrival.kind !== 'poisson') return null
  return ((arrival.burst ?? 1) * MICROS_PER_SECOND) / findJobRate(client, clients)
}

/** Returns the `nth` moment to try between `from` and `until`: each single request, then each request of each job. */
export function findMoment(timeline: Timeline, nth: number, from: number, until: number): number {
  const { start, end, gap, singles, offsets } = timeline
  const earliest = Math.max(start, from)
  const limit = (moment: number = 0): number => (moment < until ? Math.max(earliest, moment) : from)
  const turn = nth - singles.length
  if (gap === null || turn < 0) return limit(singles[nth % singles.length])
  const offset = offsets[turn % offsets.length] ?? 0
  const first = Math.ceil(earliest / gap) * gap
  const jobs = Math.ceil((Math.min(end, until) - first) / gap)
  return limit(jobs < 1 ? offset : first + (Math.floor(turn / offsets.length) % jobs) * gap + offset)
}

/**
 * Returns whether an event has overlapped with the requests. Repeated jobs must run through all of it, and must not be
 * too rare. An event with a `period` comes again at that interval.
 */
export function covers(
  { gap, end, singles }: Timeline,
  start: number,
  lasts: number,
  period: number = Infinity,
): boolean {
  if (gap === null) return singles.some((time) => time >= start && (time - start) % period < lasts)
  return start + lasts <= end && gap <= lasts
}
