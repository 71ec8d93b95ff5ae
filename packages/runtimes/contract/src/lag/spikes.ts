/**
 * Regular stalls on top of a lag.
 *
 * Invariant: the times of the stalls depend on the seed alone, not on the writes. A busy and an idle run with one seed
 * stall at the same times.
 */

import { formatDuration, micros, mixNumber, type JsonObject, type Micros } from '@fourtwelve/protocol'
import { numberError, timeError } from './distributions.ts'

/**
 * A spike adds `add` to the lag for the duration `for`, once per period `every`. Its start varies by up to the fraction
 * `jitter` (0 to 1) of the period.
 */
export interface Spikes {
  readonly every: Micros
  readonly add: Micros
  readonly for: Micros
  readonly jitter: number
  /** The first spike starts at this time instead of after one period. */
  readonly first?: Micros | undefined
}

export function validateSpikes({ every, add, for: duration, jitter, first = every }: Spikes): string | null {
  if (first > every) return `first must be at most every (${formatDuration(every)})`
  if (every === 0) return 'every must be above 0s'
  return (
    timeError('every', every) ?? timeError('add', add) ?? timeError('for', duration) ?? numberError('jitter', jitter, 1)
  )
}

export const formatSpikes = ({ every, add, for: duration, jitter, first }: Spikes): JsonObject => ({
  ...(first === undefined ? {} : { first: formatDuration(first) }),
  every: formatDuration(every),
  add: formatDuration(add),
  for: formatDuration(duration),
  jitter,
})

/**
 * A lag with stalls on top. After a stall it falls by 1 s per second, so that order is kept.
 *
 * Stall k (0, 1, 2, ...) starts at `first + every * k`, at most `jitter * every` earlier or later, so the stalls do not
 * drift. Where stalls overlap, `add` is added once.
 * @throws Error when the spikes are invalid.
 */
export function addSpikes(lagAt: LagFunction, spikes: Spikes, seed: number): LagFunction {
  const error = validateSpikes(spikes)
  if (error !== null) throw new Error(`invalid spikes: ${error}`)
  const { every, add, jitter } = spikes
  if (spikes.for === 0) return lagAt
  const early = every - (spikes.first ?? every)
  const reach = Math.ceil(every * jitter)
  // Cap the duration at the length where stalls leave no gap, because longer stalls would only slow down the search
  // below.
  const duration = Math.min(spikes.for, every + 2 * reach)
  const start = (k: number): number =>
    every * (k + 1) - early + Math.round(every * jitter * (2 * (shuffled(seed, k) / TWO_TO_32) - 1))
  /** The end of the last stall that has ended, and the lag then. */
  let ended = { at: -1, lag: 0 }

  return (time) => {
    let end = -1
    // Check only the stalls near `time`: at most 1 + 4 * jitter + 2 can be running, and the last finished stall is
    // adjacent to them.
    const last = Math.floor((time + early + reach) / every) - 1
    const first = Math.max(0, Math.ceil((time + early - duration - reach) / every) - 2 - Math.ceil(2 * jitter))
    for (let k = last; k >= first; k--) {
      const started = start(k)
      if (started > time) continue
      if (time < started + duration) return lagAt(time) + add
      end = Math.max(end, started + duration)
    }
    if (end < 0) return lagAt(time)
    if (end !== ended.at) ended = { at: end, lag: lagAt(micros(end)) + add }
    return Math.max(lagAt(time), ended.lag - (time - end))
  }
}

/** Returns the lag of entries that are committed at `time`, in microseconds and without rounding. */
export type LagFunction = (time: Micros) => number

const TWO_TO_32 = 0x1_0000_0000
/** The input of a second hashing round, because after one round, consecutive stalls get similar numbers. */
const SECOND_ROUND = 0x9e3779b9

/**
 * Returns a pseudorandom number for stall `k`. It is a hash, so that a stall can be computed without the earlier ones.
 */
const shuffled = (seed: number, k: number): number => mixNumber(mixNumber(seed, k), SECOND_ROUND)
