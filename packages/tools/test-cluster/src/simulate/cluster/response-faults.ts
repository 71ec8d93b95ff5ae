/** The faults that replace the response to a request, and leave the nodes as they are. */

import { errorResponse, type HttpRequest, type HttpResponse } from '@fourtwelve/http'
import { activeNode } from '@fourtwelve/runtime-contract'
import type { FaultPlan } from '../options/read-options.ts'
import { HEALTH_PATH, isWrite, type LoggedRequest } from './request-log.ts'
import type { ClusterOfRun } from './simulated-cluster.ts'

/** During a failover, the node that a redirect names may redirect again. */
const REDIRECTS = 2

/** Returns the response that a planned fault gives to the last request of the log, or null if its node responds. */
export function findRefusal(
  { simulation, addresses, url }: ClusterOfRun,
  plans: readonly FaultPlan[],
  log: readonly LoggedRequest[],
  { target }: HttpRequest,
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
      return { response: { status: 307, headers: ['Location', `${address}${target}`], body: null }, note: '' }
    }
  }
  return null
}

export const losesResponse = (plans: readonly FaultPlan[], { number }: LoggedRequest): boolean =>
  plans.some(({ fault, request }) => fault === 'lost-response' && request === number)
