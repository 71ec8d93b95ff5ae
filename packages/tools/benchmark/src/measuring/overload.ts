/** Detects whether the machine is too busy for the timings of a live cluster to be valid. */

/**
 * The delay in milliseconds above which the machine counts as overloaded. On a quiet machine, work that does not wait
 * for lag finishes a few milliseconds after it was scheduled.
 */
export const DELAY_MS_MAX = 20
/**
 * At most this share of the work in a `DelayTally` may be late. The share is low, because a job wakes several threads
 * in turn, and is late if any of them is.
 */
const LATE_SHARE_MAX = 0.1
/** One stall of up to this many milliseconds is no overload, unless it delays most of the work. */
const SHORT_STALL_MS_MAX = 1000
/** A short stall may always delay this many jobs or probes, because a short run has few of them. */
const EXCUSED_MIN = 10
/** The p99 may be delayed twice as much as the median, because even a quiet machine delays some jobs. */
const P99_DELAY_MS_MAX = 2 * DELAY_MS_MAX
/** This share of a job's waits does not count as a delay, because each retry also takes a timer and a request. */
const WAIT_OVERHEAD = 0.1
/** A server counts as stalled if it sends no response for this many milliseconds. */
const SILENCE_MS_MAX = 2000

/** Returns the time that the machine has added to the waits of a mitigation. */
const findDelay = (totalMs: number, waitedMs: number): number => totalMs - (1 + WAIT_OVERHEAD) * waitedMs

export const disturbsP99 = (totalMs: number, waitedMs: number): boolean =>
  findDelay(totalMs, waitedMs) > P99_DELAY_MS_MAX

export const isStall = (silenceMs: number): boolean => silenceMs > SILENCE_MS_MAX

export const STALL_WARNING: string = `A server sent no response for over ${SILENCE_MS_MAX / 1000} s, so the figures are not valid. Measure on a quiet machine.`

export const OVERLOAD_WARNING: string =
  'This machine did not keep up with the jobs, so the figures are not valid. Measure on a quiet machine, or lower the rate, as with bench --rate.'

export interface Span {
  readonly fromMs: number
  readonly toMs: number
}

export interface MachineLoad {
  readonly isOverloaded: boolean
  /** Work has waited for over `DELAY_MS_MAX` during each of these spans. */
  readonly waits: readonly Span[]
}

/** Collects how long one thread has let work wait. It is for jobs whose waits for lag are not known. */
export class DelayTally {
  readonly #late: { readonly dueMs: number; readonly delayMs: number }[] = []

  add(dueMs: number, delayMs: number): void {
    if (delayMs > DELAY_MS_MAX) this.#late.push({ dueMs, delayMs })
  }

  /** Judges the work that was due by `endMs`. `count` is the amount of that work, whether it was late or not. */
  judge(count: number, endMs: number = Infinity): MachineLoad {
    const late = this.#late.filter(({ dueMs }) => dueMs <= endMs).toSorted((a, b) => a.dueMs - b.dueMs)
    const longestMs = late.reduce((longest, { delayMs }) => Math.max(longest, delayMs), 0)
    let inOneStall = 0
    for (const [at, { dueMs }] of late.entries())
      if (dueMs - (late[at - inOneStall]?.dueMs ?? dueMs) <= SHORT_STALL_MS_MAX) inOneStall += 1
    const excused = longestMs > SHORT_STALL_MS_MAX ? 0 : Math.min(inOneStall, Math.max(EXCUSED_MIN, count / 2))
    return {
      isOverloaded: isStall(longestMs) || late.length - excused > LATE_SHARE_MAX * count,
      waits: late.map(({ dueMs, delayMs }) => ({ fromMs: dueMs, toMs: dueMs + delayMs })),
    }
  }
}
