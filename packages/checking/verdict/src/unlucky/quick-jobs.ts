/** Reduces each client to its few quickest jobs, which give a standby the least time to catch up. */

import { listAheads, listQuickestJobs } from '@fourtwelve/comparison'
import { micros, milliseconds, sumBy, type Micros } from '@fourtwelve/protocol'
import { findHighestTried, type ClientLoad, type Scenario } from '@fourtwelve/scenario'

const FORCED_JOBS = 2
/** A client with a closed loop is reduced to one job in each of at most this many sessions, and one more job. */
const SESSIONS_MAX = 8
/** The requests of a job take about this long at most, apart from their pauses and the lag. */
const JOB_TIME: Micros = milliseconds(200)

/** Replaces each list of pauses with its shortest entry. A reader that starts before its writer does so by `ahead`. */
const fixPauses = ({ arrival, flow, ...client }: ClientLoad, ahead: number): ClientLoad => ({
  ...client,
  arrival: 'ahead' in arrival && arrival.ahead.length > 0 ? { ...arrival, ahead: [micros(ahead)] } : arrival,
  flow: flow.map((request) => ({ ...request, longerPauses: undefined })),
})

/**
 * The quickest jobs of all clients. In `bound`, every pause is at its shortest. If no job of the file has all those
 * pauses together, `real` has the quickest jobs that do occur.
 */
interface QuickJobs {
  readonly bound: readonly ClientLoad[]
  readonly real: readonly (readonly ClientLoad[])[]
}

/**
 * Lists the quickest jobs of all clients. If readers start at varying times ahead of their writers, the list has one
 * entry for the earliest start and one for the latest.
 */
export function listQuickJobs(file: Scenario): readonly QuickJobs[] {
  const hasAheads = file.clients.some((client) => new Set(listAheads(client)).size > 1)
  return (hasAheads ? [Math.max, Math.min] : [Math.min]).map((choose) => {
    const choices = file.clients.map((client) => {
      const ahead = choose(...listAheads(client))
      const [bound = client, ...real] = [client, ...listQuickestJobs(client, ahead)].map((job) =>
        keepFirstAndLater(file, fixPauses(job, ahead)),
      )
      return { bound, real }
    })
    const real = Array.from({ length: countLongest(choices.map((one) => one.real)) }, (_, nth) =>
      choices.map((one) => one.real[nth] ?? one.real[0] ?? one.bound),
    )
    const [only = []] = real
    return real.length === 1 ? { bound: only, real: [] } : { bound: choices.map((one) => one.bound), real }
  })
}

/** Returns the highest lag that the repeats try on any link, without spikes. */
export const findHighestLag = (lag: Scenario['lag']): number =>
  Math.max(...[lag.default, ...lag.links.map((row) => row.lag)].map(findHighestTried))

export const countLongest = (lists: readonly (readonly unknown[])[]): number =>
  Math.max(...lists.map(({ length }) => length))

export const limitJobs = (client: ClientLoad, jobsMax: number): ClientLoad => ({
  ...client,
  flowsMax: Math.min(client.flowsMax ?? Infinity, jobsMax),
  hasShortestWaits: true,
})

/**
 * Reduces a client to its first job and a later one. The later job starts when the standbys have applied the first,
 * because a standby that lacks a user's first login may forward requests that it would otherwise answer.
 */
function keepFirstAndLater({ lag, duration }: Scenario, client: ClientLoad): ClientLoad {
  const { arrival, flow, flowsMax, sessions } = client
  const highest = findHighestLag(lag)
  const settled = Math.min(2 * highest + sumBy(flow, ({ pause }) => pause) + JOB_TIME, (duration ?? 0) - 1)
  if (arrival.kind === 'closed') {
    const think = micros(Math.max(arrival.think, Math.floor(settled / 2)))
    return limitJobs({ ...client, arrival: { ...arrival, think } }, Math.min(sessions ?? 1, SESSIONS_MAX) + 1)
  }
  if (!('per' in arrival)) return limitJobs(client, FORCED_JOBS)
  const { burst = 1, count, per } = arrival
  const interval = (burst * per) / count
  const lastStart = Math.floor(((flowsMax ?? Infinity) - 1) / burst) * interval
  const gap = micros(Math.ceil(Math.max(interval, Math.min(settled, lastStart))))
  return limitJobs(
    { ...client, arrival: { ...arrival, kind: 'constant-rate', count: 1, per: gap, burst: 1 } },
    FORCED_JOBS,
  )
}
