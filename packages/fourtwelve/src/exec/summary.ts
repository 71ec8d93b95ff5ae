/** What `exec` says when its command has ended, so that a pass without any lag misleads no one. */

import { count } from '@fourtwelve/report/text'
import type { RequestCounts } from '@fourtwelve/server'

/** Several HTTP libraries retry a GET but not a POST. */
const ONLY_READS =
  'fourtwelve: note: only reads got a 412, but a standby refuses writes too. ' +
  'To test their retries, send one with a new token to an address in FOURTWELVE_STANDBYS.'

/** The counts are the last line. `isHard` means that the flags already send every read to a standby that lags. */
export function summarizeRequests(counts: RequestCounts, requires412: boolean, isHard: boolean): readonly string[] {
  const { requests, rejected, stale, forwarded } = counts
  const figures = [
    count(requests, 'request'),
    `${rejected.toLocaleString('en-US')} got a 412`,
    count(stale, 'stale read'),
    ...(forwarded === 0 ? [] : [`${forwarded.toLocaleString('en-US')} forwarded for lag`]),
  ].join(', ')
  if (rejected > 0 && counts.tokenWrites > 0 && counts.rejectedWrites === 0)
    return [ONLY_READS, `fourtwelve: ${figures}`]
  if (rejected > 0 || (!requires412 && stale + forwarded > 0)) return [`fourtwelve: ${figures}`]
  const problem = requires412
    ? 'error: no request got a 412, which --require-412 demands.'
    : 'warning: no request met any lag, so this run says nothing about 412s.'
  return [`fourtwelve: ${problem} ${suggestFix(counts, isHard)}`, `fourtwelve: ${figures}`]
}

function suggestFix({ requests, forwarded }: RequestCounts, isHard: boolean): string {
  if (requests === 0) return 'The command must send its requests to VAULT_ADDR.'
  if (forwarded > 0) return 'The standbys forwarded what they lacked.'
  return isHard
    ? 'The command must read with a token right after it creates it or logs in: writes go to the active node, and the root token never gets a 412.'
    : 'Add --lag 1s --balancer worst-case, or use fourtwelve grade.'
}
