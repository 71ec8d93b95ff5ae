/** Runs the clusters of one table side by side, and measures the CPU time of the active node in each turn. */

import { findThread, type LiveFigures } from '@fourtwelve/benchmark'
import { combineCpu, divideCpu, watchCpu, type Process } from '@fourtwelve/benchmark/measuring/cpu-time'
import { getOrCreate, seconds, sum } from '@fourtwelve/protocol'
import type { Cluster } from '@fourtwelve/runtime-contract'
import type { FinishedJob } from '@fourtwelve/scenario'
import { explainVerdict } from '@fourtwelve/report'
import { UserError } from '@fourtwelve/text'
import { describeOverload } from '@fourtwelve/verdict'
import { summarizeJobs } from '../../../runners/job-figures.ts'
import { runLive, type LiveHooks, type LiveRun } from '../../../runners/live-run.ts'
import { callAt } from '../../../runners/live-schedule.ts'
import type { SharedCluster, Turn } from './plan-turns.ts'

/**
 * A rate is tried for at least this long before it counts as too fast, because one short stall can delay most of the
 * first jobs.
 */
const PATIENCE = seconds(3)
const OVERLOAD_CHECK_EVERY = seconds(1)
const TOO_FAST = new Error('the machine does not keep up with this rate')

/** Returns a function whose promises resolve when it has been called `count` times, or reject when `signal` aborts. */
function createBarrier(count: number, signal: AbortSignal): () => Promise<void> {
  const waiting: (() => void)[] = []
  return () =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted()
      signal.addEventListener('abort', () => reject(signal.reason))
      if (waiting.push(resolve) === count) for (const release of waiting) release()
    })
}

/**
 * Returns a map from each row to the active node's CPU time in each of its turns. The map fills up during the run. All
 * CPU time of a turn counts for that turn's row, because retries from earlier turns reach only the standby.
 */
function watchTurns(cluster: Cluster, turns: readonly Turn[], active: Process): ReadonlyMap<string, (number | null)[]> {
  const times = new Map<string, (number | null)[]>()
  const watch = (at: number): void => {
    const turn = turns[at]
    if (turn === undefined) return
    callAt(cluster, turn.from, () => {
      const readCpu = watchCpu(active)
      callAt(cluster, turn.to, () => {
        getOrCreate(times, turn.name, () => []).push(readCpu())
        watch(at + 1)
      })
    })
  }
  watch(0)
  return times
}

function summarizeRow(report: LiveRun, client: string, cpuTimes: readonly (number | null)[]): LiveFigures {
  const { jobs, p50Ms, p99Ms, failed, rejections, forwarded, isP99Disturbed } = summarizeJobs(report, client)
  // The median is checked for each row, because a stall that is too short to invalidate the whole run may still have
  // delayed most jobs of one row.
  const isMedianDisturbed = report.isDisturbed({ metric: { name: 'job_time', client }, aggregate: { kind: 'med' } })
  const isOverloaded = describeOverload(report) !== null || isMedianDisturbed
  return {
    p50Ms,
    p99Ms,
    isOverloaded,
    isP99Disturbed: isOverloaded || isP99Disturbed,
    failed,
    rejections,
    forwarded,
    activeCpuMicros: divideCpu(combineCpu(cpuTimes, sum), jobs),
    hasFailedOver: report.run.measurements.counts().elections > 0,
  }
}

/**
 * Throws if an invariant was violated, or if a job has failed with another error than a 412. In the table, such an
 * error would look like the failure of a mitigation.
 */
function checkErrors(report: LiveRun, error: FinishedJob['error']): void {
  if (report.evaluation.invariants.some(({ verdict }) => verdict === 'violated'))
    throw new Error(explainVerdict(report.result))
  if (error === undefined || report.run.measurements.counts().elections > 0) return
  // An overloaded machine can lose a request, and its figures are marked as not valid anyway.
  if (error.status === 0 && describeOverload(report) !== null) return
  const what = error.status === 0 ? 'got no response' : `failed with ${error.status}: ${error.errors.join(', ')}`
  throw new UserError(`a request of the fixed job ${what}. If the machine is busy, lower --rate.`)
}

/**
 * Runs the clusters, and returns the figures of each row by its name. With `givesUp`, returns null as soon as the
 * machine does not keep up, unless there was a failover, after which a lower rate would not help.
 */
export async function runTurns(
  clusters: readonly SharedCluster[],
  { givesUp }: { readonly givesUp: boolean },
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, LiveFigures> | null> {
  const ending = new AbortController()
  const ended = AbortSignal.any([ending.signal, ...(signal ? [signal] : [])])
  const [awaitStart, beforeCheck] = [createBarrier(clusters.length, ended), createBarrier(clusters.length, ended)]
  // The clusters look for their active node's thread one after another, because `findThread` needs the others to be
  // idle.
  let search: Promise<Process> = Promise.resolve({ pid: null })
  const run = async ({ scenario, turns }: SharedCluster): Promise<readonly (readonly [string, LiveFigures])[]> => {
    let active: Process = { pid: null }
    let cpuTimes: ReturnType<typeof watchTurns> = new Map()
    let unexpected: FinishedJob['error']
    const hooks: LiveHooks = {
      async beforeStart({ vaultAddress: address }) {
        search = search.then(() => findThread({ address, token: '', pid: process.pid }))
        active = await search
        await awaitStart()
      },
      onStart(cluster, isOverloaded) {
        cpuTimes = watchTurns(cluster, turns, active)
        const check = (): void => (isOverloaded() ? ending.abort(TOO_FAST) : cluster.after(OVERLOAD_CHECK_EVERY, check))
        if (givesUp) cluster.after(PATIENCE, check)
      },
      beforeCheck,
    }
    const onJob = ({ error }: FinishedJob): void => void (unexpected ??= error?.status === 412 ? undefined : error)
    const report = await runLive(scenario, { onJob }, ended, hooks)
    checkErrors(report, unexpected)
    return scenario.clients.map(({ name }) => [name, summarizeRow(report, name, cpuTimes.get(name) ?? [null])])
  }
  const measured = await Promise.all(
    clusters.map((one) =>
      run(one).catch((error: unknown) => {
        // The first error ends the other runs, and is thrown when all their clusters have stopped.
        ending.abort(error)
        return []
      }),
    ),
  )
  signal?.throwIfAborted()
  if (ending.signal.reason === TOO_FAST) return null
  ending.signal.throwIfAborted()
  const rows = measured.flat()
  const isTooFast = rows.some(([, row]) => row.isOverloaded) && !rows.some(([, row]) => row.hasFailedOver)
  return givesUp && isTooFast ? null : new Map(rows)
}
