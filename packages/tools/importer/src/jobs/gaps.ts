/** Finds the times that a log does not cover, such as that between two samples. All times are in milliseconds. */

export interface Gap {
  readonly from: number
  readonly length: number
}

/**
 * A silence is a gap only if it lasts `lengthMin`, and `factorMin` times the mean time between jobs. Random arrivals do
 * not cause such a silence.
 */
const GAP = { lengthMin: 30_000, factorMin: 20 }
/** A silence that is this many times as long as the next shorter one may have a different cause. */
const STEP_FACTOR = 4
/**
 * The part of a log between two gaps counts as a sample of steady traffic if it has at least this many jobs, and lasts
 * at least this long. A smaller part may be a burst of jobs that a timer has started.
 */
const SAMPLE = { jobsMin: 10, timeMin: 5_000 }
/** A part of the log below `SAMPLE` still counts as steady traffic if it has this share of all the log's jobs. */
const MAIN_PART = { jobsMin: 3, share: 0.75 }

/** Returns the gaps in order of time. The times of the requests and the start times of the jobs must be sorted. */
export function findGaps(requests: Float64Array, starts: Float64Array): readonly Gap[] {
  const silences: Gap[] = []
  for (const [at, from] of requests.entries()) {
    const length = (requests[at + 1] ?? from) - from
    if (length >= GAP.lengthMin) silences.push({ from, length })
  }
  silences.sort((a, b) => b.length - a.length)
  let rest = (requests.at(-1) ?? 0) - (requests[0] ?? 0)
  let found: readonly Gap[] = []
  for (const [at, { length }] of silences.entries()) {
    rest -= length
    const intervals = starts.length - at - 2
    if (intervals < 1) break
    const [mean, next] = [rest / intervals, silences[at + 1]?.length ?? 0]
    const isLast = next <= GAP.factorMin * mean || next <= length / STEP_FACTOR
    if (length <= GAP.factorMin * mean || !isLast) continue
    // Each gap is shortened by the mean time between jobs, so that removing it creates no burst.
    const gaps = silences
      .slice(0, at + 1)
      .map((silence) => ({ from: silence.from, length: silence.length - mean }))
      .toSorted((a, b) => a.from - b.from)
    if (hasSample(starts, gaps)) found = gaps
  }
  return found
}

/** Whether any part between the gaps is a sample. If none is, the silences are real pauses, as between timed jobs. */
function hasSample(starts: Float64Array, gaps: readonly Gap[]): boolean {
  let first = 0
  return [...gaps.map(({ from }) => from), Infinity].some((end) => {
    let next = first
    while (next < starts.length && (starts[next] ?? 0) <= end) next += 1
    const [jobs, time] = [next - first, (starts[next - 1] ?? 0) - (starts[first] ?? 0)]
    first = next
    if (jobs >= SAMPLE.jobsMin && time >= SAMPLE.timeMin) return true
    return jobs >= MAIN_PART.jobsMin && jobs >= MAIN_PART.share * starts.length
  })
}

/** Returns the times in order, each earlier by the gaps before it. */
export function closeGaps(times: ArrayLike<number>, gaps: readonly Gap[]): Float64Array {
  let [passed, skipped] = [0, 0]
  return Float64Array.from(times)
    .toSorted()
    .map((time) => {
      for (; (gaps[passed]?.from ?? Infinity) < time; passed += 1) skipped += gaps[passed]?.length ?? 0
      return time - skipped
    })
}
