/** Names the stored rules that decide what a token may do, so that a request can be matched with their changes. */

import { NO_TOKEN } from '../log/digest.ts'
import { findNamedPolicy, type Operation } from '../log/operation.ts'
import type { LoggedRequest } from '../log/request-log.ts'

/** All groups, entities and aliases count as one rule, because an audit log does not show who is in a group. */
const IDENTITIES = 'groups and entities'

/** Names the rule that a write or a deletion changes, or returns null if it changes none. */
export function nameChangedRule(operation: Operation): string | null {
  if (operation.engine === 'identity') return /^(?:group|entity|alias)\b/.test(operation.key) ? IDENTITIES : null
  const policy = findNamedPolicy(operation)
  return policy === null ? null : `policy ${policy}`
}

export const listAccessRules = ({ token, policies }: LoggedRequest): readonly string[] =>
  token === NO_TOKEN || policies.includes('root') ? [] : [IDENTITIES, ...policies.map((name) => `policy ${name}`)]
