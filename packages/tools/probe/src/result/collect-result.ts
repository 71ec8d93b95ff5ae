/** Judges what a probe has seen. */

import { sumBy } from '@fourtwelve/protocol'
import type { CanaryPaths } from '../measure/canary-path.ts'
import type { Watch, Watched } from '../measure/watch.ts'
import { estimateMargin, fitStalls } from '../samples/fit-lag.ts'
import { createLagRecord, findStallThreshold, type FinishedRecord } from '../samples/lag-record.ts'
import { roundTenth } from '../samples/timeline.ts'
import { combineLags, formatRange, listMeasuredLags } from '../saved/measured-lag.ts'
import { PROBE_FORMAT, PROBE_KIND } from '../saved/saved-probe.ts'
import { listInferences, listNotes, summarize } from './findings.ts'
import { countStandbys } from './next-steps.ts'
import {
  findWideMargin,
  type AddressResult,
  type Measured,
  type Outcome,
  type ProbeResult,
  type StandbyResult,
} from './probe-result.ts'

/** A standby never catches up if it lacks a write at the end for this long, and for clearly longer than is usual. */
const STUCK_MS_MIN = 5_000
const STUCK_MEDIAN_FACTOR = 1.5
/** A stuck standby must also be behind by this share of its highest lag. Otherwise, this is just another stall. */
const STUCK_MAX_SHARE = 0.9

/** This many reads must look forwarded, because a single read can fall between a write and the update of its index. */
const FORWARDED_READS_MIN = 2

interface Run {
  readonly startedAt: Date
  readonly durationMs: number
  readonly rate: number
  readonly isInterrupted: boolean
  readonly key: (CanaryPaths & { readonly removalError: string | null }) | null
}

interface Judged {
  readonly standby: StandbyResult
  readonly record: FinishedRecord
}

const toSeconds = (ms: number): number => roundTenth(ms / 1000)
const isBalancer = (node: Watched): boolean => node.isShared && node.activeAnswers > 0 && node.standbyAnswers > 0

/** A node that has become active stays in the result if it was measured before. */
const countsAsStandby = ({ standbyAnswers, isShared, role, record }: Watched): boolean =>
  standbyAnswers > 0 && (isShared || role !== 'active' || record.all.count() > 0)

export function collectResult(watch: Watch, { startedAt, durationMs, rate, isInterrupted, key }: Run): ProbeResult {
  const { server, nodes } = watch
  const judged = nodes.filter(countsAsStandby).map((node) => judgeStandby(node, watch))
  const standbys = judged.map(({ standby }) => standby)
  const records = judged.flatMap(({ standby, record }) => (standby.state === 'measured' ? [record] : []))
  const addStalls = ({ stalls }: FinishedRecord): number => sumBy(stalls, ({ lag }) => lag)
  const [stalling] = records.toSorted((a, b) => addStalls(b) - addStalls(a))
  const stalls = stalling === undefined ? null : fitStalls(stalling, durationMs)
  const slowest = combineLags(listMeasuredLags({ standbys, stalls: stalls ?? undefined }))
  const measured: Measured = {
    kind: PROBE_KIND,
    format: PROBE_FORMAT,
    product: server.product,
    version: server.version,
    enterprise: server.isEnterprise,
    outcome: findOutcome(watch, standbys),
    lag: slowest === null ? null : formatRange(slowest),
    ...(stalls === null ? {} : { stalls }),
    method: watch.method,
    started_at: startedAt.toISOString(),
    duration_s: toSeconds(durationMs),
    interrupted: isInterrupted,
    rate,
    slowed_by_quota: watch.quota.hasSlowed(),
    quota_stop: watch.quota.readStop(),
    writes: watch.writes,
    failover_count: watch.failoverCount,
    failovers_at_s: watch.failovers.map(toSeconds),
    active_address: watch.activeAddress,
    key: key && {
      path: key.key,
      removal_path: key.removal,
      removed: key.removalError === null,
      removal_error: key.removalError,
      failed_writes: watch.failedWrites,
      last_write_error: watch.lastWriteError,
    },
    addresses: nodes.map(describeAddress),
    standbys,
  }
  const roughLag = slowest === null || findWideMargin(measured) === null ? null : formatRange(slowest)
  return {
    ...measured,
    ...(roughLag === null ? {} : { rough_lag: roughLag }),
    standby_count: countStandbys(measured),
    summary: summarize(measured),
    notes: listNotes(measured),
    inferred: listInferences(measured),
  }
}

const describeAddress = (node: Watched): AddressResult => ({
  address: node.endpoint.address,
  role: isBalancer(node) ? 'balancer' : (node.role ?? 'unreachable'),
  requests: node.endpoint.countRequests(),
  failures: node.failures,
  last_error: node.lastError,
})

function judgeStandby(node: Watched, { startedAt, method, intervalMs }: Watch): Judged {
  const isForwarding = node.staleReads === 0 && node.forwardedReads >= FORWARDED_READS_MIN
  const samplesOfNode = isForwarding ? createLagRecord() : node.record
  const { all } = samplesOfNode
  const behind = node.tracker.measureBehind()
  const median = all.quantile(0.5)
  const isStuck = behind >= Math.max(STUCK_MS_MIN, STUCK_MEDIAN_FACTOR * median, STUCK_MAX_SHARE * all.quantile(1))
  // A stall that the end of the probe has cut short counts with the length that it had by then.
  if (!isStuck && all.count() > 0 && behind > findStallThreshold(median)) {
    const at = Math.max(0, node.tracker.findOldestWrite() - startedAt)
    samplesOfNode.add({ at, lag: behind, low: behind, high: behind, weight: 1 })
  }
  const record = samplesOfNode.finish()
  const quantile = (p: number): number => roundTenth(all.quantile(p))
  const samples = all.count()
  const withoutSamples = node.hasServedReads && !isForwarding ? 'no-writes' : 'serves-no-reads'
  const standby: StandbyResult = {
    address: node.endpoint.address,
    state: isStuck ? 'never-catches-up' : samples > 0 ? 'measured' : withoutSamples,
    samples,
    lag_ms: samples === 0 ? null : { p50: quantile(0.5), p90: quantile(0.9), p99: quantile(0.99), max: quantile(1) },
    margin_ms: samples === 0 ? null : roundTenth(estimateMargin(record.usual, intervalMs)),
    stale_reads: method === 'write' ? node.staleReads : null,
    behind_ms: Math.round(behind),
    balancer: isBalancer(node),
    standby_share: Number((node.standbyAnswers / (node.standbyAnswers + node.activeAnswers)).toFixed(2)),
    stall_count: record.stallCount,
    stalls: record.stalls.map(({ at, lag }) => ({ at_s: toSeconds(at), lag_ms: Math.round(lag) })),
    timeline: record.timeline,
  }
  return { standby, record }
}

function findOutcome({ method, active, nodes, quota }: Watch, standbys: readonly StandbyResult[]): Outcome {
  if (quota.readStop() !== null) return 'rate-limited'
  const states = new Set(standbys.map(({ state }) => state))
  if (states.has('never-catches-up')) return 'never-catches-up'
  if (states.has('measured')) return 'lag'
  if (states.size === 0) return 'no-standby'
  if (!states.has('no-writes')) return 'serves-no-reads'
  if (method === 'write') return 'no-writes'
  if (active === null) return 'no-active'
  return active.position === null || !nodes.some(({ hasPosition }) => hasPosition) ? 'no-index' : 'no-writes'
}
