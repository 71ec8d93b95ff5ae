/** Separates a client's waits from its delays, which are the queue for a CPU and the time of a script's commands. */

import { sumBy } from '@fourtwelve/protocol'
import { WAIT_MS_MIN, type Exchange } from '../gateway/exchanges.ts'
import type { Ending, Verdict } from './trial.ts'

/** A client can need this much CPU time between a response and its retry without having waited at all. */
const TURNAROUND_MS_MAX = 30
/** A script's own work between its commands is not measured, and may take this share of the commands' delay. */
const SCRIPT_SHARE = 0.1
/** An unexplained gap above this limit is a wait. A sleep of 100 ms is above it even with rounded start times. */
const RESTART_MS_MAX = 80
/** The start time of a process can be wrong by this much, because Linux counts it in ticks. */
const START_ERROR_MS = 10

export interface Delay {
  /** This is the part of the gaps between the requests that does not count as a wait. */
  readonly ms: number
  /**
   * The verdict to give instead of a pass, if slow processes alone could explain the gaps between the requests. That
   * verdict is not a failure, because the client may also have waited.
   */
  readonly doubt: Omit<Verdict, 'met'> | null
}

/** A client hammers if it repeats `max` times without a wait. With `areInRow`, only consecutive repeats count. */
interface HastyRepeats {
  readonly max: number
  readonly areInRow: boolean
}

interface Gap {
  readonly ms: number
  readonly startMs: number
  readonly delayMs: number
}

const listGaps = (requests: readonly Exchange[], all: readonly Exchange[]): readonly Gap[] =>
  requests.flatMap((before, at) => {
    const after = requests[at + 1]
    if (after === undefined) return []
    const ms = Math.max(0, after.at - before.answeredAt)
    const startMs = Math.min(ms, measureRestart(before, after, all))
    return [{ ms, startMs, delayMs: startMs > 0 ? startMs : after.queuedMs }]
  })

/** Measures the delays between requests that follow each other, such as the attempts of one request. */
export const measureDelay = (requests: readonly Exchange[], all: readonly Exchange[]): Delay =>
  explainGaps(listGaps(requests, all))

function explainGaps(gaps: readonly Gap[]): Delay {
  const delayMs = sumBy(gaps, (gap) => gap.delayMs)
  const turnaroundMs = sumBy(gaps, ({ startMs }) =>
    Math.min(RESTART_MS_MAX, TURNAROUND_MS_MAX + SCRIPT_SHARE * startMs),
  )
  const isExplained = sumBy(gaps, ({ ms }) => ms) - delayMs < Math.min(delayMs, turnaroundMs)
  const startMs = sumBy(gaps, (gap) => gap.startMs)
  if (!isExplained) return { ms: startMs, doubt: null }
  const reason =
    startMs > 0
      ? 'The time that its commands take explains its waits: sleep at least 100 ms between attempts.'
      : 'It got too little CPU time to show whether it waits.'
  return { ms: delayMs, doubt: { result: 'not-exercised', obstacle: 'delay', reason } }
}

/**
 * Returns a doubt if only delays may have kept a client from hammering the server. Such a client has either reached
 * the number of hasty `repeats`, or was still repeating its request late in the `watchedMs` that the trial gave it.
 */
export function doubtBackoff(
  requests: readonly Exchange[],
  { code, exchanges }: Ending,
  repeats: HastyRepeats,
  watchedMs: number = Infinity,
): Delay['doubt'] {
  const gaps = listGaps(requests, exchanges)
  const { ms, doubt } = explainGaps(gaps)
  if (doubt !== null && code === null && ms > watchedMs / 2) return doubt
  // The hasty gaps are judged alone, because a real wait elsewhere does not make up for them.
  let hasty: Gap[] = []
  for (const gap of gaps)
    if (gap.ms - gap.delayMs < WAIT_MS_MIN) hasty.push(gap)
    else if (repeats.areInRow && hasty.length < repeats.max) hasty = []
  return hasty.length >= repeats.max ? explainGaps(hasty).doubt : null
}

/**
 * Returns how long processes took to exit, to start and to work between two requests. If the new senders overlap, only
 * the sender of `after` counts, because the others may have run while the client waited.
 */
function measureRestart(before: Exchange, after: Exchange, all: readonly Exchange[]): number {
  if (after.sender === undefined || after.sender.pid === before.sender?.pid) return 0
  const between = all.slice(all.indexOf(before) + 1, all.indexOf(after) + 1)
  const starts = [...new Map(between.map((each) => [each.sender?.pid, each])).values()].flatMap(({ sender, at }) =>
    sender === undefined || sender.startedAt < before.at - START_ERROR_MS ? [] : [{ ...sender, at }],
  )
  const isParallel = starts.some(({ startedAt }, place) => startedAt < (starts[place - 1]?.at ?? 0) - START_ERROR_MS)
  const counted = isParallel ? starts.filter(({ pid }) => pid === after.sender?.pid) : starts
  const startMs = sumBy(counted, ({ at, startedAt, busyMs }) => Math.max(0, Math.min(at - startedAt, busyMs)))
  const exited = [before.sender, ...counted.slice(0, -1)]
  // `scriptMs` includes the start of the next command, but polling can miss a part of it, so the larger time counts.
  const scriptMs = isParallel ? 0 : sumBy(exited, (sender) => sender?.scriptMs ?? 0)
  return startMs === 0 ? 0 : Math.max(startMs, scriptMs) + sumBy(exited, (sender) => sender?.exitMs ?? 0)
}
