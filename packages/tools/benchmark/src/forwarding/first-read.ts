/**
 * Measures the first read with a new token: how long a job takes and how much CPU time the active node uses, for each
 * mitigation and lag. The jobs run on a live cluster, and are then simulated for comparison.
 */

import { count } from '@fourtwelve/text'
import type { Host } from './host.ts'
import { startJobCluster, stopJobCluster } from './job-cluster.ts'
import { runLiveJobs, setLags, warmUp, type JobClusters } from './live-jobs.ts'
import type { JobSettings, Mitigation } from './mitigations.ts'
import { DEFAULT_JOBS, listPaces, type Pace } from './paces.ts'
import type { FirstRead, FirstReadRow, LiveFigures } from './result.ts'
import { simulateJobs } from './simulated-jobs.ts'

/**
 * Each cluster warms up with as many jobs as this many rows have, but with at most `WARM_UP_JOBS_MAX`, which is enough
 * for V8 to optimize the code.
 */
const WARM_UP_ROWS = 10
const WARM_UP_JOBS_MAX = 800
/**
 * The most jobs that are simulated for one row. More would add little, because simulated jobs differ only in the random
 * waits between their retries.
 */
const SIMULATED_JOBS_MAX = 200
/** A row without retries needs fewer simulated jobs, because its jobs have no random waits and hardly differ. */
const SIMULATED_JOBS_WITHOUT_RETRIES_MAX = 40
/**
 * In the simulation `distant`, a message between a client and a node takes this many milliseconds. The delay equals the
 * default between nodes, `network.replication`.
 */
export const DISTANT_CLIENT_MS = 0.2

export const DEFAULT_LAGS_MS: readonly number[] = [0, 10, 100, 1000]
const DEFAULT_STANDBYS = 2

export interface FirstReadOptions extends Partial<Pace> {
  /** The lags to measure, in milliseconds. */
  readonly lags?: readonly number[]
  readonly standbys?: number
}

interface LiveRow {
  readonly mitigation: Mitigation
  readonly lagMs: number
  readonly live: LiveFigures
}

interface MeasuredLags {
  readonly pace: Pace
  readonly rows: readonly LiveRow[]
}

export async function measureFirstRead(options: FirstReadOptions, { bin, onStage, onRows }: Host): Promise<FirstRead> {
  const { lags = DEFAULT_LAGS_MS, standbys = DEFAULT_STANDBYS, jobs = DEFAULT_JOBS } = options
  onStage('first read: warming up')
  const [usual, forwarding] = await Promise.all([
    startJobCluster(bin, standbys, false),
    startJobCluster(bin, standbys, true),
  ])
  const clusters = { usual, forwarding }
  const warmUpRate = await warmUp(clusters, Math.min(WARM_UP_JOBS_MAX, WARM_UP_ROWS * jobs))
  const simulate = ({ pace, rows }: MeasuredLags): FirstRead => {
    const setup = { standbys, ...pace }
    return { ...setup, rows: rows.map(({ live, ...row }) => addSimulation({ ...setup, ...row }, live)) }
  }
  const measured = await measureLags(clusters, lags, listPaces(options, warmUpRate), onStage, (finished) =>
    onRows?.(() => ({ firstRead: simulate(finished) })),
  )
  await Promise.all([usual, forwarding].map(stopJobCluster))
  // The simulations run last, because their garbage collection would delay live jobs.
  onStage('first read: simulating')
  return simulate(measured)
}

/**
 * Measures all lags at the first pace that the machine keeps up with, or else at the last pace. A table has only one
 * rate, so each pace begins again with the first lag.
 */
export async function measureLags(
  clusters: JobClusters,
  lags: readonly number[],
  [pace, ...slower]: readonly Pace[],
  onStage: Host['onStage'],
  onLag?: (finished: MeasuredLags) => void,
): Promise<MeasuredLags> {
  if (pace === undefined) throw new Error('the first read has no rate to measure at')
  const rows: LiveRow[] = []
  for (const lagMs of lags) {
    onStage(`first read: a lag of ${lagMs} ms`, `${count(pace.rate, 'job')} a second`)
    await setLags(clusters, lagMs)
    const measured = await runLiveJobs(clusters, pace, { givesUp: slower.length > 0 })
    if (measured === null) return measureLags(clusters, lags, slower, onStage, onLag)
    for (const [mitigation, live] of measured) rows.push({ mitigation, lagMs, live })
    onLag?.({ pace, rows })
  }
  return { pace, rows }
}

function addSimulation(settings: JobSettings, live: LiveFigures): FirstReadRow {
  const jobsMax = settings.mitigation.preset === 'none' ? SIMULATED_JOBS_WITHOUT_RETRIES_MAX : SIMULATED_JOBS_MAX
  const shorter = { ...settings, jobs: Math.min(settings.jobs, jobsMax) }
  const simulated = simulateJobs(shorter)
  const distant = simulateJobs(shorter, DISTANT_CLIENT_MS)
  return { mitigation: settings.mitigation.jsonName, lagMs: settings.lagMs, ...live, simulated, distant }
}
