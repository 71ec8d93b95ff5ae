/** What `exec` says when its command has ended, so that a pass without any lag misleads no one. */

import { dialectOf, FEATURES_SINCE, lacksFeature, type ServerConfig } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import type { RequestCounts } from '@fourtwelve/test-cluster'

/** The summary of a command that has succeeded without a request, although the user has stated a lag. */
export const NO_REQUEST: readonly string[] = [
  'hint: the command must read VAULT_ADDR, and send more than sys/health to it',
  'fourtwelve: error: no request reached VAULT_ADDR, so the lag was not tested.',
]

const checksNewTokens = (config: ServerConfig): boolean =>
  dialectOf(config).newToken === 'behind' && config.switches.consistent_tokens === 'on'

/** Warns that no write was refused. That matters because several HTTP libraries retry a GET, but not a POST. */
const noteOnlyReads = (config: ServerConfig): readonly string[] => [
  `fourtwelve: note: only reads got a ${dialectOf(config).behind.status}, but a standby refuses writes too.`,
  `hint: send a write with a new ${checksNewTokens(config) ? 'token' : 'index'} to an address in FOURTWELVE_STANDBYS`,
]

/**
 * Returns the lines of the summary, of which the last has the counts. `missingFlags` are the flags to add so that every
 * read reaches a standby that lags. `hasListed` means that the command failed and the affected requests are listed, so
 * hints on how to get more 412s would distract.
 */
export function summarizeRequests(
  counts: RequestCounts,
  requires412: boolean,
  missingFlags: readonly string[],
  config: ServerConfig,
  hasListed = false,
): readonly string[] {
  const { status } = dialectOf(config).behind
  const { requests, rejected, stale, forwarded, denied, unjudged, unchecked } = counts
  const figures = [
    count(requests, 'request'),
    `${rejected.toLocaleString('en-US')} got a ${status}`,
    count(stale, 'stale read'),
    ...(denied > 0 ? [`${denied.toLocaleString('en-US')} got a 403 due to lag`] : []),
    ...(unjudged > 0 ? [`${unjudged.toLocaleString('en-US')} got a 403 that may be due to lag`] : []),
    ...(forwarded === 0 ? [] : [`${forwarded.toLocaleString('en-US')} forwarded for lag`]),
  ].join(', ')
  const isLagSeen = rejected + stale + forwarded + denied + unjudged > 0
  const uncheckedLine = `fourtwelve: ${count(unchecked, isLagSeen ? 'other request' : 'request')} reached a standby that was behind (effect unknown)`
  const ending = [...(unchecked > 0 ? [uncheckedLine] : []), `fourtwelve: ${figures}`]
  if (!hasListed && rejected > 0 && counts.tokenWrites > 0 && counts.rejectedWrites === 0)
    return [...noteOnlyReads(config), ...ending]
  if (rejected > 0 || (!requires412 && (isLagSeen || hasListed))) return ending
  const finding = unchecked > 0 ? `no request got a ${status}` : 'lag affected no request'
  const problem = requires412
    ? `error: no request got a ${status}, which --require-412 demands.`
    : `warning: ${finding}, so this run does not test ${status}s.`
  const hint = hasListed ? [] : [`hint: ${suggestFix(counts, missingFlags, config)}`]
  return [`fourtwelve: ${problem}`, ...hint, ...ending]
}

function suggestFix(
  { requests, forwarded }: RequestCounts,
  missingFlags: readonly string[],
  config: ServerConfig,
): string {
  const dialect = dialectOf(config)
  const server = `${dialect.product} ${config.version}`
  const since = FEATURES_SINCE[dialect.name]
  if (requests === 0) return `the command must send requests other than sys/health to ${dialect.variablePrefix}_ADDR`
  if (lacksFeature(config, 'index') && !checksNewTokens(config))
    return `${server} never returns a ${dialect.behind.status} for lag: set \`version\` to ${since['token-index'] ?? since.index} or later`
  if (forwarded > 0) return 'the standbys forwarded the requests that they could not serve yet'
  if (missingFlags.length > 0) return `add ${missingFlags.join(' ')}, or use fourtwelve grade`
  if (dialect.newToken === 'behind' && !checksNewTokens(config)) {
    const [subject, fix] = lacksFeature(config, 'token-index')
      ? [server, `set \`version\` to ${since['token-index']} or later`]
      : ['a server without consistent tokens', 'turn them on']
    return `${subject} returns no 412 for a new token: send the X-Vault-Index of a write with the next read, or ${fix}`
  }
  return checksNewTokens(config)
    ? 'the command must read with a token right after it creates it or logs in: writes go to the active node, and the root token never gets a 412'
    : 'the command must read right after a write, with the X-Vault-Index of that write: without it, a standby returns what it has'
}
