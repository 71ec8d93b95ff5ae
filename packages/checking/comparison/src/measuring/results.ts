/** What the jobs of one or more runs did, and the figures that compare mitigations. */

import { nodesOfTopology } from '@fourtwelve/runtime-contract'
import {
  findPercentile,
  isReadMethod,
  isSuccessStatus,
  micros,
  rankPercentile,
  sumBy,
  type Micros,
} from '@fourtwelve/protocol'
import {
  findUnmetByBoth,
  type ClientLoad,
  type CountName,
  type FlowRequest,
  type ScenarioRun,
  type Unmet,
} from '@fourtwelve/scenario'
import { addRejections, countRejections, NO_REJECTIONS, type Rejections } from './logged-requests.ts'
import { estimateLoad, type Load } from './node-load.ts'
import type { Workload } from '../workloads/workload.ts'

/** The totals must stay plain data, because they are sent between threads and saved in files. */
export interface JobTotals extends Load {
  readonly jobs: number
  readonly failed: number
  readonly oldValue: number
  readonly missedHandOver: number
  /** The number of all stale reads, whoever made the missed write, and whether or not a job depends on it. */
  readonly staleReads: number
  /** The stale reads that an audit log would show, which are those of KV version 2 data. */
  readonly staleSecretReads: number
  /** The stale reads of KV version 2 data that missed a write which their job depends on. */
  readonly missedSecretReads: number
  /** The reads that lacked a write which their job depends on, even where the value happened to be the same. */
  readonly missedWrites: number
  /**
   * Maps the name of a request other than a GET or LIST to the status with which a node answered it, although the node
   * lacked a write that the job depends on. The field is absent if no node did so.
   */
  readonly staleAnswers?: Readonly<Record<string, number>> | undefined
  /** The counts of jobs and stale reads for each client, by its name. */
  readonly clients: Readonly<Record<string, JobCounts>>
  /** With rare stalls, shares and times come from runs with and without stalls, each by its weight. */
  readonly strata?: readonly Stratum[] | undefined
  /** The durations of the jobs that did not fail, in increasing order. Waiting for a hand-over does not count. */
  readonly times: readonly Micros[]
  readonly operations: number
  /** The number of operations that the active node handled, completely or in part. */
  readonly onActive: number
  /** Keys that were written or deleted. */
  readonly writes: number
  /** Rejected attempts by status and reason, without 412s. */
  readonly rejections: Readonly<Record<string, number>>
  /** For each of the workload's `lagErrors`, what happened to the requests that stand for it. */
  readonly lagErrors: readonly Rejections[]
  /** The features that requests needed, but that are not simulated. */
  readonly unsupported: readonly string[]
  /** `unmet` has the conditions of the workload that none of the runs has met. The pages leave it out. */
  readonly unmet?: readonly Unmet[] | undefined
  /** `uncheckedStep` is the number of the first step that got an error which the file does not expect. */
  readonly uncheckedStep?: number | undefined
  /** Measured replication lags of all standbys, evenly spread over their distribution. */
  readonly lags: readonly Micros[]
  /** The fingerprint of a single simulated run. It is null for several runs, and for a live one. */
  readonly fingerprint: string | null
}

type JobCounts = Pick<
  JobTotals,
  'jobs' | 'failed' | 'oldValue' | 'missedHandOver' | 'staleReads' | 'staleSecretReads' | 'missedSecretReads'
>

interface Stratum {
  readonly weight: number
  readonly totals: JobTotals
}

export const NO_JOBS: JobTotals = {
  jobs: 0,
  failed: 0,
  oldValue: 0,
  missedHandOver: 0,
  staleReads: 0,
  staleSecretReads: 0,
  missedSecretReads: 0,
  missedWrites: 0,
  activeLoad: 0,
  standbyLoad: 0,
  jobRate: 0,
  clients: {},
  times: [],
  operations: 0,
  onActive: 0,
  writes: 0,
  rejections: {},
  lagErrors: [],
  unsupported: [],
  lags: [],
  fingerprint: null,
}

const LAG_PERCENTILES: readonly number[] = Array.from({ length: 20 }, (_, at) => 5 * at + 2.5)

export const nameRequest = ({ method, path }: FlowRequest): string => `${method} ${path}`

