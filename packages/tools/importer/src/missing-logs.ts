/**
 * Looks for signs that the user has not passed the audit logs of all nodes. This matters because the active node's log
 * alone shows no stale reads.
 */

import { count } from '@fourtwelve/text'
import type { ReadFile } from './read-inputs.ts'
import { countStale } from './reads/observed.ts'
import { findsForwarding } from './scenario/servers.ts'
import type { Sources } from './scenario/sources.ts'
import { countProbed } from './scenario/write-scenario.ts'

const ROLES_NAMED_MAX = 3
/**
 * The number and share of forwarded requests that must lack the active node's entry before a log is reported as
 * missing. A few such requests are normal, because the logs of two nodes do not end at the same moment.
 */
const FORWARDED_AWAY = { countMin: 3, shareMin: 0.1 }

/**
 * Returns a sentence that says why the files do not seem to be the logs of all nodes, or null if nothing suggests that.
 */
export function findMissingLog(
  { log, lagCount, probe, config }: Omit<Sources, 'missingLog'>,
  files: readonly ReadFile[],
): string | null {
  if (log === null || findsForwarding(probe)) return null
  const { forwarded, forwardedAway, observed, lagErrors, sources } = log
  if (forwardedAway >= Math.max(FORWARDED_AWAY.countMin, FORWARDED_AWAY.shareMin * forwarded))
    return `The log lacks the active node's entries for ${count(forwardedAway, 'forwarded request')}.`
  // A file that mixes the active node with standbys does not show how many nodes it has, so it is taken to have all.
  if (!lagErrors.showsNodes && forwarded + countStale(observed) > 0) return null
  const nodes = 1 + Math.max(countProbed(probe), config?.standbys ?? 0)
  const empty = files.filter(({ kind }) => kind === 'empty').length
  const logs = sources + empty
  if (logs < nodes)
    return `The cluster has ${nodes} nodes, but ${logs > 1 ? `there are only ${logs} logs` : 'the one log shows no sign of a standby'}.`
  // A rotated file of the active node looks like a standby's log if that file has no write.
  const lacksStandby = lagCount?.certain === null || (sources === 1 && lagErrors.showsNodes)
  return empty === 0 && lacksStandby ? 'No entry is known to come from a standby.' : null
}

/** Returns a list with one warning if the audit log of some node seems to be missing, and otherwise an empty list. */
export function listMissingLogs({ log, dialect, missingLog }: Sources): readonly string[] {
  if (log === null) return []
  const { missingLogins, unusedTokens } = log
  const unused = unusedTokens
    .slice(0, ROLES_NAMED_MAX)
    .map(({ role, unused: tokens, logins }) => `${tokens} of the ${logins} new tokens of ${role}`)
  const signs = [
    unused.length > 0 &&
      `The log has no request with ${unused.join(', or ')}.${dialect === 'vault' ? ' A 412 can also be the reason.' : ''}`,
    missingLogins > 0 && `The log lacks the login or creation of ${count(missingLogins, 'new token')}.`,
    missingLog ?? false,
  ].filter((sign) => sign !== false)
  if (signs.length === 0) return []
  return [
    `The log of a node may be missing, and with it jobs and stale reads. ${signs.join(' ')} ` +
      'Each node has a log of its own: pass all of them, even an empty one.',
  ]
}
