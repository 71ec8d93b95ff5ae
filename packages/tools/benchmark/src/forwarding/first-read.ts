/**
 * Measures the first read with a new token: how long a job takes and how much CPU time the active node uses, for each
 * mitigation and lag. The jobs run on a live cluster, and are then simulated for comparison.
 */

import type { Host } from './host.ts'
import { runLiveJobs, startJobCluster, stopJobCluster, type JobCluster } from './live-jobs.ts'
import type { JobSettings } from './mitigations.ts'
import type { FirstRead, FirstReadRow, LiveFigures } from './result.ts'
import { simulateJobs } from './simulated-jobs.ts'

/**
 * The warm-up lasts as long as it takes to measure this many rows of the table. WARM_UP_MS_MAX caps it at the time that
 * V8 needs to optimize the code.
 */
const WARM_UP_ROWS = 7
const WARM_UP_MS_MAX = 12_000
/**
 * The most jobs that are simulated for one row. More would add little, because simulated jobs differ only in the random
 * waits between their retries.
 */
const SIMULATED_JOBS_MAX = 200
/**
 * In the simulation `distant`, a message between a client and a node takes this many milliseconds. The delay equals the
 * default between nodes, `network.replication`.
 */
export const DISTANT_CLIENT_MS = 0.2

export const DEFAULT_LAGS_MS: readonly number[] = [0, 10, 100, 1000]
const DEFAULT_STANDBYS = 2

export interface FirstReadOptions {
  /** The lags to measure, in milliseconds. */
  readonly lags?: readonly number[]
  readonly standbys?: number
  readonly rate: number
  readonly jobs: number
}

export async function measureFirstRead(
  { lags = DEFAULT_LAGS_MS, standbys = DEFAULT_STANDBYS, rate, jobs }: FirstReadOptions,
  { bin, onStage }: Host,
): Promise<FirstRead> {
  onStage('first read: warming up')
  const warmUpMs = Math.min(WARM_UP_MS_MAX, (WARM_UP_ROWS * 1000 * jobs) / rate)
  const start = (forwardsNewTokens: boolean): Promise<JobCluster> =>
    startJobCluster(bin, standbys, forwardsNewTokens, warmUpMs)
  const [usual, forwarding] = await Promise.all([start(false), start(true)])
  const measured: (readonly [JobSettings, LiveFigures])[] = []
  for (const lagMs of lags) {
    onStage(`first read: a lag of ${lagMs} ms`)
    for (const { process } of [usual, forwarding]) await process.inject('lag', { link: 'all', lag: `${lagMs}ms` })
    const rows = await runLiveJobs(({ forwardsNewTokens }) => (forwardsNewTokens ? forwarding : usual), { rate, jobs })
    for (const [mitigation, live] of rows) measured.push([{ mitigation, lagMs, standbys, rate, jobs }, live])
  }
  await Promise.all([usual, forwarding].map(stopJobCluster))
  // The simulations run last, because their garbage collection would delay live jobs.
  onStage('first read: simulating')
  return { standbys, rate, jobs, rows: measured.map(([settings, live]) => addSimulation(settings, live)) }
}

function addSimulation(settings: JobSettings, live: LiveFigures): FirstReadRow {
  const shorter = { ...settings, jobs: Math.min(settings.jobs, SIMULATED_JOBS_MAX) }
  const simulated = simulateJobs(shorter)
  const distant = simulateJobs(shorter, DISTANT_CLIENT_MS)
  return { mitigation: settings.mitigation.jsonName, lagMs: settings.lagMs, ...live, simulated, distant }
}
