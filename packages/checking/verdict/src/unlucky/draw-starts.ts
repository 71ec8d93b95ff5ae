/**
 * Draws when the jobs of an unlucky run start.
 *
 * Invariant: the jobs of a constant rate keep their distances, although some are left out. They can begin at any time,
 * because nothing ties a real client's schedule to a fault or to another client.
 */

import { milliseconds, seconds } from '@fourtwelve/protocol'
import type { Dice } from '@fourtwelve/runtime-contract'
import {
  findFirstWriter,
  findGap,
  getWrittenName,
  listOffsets,
  type ClientLoad,
  type Scenario,
} from '@fourtwelve/scenario'
import { drawShare } from './numbers.ts'

/** A source is a client that starts its own jobs, as the file has it. */
export interface Source {
  /** A client that is split among programs has a copy for each, and the copies take turns. */
  readonly copies: readonly [ClientLoad, ...ClientLoad[]]
  /** `members` has the copies, and the readers that their jobs start. */
  readonly members: readonly ClientLoad[]
  /** The mean time between two jobs or bursts, or null if all jobs start with the run. */
  readonly interval: number | null
  /** The offsets are the times of the members' requests after the start of a job, if no request takes time. */
  readonly offsets: readonly number[]
  /** `flows_max` lets no job start at or after this time. */
  readonly end: number
}

export function listSources({ clients, duration }: Scenario): readonly Source[] {
  const nameSource = (client: ClientLoad): string => getWrittenName(findFirstWriter(client, clients))
  return [...new Set(clients.map(nameSource))].flatMap((name): Source[] => {
    const members = clients.filter((client) => nameSource(client) === name)
    const [first, ...others] = members.filter((client) => getWrittenName(client) === name)
    if (first === undefined) return []
    const { arrival, flowsMax } = first
    const gap = findGap(first, clients)
    const bursts = 'burst' in arrival ? Math.ceil((flowsMax ?? Infinity) / (arrival.burst ?? 1)) : flowsMax
    const end = (bursts ?? Infinity) * (gap ?? 0)
    const own = listOffsets(first, clients)
    const offsets = members.flatMap((member) =>
      listOffsets(member, clients).map((offset) => offset + (getWrittenName(member) === name ? 0 : (own.at(-1) ?? 0))),
    )
    const interval = gap === null || arrival.kind === 'closed' ? gap : gap / (1 + others.length)
    return [{ copies: [first, ...others], members, interval, offsets, end: end < (duration ?? 0) ? end : Infinity }]
  })
}

/** These times in milliseconds put one request just before another, or into its flight. */
const NEAR = [0.001, 0.001, 0.3, 0.7, 2, 5, 15, 50].map((time) => milliseconds(time))

/** Draws how long after some event a request is sent: at the same moment, or about when a lag has passed. */
export function drawDistance(dice: Dice, lag: number): number {
  const near = dice.pick(NEAR) * dice.pick([1, 1, -1])
  const far = dice.weighted([
    [0, 7],
    [1, 1],
    [drawShare(dice), 1],
    [2 * drawShare(dice), 1],
  ])
  return near + far * lag * dice.pick([1, 1, -1])
}

/** The jobs of a rare client may go on for this long, even if the file is shorter. */
const SPAN_MIN = seconds(60)
const BURST_MAX = 3

/**
 * Draws the starts of up to `jobs` jobs, counted from the first. `lag` is the highest lag of the run. The jobs of a
 * closed loop have only one start.
 */
export function drawStarts(source: Source, dice: Dice, jobs: number, lag: number, duration: number): readonly number[] {
  const { copies, interval, offsets } = source
  const { arrival } = copies[0]
  if (interval === null || !('per' in arrival)) return [0]
  // After this time, the standbys have applied all that a job has written, such as the entity of a first login.
  const settled = 2 * lag + Math.max(...offsets) + milliseconds(200)
  const drawGap = (): number => {
    const meeting = Math.abs(dice.pick(offsets) - dice.pick(offsets) + drawDistance(dice, lag))
    const wanted = dice.weighted([
      [arrival.kind === 'poisson' ? 2 * drawShare(dice) * interval : 0, 5],
      [meeting, arrival.kind === 'poisson' ? 8 : 3],
      [settled, 1],
    ])
    return arrival.kind === 'poisson' ? wanted : Math.max(1, Math.round(wanted / interval)) * interval
  }
  const starts: number[] = []
  const span = Math.max(duration, SPAN_MIN, 2 * settled)
  for (let time = 0; starts.length < jobs && time < span; time += drawGap())
    for (let left = dice.between(1, Math.min(arrival.burst ?? 1, BURST_MAX)); left > 0; left -= 1) starts.push(time)
  return starts
}

/**
 * Poisson arrivals can come three times as fast as usual, which holds for 12 jobs in a row about once in 1,000 times.
 * That many writes remove a version from the 10 that a KV secret keeps.
 */
const BURST = { jobs: 12, speed: 3 }

/** Returns the start times of jobs that arrive much faster than usual, or null unless their arrivals are Poisson. */
export const listBurstStarts = ({ copies, interval }: Source): readonly number[] | null =>
  copies[0].arrival.kind === 'poisson' && interval !== null
    ? Array.from({ length: BURST.jobs }, (_, at) => (at * interval) / BURST.speed)
    : null
