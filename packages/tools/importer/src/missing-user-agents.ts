/**
 * Warns if an audit log lacks the User-Agent header. Vault logs that header by default since 1.19, and OpenBao only if
 * it is configured to.
 */

import { DIALECTS, type DialectName } from '@fourtwelve/protocol'
import { formatShare } from '@fourtwelve/text'

/**
 * The share of entries that must lack a User-Agent before the warning is given. A lower share is normal, because some
 * clients never send that header.
 */
const MISSING_SHARE_MIN = 0.25

/**
 * Returns a list with one warning if too many audit entries lack a User-Agent, and otherwise an empty list. `missing`
 * is the share of the entries that lack it.
 */
export function checkUserAgents(missing: number, dialect: DialectName): readonly string[] {
  if (missing < MISSING_SHARE_MIN) return []
  const part = missing === 1 ? 'The log has' : `${formatShare(missing)} of the log has`
  // A standby of OpenBao loads the setting only when it starts, or when the write is sent to that standby.
  const where = dialect === 'openbao' ? ' to each node' : ''
  return [
    `${part} no User-Agent, so those clients are simulated without retries, and may fail less often than predicted. ` +
      `Set \`client\` in the scenario, or send this${where} and take a new log:\n` +
      `  ${DIALECTS[dialect].program} write sys/config/auditing/request-headers/user-agent hmac=false`,
  ]
}
