/**
 * The kubernetes auth method: pods log in with the token of their service account (docs/vault/auth.md#kubernetes).
 * Invariant: the token review is not simulated, so every token that the other checks accept counts as reviewed.
 */

import {
  ANY_CLAIMS,
  goQuote,
  isSignedBy,
  matchesGlob,
  parsePublicKey,
  parseToken,
  registeredClaimsError,
  type SignedToken,
} from '@fourtwelve/vault-sdk/formats'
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
import { loginPath, mayLogInFrom } from '../login.ts'
import { renewalTermsOf } from '../roles.ts'
import { KUBERNETES_CONFIG_PATH, readKubernetesConfig, type KubernetesConfig } from './config.ts'
import { KUBERNETES_ROLE_PATHS, KUBERNETES_ROLES, type KubernetesRole } from './roles.ts'
import { serviceAccountOf, type ServiceAccount } from './service-account.ts'

const LOGIN_FIELDS = { role: readString, jwt: readString } as const

const PATHS = [loginPath(LOGIN_FIELDS, login), KUBERNETES_CONFIG_PATH, ...KUBERNETES_ROLE_PATHS]

export const kubernetes: AuthMethod = { type: 'kubernetes', paths: () => PATHS, renewalTerms }

const DENIED = errorOutcome(403, 'permission denied')

/** The checks are in Vault's order. */
function login(context: PluginContext): Outcome {
  const { now } = context
  const { role: name = '', jwt = '' } = fieldsOf(context.data, LOGIN_FIELDS)
  if (name === '') return errorOutcome(400, 'missing role')
  if (jwt === '') return errorOutcome(400, 'missing jwt')
  const role = KUBERNETES_ROLES.named(context, name)
  if (role === undefined) return errorOutcome(400, `invalid role name ${goQuote(name)}`)
  if (!mayLogInFrom(context, role.token)) return DENIED
  const config = readKubernetesConfig(context)
  if (config === undefined) return errorOutcome(500, 'could not load backend configuration')
  const token = parseToken(jwt)
  if (token === null || !hasValidSignature(context, token, config)) return DENIED
  const issuer = config.ignoresIssuer ? '' : config.issuer
  const audiences = role.audience === '' ? [] : [role.audience]
  const expected = { ...ANY_CLAIMS, issuer, audiences, needsNoTime: true } as const
  const invalid = registeredClaimsError(token.claims, expected, now)
  if (invalid !== null) return errorOutcome(403, invalid)
  return grant(name, role, serviceAccountOf(token.claims))
}

/** Without keys, any signature is accepted, because only Kubernetes' token review would check it. */
const hasValidSignature = ({ crypto }: PluginContext, token: SignedToken, { keys }: KubernetesConfig): boolean =>
  keys.length === 0 ||
  isSignedBy(
    token,
    keys.flatMap((key) => parsePublicKey(key) ?? []),
    crypto.rsa,
  )

function grant(name: string, role: KubernetesRole, account: ServiceAccount): Outcome {
  if (!matchesGlob(role.accounts, account.name)) return errorOutcome(403, 'service account name not authorized')
  if (!matchesGlob(role.namespaces, account.namespace)) return errorOutcome(403, 'namespace not authorized')
  if (account.uid === '') return errorOutcome(500, 'could not parse UID from claims')
  const aliasMetadata = {
    service_account_name: account.name,
    service_account_namespace: account.namespace,
    service_account_secret_name: account.secretName,
    service_account_uid: account.uid,
  }
  const alias = role.aliasSource === 'serviceaccount_uid' ? account.uid : `${account.namespace}/${account.name}`
  const displayName = `${account.namespace}-${account.name}`
  const meta = { role: name, ...aliasMetadata }
  return { kind: 'login', alias, displayName, meta, aliasMetadata, parameters: role.token }
}

function renewalTerms(storage: StorageReader, token: IssuedToken): RenewalTerms | Content {
  const name = token.meta?.['role'] ?? ''
  return renewalTermsOf(KUBERNETES_ROLES.get(storage, name), name, token)
}
