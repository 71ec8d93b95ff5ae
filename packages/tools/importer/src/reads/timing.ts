/**
 * Decides whether reads come sooner after writes than chance would explain. The test assumes that an unrelated reader
 * is equally likely to read at any moment between two writes. All times are in milliseconds.
 */

export interface TimedRead {
  /** The milliseconds from the previous write to this read, or Infinity if there was none. */
  readonly gap: number
  /** The milliseconds from this read to the next write, or Infinity if there is none. */
  readonly lead: number
  /** The length of the period in which the read could have come, usually from the previous write to the next. */
  readonly interval: number
  /** A number that identifies the previous write, or the next write if there is no previous one. */
  readonly write: number
}

/** The longest time after a write, in milliseconds, at which a request can still count as depending on it. */
export const GAP_MAX = 30_000
/**
 * The possible bounds of the time windows after a write in which `findWindow` counts reads. They grow by a factor of
 * √2, from 2 ms to GAP_MAX.
 */
const EDGES = [0, ...Array.from({ length: 28 }, (_, at) => 2 ** (1 + at / 2)), GAP_MAX]
/** The widest time window that does not begin at 0, as a number of steps in EDGES. */
const BAND_EDGES_MAX = 6
/**
 * The threshold for significance, as the negative logarithm of a probability. A time window counts only if chance would
 * put that many reads into it less than once in e^7 (about 1,100) times.
 */
const SURPRISE_MIN = 7
/**
 * The fewest different writes that must be followed by a read within a time window. A single write and read may be a
 * coincidence.
 */
const WRITES_MIN = 2
/**
 * The lowest ratio of reads just after a write to reads just before a write that shows a dependency. A reader and a
 * writer that are merely busy at the same time have a ratio of about 1.
 */
const AFTER_TO_BEFORE_MIN = 2
/**
 * The most reads that are examined. A longer list is sampled evenly, because more reads would add little information.
 */
const READS_MAX = 2_000

export interface Window {
  /** The time after a write at which the window ends, in milliseconds. */
  readonly end: number
  /** The share of all reads that fall into the window. */
  readonly share: number
}

/**
 * Looks for time windows after a write, such as 16 to 64 ms, that contain more reads than chance explains. Returns the
 * window with the most reads, or null if there is none.
 */
export function findWindow(all: readonly TimedRead[]): Window | null {
  const stride = Math.ceil(all.length / READS_MAX)
  const reads = all.filter((_, at) => at % stride === 0)
  let best: Window | null = null
  for (const [at, end] of EDGES.entries())
    for (const start of new Set([0, ...EDGES.slice(Math.max(0, at - BAND_EDGES_MAX), at)])) {
      const share = measureWindow(reads, start, end)
      if (share > (best?.share ?? 0)) best = { end, share }
    }
  return best
}

/**
 * Returns the share of the reads that come between `start` and `end` milliseconds after a write, or 0 if chance
 * explains that share.
 */
function measureWindow(reads: readonly TimedRead[], start: number, end: number): number {
  const writes = new Set<number>()
  let [inside, expected, onlyAfter, onlyBefore] = [0, 0, 0, 0]
  for (const { gap, lead, interval, write } of reads) {
    const [isAfter, isBefore] = [gap >= start && gap < end, lead >= start && lead < end]
    if (gap !== Infinity) expected += Math.max(0, Math.min(end, interval) - start) / interval
    if (isAfter !== isBefore) [onlyAfter, onlyBefore] = [onlyAfter + Number(isAfter), onlyBefore + Number(isBefore)]
    if (!isAfter) continue
    inside += 1
    writes.add(write)
  }
  if (writes.size < WRITES_MIN || inside <= expected || onlyAfter < AFTER_TO_BEFORE_MIN * onlyBefore) return 0
  // Chernoff's bound limits the probability that so many reads are in the window by chance. The result is scaled to
  // count the reads of one write as one, because they may not be independent.
  const weigh = (seen: number, due: number): number => (seen === 0 ? 0 : seen * Math.log(seen / due))
  const surprise = weigh(inside, expected) + weigh(reads.length - inside, reads.length - expected)
  return (surprise * writes.size) / inside >= SURPRISE_MIN ? inside / reads.length : 0
}
