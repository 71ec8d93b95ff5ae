/** Lists the ways in which a load balancer can divide a job's requests between the active node and a standby. */

import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { dryRun } from '../measuring/dry-run.ts'
import { pinJob } from './worst-case-jobs.ts'

/** The requests from the index `from` up to, but not including, `until` go to the standby. */
export interface Route {
  readonly from: number
  readonly until: number
}

export const ON_ACTIVE: Route = { from: Infinity, until: Infinity }
export const ON_STANDBY: Route = { from: 0, until: Infinity }

/** Returns the wanted routes, or the only route that the client's routing allows. */
export function restrictRoutes({ routing }: ClientLoad, wanted: readonly Route[]): readonly Route[] {
  if (routing.kind === 'active-only') return [ON_ACTIVE]
  return routing.kind === 'sticky' || routing.kind === 'node' ? [ON_STANDBY] : wanted
}

/**
 * Returns the routes that switch nodes once, and those that send only one of `reads` to the standby. A switch between
 * two reads that do not depend on each other is left out.
 */
export function listRoutes(scenario: Scenario, client: ClientLoad, reads: readonly number[] = []): readonly Route[] {
  const steps = dryRun(scenario).jobs[scenario.clients.indexOf(client)] ?? []
  const isPlainRead = (at: number): boolean => steps[at]?.kind === 'read' && client.flow[at]?.save.length === 0
  const switches = [...client.flow.keys()].filter((at) => at > 0 && !(isPlainRead(at - 1) && isPlainRead(at)))
  return restrictRoutes(client, [
    ON_STANDBY,
    ...switches.map((from) => ({ from, until: Infinity })),
    ...switches.map((until) => ({ from: 0, until })),
    ...[...new Set(reads)].map((from) => ({ from, until: from + 1 })),
  ])
}

/** Returns the routes on which a job moves to the standby, and stays there. */
export const listRoutesToStandby = (scenario: Scenario, client: ClientLoad): readonly Route[] =>
  listRoutes(scenario, client).filter(({ from, until }) => from !== Infinity && until === Infinity)

/** Returns a client that runs one job on this route, with the shortest waits between its retries. */
export function followRoute(scenario: Scenario, client: ClientLoad, { from, until }: Route): ClientLoad {
  const onStandby = pinJob(scenario, client, 0)
  const { flow: onActive } = pinJob(scenario, { ...client, routing: { kind: 'active-only' } }, Infinity)
  return {
    ...onStandby,
    flow: [...onActive.slice(0, from), ...onStandby.flow.slice(from, until), ...onActive.slice(until)],
  }
}

/** Returns the route that keeps a job on a standby, if the client's routing allows that. */
export const preferStandby = (client: ClientLoad): Route => restrictRoutes(client, [])[0] ?? ON_STANDBY
