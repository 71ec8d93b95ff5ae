/** Finds the moments of a run at which a spike or a fault meets its requests. */

import { MICROS_PER_MS, MICROS_PER_SECOND, sumBy } from '@fourtwelve/protocol'
import { findJobRate, measureLead } from '../model/hand-overs.ts'
import type { ClientLoad, Scenario } from '../model/scenario.ts'
import type { ScenarioRun } from './scenario.ts'

export interface Timeline {
  /** The first steps end before this time, if they only prepare the cluster for repeated jobs. Otherwise it is 0. */
  readonly start: number
  /** No step or job starts after this time. */
  readonly end: number
  readonly stepsEnd: number
  /** `gap` is the time between two jobs of the rarest client, or null if no client repeats its flow. */
  readonly gap: number | null
  /** The offsets are the times of the requests, counted from the start of their job or of the steps. */
  readonly offsets: readonly number[]
}

/** Of more offsets than this, an evenly spaced selection is tried. */
const OFFSETS_MAX = 16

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
  const all = [...new Set([0, ...ofJobs, ...(gap === null ? sent.map(({ at }) => at) : [])])].toSorted((a, b) => a - b)
  const jobsEnd = run.measurements.lastJobEnd()
  return {
    start,
    end: gap === null ? Math.max(stepsEnd, jobsEnd) : Math.min(duration ?? 0, jobsEnd + gap),
    stepsEnd,
    gap,
    offsets: all.filter((_, at) => at % Math.ceil(all.length / OFFSETS_MAX) === 0),
  }
}

function findGap(client: ClientLoad, clients: readonly ClientLoad[]): number | null {
  const { arrival, flow } = client
  if (arrival.kind === 'closed') return Math.max(MICROS_PER_MS, arrival.think + sumBy(flow, ({ pause }) => pause))
  if (arrival.kind !== 'constant-rate' && arrival.kind !== 'poisson') return null
  return ((arrival.burst ?? 1) * MICROS_PER_SECOND) / findJobRate(client, clients)
}

/** Returns the `nth` moment to try between `from` and `until`: each request of the first job, then of the next one. */
export function findMoment({ start, end, gap, offsets }: Timeline, nth: number, from: number, until: number): number {
  const earliest = Math.max(start, from)
  const offset = offsets[nth % offsets.length] ?? 0
  const first = gap === null ? 0 : Math.ceil(earliest / gap) * gap
  const jobs = gap === null ? 1 : Math.ceil((Math.min(end, until) - first) / gap)
  const moment = jobs < 1 ? offset : first + (Math.floor(nth / offsets.length) % jobs) * (gap ?? 0) + offset
  return moment < until ? Math.max(earliest, moment) : from
}
