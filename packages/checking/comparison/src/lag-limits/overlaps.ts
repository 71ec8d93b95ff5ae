/** Finds the lag above which the jobs of a client overlap, because they wait for standbys. */

import { findFirstWriter, listChain, listWriters, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { dryRun } from '../measuring/dry-run.ts'

/**
 * Returns the shortest time without lag from the end of a job to the start of the next, or 0 if they can overlap.
 * With several `sessions`, only the jobs of the same session count.
 */
export function findGap(scenario: Scenario, client: ClientLoad, sessions: number): number {
  const chain = [client, ...listChain(client, scenario.clients)]
  const startsSeveral = (one: ClientLoad): boolean =>
    one.arrival.kind === 'per-hand-over' && (one.arrival.count > 1 || listWriters(one, scenario.clients).length > 1)
  if (chain.some(startsSeveral)) return 0
  const first = findFirstWriter(client, scenario.clients)
  const { arrival } = first
  const { time } = dryRun(scenario)
  if (first.flowsMax === 1) return Infinity
  if (arrival.kind === 'closed' || arrival.kind === 'once') {
    if ((first.sessions ?? 1) > (first === client ? sessions : 1)) return 0
    // A loop waits for its own job, but not for the readers of its hand-over.
    return arrival.kind === 'once' ? Infinity : Math.max(0, arrival.think - (first === client ? 0 : time))
  }
  if (arrival.kind !== 'constant-rate') return 0
  const { per, count, burst = 1 } = arrival
  return Math.max(0, Math.floor((Math.floor(sessions / burst) * burst * per) / count) - time)
}

/**
 * Returns the lag above which a job can still be running when the next job starts. Each write can delay the job by one
 * lag, so this is the time between the jobs divided by the number of writes.
 */
export function findOverlapLag(scenario: Scenario, client: ClientLoad, sessions: number): number {
  if (client.arrival.kind === 'closed') return (client.sessions ?? 1) > sessions ? 0 : Infinity
  const { jobs } = dryRun(scenario)
  const writes = [client, ...listChain(client, scenario.clients)]
    .flatMap((one) => jobs[scenario.clients.indexOf(one)] ?? [])
    .filter(({ kind }) => kind !== 'read')
  return findGap(scenario, client, sessions) / Math.max(1, writes.length)
}
