/** Recognizes the access log of a load balancer, and extracts its number of 412 responses for the scenario. */

import { NO_STATUS_IN_TCP, readAccessLine, type AccessLog } from '@fourtwelve/explain'

export const isAccessLog = (head: string): boolean => head.split(/[\r\n]/).some((line) => readAccessLine(line) !== null)

/** Returns a sentence that explains why an access log cannot be used, or null if it can. */
export function describeUseless({ requests, connections, is_vault }: AccessLog): string | null {
  if (requests > 0)
    return is_vault ? null : 'The access log is not used, because none of its paths is typical of Vault.'
  return connections > 0 ? NO_STATUS_IN_TCP : 'The access log has no request below /v1/, apart from health checks.'
}

/**
 * Returns the value of the scenario's key `observed`: the number of requests in the access log, and how many got a 412.
 */
export const toObserved = ({
  requests,
  statuses,
}: AccessLog): { readonly requests: number; readonly http_412: number } => ({
  requests,
  http_412: statuses.find(({ status }) => status === 412)?.count ?? 0,
})
