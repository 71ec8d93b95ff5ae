/**
 * The AppRole auth method: programs log in with a role id and a secret id (docs/vault/auth.md#approle).
 *
 * Invariant: a login needs no token. A standby checks it on its own copy of role and secret id, and forwards it if a
 * use of the secret id must be counted.
 */

import { boundAddresses, goQuote, isInBlocks } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  readString,
  type AuthMethod,
  type Content,
  type IssuedToken,
  type Outcome,
  type PluginContext,
  type RenewalTerms,
  type StorageReader,
} from '@fourtwelve/vault-sdk'
import { loginPath } from '../login.ts'
import { renewalTermsOf } from '../roles.ts'
import { SETTING_PATHS } from './role-settings.ts'
import { nameOfRoleId, APPROLE_ROLE_PATHS, APPROLE_ROLES, type Role } from './roles.ts'
import { outsideError, SECRET_ID_PATHS } from './secret-id-paths.ts'
import { findAccessor, findSecretId, saltSecretId, useSecretId, type SecretId } from './secret-ids.ts'
import { TIDY_PATH } from './tidy.ts'

const LOGIN_FIELDS = { role_id: readString, secret_id: readString } as const

const PATHS = [
  { ...loginPath(LOGIN_FIELDS, login), aliasField: 'role_id' },
  TIDY_PATH,
  ...APPROLE_ROLE_PATHS,
  ...SETTING_PATHS,
  ...SECRET_ID_PATHS,
]

export const approle: AuthMethod = { type: 'approle', paths: () => PATHS, renewalTerms }

const INVALID_CREDENTIALS = errorOutcome(400, 'invalid role or secret ID')

function login(context: PluginContext): Outcome {
  const { role_id = '', secret_id = '' } = fieldsOf(context.data, LOGIN_FIELDS)
  const roleId = role_id.trim()
  if (roleId === '')
    return context.isLockoutEnabled
      ? errorOutcome(500, 'failed to determine alias name from login request')
      : errorOutcome(400, 'missing role_id')
  if (context.isLocked(roleId)) return errorOutcome(403, 'permission denied')
  const name = nameOfRoleId(context, roleId)
  const role = name === undefined ? undefined : APPROLE_ROLES.named(context, name)
  if (name === undefined || role === undefined) return INVALID_CREDENTIALS
  if (!role.bindSecretId) return grant(context, name, role, null)
  return secret_id.trim() === ''
    ? errorOutcome(400, 'missing secret_id')
    : checkSecretId(context, name, role, secret_id.trim())
}

function checkSecretId(context: PluginContext, name: string, role: Role, given: string): Outcome {
  const saltedId = saltSecretId(context, role, given)
  const secretId = findSecretId(context, role, saltedId)
  // A lagging standby also gets here for a valid new secret id, and each attempt counts toward the lockout
  // (docs/vault/auth.md#new-secret-id).
  if (secretId === undefined) return { kind: 'failed-login', alias: role.roleId, response: INVALID_CREDENTIALS }
  // A secret id without an accessor is being deleted.
  if (findAccessor(context, role, secretId.accessor) === undefined) return INVALID_CREDENTIALS
  if (secretId.numUses > 0) {
    if (!context.isActive) return { kind: 'forward' }
    const overloaded = context.admitLogin()
    if (overloaded !== null) return overloaded
    useSecretId(context, role, { saltedId, secretId })
  }
  const outside = outsideError(secretId.cidrList, role.secretIdBoundCidrs ?? [])
  if (outside !== null) return errorOutcome(500, outside)
  const { remoteAddress } = context
  if (secretId.cidrList.length === 0 || isInBlocks(remoteAddress, secretId.cidrList))
    return grant(context, name, role, secretId)
  const source = `source address ${goQuote(remoteAddress)} unauthorized`
  // The `%!w(<nil>)` in the second message is a formatting bug of Vault.
  return secretId.numUses === 0
    ? errorOutcome(400, `${source} through CIDR restrictions on the secret ID`)
    : errorOutcome(400, `${source} by CIDR restrictions on the secret ID: %!w(<nil>)`)
}

function grant(context: PluginContext, name: string, role: Role, secretId: SecretId | null): Outcome {
  const { remoteAddress } = context
  const allowed = role.secretIdBoundCidrs ?? []
  if (allowed.length > 0 && !isInBlocks(remoteAddress, allowed)) {
    const source = `source address ${goQuote(remoteAddress)} unauthorized`
    return errorOutcome(400, `${source} by CIDR restrictions on the role: %!w(<nil>)`)
  }
  const boundCidrs = boundAddresses(secretId?.tokenBoundCidrs ?? [])
  if ('error' in boundCidrs) return errorOutcome(400, boundCidrs.error)
  const parameters = boundCidrs.value.length === 0 ? role.token : { ...role.token, boundCidrs: boundCidrs.value }
  const meta = { ...secretId?.metadata, role_name: name }
  return { kind: 'login', alias: role.roleId, displayName: '', meta, aliasMetadata: meta, parameters }
}

function renewalTerms(storage: StorageReader, token: IssuedToken): RenewalTerms | Content {
  const name = token.meta?.['role_name'] ?? ''
  return renewalTermsOf(APPROLE_ROLES.get(storage, name), goQuote(name), token)
}
