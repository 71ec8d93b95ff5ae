/** Finds the tokens, secret IDs and leases that can expire while their job waits for standbys. */

import { seconds, sumBy, type Micros } from '@fourtwelve/protocol'
import { listChain, namesUsedBy, valueAt, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'
import { listLinkedClients, listSteps } from './dependencies.ts'
import { dryRun } from '../measuring/dry-run.ts'

/** A request is assumed to take at most as long as the default timeout of Vault's Go client. */
export const WAIT_MAX: Micros = seconds(60)

/** A response states the seconds for which its result is valid in one of these fields. */
const TTL_FIELDS = [['auth', 'lease_duration'], ['wrap_info', 'ttl'], ['data', 'secret_id_ttl'], ['lease_duration']]

/** Returns the shortest TTL of the values that a job creates or receives, and uses in one of `requests`. */
function findShortestTtl(scenario: Scenario, client: ClientLoad, requests: readonly FlowRequest[]): Micros | undefined {
  const used = new Set(requests.flatMap(namesUsedBy).map(({ name }) => name))
  const ttls = [client, ...listChain(client, scenario.clients)].flatMap((one) =>
    (dryRun(scenario).exchanges[scenario.clients.indexOf(one)] ?? [])
      .filter((_, at) => one.flow[at]?.save.some(({ name }) => used.has(name)))
      .flatMap((exchange) => TTL_FIELDS.flatMap((path) => Number(valueAt(exchange?.reply.body ?? null, path)) || [])),
  )
  return ttls.length === 0 ? undefined : seconds(Math.min(...ttls))
}

/**
 * Returns the TTL of a token that the job renews. A standby rejects that token only if it has the login but not the
 * renewal. A standby that lags by more than the TTL may lack both, and forward the request.
 */
export function findRenewedTtl(scenario: Scenario, client: ClientLoad): Micros | undefined {
  const renewals = client.flow.filter((_, at) => listSteps(scenario, client)[at]?.kind === 'renewal')
  return findShortestTtl(scenario, client, renewals)
}

/** Returns whether pauses and waits for standbys can together outlast a value that the job creates or receives. */
export function mayOutliveTtl(scenario: Scenario, client: ClientLoad): boolean {
  const requests = listLinkedClients(scenario, [client]).flatMap(({ flow }) => flow)
  const time = sumBy(requests, ({ pause, longerPauses = [] }) => pause + Math.max(0, ...longerPauses) + WAIT_MAX)
  return (findShortestTtl(scenario, client, requests) ?? Infinity) < time + Math.max(0, ...listAheads(client))
}

export const listAheads = ({ arrival }: ClientLoad): readonly Micros[] => ('ahead' in arrival ? arrival.ahead : [])
