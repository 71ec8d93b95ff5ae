/** Separates the paths that a role polls from those that it reads because they have changed. */

/** A path that is read less often than this is never polled. */
const READS_MIN = 2
/** Reads gather after the changes if at least this share comes in the first fifth of a period after a change. */
const GATHERED_SHARE = 0.5
/** This many polls may come right after a change by coincidence. */
const COINCIDENCES_MAX = 2
/** A short period, in milliseconds, shows the reads that gather after changes although the reader also polls. */
const SHORT_PERIOD = { first: 400, whole: 2_000 }

export interface ReadAfterChange {
  readonly path: number
  /** The time since the latest related change, in milliseconds. It is infinite if the window has no such change. */
  readonly pause: number
  /** Whether the read came so soon after a change that it may have been stale. */
  readonly isFollowing: boolean
}

class ReadCounts {
  #all = 0
  readonly #window = { first: 0, whole: 0 }
  readonly #short = { first: 0, whole: 0 }

  add({ pause, isFollowing }: ReadAfterChange): void {
    this.#all += 1
    if (pause < Infinity) this.#window.whole += 1
    if (isFollowing) this.#window.first += 1
    if (pause <= SHORT_PERIOD.whole) this.#short.whole += 1
    if (isFollowing && pause <= SHORT_PERIOD.first) this.#short.first += 1
  }

  isPolling(): boolean {
    const gathers = [this.#window, this.#short].some(
      ({ first, whole }) => first > COINCIDENCES_MAX && first >= GATHERED_SHARE * whole,
    )
    return this.#all >= READS_MIN && this.#window.first < GATHERED_SHARE * this.#all && !gathers
  }
}

/** Returns the paths whose reads are spread evenly over the time after their changes. */
export function findPolledPaths(
  rows: readonly number[],
  timeRead: (row: number) => ReadAfterChange,
): ReadonlySet<number> {
  const byPath = new Map<number, ReadCounts>()
  for (const row of rows) {
    const read = timeRead(row)
    const counts = byPath.get(read.path) ?? new ReadCounts()
    byPath.set(read.path, counts)
    counts.add(read)
  }
  const polled = new Set<number>()
  for (const [path, counts] of byPath) if (counts.isPolling()) polled.add(path)
  if (polled.size <= 1) return polled
  // If each job has a path of its own, only all paths together show that their reads are no coincidence.
  const together = new ReadCounts()
  for (const row of rows) {
    const read = timeRead(row)
    if (polled.has(read.path)) together.add(read)
  }
  return together.isPolling() ? polled : new Set()
}
