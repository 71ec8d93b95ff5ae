/** The roles of a kubernetes mount: which service accounts may log in (docs/vault/auth.md#kubernetes). */

import type { JsonObject } from '@fourtwelve/protocol'
import { goDuration } from '@fourtwelve/vault-sdk/formats'
import {
  entriesBelow,
  errorOutcome,
  fieldsOf,
  readString,
  readStringList,
  type Entries,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import { NO_PARAMETERS, type NamedParameters } from '../older-names.ts'
import { rolePaths, type RoleWrite } from '../roles.ts'

export interface KubernetesRole extends NamedParameters {
  /** The allowed names of service accounts, which may contain the wildcard `*`. */
  readonly accounts: readonly string[]
  readonly namespaces: readonly string[]
  /** If the audience is empty, any is accepted. */
  readonly audience: string
  /** What names the entity alias of a service account: its uid, or `<namespace>/<name>`. */
  readonly aliasSource: 'serviceaccount_uid' | 'serviceaccount_name'
}

const NEW_ROLE: KubernetesRole = {
  accounts: [],
  namespaces: [],
  audience: '',
  aliasSource: 'serviceaccount_uid',
  ...NO_PARAMETERS,
}

const FIELDS = {
  bound_service_account_names: readStringList,
  bound_service_account_namespaces: readStringList,
  bound_service_account_namespace_selector: readString,
  audience: readString,
  alias_name_source: readString,
} as const

export const KUBERNETES_ROLES: Entries<KubernetesRole> = entriesBelow('role/')

export const KUBERNETES_ROLE_PATHS: readonly PathSpec[] = rolePaths(KUBERNETES_ROLES, {
  path: 'role/:name',
  fields: FIELDS,
  truncated:
    "max_ttl is greater than the system or backend mount's maximum TTL value; issued tokens' max TTL value will be truncated",
  show,
  write,
})

function show(role: KubernetesRole): JsonObject {
  return {
    alias_name_source: role.aliasSource,
    bound_service_account_names: role.accounts,
    bound_service_account_namespace_selector: '',
    bound_service_account_namespaces: role.namespaces,
    ...(role.audience === '' ? {} : { audience: role.audience }),
  }
}

function write(
  context: PluginContext,
  { name, before = NEW_ROLE, named, warnings }: RoleWrite<KubernetesRole>,
): Outcome {
  const given = fieldsOf(context.data, FIELDS)
  const accounts = given.bound_service_account_names ?? before.accounts
  const namespaces = given.bound_service_account_namespaces ?? before.namespaces
  const { maxTtl } = context.limits
  const error =
    ttlError(named, maxTtl) ??
    accountsError(accounts) ??
    namespacesError(namespaces, given.bound_service_account_namespace_selector ?? '')
  if (error !== null) return errorOutcome(400, error)
  const isDefault = before === NEW_ROLE && given.alias_name_source === ''
  const aliasSource = isDefault ? before.aliasSource : (given.alias_name_source ?? before.aliasSource)
  if (aliasSource !== 'serviceaccount_uid' && aliasSource !== 'serviceaccount_name')
    return errorOutcome(400, `invalid alias_name_source, must be one of: ${ALIAS_SOURCES}`)
  const audience = given.audience ?? before.audience
  const role: KubernetesRole = { ...named, accounts, namespaces, audience, aliasSource }
  KUBERNETES_ROLES.store(context, name, role)
  return warnings.length === 0 ? { kind: 'done' } : { kind: 'done', warnings }
}

const ALIAS_SOURCES = 'serviceaccount_uid, serviceaccount_name'

function ttlError({ token: { period, ttl, maxTtl } }: NamedParameters, mountMax: number): string | null {
  if (period > mountMax)
    return `token period of '"${goDuration(period)}"' is greater than the backend's maximum lease TTL of '"${goDuration(mountMax)}"'`
  return maxTtl > 0 && ttl > maxTtl ? 'token ttl should not be greater than token max ttl' : null
}

const MIXED = 'can not mix "*" with values'

function accountsError(accounts: readonly string[]): string | null {
  if (accounts.length === 0) return '"bound_service_account_names" can not be empty'
  return accounts.length > 1 && accounts.includes('*') ? MIXED : null
}

function namespacesError(namespaces: readonly string[], selector: string): string | null {
  if (selector !== '')
    return 'bound_service_account_namespace_selector is not simulated, because it needs a Kubernetes API: name the namespaces'
  if (namespaces.length === 0)
    return '"bound_service_account_namespaces" can not be empty if "bound_service_account_namespace_selector" is not set'
  return namespaces.length > 1 && namespaces.includes('*') ? MIXED : null
}
