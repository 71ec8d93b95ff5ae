/** Finds the tokens that can expire while their job waits for standbys. */

import { micros, seconds, sumBy, type Micros } from '@fourtwelve/protocol'
import { listChain, namesUsedBy, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'
import { listLinkedClients, listSteps } from './dependencies.ts'

/** A request is assumed to take at most as long as the default timeout of Vault's Go client. */
export const WAIT_MAX: Micros = seconds(60)

/** Returns the shortest TTL of the tokens that a job creates or receives, and uses in one of `requests`. */
function findShortestTtl(scenario: Scenario, client: ClientLoad, requests: readonly FlowRequest[]): Micros | undefined {
  const used = new Set(requests.flatMap(namesUsedBy).map(({ name }) => name))
  const ttls = [client, ...listChain(client, scenario.clients)].flatMap((one) =>
    listSteps(scenario, one).flatMap((step, at) =>
      'ttl' in step && step.ttl > 0 && one.flow[at]?.save.some(({ name }) => used.has(name)) ? [step.ttl] : [],
    ),
  )
  return ttls.length === 0 ? undefined : micros(Math.min(...ttls))
}

/**
 * Returns the TTL of a token that the job renews. A standby rejects that token only if it has the login but not the
 * renewal. A standby that lags by more than the TTL may lack both, and forward the request.
 */
export function findRenewedTtl(scenario: Scenario, client: ClientLoad): Micros | undefined {
  const renewals = client.flow.filter((_, at) => listSteps(scenario, client)[at]?.kind === 'renewal')
  return findShortestTtl(scenario, client, renewals)
}

/** Returns whether pauses and waits for standbys can together outlast a token that the job creates or receives. */
export function mayOutliveToken(scenario: Scenario, client: ClientLoad): boolean {
  const requests = listLinkedClients(scenario, [client]).flatMap(({ flow }) => flow)
  return (findShortestTtl(scenario, client, requests) ?? Infinity) < sumBy(requests, ({ pause }) => pause + WAIT_MAX)
}
