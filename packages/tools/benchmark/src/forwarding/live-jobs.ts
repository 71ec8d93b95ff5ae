/** Runs many jobs on live clusters: at full load to warm them up, and at a fixed rate to measure them. */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { setTimeout as sleep } from 'node:timers/promises'
import { watchCpu } from '../measuring/cpu-time.ts'
import { takeTurns } from '../measuring/turns.ts'
import { hasAnyFailedOver } from './failovers.ts'
import { runLiveJob, setLag, type JobCluster } from './job-cluster.ts'
import { JobTally } from './job-tally.ts'
import { MITIGATIONS, type Mitigation } from './mitigations.ts'
import type { Pace } from './paces.ts'
import type { LiveFigures } from './result.ts'

/** The warm-up has a lag, so that it also runs the code for 412s and for forwarding. */
const WARM_UP_LAG_MS = 10
const WARM_UP_JOBS_AT_ONCE = 8
const TURN_MS = 200
/** A row is not given up before it has had this many turns, because one short stall can delay all jobs of a turn. */
const TURNS_MIN = 3

/** Only the cluster `forwarding` has the setting `allow_forwarding_via_token`. */
export type JobClusters = Readonly<Record<'usual' | 'forwarding', JobCluster>>

const chooseCluster = (clusters: JobClusters, { forwardsNewTokens }: Mitigation): JobCluster =>
  forwardsNewTokens ? clusters.forwarding : clusters.usual

export async function setLags(clusters: JobClusters, lagMs: number): Promise<void> {
  await Promise.all(Object.values(clusters).map((cluster) => setLag(cluster, lagMs)))
}

/**
 * Runs at least this many jobs on each cluster, so that V8 optimizes the code for all mitigations, both in the nodes
 * and in this process. Returns the jobs a second that the machine has served in the second half.
 */
export async function warmUp(clusters: JobClusters, jobs: number): Promise<number> {
  await setLags(clusters, WARM_UP_LAG_MS)
  const round = MITIGATIONS.flatMap((mitigation) => Object.values(clusters).map((cluster) => ({ mitigation, cluster })))
  const half = Array.from({ length: Math.ceil(jobs / 2 / MITIGATIONS.length) }, () => round).flat()
  const runHalf = async (): Promise<number> => {
    const began = performance.now()
    const waiting = half.values()
    const runWaiting = async (): Promise<void> => {
      for (const { mitigation, cluster } of waiting)
        await runLiveJob(cluster, mitigation, { ...CLIENT_PRESETS[mitigation.preset], retry: { kind: 'none' } }, began)
    }
    await Promise.all(Array.from({ length: WARM_UP_JOBS_AT_ONCE }, runWaiting))
    return (1000 * half.length) / (performance.now() - began)
  }
  await runHalf()
  return runHalf()
}

/** Sleeps until `performance.now()` has reached `time`. It loops because a timer can fire early. */
async function sleepUntil(time: number): Promise<void> {
  while (performance.now() < time) await sleep(time - performance.now())
}

/**
 * Runs `jobs` jobs for each mitigation at a fixed rate, and returns the figures of each mitigation. A job's time is
 * measured from its scheduled start, so a stall counts for all jobs that it delays.
 *
 * The mitigations alternate in short turns, because the speed of a machine drifts by more than the cost of forwarding.
 * The active node's CPU time is attributed to the current turn, which is correct because the retries of earlier turns
 * reach only the standby.
 *
 * With `givesUp`, the function returns null as soon as a row shows that the machine does not keep up. It does
 * not give up after a failover, because a lower rate would not make the table valid.
 */
export async function runLiveJobs(
  clusters: JobClusters,
  { rate, jobs }: Pace,
  { givesUp }: { readonly givesUp: boolean },
): Promise<readonly (readonly [Mitigation, LiveFigures])[] | null> {
  const rows = MITIGATIONS.map((mitigation) => ({ mitigation, started: 0, tally: new JobTally() }))
  const jobsEachTurn = Math.ceil((rate * TURN_MS) / 1000)
  const running: Promise<unknown>[] = []
  const errors: unknown[] = []
  const checkFailover = (): Promise<boolean> =>
    hasAnyFailedOver(Object.values(clusters).map(({ hasFailedOver }) => hasFailedOver))
  let isGivenUp = false
  let next = performance.now()
  await takeTurns(Math.ceil(jobs / jobsEachTurn), rows, async (row) => {
    const { mitigation, tally } = row
    isGivenUp ||= givesUp && row.started >= TURNS_MIN * jobsEachTurn && tally.isOverloaded && !(await checkFailover())
    if (isGivenUp) return
    const cluster = chooseCluster(clusters, mitigation)
    const readCpu = watchCpu(cluster.active)
    for (let nth = 0; nth < jobsEachTurn && row.started < jobs && errors.length === 0; nth++) {
      row.started += 1
      running.push(
        runLiveJob(cluster, mitigation, CLIENT_PRESETS[mitigation.preset], next).then(
          (job) => tally.add(job),
          (error: unknown) => errors.push(error),
        ),
      )
      next += 1000 / rate
      await sleepUntil(next)
    }
    tally.addCpu(readCpu())
  })
  await Promise.all(running)
  if (errors.length > 0) throw errors[0]
  const hasFailedOver = await checkFailover()
  isGivenUp ||= givesUp && !hasFailedOver && rows.some(({ tally }) => tally.isOverloaded)
  return isGivenUp ? null : rows.map(({ mitigation, tally }) => [mitigation, { ...tally.summarize(), hasFailedOver }])
}