export function totalsOf(run: ScenarioRun & { readonly fingerprint?: string | null }, workload: Workload): JobTotals {
  const { measurements, fingerprint = null } = run
  const { topology, clients } = workload
  const countJobs = ({ name: client, flow }: ClientLoad): JobCounts => {
    const count = (name: CountName): number => measurements.value({ name, client }, { kind: 'count' })
    const reads = flow.flatMap(({ method, path }, at) =>
      method === 'GET' && path.includes('/data/') ? [measurements.flowSteps.find(client, at)] : [],
    )
    return {
      jobs: count('jobs'),
      failed: count('failed_jobs'),
      oldValue: count('old_value_jobs'),
      missedHandOver: count('missed_hand_over_jobs'),
      staleReads: count('stale_reads'),
      staleSecretReads: sumBy(reads, ({ stale }) => stale),
      missedSecretReads: sumBy(reads, ({ missed }) => missed),
    }
  }
  const ofClients = Object.fromEntries(clients.map((client) => [client.name, countJobs(client)]))
  const rejections: Record<string, number> = {}
  for (const { status, reason, count } of clients.flatMap(({ name }) => measurements.rejections(name)))
    rejections[`${status} ${reason}`] = (rejections[`${status} ${reason}`] ?? 0) + count
  const staleAnswers = clients.flatMap(({ name, flow }) =>
    flow.flatMap((request, at) => {
      const status = isReadMethod(request.method) ? null : measurements.flowSteps.find(name, at).missedStatus
      return status === null ? [] : [[nameRequest(request), status] as const]
    }),
  )
  const counts = measurements.counts()
  const lags = nodesOfTopology(topology).map((node) => measurements.replicationLag.of(node))
  return {
    ...Object.values(ofClients).reduce(addCounts, NO_JOBS),
    missedWrites: measurements.missedWrites(),
    staleAnswers: staleAnswers.length === 0 ? undefined : Object.fromEntries(staleAnswers),
    ...estimateLoad(measurements, workload),
    clients: ofClients,
    times: [...measurements.jobTimes().sorted()].filter(Number.isFinite).map(micros),
    operations: counts.operations,
    onActive: counts.on_active_node,
    writes: counts.storage_writes,
    rejections,
    lagErrors: countRejections(run, workload),
    unsupported: measurements.unsupported(),
    uncheckedStep: run.steps.find(({ verdict, reply }) => verdict === 'fail' && !isSuccessStatus(reply?.status ?? 200))
      ?.step,
    lags: sorted(
      lags.flatMap((lag) =>
        lag === null ? [] : LAG_PERCENTILES.map((percent) => micros(lag.lags.value({ kind: 'percentile', percent }))),
      ),
    ),
    fingerprint,
  }
}

export function addTotals(a: JobTotals, b: JobTotals): JobTotals {
  const rejections: Record<string, number> = { ...a.rejections }
  for (const [reason, count] of Object.entries(b.rejections)) rejections[reason] = (rejections[reason] ?? 0) + count
  const average = (name: keyof Load): number => share(a[name] * a.jobs + b[name] * b.jobs, a.jobs + b.jobs)
  return {
    ...addCounts(a, b),
    missedWrites: a.missedWrites + b.missedWrites,
    staleAnswers: a.staleAnswers === undefined ? b.staleAnswers : { ...b.staleAnswers, ...a.staleAnswers },
    activeLoad: average('activeLoad'),
    standbyLoad: average('standbyLoad'),
    jobRate: average('jobRate'),
    clients: Object.fromEntries(
      Object.entries(b.clients).map(([name, counts]) => [
        name,
        a === NO_JOBS ? counts : addCounts(a.clients[name] ?? NO_JOBS, counts),
      ]),
    ),
    strata: b.strata?.map(({ weight, totals }, at) => ({
      weight,
      totals: addTotals(a.strata?.[at]?.totals ?? NO_JOBS, totals),
    })),
    times: sorted([...a.times, ...b.times]),
    operations: a.operations + b.operations,
    onActive: a.onActive + b.onActive,
    writes: a.writes + b.writes,
    rejections,
    lagErrors: b.lagErrors.map((counts, at) => addRejections(counts, a.lagErrors[at])),
    unsupported: [...new Set([...a.unsupported, ...b.unsupported])].sort(),
    unmet: findUnmetByBoth(a.unmet, b.unmet),
    uncheckedStep: a.uncheckedStep ?? b.uncheckedStep,
    lags: sorted([...a.lags, ...b.lags]),
    fingerprint: a === NO_JOBS ? b.fingerprint : null,
  }
}

const addCounts = (a: JobCounts, b: JobCounts): JobCounts => ({
  jobs: a.jobs + b.jobs,
  failed: a.failed + b.failed,
  oldValue: a.oldValue + b.oldValue,
  missedHandOver: a.missedHandOver + b.missedHandOver,
  staleReads: a.staleReads + b.staleReads,
  staleSecretReads: a.staleSecretReads + b.staleSecretReads,
  missedSecretReads: a.missedSecretReads + b.missedSecretReads,
})

/** Joins a run with frequent stalls, which stands for the share `weight` of the time, and a run without any. */
export const weighTotals = (stalled: JobTotals, calm: JobTotals, weight: number): JobTotals => ({
  ...addTotals(stalled, calm),
  // The higher load of the two runs counts, because a node must not be overloaded in either.
  activeLoad: Math.max(stalled.activeLoad, calm.activeLoad),
  standbyLoad: Math.max(stalled.standbyLoad, calm.standbyLoad),
  lags: calm.lags,
  unmet: stalled.unmet,
  strata: [
    { weight, totals: stalled },
    { weight: 1 - weight, totals: calm },
  ],
})

