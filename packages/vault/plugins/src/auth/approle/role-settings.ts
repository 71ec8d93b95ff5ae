/** `role/:role_name/policies` and similar: each parameter of a role has its own path (docs/vault/auth.md#approle). */

import type { JsonObject } from '@fourtwelve/protocol'
import { cidrError, type Result } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  forName,
  readAddresses,
  readBool,
  readInt,
  readSeconds,
  readString,
  readStringList,
  wrappedErrorOutcome,
  type FieldReader,
  type FieldTable,
  type NamedHandler,
  type PathSpec,
  type PluginContext,
  type TokenParameters,
} from '@fourtwelve/vault-sdk'
import {
  eitherNameFields,
  shownOlderNames,
  withEitherName,
  type NamedParameters,
  type OlderName,
} from '../older-names.ts'
import { NAME_FIELD, periodError, APPROLE_ROLES, storeRole, type Role } from './roles.ts'

interface Setting {
  readonly path: string
  readonly fields: FieldTable
  readonly read: (role: Role) => JsonObject
  readonly warning?: string
  /** Returns the role with the request's value applied, or the error text for a 400. */
  readonly write?: (role: Role, context: PluginContext) => Result<Role>
  readonly reset?: (role: Role) => Role
}

const withToken = (role: Role, token: Partial<TokenParameters>): Role => ({
  ...role,
  token: { ...role.token, ...token },
})

/** Defines a setting with a single field. If `initial` is given, a DELETE resets the field to that value. */
const single = <T>(
  path: string,
  reader: FieldReader<T>,
  show: (role: Role) => JsonObject[string],
  set: (role: Role, value: T) => Role,
  { initial, check }: { readonly initial?: T; readonly check?: (role: Role) => string | null },
): Setting => {
  const field = path.replaceAll('-', '_')
  return {
    path,
    fields: { [field]: reader },
    read: (role) => ({ [field]: show(role) }),
    write: (role, { data }) => {
      const given = reader(data, field)
      if ('error' in given) return given
      if (given.value === undefined) return { error: `missing ${field}` }
      const after = set(role, given.value)
      const error = check?.(after) ?? null
      return error === null ? { value: after } : { error }
    },
    ...(initial === undefined ? {} : { reset: (role) => set(role, initial) }),
  }
}

interface NamedSetting {
  /** The error if a request has the field under neither its current nor its deprecated name. */
  readonly missing: string
  readonly show: (token: TokenParameters) => JsonObject
  readonly check?: (context: PluginContext, after: NamedParameters) => string | null
  readonly reset: (role: Role) => Role
}

/** A token parameter that also has an older name. */
const byEitherName = (name: OlderName, { missing, show, check, reset }: NamedSetting): Setting => ({
  path: name,
  fields: eitherNameFields(name),
  read: ({ token, older }) => ({
    ...show(token),
    ...shownOlderNames({ token, older: older.filter((other) => other === name) }),
  }),
  write: (role, context) => {
    const after = withEitherName(context.data, name, role)
    const error = after === null ? missing : (check?.(context, after) ?? null)
    return error === null ? { value: { ...role, ...after } } : { error }
  },
  reset,
})

