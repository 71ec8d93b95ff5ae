/**
 * Computes the risk that a job loses the version of a secret that it has saved. KV keeps only `max_versions` versions,
 * so the job fails if that many writes happen to come before its read. A random sample rarely has such a peak.
 */

import { asObject, micros, sumBy, type Micros } from '@fourtwelve/protocol'
import { findFirstWriter, listChain, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { countEvenEvents, countRandomEvents, findChanceOfSum, type Chances } from './lost-versions/chances.ts'
import { findSharedReads, type SharedRead } from './dependencies.ts'
import { dryRun, removeLag } from '../measuring/dry-run.ts'
import { getUnchanged, type Workload } from '../workloads/workload.ts'
import {
  countKeptVersions,
  findHandOver,
  listVersionReads,
  measureTimeToRead,
  takeShortestPauses,
  type VersionRead,
} from './lost-versions/version-reads.ts'

/** A lag is safe only if at most this share of a client's jobs lose their version. */
const RISK_MAX = 1e-4

export const losesVersion = (scenario: Scenario, lag: Micros): boolean => findRiskOfLoss(scenario, lag) > RISK_MAX

export const losesVersionWithoutLag = (workload: Workload): boolean =>
  losesVersion(removeLag(getUnchanged(workload)), micros(0))

/** Returns the highest probability that a read finds its version removed. `scenario` must have `lag` on every link. */
export const findRiskOfLoss = (scenario: Scenario, lag: Micros): number =>
  Math.max(0, ...listVersionReads(scenario).map((read) => findRiskOfRead(scenario, read, lag)))

function findRiskOfRead(scenario: Scenario, read: VersionRead, lag: Micros): number {
  const { clients } = scenario
  const writes = findSharedReads(scenario, read.client).filter((one) => one.read === read.at && addsVersion(one))
  if (writes.length === 0) return 0
  const time = measureTimeToRead(scenario, read, lag)
  const counts = clients.flatMap((first): readonly Chances[] => {
    const caused = writes.filter(({ writer }) => findFirstWriter(writer, clients) === first)
    if (caused.length === 0) return []
    const isOwn = first === findFirstWriter(read.client, clients)
    const harmless = isOwn ? caused.filter((write) => isOutsideWait(write, read, clients)).length : 0
    // Jobs take the sessions in turn, so only some of them write the secret of the reader's session.
    const secrets = caused.every(isPerSession) ? (first.sessions ?? 1) : 1
    const countWrites = (jobs: number): number => {
      const forSecret = Math.ceil(Math.min(jobs, first.flowsMax ?? Infinity) / secrets)
      return sumBy(caused, ({ writer }) => Math.ceil(forSecret * countJobsPerFirst(writer, clients))) - harmless
    }
    // A session of a closed loop starts no job while it waits for its own read.
    const isAlone = first === read.client && first.arrival.kind === 'closed' && secrets === (first.sessions ?? 1)
    if (isAlone) return [[[countWrites(1), 1]]]
    return [countJobs(scenario, first, time, read.client).map(([jobs, chance]) => [countWrites(jobs), chance])]
  })
  return findChanceOfSum(counts, countKeptVersions(scenario, read))
}

/** Returns whether a write adds a version each time that it is sent. A write with a fixed `cas` succeeds only once. */
function addsVersion({ writer, write }: SharedRead): boolean {
  const request = writer.flow[write]
  if (request === undefined || typeof asObject(request.body?.['options'])['cas'] === 'number') return false
  return request.method !== 'DELETE' && request.path.includes('/data/')
}

const isPerSession = ({ writer, write }: SharedRead): boolean =>
  writer.flow[write]?.path.includes('${session}') === true

/**
 * Returns the average number of jobs that `client` runs for each job of the first client in its chain of hand-overs.
 */
const countJobsPerFirst = (client: ClientLoad, clients: readonly ClientLoad[]): number =>
  [client, ...listChain(client, clients)].reduce(
    (jobs, { arrival }) => (arrival.kind === 'per-hand-over' ? jobs * arrival.count : jobs),
    1,
  )

/**
 * Returns whether a write of the reading job, or of a job that it waits for, cannot remove the saved version, because
 * it comes no later than the request that saves that version, or after the read.
 */
function isOutsideWait({ writer, write }: SharedRead, read: VersionRead, clients: readonly ClientLoad[]): boolean {
  const { client, at, source } = read
  const handOvers = [source.client, ...listChain(source.client, clients)].map((one) => findHandOver(one, clients))
  const isEarly = [source, ...handOvers].some((place) => place?.client === writer && write <= place.at)
  return isEarly || (writer === client && write > at)
}

/**
 * Returns how many jobs a client starts within `time`. If the reading job belongs to that client, or waits for one of
 * its jobs, the count includes that job.
 */
function countJobs(scenario: Scenario, client: ClientLoad, time: number, reader: ClientLoad): Chances {
  const isOwn = client === findFirstWriter(reader, scenario.clients)
  const { arrival, sessions } = client
  const own = Number(isOwn)
  if (arrival.kind === 'closed') {
    const gap = arrival.think + dryRun({ ...scenario, clients: [takeShortestPauses(client)] }).time
    const running = (sessions ?? 1) - Number(client === reader)
    return countEvenEvents(time / gap).map(([rounds, chance]) => [own + rounds * running, chance])
  }
  if (!('per' in arrival)) return [[own, 1]]
  const { kind, count, per, burst = 1 } = arrival
  const mean = (time * count) / per / burst
  const bursts = kind === 'poisson' ? countRandomEvents(mean) : countEvenEvents(isOwn ? Math.floor(mean) : mean)
  return bursts.map(([others, chance]) => [(own + others) * burst, chance])
}