/** Narrows the counts of jobs to those of some clients. */
export const selectClients = (totals: JobTotals, names: readonly string[]): JobTotals => ({
  ...NO_JOBS,
  ...names.map((name) => totals.clients[name] ?? NO_JOBS).reduce(addCounts, NO_JOBS),
  strata: totals.strata?.map((stratum) => ({ ...stratum, totals: selectClients(stratum.totals, names) })),
})

/** Returns the most frequent reason for which an attempt was rejected, apart from 412s. */
export const findMainError = ({ rejections }: JobTotals): string =>
  Object.entries(rejections)
    .toSorted(([, a], [, b]) => b - a)[0]?.[0]
    .trim() ?? 'a response that their flow does not expect'

const sorted = (times: Micros[]): readonly Micros[] => times.sort((one, other) => one - other)

const share = (part: number, whole: number): number => (whole === 0 ? 0 : part / whole)

type Figure = (totals: JobTotals) => number

const weigh = (totals: JobTotals, figure: Figure): number =>
  totals.strata?.reduce((sum, stratum) => sum + stratum.weight * figure(stratum.totals), 0) ?? figure(totals)

export const failedShare: Figure = (totals) => weigh(totals, ({ failed, jobs }) => share(failed, jobs))
export const oldValueShare: Figure = (totals) => weigh(totals, ({ oldValue, jobs }) => share(oldValue, jobs))
export const missedHandOverShare: Figure = (totals) =>
  weigh(totals, ({ missedHandOver, jobs }) => share(missedHandOver, jobs))
/** Counts the jobs that did not fail, but lacked a write that they depend on: their own, or that of another job. */
export const countOutdated: Figure = ({ oldValue, missedHandOver }) => oldValue + missedHandOver
export const outdatedShare: Figure = (totals) => weigh(totals, (one) => share(countOutdated(one), one.jobs))
export const wrongShare: Figure = (totals) => weigh(totals, (one) => share(one.failed + countOutdated(one), one.jobs))
export const countPerJob = (totals: JobTotals, name: keyof JobCounts): number =>
  weigh(totals, (one) => share(one[name], one.jobs))
/** Returns the share of simulated attempts that were rejected, for the kind of request in `lagErrors[at]`. */
export const rejectedShare = (totals: JobTotals, at: number): number =>
  weigh(totals, ({ lagErrors }) => {
    const { rejected, attempts } = lagErrors[at] ?? NO_REJECTIONS
    return share(rejected, attempts)
  })
export const activeShare: Figure = (totals) => weigh(totals, ({ onActive, operations }) => share(onActive, operations))
export const writesPerJob: Figure = (totals) => weigh(totals, ({ writes, jobs }) => share(writes, jobs))

const weighInterval = (totals: JobTotals, countPart: Figure): Interval => ({
  low: weigh(totals, (one) => shareInterval(countPart(one), one.jobs).low),
  high: weigh(totals, (one) => shareInterval(countPart(one), one.jobs).high),
})

export const failedInterval = (totals: JobTotals): Interval => weighInterval(totals, ({ failed }) => failed)
export const oldValueInterval = (totals: JobTotals): Interval => weighInterval(totals, ({ oldValue }) => oldValue)
export const outdatedInterval = (totals: JobTotals): Interval => weighInterval(totals, countOutdated)
export const missedHandOverInterval = (totals: JobTotals): Interval =>
  weighInterval(totals, ({ missedHandOver }) => missedHandOver)

/** Returns the time within which `percent` of all jobs finish, or null if too many fail for that. */
export function jobTime({ times, jobs, strata }: JobTotals, percent: number): Micros | null {
  if (strata === undefined) return times[rankPercentile(percent, jobs) - 1] ?? null
  const weighted = strata.flatMap(({ weight, totals }) =>
    totals.times.map((time) => ({ time, weight: weight / totals.jobs })),
  )
  // The sum starts slightly above 0, so that its rounding errors cannot keep it below a share that it has reached.
  let done = 1e-9
  return weighted.sort((a, b) => a.time - b.time).find(({ weight }) => (done += weight) >= percent / 100)?.time ?? null
}

/** Returns a percentile of the measured lag, or null if no standby applied a write. */
export const measuredLag = ({ lags }: JobTotals, percent: number): Micros | null =>
  findPercentile(lags, percent) ?? null

/** The 97.5th percentile of the standard normal distribution. */
const Z = 1.959964

export interface Interval {
  readonly low: number
  readonly high: number
}

/** Wilson's interval: the true share is in it with a probability of 95 %. */
export function shareInterval(part: number, whole: number): Interval {
  if (whole === 0) return { low: 0, high: 1 }
  const p = part / whole
  const scale = 1 + (Z * Z) / whole
  const center = (p + (Z * Z) / (2 * whole)) / scale
  const spread = (Z / scale) * Math.sqrt((p * (1 - p)) / whole + (Z * Z) / (4 * whole * whole))
  return { low: part === 0 ? 0 : center - spread, high: part === whole ? 1 : center + spread }
}
