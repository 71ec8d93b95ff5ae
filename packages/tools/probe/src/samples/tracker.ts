/**
 * Turns what a standby shows into samples of its lag. A position is an index of the log, or the number in the key that
 * the probe writes. All times are from the probe's own clock, so the clocks of the nodes do not matter.
 */

import type { Timed } from '@fourtwelve/real-cluster'
import { createHistogram } from './histogram.ts'

/** When this many writes are pending, every second one is dropped, and its weight goes to its neighbor. */
const PENDING_MAX = 1_024
/** This many recent responses are kept, because a standby can show a write before the probe learns of it. */
const RECENT_MAX = 256
/** A sample whose bounds are this many times wider than usual fell into a gap in the polling. */
const GAP_FACTOR = 4

/** A position that the active node has reached between `earliest` and `latest`. */
export interface Write {
  readonly position: number
  readonly earliest: number
  readonly latest: number
  /** The time from which the lag counts, or null if it is unknown, as for a write that is older than the probe. */
  readonly at: number | null
}

export interface Sample {
  /** The time of the write. */
  readonly at: number
  readonly lag: number
  /** The true lag lies between `low` and `high`. */
  readonly low: number
  readonly high: number
  /** The number of writes that the sample represents. */
  readonly weight: number
}

export interface Tracker {
  expect(write: Write): void
  observe(position: number, time: Timed): void
  isWaiting(): boolean
  /** For how long the standby has certainly lacked its oldest missing write. */
  measureBehind(): number
  /** Returns the time by which the oldest missing write was known to exist, or 0 if none is missing. */
  findOldestWrite(): number
  /** Forgets the missing writes, without making samples of them. */
  reset(): void
}

interface TrackerOptions {
  /** How many answers in a row must show a write. Behind a load balancer, the next one may be from a slower standby. */
  readonly confirmations: number
  /** The usual time between two polls. */
  readonly intervalMs: number
  readonly onSample: (sample: Sample) => void
}

interface Pending {
  readonly write: Write
  weight: number
  staleAt: number
  freshAt: number
  confirmed: number
}

export function createTracker({ confirmations, intervalMs, onSample }: TrackerOptions): Tracker {
  let pending: Pending[] = []
  let recent: (Timed & { readonly position: number })[] = []
  const widths = createHistogram()

  function judge(entry: Pending, position: number, { sentAt, receivedAt }: Timed): void {
    if (position < entry.write.position) {
      entry.staleAt = Math.max(entry.staleAt, sentAt)
      entry.confirmed = 0
    } else if (entry.confirmed++ === 0) entry.freshAt = receivedAt
  }

  function emit({ write: { at, earliest, latest }, staleAt, freshAt, weight }: Pending): void {
    if (at === null) return
    const [low, high] = [Math.max(0, staleAt - latest), Math.max(0, freshAt - earliest)]
    const widthMax = GAP_FACTOR * Math.max(2 * intervalMs, widths.quantile(0.5))
    widths.add(high - low)
    // While a node did not answer, or the probe did not run, nothing is known. That must not look like a stall.
    if (high - low <= widthMax) onSample({ at, lag: Math.max(0, (staleAt + freshAt) / 2 - at), low, high, weight })
    else if (low > widthMax) onSample({ at, lag: low, low, high, weight })
  }

  function settle(): void {
    for (const entry of pending) if (entry.confirmed >= confirmations) emit(entry)
    pending = pending.filter(({ confirmed }) => confirmed < confirmations)
  }

  function thin(): void {
    pending = pending.filter((entry, at, all) => {
      if (at % 2 === 0) entry.weight += all[at + 1]?.weight ?? 0
      return at % 2 === 0
    })
  }

  return {
    expect(write) {
      const entry = { write, weight: 1, staleAt: write.earliest, freshAt: Infinity, confirmed: 0 }
      for (const seen of recent) judge(entry, seen.position, seen)
      if (pending.length >= PENDING_MAX) thin()
      pending.push(entry)
      settle()
    },
    observe(position, { sentAt, receivedAt }) {
      const seen = { position, sentAt, receivedAt }
      if (recent.push(seen) > RECENT_MAX) recent.shift()
      for (const entry of pending) judge(entry, position, seen)
      settle()
    },
    isWaiting: () => pending.length > 0,
    measureBehind: () => pending.reduce((most, { staleAt, write }) => Math.max(most, staleAt - write.latest), 0),
    findOldestWrite: () => pending[0]?.write.latest ?? 0,
    reset() {
      pending = []
      recent = []
    },
  }
}
