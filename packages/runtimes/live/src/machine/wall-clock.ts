/** Real time in microseconds since the Unix epoch: monotonic, and consistent over all threads of a process. */

import { micros, type Micros } from '@fourtwelve/protocol'

export type Clock = () => Micros

const NANOS_PER_MICRO = 1000n
const MICROS_PER_MS = 1000

const sinceBoot = (): number => Number(process.hrtime.bigint() / NANOS_PER_MICRO)

/**
 * The difference between the Unix epoch and the monotonic clock. Read it once in a process, and pass it to its threads.
 */
export const epochOffset = (): number => Date.now() * MICROS_PER_MS - sinceBoot()

export const clockFrom =
  (offset: number): Clock =>
  () =>
    micros(sinceBoot() + offset)

/** `setTimeout` cannot wait much longer than this, so a longer wait needs several timers. */
const TIMER_MS_MAX = 2_000_000_000

/** Converts a delay for `setTimeout`. It rounds up, because a timer that fires early would find nothing due. */
export const timerMs = (delay: Micros): number => Math.min(TIMER_MS_MAX, Math.max(0, Math.ceil(delay / 1000)))
