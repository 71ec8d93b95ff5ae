/** Derives the scenario's lag from the result of a probe. All times are in milliseconds. */

import type { SavedProbe } from '@fourtwelve/probe'
import type { DialectName, JsonValue } from '@fourtwelve/protocol'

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
/**
 * The lag of a standby that is faster than the slowest is simulated as constant if its 90th percentile is at most this
 * fraction, or 1 ms, above its median.
 */
const CONSTANT_SHARE = 0.1
/** The 90th percentile of a normal distribution is this many standard deviations above the median. */
const P90_DEVIATIONS = 1.28
const SIGMA_MAX = 1

/** Returns the median lag of the slowest standby in milliseconds, or 0 if no lag was measured. */
export const findMedianLag = (probe: SavedProbe | null): number =>
  Math.max(0, ...(probe?.standbys ?? []).map(({ lag_ms }) => lag_ms?.p50 ?? 0))

const isHealthyOpenBao = (dialect: DialectName, probe: SavedProbe | null): boolean =>
  dialect === 'openbao' && probe?.lag != null && findMedianLag(probe) <= RAFT_LAG_MAX

/**
 * Whether the scenario should use `lag: raft` instead of the probed lag. For a healthy OpenBao cluster, that model
 * predicts better than the wide range of an imprecise probe. It is not used if the probe found stalls, because it
 * cannot simulate them.
 */
export const needsRaftModel = (dialect: DialectName, probe: SavedProbe | null): boolean =>
  isHealthyOpenBao(dialect, probe) &&
  probe?.rough_lag !== undefined &&
  probe.stalls === undefined &&
  probe.standbys.some(({ lag_ms }) => lag_ms !== null) &&
  findMedianLag(probe) <= ROUGH_RAFT_LAG_MAX

/**
 * Whether the scenario simulates OpenBao with a probed lag instead of `lag: raft`. A probed lag delays all writes
 * equally, so it misses Raft's rule that the next write announces a commit, and the flows must correct for that.
 */
export const hasProbedRaftLag = (dialect: DialectName, probe: SavedProbe | null): boolean =>
  dialect === 'openbao' && probe?.lag != null && !needsRaftModel(dialect, probe)

/**
 * Returns the value of `lag.links`: the lag of each standby that is clearly faster than the slowest, under a key such
 * as `n0->n2`. The standbys are numbered from the slowest to the fastest, so that a run with fewer standbys keeps the
 * slowest.
 */
export function findFasterLags(
  dialect: DialectName,
  probe: SavedProbe | null,
  standbys: number,
): Readonly<Record<string, JsonValue>> {
  if (probe?.lag == null || needsRaftModel(dialect, probe)) return {}
  const slowest = findMedianLag(probe)
  const faster = probe.standbys
    .flatMap(({ lag_ms: lag, margin_ms: margin, balancer, state = 'measured' }) =>
      lag === null || balancer === true || state !== 'measured' ? [] : [{ ...lag, margin: margin ?? 0 }],
    )
    .filter(({ p50 }) => p50 < SAME_LAG_SHARE * slowest)
    .toSorted((a, b) => b.p50 - a.p50)
    // The list may be too long, because a probe that spans a failover measures more nodes than there are standbys.
    .slice(0, standbys - 1)
  const format = (time: number): string => `${Math.max(0, Math.round(time))}ms`
  const fit = ({ p50, p90, margin }: (typeof faster)[number]): JsonValue => {
    if (probe.rough_lag !== undefined) {
      const isHealthy = dialect === 'openbao' && p50 <= ROUGH_RAFT_LAG_MAX
      return isHealthy ? 'raft' : `${format(p50 - margin)}..${format(Math.max(p50 + margin, p90, 1))}`
    }
    const median = Math.max(1, p50)
    if (p90 - median <= Math.max(1, CONSTANT_SHARE * median)) return format(median)
    const sigma = Math.min(SIGMA_MAX, Math.log(p90 / median) / P90_DEVIATIONS)
    return { dist: 'lognormal', median: format(median), sigma: Number(sigma.toFixed(2)) }
  }
  return Object.fromEntries(faster.map((lag, at) => [`n0->n${standbys - faster.length + at + 1}`, fit(lag)]))
}
