/**
 * Finds `legacy_name`, the name that release 1.1.0 gave to an error. That release knew fewer errors, so it used one
 * name for errors that have their own names since 1.2.0. The two tables are the rules of 1.1.0, and must never change.
 */

import type { KnownError } from './known-error.ts'

const BY_MESSAGE: readonly (readonly [name: string, pattern: RegExp])[] = [
  ['missing-request-header', /missing ["']?X-Vault-Request["']? header/],
  ['index-not-present', /required index state not present/i],
  ['wait-timeout', /Timeout hit while waiting for local replicated cluster/],
  ['lease-missing', /no lease entry found for token that ought to have one/],
  ['readonly-storage', /cannot write to read-?only storage/],
  ['terraform-absent', /was present, but now absent/],
  ['invalid-secret-id', /invalid (?:role or secret|secret|role) ID/i],
  ['invalid-password', /invalid username or password/],
  ['unknown-role', /role "[^"]{1,200}" could not be found|invalid role name "/],
  ['cas-mismatch', /check-and-set parameter did not match/],
  ['invalid-wrapping-token', /wrapping token is not valid or does not exist/],
  [
    'transit-key-missing',
    /(?:encryption|signing|signature verification) key not found|version is too new|is higher than the latest key version/,
  ],
  ['kv-upgrading', /from non-versioned to versioned data/],
  ['forwarding-disabled', /forwarding via header \S{1,80} disabled in configuration/],
  [
    'openbao-inconsistent-header',
    /(?:unknown (?:second )?value|at most two values) for ["']?X-Vault-Inconsistent|X-Vault-Inconsistent=[\w-]{1,20} cannot be used with more than one value/,
  ],
  ['openbao-index-header', /(?:failed to decode|expected at most one value for) ["']?X-Vault-Index/],
  ['batch-token-limit', /batch tokens cannot (?:be|create|have)|only supported by "service" type tokens/],
  ['policies-changed', /policies have changed, not renewing/],
  ['invalid-token', /permission denied ?\* invalid token|(?:\* |")bad token/],
  ['missing-token', /missing client token/],
  ['permission-denied', /(?:^ ?|\* |["']|(?:Forbidden|Error|403): )permission denied(?! while|:)/],
  ['no-route', /no handler for route/],
  ['not-found', /No value found at|[Nn]o secret found at|secret not found/],
  ['no-active-node', /local node not active but active cluster node not found|no active Vault instance found/],
  ['leadership-lost', /active context canceled after getting state lock|leadership lost while committing log/],
  ['internal-error', /(?:\* |\[")internal error/],
  ['redirect', /307 Temporary Redirect/],
  ['rate-limit', /rate limit quota exceeded/],
  [
    'openbao-behind',
    /Code: 429\. Errors:(?! ?\*)|429 Too Many Requests(?:(?!HTTP\/).){0,600}?\{ ?"errors": ?\[ ?\] ?\}/,
  ],
  ['overloaded', /overloaded, try again later/],
  ['sealed', /Vault is sealed/],
  ['connection-refused', /[Cc]onnection refused|ECONNREFUSED|curl: \(7\)/],
  [
    'no-response',
    /context deadline exceeded|Client\.Timeout exceeded|Read timed out|[Cc]onnection reset|ECONNRESET|socket hang up|RemoteDisconnected|curl: \((?:28|52|56)\)|504 Gateway Time-?out/,
  ],
]

const BY_STATUS: ReadonlyMap<number | null, string> = new Map([
  [307, 'redirect'],
  [403, 'permission-denied'],
  [404, 'not-found'],
  [412, 'index-not-present'],
  [429, 'too-many-requests'],
  [473, 'performance-standby-health'],
  [500, 'internal-error'],
  [502, 'no-response'],
  [503, 'unavailable'],
  [504, 'no-response'],
])

const LEGACY_NAMES: ReadonlySet<string> = new Set([...BY_MESSAGE.map(([name]) => name), ...BY_STATUS.values()])

/** The message in which an error was found, and the status of its response. */
export interface ErrorContext {
  readonly text: string
  readonly status: number | null
}

/** Returns the name that release 1.1.0 reported for this error, or null if that release had none for it. */
export function findLegacyName(error: KnownError, context: ErrorContext | undefined): string | null {
  const status = context?.status ?? error.status
  if (LEGACY_NAMES.has(error.name) && status === error.status) return error.name
  const flat = context?.text.replaceAll(/\s+/g, ' ') ?? ''
  const names = BY_MESSAGE.filter(([, pattern]) => pattern.test(flat)).map(([name]) => name)
  if (names.includes(error.name)) return error.name
  return names[0] ?? BY_STATUS.get(status) ?? (LEGACY_NAMES.has(error.name) ? error.name : null)
}
