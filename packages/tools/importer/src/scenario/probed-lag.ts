/** Derives the scenario's lag from the result of a probe. All times are in milliseconds. */

import {
  combineLags,
  formatMs,
  formatRange,
  listMeasuredLags,
  SAMPLES_MIN,
  type MeasuredLag,
  type SavedProbe,
} from '@fourtwelve/probe'
import type { DialectName, JsonObject } from '@fourtwelve/protocol'

/**
 * The longest lag that Raft itself causes, in milliseconds: the leader notifies a follower of a commit within this
 * time. A longer lag has another cause.
 */
const RAFT_LAG_MAX = 100
/**
 * The highest median lag, in milliseconds, at which an imprecise (low-rate) probe still indicates a healthy cluster
 * whose only lag comes from Raft.
 */
const ROUGH_RAFT_LAG_MAX = 50

/**
 * A standby whose median lag is at least this share of the slowest standby's is simulated with the same lag as the
 * slowest.
 */
const SAME_LAG_SHARE = 0.8
/** The margin of error is that of the median. A single sample can be off by up to this many margins. */
const SAMPLE_ERROR_MARGINS = 4

/** Without a probe, a scenario assumes this worst lag, in milliseconds. */
export const GUESSED_WORST_LAGS: Readonly<Record<DialectName, number>> = { vault: 1_500, openbao: RAFT_LAG_MAX }

type Lag = NonNullable<SavedProbe['lag']>

/** Returns the median lag of the slowest standby in milliseconds, or 0 if no lag was measured. */
export const findMedianLag = (probe: SavedProbe | null): number =>
  Math.max(0, ...(probe?.standbys ?? []).map(({ lag_ms }) => lag_ms?.p50 ?? 0))

/** Returns the longest lag or stall of any standby plus its margin of error, or 0 if no lag was measured. */
export const findLongestLag = (probe: SavedProbe | null): number =>
  Math.max(0, ...(probe?.standbys ?? []).map(({ lag_ms, margin_ms }) => (lag_ms?.max ?? 0) + (margin_ms ?? 0)))

/** Whether Raft and the noise of polling explain both the median and the longest lag of an imprecise probe. */
const fitsRaft = ({ median, max, margin }: MeasuredLag): boolean =>
  median <= ROUGH_RAFT_LAG_MAX && max - margin <= RAFT_LAG_MAX + SAMPLE_ERROR_MARGINS * margin

/**
 * Whether the scenario should use `lag: raft` instead of the probed lag. For a healthy OpenBao cluster, that model
 * predicts better than the wide range of an imprecise probe. It is not used if the probe found stalls, because it
 * cannot simulate them.
 */
export function needsRaftModel(dialect: DialectName, probe: SavedProbe | null): boolean {
  if (dialect !== 'openbao' || probe?.rough_lag === undefined || probe.stalls !== undefined) return false
  const lags = listMeasuredLags(probe)
  return lags.length > 0 && lags.every(fitsRaft)
}

/**
 * Whether the scenario simulates OpenBao with a probed lag instead of `lag: raft`. A probed lag delays all writes
 * equally, so it misses Raft's rule that the next write announces a commit, and the flows must correct for that.
 */
export const hasProbedRaftLag = (dialect: DialectName, probe: SavedProbe | null): boolean =>
  dialect === 'openbao' && probe?.lag != null && !needsRaftModel(dialect, probe)

/** Writes a lag as its percentiles or its one value, or as a range if the probe's rate was too low to measure those. */
function writeMeasuredLag(lag: MeasuredLag, probe: SavedProbe): Lag {
  if (probe.rough_lag !== undefined) return formatRange(lag)
  if (lag.min === lag.max) return formatMs(lag.max)
  const keys = ['min', 'median', 'p90', 'p99', 'max'] as const
  return { dist: 'percentiles', ...Object.fromEntries(keys.map((key) => [key, formatMs(lag[key])])) }
}

/** Returns the scenario's default lag: `raft`, or that of the slowest standbys. Returns null if no lag was measured. */
export function findDefaultLag(dialect: DialectName, probe: SavedProbe | null): Lag | null {
  if (probe?.lag == null) return null
  if (needsRaftModel(dialect, probe)) return 'raft'
  const slowest = combineLags(listMeasuredLags(probe))
  return slowest === null ? probe.lag : writeMeasuredLag(slowest, probe)
}

/** Returns the lowest number of samples among the measured standbys if it is below SAMPLES_MIN, and otherwise null. */
export function countFewSamples(probe: SavedProbe | null): number | null {
  const fewest = Math.min(...(probe?.lag == null ? [] : listMeasuredLags(probe)).map(({ samples }) => samples))
  return fewest < SAMPLES_MIN ? fewest : null
}

/**
 * Returns the lag of each standby that is clearly faster than the slowest, under a name such as `n2`. The standbys are
 * numbered from the slowest to the fastest, so that a run with fewer standbys keeps the slowest.
 */
export function findFasterLags(dialect: DialectName, probe: SavedProbe | null, standbys: number): JsonObject {
  if (probe?.lag == null || needsRaftModel(dialect, probe)) return {}
  const lags = listMeasuredLags(probe)
  const faster = lags
    .filter(({ median, isBalancer }) => !isBalancer && median < SAME_LAG_SHARE * (lags[0]?.median ?? 0))
    // The list may be too long, because a probe that spans a failover measures more nodes than there are standbys.
    .slice(0, standbys - 1)
  const write = (lag: MeasuredLag): Lag =>
    dialect === 'openbao' && probe.rough_lag !== undefined && fitsRaft(lag) ? 'raft' : writeMeasuredLag(lag, probe)
  return Object.fromEntries(faster.map((lag, at) => [`n${standbys - faster.length + at + 1}`, write(lag)]))
}
