/** Says what the version and the edition of the user's servers mean for the advice. */

import { dialectOf, DIALECTS, type DialectName } from '@fourtwelve/protocol'
import {
  FEATURES_SINCE,
  findVersion,
  isCommunity,
  isOlder,
  isTooOld,
  nameServers,
  type Feature,
  type Scenario,
} from '@fourtwelve/scenario'

/** The OpenBao version that fixed the loss of some settings when several configuration files are merged. */
const MERGE_FIXED_IN = '2.7'

function nameRequirement(dialect: DialectName, feature: Feature): string {
  const product = dialect === 'vault' ? 'Vault Enterprise' : DIALECTS[dialect].product
  const since = FEATURES_SINCE[dialect][feature]
  return since === undefined ? product : `${product} ${since} or later`
}

/**
 * Returns the reason why the user's servers lack one of the features, such as their version or edition. Returns null if
 * they have all the features, or if that is unknown.
 */
export function explainLack(scenario: Scenario, features: readonly Feature[]): string | null {
  if (features.length > 0 && isCommunity(scenario)) return 'it needs Vault Enterprise, not Vault Community'
  const lacking = features.find((feature) => isTooOld(scenario, feature))
  if (lacking === undefined) return null
  return `it needs ${nameRequirement(dialectOf(scenario.server).name, lacking)}, not ${nameServers(scenario)}`
}

/**
 * Returns the minimum server version for the features, such as `Vault Enterprise 1.10 or later`, or null if they need
 * none or the user's version is known. `standby-reads` is never reported as a requirement, because servers without it
 * need no mitigation.
 */
export function describeRequirement(scenario: Scenario, features: readonly Feature[]): string | null {
  const newest = (['event-index', 'token-index', 'index'] as const).find((feature) => features.includes(feature))
  if (newest === undefined || findVersion(scenario) !== null) return null
  return nameRequirement(dialectOf(scenario.server).name, newest)
}

/**
 * Returns a message that says that the user's standbys forward every request because of their version or edition, so
 * lag cannot affect clients. Returns null if neither the version nor the edition keeps them from serving reads.
 */
export function explainForwarding(scenario: Scenario): string | null {
  if (!isCommunity(scenario) && !isTooOld(scenario, 'standby-reads')) return null
  const upgrade = nameRequirement(dialectOf(scenario.server).name, 'standby-reads')
  return `The standbys of ${nameServers(scenario)} forward every request. Compare again before you move to ${upgrade}.`
}

/**
 * Returns a warning that older versions of OpenBao ignore `disable_standby_reads` if they have several configuration
 * files. Returns an empty string for Vault, and for a version that is known to have the fix.
 */
export function warnOfDroppedSetting(scenario: Scenario): string {
  const version = findVersion(scenario)
  if (dialectOf(scenario.server).name !== 'openbao' || (version !== null && !isOlder(version, MERGE_FIXED_IN)))
    return ''
  return `Before ${MERGE_FIXED_IN}, OpenBao ignores disable_standby_reads if it has more than one configuration file.`
}
