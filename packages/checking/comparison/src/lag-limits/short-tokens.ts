/** Finds the tokens, secret IDs and leases that can expire while their job waits for standbys. */

import { CLIENT_PRESETS, listWaits, NO_TIMEOUT } from '@fourtwelve/client'
import { dialectOf, micros, seconds, sumBy, type Micros } from '@fourtwelve/protocol'
import {
  findSender,
  listChain,
  namesUsedBy,
  resolvePolicy,
  valueAt,
  type ClientLoad,
  type FlowRequest,
  type Scenario,
} from '@fourtwelve/scenario'
import { listLinkedClients, listSteps } from './dependencies.ts'
import { dryRun } from '../measuring/dry-run.ts'

const TIMEOUT: Micros = CLIENT_PRESETS.go.timeout

/**
 * Returns how long a request can take. That is the timeout of Vault's Go client, which most presets have. A client
 * without a timeout is assumed to take that long in addition to the waits between its retries.
 */
export function findRequestTimeMax({ clients, server }: Scenario): Micros {
  const waits = clients
    .flatMap((client) => client.flow.map((request) => resolvePolicy(findSender(client, request), dialectOf(server))))
    .map(({ timeout, retry }) => (timeout === NO_TIMEOUT ? sumBy(listWaits(retry), ({ max }) => max) : 0))
  return micros(TIMEOUT + waits.reduce((a, b) => Math.max(a, b), 0))
}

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
  const longest = findRequestTimeMax(scenario)
  const time = sumBy(requests, ({ pause, longerPauses = [] }) => pause + Math.max(0, ...longerPauses) + longest)
  return (findShortestTtl(scenario, client, requests) ?? Infinity) < time + Math.max(0, ...listAheads(client))
}

export const listAheads = ({ arrival }: ClientLoad): readonly Micros[] => ('ahead' in arrival ? arrival.ahead : [])
