/**
 * Implements the planned faults that only replace or drop a response and do not affect the nodes: `rate-limit`,
 * `overload`, `redirect` and `lost-response`.
 */

import { errorResponse, writeRedirect, type HttpRequest, type HttpResponse } from '@fourtwelve/http'
import { activeNode } from '@fourtwelve/runtime-contract'
import type { FaultPlan } from '../options/read-options.ts'
import { HEALTH_PATH, isWrite, type LoggedRequest } from './request-log.ts'
import type { ClusterOfRun } from './simulated-cluster.ts'

/**
 * The number of consecutive requests that a `redirect` fault redirects. It is two because, during a failover, the
 * target of a redirect may redirect again.
 */
const REDIRECTS = 2

/**
 * Returns the 429, 503 or 307 with which a planned fault rejects the newest request in `log`, or null if the request
 * should go to a node.
 */
export function findRefusal(
  { simulation, addresses, url }: ClusterOfRun,
  plans: readonly FaultPlan[],
  log: readonly LoggedRequest[],
  received: HttpRequest,
): { readonly response: HttpResponse; readonly note: string } | null {
  const logged = log.at(-1)
  if (logged === undefined || logged.path === HEALTH_PATH) return null
  const refuse = (status: number, note: string): { response: HttpResponse; note: string } => ({
    response: errorResponse(status, note),
    note,
  })
  for (const { fault, request, for: lasts } of plans) {
    const first = log[request - 1]
    if (first === undefined) continue
    const isLasting = first === logged || logged.sentAt < first.sentAt + (lasts ?? Infinity)
    if (fault === 'rate-limit' && isLasting)
      return refuse(429, `request path "${logged.path}": rate limit quota exceeded`)
    if (fault === 'overload' && isLasting && isWrite(logged)) return refuse(503, 'overloaded, try again later')
    if (fault === 'redirect' && logged.number < request + REDIRECTS) {
      const active = activeNode(simulation.state())
      const address = (active === null ? undefined : addresses[active]) ?? url
      return { response: writeRedirect(address, received, logged.number), note: '' }
    }
  }
  return null
}

export const losesResponse = (plans: readonly FaultPlan[], { number }: LoggedRequest): boolean =>
  plans.some(({ fault, request }) => fault === 'lost-response' && request === number)
