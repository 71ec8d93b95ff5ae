/** Finds the moments at which a thread of a live run stood still, and decides which times they have distorted. */

import { DELAY_MS_MAX, disturbsP99, type Span } from '@fourtwelve/benchmark/overload'
import { MICROS_PER_MS, milliseconds, sumBy, type NodeId } from '@fourtwelve/protocol'
import type { Cluster } from '@fourtwelve/runtime-contract'
import { isCountName, Latencies, type FinishedJob, type Threshold } from '@fourtwelve/scenario'
import type { Pings } from '@fourtwelve/verdict'

const PING_MS = 20
/** On a quiet machine, hardly any ping is delayed by more than this. */
const LATE_PING_MS = 5
/** A stall of this length can cost a job more than its own time, such as a further retry. */
const LONG_STALL_MS = 80
/** The jobs that ran during long stalls may raise a figure by at most this factor. */
const RISE_MAX = 1.5

export interface TimedJob extends Span {
  readonly client: string
  /** The job counts with this time in `job_time`, which is Infinity if the job failed. */
  readonly timeMs: number
}

export const timeJob = (job: FinishedJob, waited: number, client: string = job.client): TimedJob => ({
  client,
  fromMs: job.began / MICROS_PER_MS,
  toMs: job.ended / MICROS_PER_MS,
  timeMs: job.outcome === 'failed' ? Infinity : (job.ended - job.began - waited) / MICROS_PER_MS,
})

/**
 * Pings each node's thread until the cluster's timers stop, and returns a function that gives the result so far. A
 * stall of this thread delays the pings too. `ping` resolves with null for a node that is down.
 */
export function watchStalls(
  cluster: Cluster,
  ping: (node: NodeId) => Promise<unknown>,
): () => { readonly stalls: readonly Span[]; readonly pings: Pings } {
  const stalls: Span[] = []
  const delays = new Latencies()
  let [totalMs, lateMs] = [0, 0]
  const watch = (node: NodeId, fromMs: number): void => {
    const record = (answer: unknown): void => {
      const toMs = cluster.now() / MICROS_PER_MS
      const delayMs = Math.max(0, toMs - fromMs - PING_MS)
      if (answer !== null) {
        delays.add(delayMs)
        totalMs += toMs - fromMs
        if (delayMs > LATE_PING_MS) lateMs += toMs - fromMs
        if (delayMs > DELAY_MS_MAX) stalls.push({ fromMs, toMs })
      }
      watch(node, toMs)
    }
    cluster.after(milliseconds(PING_MS), () => void ping(node).then(record, () => record(null)))
  }
  for (const node of cluster.nodes) watch(node, 0)
  return () => ({
    stalls,
    pings: { medianDelayMs: delays.value({ kind: 'med' }), lateShare: lateMs / Math.max(1, totalMs) },
  })
}

function mergeSpans(spans: readonly Span[]): readonly Span[] {
  const merged: { fromMs: number; toMs: number }[] = []
  for (const span of spans.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = merged.at(-1)
    if (last === undefined || span.fromMs > last.toMs) merged.push({ ...span })
    else last.toMs = Math.max(last.toMs, span.toMs)
  }
  return merged
}

interface DelayedJob extends TimedJob {
  readonly delayMs: number
  /** A job is spared if it has not run during a long stall. */
  readonly isSpared: boolean
}

function addDelays(jobs: readonly TimedJob[], stalls: readonly Span[]): readonly DelayedJob[] {
  const merged = mergeSpans(stalls)
  let first = 0
  return jobs
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .map((job) => {
      while ((merged[first]?.toMs ?? Infinity) <= job.fromMs) first += 1
      let end = first
      while ((merged[end]?.fromMs ?? Infinity) < job.toMs) end += 1
      const during = merged.slice(first, end)
      const delayMs = sumBy(during, (stall) => Math.min(job.toMs, stall.toMs) - Math.max(job.fromMs, stall.fromMs))
      return { ...job, delayMs, isSpared: during.every((stall) => stall.toMs - stall.fromMs < LONG_STALL_MS) }
    })
}

const correctTime = ({ timeMs, delayMs }: DelayedJob): number => Math.max(0, timeMs - delayMs)

/** Returns whether the stalls have distorted a figure, such as the p99 of one client's `job_time`. */
export function isDistorted(
  { metric, aggregate }: Pick<Threshold, 'metric' | 'aggregate'>,
  valueMs: number,
  jobs: readonly TimedJob[],
  stalls: readonly Span[],
): boolean {
  const own = addDelays(
    jobs.filter(({ client }) => client === (metric.client ?? client)),
    stalls,
  )
  const byClient = [...new Set(own.map(({ client }) => client))].map((name) =>
    own.filter(({ client }) => client === name),
  )
  // A delayed job can miss its 412, so a count proves nothing if all jobs of a client were delayed.
  if (isCountName(metric.name))
    return byClient.some((all) => all.every((job) => !job.isSpared && disturbsP99(job.timeMs, correctTime(job))))
  const summarize = (times: readonly number[]): number => {
    const latencies = new Latencies()
    for (const time of times) latencies.add(time)
    return latencies.value(aggregate)
  }
  const delayMs = summarize(own.map((job) => job.delayMs))
  if (!Number.isFinite(valueMs)) return disturbsP99(delayMs, 0)
  // A job's whole delay may have fallen on one of its requests.
  if (metric.name !== 'job_time') return disturbsP99(valueMs, Math.max(0, valueMs - delayMs))
  // The spared jobs of a client show how long its other jobs would have taken.
  const undisturbed = byClient.flatMap((all) => {
    const spared = all.flatMap((job) => (job.isSpared ? job.timeMs : []))
    const usualMs = spared.length === 0 ? null : summarize(spared)
    return all.map((job) => (job.isSpared ? job.timeMs : Math.min(job.timeMs, usualMs ?? correctTime(job))))
  })
  return disturbsP99(valueMs, summarize(own.map(correctTime))) || valueMs > RISE_MAX * summarize(undisturbed)
}