const SETTINGS: readonly Setting[] = [
  single(
    'role-id',
    readString,
    ({ roleId }) => roleId,
    (role, roleId) => ({ ...role, roleId }),
    {
      check: ({ roleId }) => (roleId === '' ? 'missing role_id' : null),
    },
  ),
  single(
    'bind-secret-id',
    readBool,
    (role) => role.bindSecretId,
    (role, bindSecretId) => ({ ...role, bindSecretId }),
    {
      initial: true,
    },
  ),
  single(
    'secret-id-num-uses',
    readInt,
    (role) => role.secretIdNumUses,
    (role, secretIdNumUses) => ({ ...role, secretIdNumUses }),
    { initial: 0, check: (role) => (role.secretIdNumUses < 0 ? 'secret_id_num_uses cannot be negative' : null) },
  ),
  single(
    'secret-id-ttl',
    readSeconds,
    (role) => role.secretIdTtl,
    (role, secretIdTtl) => ({ ...role, secretIdTtl }),
    {
      initial: 0,
    },
  ),
  single(
    'token-num-uses',
    readInt,
    ({ token }) => token.numUses,
    (role, numUses) => withToken(role, { numUses }),
    {
      initial: 0,
    },
  ),
  single(
    'token-ttl',
    readSeconds,
    ({ token }) => token.ttl,
    (role, ttl) => withToken(role, { ttl }),
    {
      initial: 0,
      check: (role) => (isPastMax(role) ? 'token_ttl should not be greater than token_max_ttl' : null),
    },
  ),
  single(
    'token-max-ttl',
    readSeconds,
    ({ token }) => token.maxTtl,
    (role, maxTtl) => withToken(role, { maxTtl }),
    {
      initial: 0,
      check: (role) => (isPastMax(role) ? 'token_max_ttl should be greater than or equal to token_ttl' : null),
    },
  ),
  {
    path: 'local-secret-ids',
    fields: {},
    read: ({ localSecretIds }) => ({ local_secret_ids: localSecretIds }),
  },
  byEitherName('policies', {
    missing: 'missing token_policies',
    show: ({ policies }) => ({ token_policies: policies }),
    reset: (role) => withToken(role, { policies: [] }),
  }),
  byEitherName('period', {
    missing: 'missing period',
    show: ({ period }) => ({ token_period: period }),
    check: (context, { token, older }) =>
      periodError(context, token.period, older.includes('period') ? token.period : 0),
    reset: (role) => withToken(role, { period: 0 }),
  }),
  {
    path: 'token-bound-cidrs',
    fields: { token_bound_cidrs: readStringList },
    read: ({ token }) => ({ token_bound_cidrs: token.boundCidrs.length === 0 ? null : token.boundCidrs }),
    write: (role, { data }) => {
      const given = readAddresses(data, 'token_bound_cidrs')
      if ('error' in given) return { error: `failed to parse token_bound_cidrs: ${given.error}` }
      return { value: given.value === undefined ? role : withToken(role, { boundCidrs: given.value }) }
    },
    reset: (role) => withToken(role, { boundCidrs: [] }),
  },
  secretIdBoundCidrs('secret-id-bound-cidrs', (role) => role.secretIdBoundCidrs),
  {
    // The value is always null, because Vault clears this deprecated field when it loads a role.
    ...secretIdBoundCidrs('bound-cidr-list', () => null),
    warning:
      'The "bound_cidr_list" field is deprecated and will be removed. Please use "secret_id_bound_cidrs" instead.',
    reset: (role) => role,
  },
]

function secretIdBoundCidrs(path: string, show: (role: Role) => readonly string[] | null): Setting {
  const field = path.replaceAll('-', '_')
  return {
    path,
    fields: { [field]: readStringList },
    read: (role) => ({ [field]: show(role) }),
    write: (role, { data }) => {
      const given = readStringList(data, field)
      if ('error' in given) return given
      if (given.value === undefined) return { value: role }
      if (given.value.length === 0) return { error: 'missing bound_cidr_list' }
      const error = cidrError(given.value)
      return error === null
        ? { value: { ...role, secretIdBoundCidrs: given.value } }
        : { error: `failed to validate CIDR blocks: ${error}` }
    },
    reset: (role) => ({ ...role, secretIdBoundCidrs: null }),
  }
}

const isPastMax = ({ token: { ttl, maxTtl } }: Role): boolean => maxTtl > 0 && ttl > maxTtl

/** If the role does not exist, a read gets a 404, a write gets `unsupported path`, and a delete succeeds. */
export const SETTING_PATHS: readonly PathSpec[] = SETTINGS.map(({ path, fields, read, warning, write, reset }) => {
  const readSetting: NamedHandler = (context, name) => {
    const role = APPROLE_ROLES.named(context, name)
    if (role === undefined) return { kind: 'missing' }
    return { kind: 'data', data: read(role), ...(warning === undefined ? {} : { warnings: [warning] }) }
  }
  const writeSetting =
    (change: NonNullable<Setting['write']>): NamedHandler =>
    (context, name) => {
      const role = APPROLE_ROLES.named(context, name)
      if (role === undefined) return wrappedErrorOutcome(404, 'unsupported path')
      const after = change(role, context)
      if ('error' in after) return errorOutcome(400, after.error)
      return storeRole(context, name, role, after.value) ?? { kind: 'done' }
    }
  const resetSetting =
    (change: NonNullable<Setting['reset']>): NamedHandler =>
    (context, name) => {
      const role = APPROLE_ROLES.named(context, name)
      return (role === undefined ? null : storeRole(context, name, role, change(role))) ?? { kind: 'done' }
    }
  return {
    path: `role/:role_name/${path}`,
    ...(path === 'bind-secret-id' && { onlyIn: 'vault' }),
    fields: { ...NAME_FIELD, ...fields },
    operations: {
      read: { on: 'any', handle: forName('role_name', readSetting) },
      ...(write === undefined ? {} : { write: { on: 'active', handle: forName('role_name', writeSetting(write)) } }),
      ...(reset === undefined ? {} : { delete: { on: 'active', handle: forName('role_name', resetSetting(reset)) } }),
    },
  }
})
