/** Puts the figures of a probe into sentences, for the terminal, the page and the saved file. */

import { DIALECTS, formatDuration, seconds } from '@fourtwelve/protocol'
import { describeQuotaStop, LATE_WRITE_ERROR } from '@fourtwelve/real-cluster'
import { count, formatShare } from '@fourtwelve/text'
import { formatMs } from '../samples/fit-lag.ts'
import { findWideMargin, listCutOff, type Measured, type StandbyResult } from './probe-result.ts'

/** With fewer samples, a percentile says little. */
export const SAMPLES_MIN = 15
/** With fewer stalls, their interval says little. */
const STALLS_MIN = 3

export const formatSeconds = (time: number): string => formatDuration(seconds(Math.round(time)))

const listIn = ({ standbys }: Measured, wanted: StandbyResult['state']): readonly StandbyResult[] =>
  standbys.filter(({ state }) => state === wanted)

export function summarize(result: Measured): string {
  const time = formatSeconds(result.duration_s)
  switch (result.outcome) {
    case 'lag':
      return describeLag(result)
    case 'never-catches-up': {
      const stuck = listIn(result, 'never-catches-up')
      const behind = formatSeconds(Math.max(...stuck.map(({ behind_ms }) => behind_ms)) / 1000)
      const who =
        stuck.length === 1 ? 'A standby never catches up: it was' : `${stuck.length} standbys never catch up: one was`
      return `${who} at least ${behind} behind at the end.`
    }
    case 'serves-no-reads':
      if (listCutOff(result).length > 0)
        return 'No standby serves reads, and at least one is cut off from the active node.'
      return `These standbys serve no reads, so their lag causes no ${DIALECTS[result.product].behind.status} and no stale read.`
    case 'no-standby':
      return 'No standby was reached, so the lag is unknown.'
    case 'no-writes':
      return result.writes === 0
        ? `No writes were seen in ${time}, so the lag is unknown.`
        : `No writes were seen to arrive on a standby in ${time}, so the lag is unknown.`
    case 'no-active':
      return 'The active node was not reached, so no writes were seen and the lag is unknown.'
    case 'no-index':
      return 'The nodes do not report their position in the log, so no writes were seen and the lag is unknown.'
    case 'rate-limited':
      return `A quota ended the probe after ${time}. ${result.lag === null ? 'The lag is unknown.' : describeLag(result)}`
  }
}

function describeLag(result: Measured): string {
  const lags = listIn(result, 'measured').flatMap(({ lag_ms }) => lag_ms ?? [])
  const [median, max] = [Math.max(...lags.map(({ p50 }) => p50)), Math.max(...lags.map((lag) => lag.max))]
  const isOne = lags.length === 1 && !result.standbys.some(({ balancer }) => balancer)
  const isRough = findWideMargin(result) !== null
  const usual = `The ${isOne ? '' : 'slowest '}standby lags by ${isRough ? 'roughly ' : ''}${formatMs(median)} (median).`
  // With sparse polls, the longest sample is mostly noise, unless it is a stall.
  return isRough && result.stalls === undefined ? usual : `${usual} The longest lag was ${formatMs(max)}.`
}

export function listNotes(result: Measured): readonly string[] {
  const { key, failover_count: failovers, interrupted, duration_s: duration } = result
  return [
    key?.removed === false &&
      `The key ${key.path} ${key.removal_error === LATE_WRITE_ERROR ? 'was deleted, but may come back' : 'could not be removed'}: ${key.removal_error}.`,
    describeMargin(result),
    explainOutcome(result),
    result.slowed_by_quota && 'The probe stayed below its rate, to leave half of a rate limit quota to other clients.',
    ...listIn(result, 'measured').map((standby) => describeStalls(standby, duration)),
    result.outcome === 'lag' &&
      listIn(result, 'measured').every(({ samples }) => samples < SAMPLES_MIN) &&
      'There are few samples, so the figures are rough. A longer --duration gives more.',
    ...listIn(result, 'measured').map(
      ({ address, stale_reads: stale }) =>
        stale === 0 && `No read of ${address} was stale: its lag is shorter than a request, or it forwards reads.`,
    ),
    ...result.standbys.map((standby) => describeBalancer(standby)),
    failovers > 0 &&
      `The active node changed ${failovers === 1 ? 'once' : `${failovers} times`}. Writes that were under way then are left out.`,
    describeLostActive(result),
    ...result.addresses.map(({ address, role, failures, last_error: error }) => {
      if (listCutOff(result).includes(address)) return `${address} is cut off from the active node (474).`
      if (role === 'unreachable' && (error !== null || result.quota_stop === null))
        return `${address} does not answer${error === null ? '' : `: ${error}`}.`
      return failures > 0 && `${count(failures, 'request')} to ${address} failed, the last with: ${error}.`
    }),
    key !== null &&
      key.failed_writes > 0 &&
      `${count(key.failed_writes, 'write')} failed, the last with: ${key.last_write_error}.`,
    interrupted && `The probe was interrupted after ${formatSeconds(duration)}.`,
  ].filter((note) => typeof note === 'string')
}

