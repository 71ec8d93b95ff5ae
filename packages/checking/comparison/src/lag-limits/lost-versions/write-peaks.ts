/**
 * Computes the risk that a job loses the version of a secret that it has saved. KV keeps only `max_versions` versions,
 * so the job fails if that many writes happen to come before its read. A random sample rarely has such a peak.
 */

import { sumBy, type Micros } from '@fourtwelve/protocol'
import { findFirstWriter, listChain, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { countEvenEvents, countRandomEvents, findChanceOfSum, type Chances } from './chances.ts'
import { findSharedReads, type SharedRead } from '../dependencies.ts'
import { dryRun } from '../../measuring/dry-run.ts'
import {
  countKeptVersions,
  findHandOver,
  listVersionReads,
  measureTimeToRead,
  type VersionRead,
} from './version-reads.ts'

/** A lag is safe only if at most this share of a client's jobs lose their version. */
const RISK_MAX = 1e-4

export const losesVersion = (scenario: Scenario, lag: Micros): boolean => findRiskOfLoss(scenario, lag) > RISK_MAX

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
    const perJob = sumBy(caused, ({ writer }) => countJobsPerFirst(writer, clients))
    const harmless = isOwn ? caused.filter((write) => isOutsideWait(write, read, clients)).length : 0
    // Jobs take the sessions in turn, so only some of them write the secret of the reader's session.
    const secrets = caused.every(isPerSession) ? (first.sessions ?? 1) : 1
    const countWrites = (jobs: number): number =>
      Math.ceil(Math.min(jobs, findJobsMax(first, clients)) / secrets) * perJob - harmless
    return [countJobs(scenario, first, time, isOwn).map(([jobs, chance]) => [countWrites(jobs), chance])]
  })
  return findChanceOfSum(counts, countKeptVersions(scenario, read))
}

function addsVersion({ writer, write }: SharedRead): boolean {
  const request = writer.flow[write]
  return request !== undefined && request.method !== 'DELETE' && request.path.includes('/data/')
}

const isPerSession = ({ writer, write }: SharedRead): boolean =>
  writer.flow[write]?.path.includes('${session}') === true

/** Returns the most jobs of `client` that one job at the start of its chain of hand-overs causes. */
const countJobsPerFirst = (client: ClientLoad, clients: readonly ClientLoad[]): number =>
  [client, ...listChain(client, clients)].reduce(
    (jobs, { arrival }) => (arrival.kind === 'per-hand-over' ? jobs * Math.ceil(arrival.count) : jobs),
    1,
  )

/** Returns whether the reading job, or one that it waits for, makes this write too early or too late to harm it. */
function isOutsideWait({ writer, write }: SharedRead, read: VersionRead, clients: readonly ClientLoad[]): boolean {
  const { client, at, source } = read
  const handOvers = [source.client, ...listChain(source.client, clients)].map((one) => findHandOver(one, clients))
  const isEarly = [source, ...handOvers].some((place) => place?.client === writer && write <= place.at)
  return isEarly || (writer === client && write > at)
}

/** If every client has a `flows_max`, those numbers only size the sample, and the real jobs go on. */
const findJobsMax = (client: ClientLoad, clients: readonly ClientLoad[]): number =>
  clients.some(({ arrival, flowsMax }) => flowsMax === null && arrival.kind !== 'per-hand-over')
    ? (client.flowsMax ?? Infinity)
    : Infinity

/** Returns how many jobs a client starts within `time`. With `isOwn`, that time begins with one of them. */
function countJobs(scenario: Scenario, client: ClientLoad, time: number, isOwn: boolean): Chances {
  const { arrival, sessions } = client
  const own = Number(isOwn)
  if (arrival.kind === 'closed') {
    const gap = arrival.think + dryRun({ ...scenario, clients: [client] }).time
    return countEvenEvents(time / gap).map(([rounds, chance]) => [own + rounds * ((sessions ?? 1) - own), chance])
  }
  if (!('per' in arrival)) return [[own, 1]]
  const { kind, count, per, burst = 1 } = arrival
  const mean = (time * count) / per / burst
  const bursts = kind === 'poisson' ? countRandomEvents(mean) : countEvenEvents(isOwn ? Math.floor(mean) : mean)
  return bursts.map(([others, chance]) => [(own + others) * burst, chance])
}
