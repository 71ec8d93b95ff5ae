/** Bounds the load that a run puts on a real cluster. */

import { findJobRate, type Scenario } from '@fourtwelve/scenario'
import { count, UserError } from '@fourtwelve/text'

/** The default limit of requests per second to each address. */
export const DEFAULT_RATE = 100
export const RATE_MIN = 2
export const RATE_MAX = 1_000
/** The most requests that the steps and clients of a run may send. This also bounds what must be removed afterward. */
export const REQUESTS_MAX = 20_000
/** The most requests that may wait for the rate limit or for a response at one time. */
export const OPEN_REQUESTS_MAX = 500

/**
 * Throws UserError if the scenario sends too many requests, in total or per second. `requests` is the number that its
 * simulation sent.
 */
export function checkLoad({ clients }: Scenario, requests: number, addresses: number, rate: number): void {
  if (requests > REQUESTS_MAX)
    throw new UserError(
      `it sends about ${count(requests, 'request')}, and the limit is ${REQUESTS_MAX.toLocaleString('en-US')}: shorten it, as with --set duration=10s`,
    )
  const wanted = clients.reduce((sum, client) => {
    const { flow, routing } = client
    const isSpread =
      routing.kind !== 'active-only' && routing.kind !== 'node' && flow.every(({ node }) => node === null)
    return sum + (flow.length * findJobRate(client, clients)) / (isSpread ? addresses : 1)
  }, 0)
  if (wanted <= rate) return
  const name = clients.find(({ arrival }) => 'per' in arrival)?.name ?? 'NAME'
  throw new UserError(
    `its clients send up to ${Math.ceil(wanted)} requests a second to an address, and the limit is ${rate}: lower their rates, as with --set clients.${name}.arrival.rate=5/s, or raise --rate`,
  )
}