export function explainOutcome(result: Measured): string | null {
  const { outcome, method, product, enterprise, active_address: active } = result
  switch (outcome) {
    case 'lag':
      return product === 'openbao' && method === 'index'
        ? 'This is the lag of the log. A standby with disable_standby_reads lags too, but no client sees that. --write measures the lag that clients see.'
        : null
    case 'never-catches-up':
      return 'No retry helps a client there. Take it out of the load balancer, and read its log. If it is only slow, a longer --duration measures it.'
    case 'serves-no-reads':
      if (listCutOff(result).length > 0)
        return 'Check the connection to the cluster port of the active node, and probe again.'
      if (product === 'openbao')
        return 'They forward every request, as with disable_standby_reads or before OpenBao 2.5.'
      return enterprise
        ? 'None is a performance standby, so they forward every request to the active node.'
        : 'Only Vault Enterprise has performance standbys. These forward every request to the active node.'
    case 'no-standby':
      return result.addresses.some(({ role }) => role === 'active')
        ? 'Only the active node answered, directly or through a load balancer. If the cluster has standbys, give the address of every node.'
        : null
    case 'no-writes':
      return method === 'index' && result.writes === 0
        ? 'The cluster was idle. Probe while it is busy, or let the probe write a key of its own.'
        : null
    case 'no-active':
      return active === null
        ? 'The standbys know of no active node.'
        : `The standbys name ${active} as the active node. Add its address: the probe contacts only the addresses that you give.`
    case 'no-index':
      return 'sys/leader is blocked or has no index. Let the probe write a key of its own.'
    case 'rate-limited':
      return result.quota_stop === null ? null : `It stopped, because ${describeQuotaStop(result.quota_stop)}.`
  }
}

function describeMargin(result: Measured): string | null {
  const margin = findWideMargin(result)
  if (margin === null) return null
  const why = result.slowed_by_quota ? 'At the rate that the quota allows' : `At ${result.rate} requests a second`
  return `${why}, the median may be off by ${formatMs(margin)}, and the higher percentiles include noise.`
}

function describeStalls(
  { address, stall_count: stalls, stalls: listed }: StandbyResult,
  duration: number,
): string | null {
  const [longest] = listed.toSorted((a, b) => b.lag_ms - a.lag_ms)
  if (longest === undefined) return null
  const what = stalls === 1 ? 'once, for' : `${stalls} times, at most for`
  const doubt = stalls < STALLS_MIN ? ` ${formatSeconds(duration)} is too short to tell how often that happens.` : ''
  return `${address} stalled ${what} ${formatMs(longest.lag_ms)}, ${formatSeconds(longest.at_s)} after the start.${doubt}`
}

function describeBalancer(standby: StandbyResult): string | null {
  const { address, balancer, standby_share: share, samples } = standby
  if (!balancer || samples === 0) return null
  return `${address} is a load balancer, and standbys answered ${formatShare(share)} of its requests. The figures are those of the slowest standby. For more exact figures, give the address of every node.`
}

function describeLostActive({ outcome, method, addresses }: Measured): string | null {
  const hasActive = addresses.some(({ role }) => role === 'active' || role === 'balancer')
  if (outcome !== 'lag' || hasActive) return null
  return method === 'index'
    ? 'At the end, none of these addresses was the active node. Without it, the probe sees no writes.'
    : 'None of these addresses is the active node, so the figures include the time of a forwarded write.'
}

export function listInferences({ enterprise, method, outcome }: Measured): readonly string[] {
  if (!enterprise || (outcome !== 'lag' && outcome !== 'never-catches-up') || method === 'write') return []
  return [
    'A performance standby of Vault Enterprise shows a write when the WAL position in its sys/leader has reached it. --write checks this with real reads.',
  ]
}
