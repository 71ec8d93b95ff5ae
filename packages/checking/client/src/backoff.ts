/** Computes the waits between retries from a client's formula. */

import { micros, sumBy, type Micros } from '@fourtwelve/protocol'
import { NO_TIMEOUT, type Backoff, type RetryPolicy, type Wait } from './client-policy.ts'

const NO_JITTER = { min: 1, max: 1 }

/** Waits without a cap stop growing at about a year, so that the sum of a client's waits is still a valid time. */
const WAIT_MAX = 2 ** 45

/** Returns the wait before the retry with this number, counted from 1. `unit` is a random number from 0 to 1. */
export const computeWait = (retry: Backoff, number: number, unit: number): Micros =>
  limitWait(retry, applyFormula(retry, number, unit))

export const limitWait = ({ waitLimit }: Backoff, wait: number): Micros => micros(Math.min(wait, waitLimit ?? WAIT_MAX))

function applyFormula(retry: Backoff, number: number, unit: number): number {
  switch (retry.kind) {
    case 'linear-jitter': {
      const spread = Math.max(0, retry.maxWait - retry.minWait)
      return number * (retry.minWait + unit * spread)
    }
    case 'listed':
      return retry.waits[Math.min(number, retry.waits.length) - 1] ?? 0
    case 'exponential': {
      const { base, factor, cap, skipsFirstWait = false, jitter = NO_JITTER } = retry
      if (skipsFirstWait && number === 1) return 0
      const full = Math.min(base * factor ** (number - 1), cap ?? WAIT_MAX)
      const [min, max] = [Math.max(base, full * jitter.min), Math.max(base, full * jitter.max)]
      return min + unit * (max - min)
    }
  }
}

/** Returns the range of each wait of a client that uses all its retries, without regard to its timeout. */
export const listWaits = (retry: RetryPolicy): readonly Wait[] =>
  retry.kind === 'none'
    ? []
    : Array.from({ length: retry.max }, (_, at) => ({
        min: computeWait(retry, at + 1, 0),
        max: computeWait(retry, at + 1, 1),
      }))

/** Returns how many of these waits can end before a call's timeout. */
export const countRetriesInTime = (waits: readonly Wait[], timeout: Micros): number =>
  waits.filter((_, at) => timeout === NO_TIMEOUT || sumBy(waits.slice(0, at + 1), ({ min }) => min) < timeout).length
