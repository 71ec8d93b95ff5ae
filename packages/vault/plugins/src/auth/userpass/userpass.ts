/**
 * The userpass auth method: users with a password (docs/vault/auth.md#userpass).
 * Invariant: a login needs no token. A standby checks the password on its own copy of the user. An unknown user and a
 * wrong password give the same response.
 */

import {
  equalButDefault,
  errorOutcome,
  fieldsOf,
  forName,
  isName,
  readString,
  wrappedErrorOutcome,
  type AuthMethod,
  type Content,
  type IssuedToken,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type RenewalTerms,
  type StorageReader,
} from '@fourtwelve/vault-sdk'
import { mayLogInFrom } from '../login.ts'
import { hashPassword, USERS, USERS_PATHS } from './users.ts'

const LOGIN: PathSpec = {
  path: 'login/:username*',
  unauthenticated: true,
  aliasField: 'username',
  fields: { username: readString, password: readString },
  operations: { write: { on: 'shared', handle: forName('username', login) } },
}

const PATHS = [...USERS_PATHS, LOGIN]

export const userpass: AuthMethod = { type: 'userpass', paths: () => PATHS, renewalTerms }

const INVALID_CREDENTIALS = errorOutcome(400, 'invalid username or password')

function login(context: PluginContext, name: string): Outcome {
  // Everything below `login/` needs no token, so a malformed name gets a 404 instead of a 403.
  if (!isName(name)) return errorOutcome(404, 'unsupported path')
  if (context.isLocked(name)) return errorOutcome(403, 'permission denied')
  const { password = '' } = fieldsOf(context.data, { password: readString })
  // Vault counts this failure even for a name that no user has.
  if (password === '') return { kind: 'failed-login', alias: name, response: errorOutcome(400, 'invalid credentials') }
  const user = USERS.named(context, name)
  // A wrong password counts only for a user that exists.
  if (user === undefined) return INVALID_CREDENTIALS
  const passwordHash = hashPassword(context, name, password)
  if (passwordHash !== user.passwordHash) return { kind: 'failed-login', alias: name, response: INVALID_CREDENTIALS }
  if (!mayLogInFrom(context, user.token)) return errorOutcome(403, 'permission denied')
  return { kind: 'login', alias: name, displayName: name, meta: { username: name }, parameters: user.token }
}

/** Reads the user's current token settings, because they apply to each renewal (Vault 1.14.8, `CalculateTTL`). */
function renewalTerms(storage: StorageReader, token: IssuedToken): RenewalTerms | Content {
  const user = USERS.get(storage, token.meta?.['username'] ?? '')
  // Vault renews nothing, and reports no error.
  if (user === undefined) return { kind: 'done' }
  const { policies, ttl, maxTtl, period } = user.token
  if (!equalButDefault(policies, token.policies)) {
    return wrappedErrorOutcome(500, 'failed to renew entry: policies have changed, not renewing')
  }
  return { kind: 'terms', ttl, maxTtl, period, explicitMaxTtl: token.explicitMaxTtl }
}
