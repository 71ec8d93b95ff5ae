/**
 * `roles/:name`: which users a client gets, and for how long (docs/vault/secrets.md#database). Statements are only
 * kept.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import {
  entriesBelow,
  errorOutcome,
  fieldsOf,
  readPairs,
  readSeconds,
  readString,
  readStrings,
  withoutEffect,
  type Entries,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import { NO_DATABASE } from './no-database.ts'

export interface DatabaseRole {
  readonly dbName: string
  readonly credentialType: string
  readonly credentialConfig: Readonly<Record<string, string>>
  /** Both TTLs are in seconds, and 0 selects the mount's setting. */
  readonly defaultTtl: number
  readonly maxTtl: number
  readonly statements: Readonly<Record<Statements, readonly string[]>>
}

type Statements = (typeof STATEMENTS)[number]
const STATEMENTS = ['creation_statements', 'renew_statements', 'revocation_statements', 'rollback_statements'] as const

const FIELDS = {
  db_name: readString,
  credential_type: readString,
  credential_config: withoutEffect(readPairs, { instead: 'passwords have the default form' }),
  default_ttl: readSeconds,
  max_ttl: readSeconds,
  creation_statements: withoutEffect(readStrings, NO_DATABASE),
  renew_statements: withoutEffect(readStrings, NO_DATABASE),
  revocation_statements: withoutEffect(readStrings, NO_DATABASE),
  rollback_statements: withoutEffect(readStrings, NO_DATABASE),
} as const

export const CREDENTIAL_TYPES: ReadonlySet<string> = new Set(['password', 'rsa_private_key', 'client_certificate'])

export const DATABASE_ROLES: Entries<DatabaseRole> = entriesBelow('role/', 'any')

export const DATABASE_ROLE_PATHS: readonly PathSpec[] = DATABASE_ROLES.paths({
  path: 'roles/:name',
  fields: FIELDS,
  show,
  write,
})

function show(role: DatabaseRole): JsonObject {
  const { dbName, credentialType, defaultTtl, maxTtl, statements } = role
  // For the credential type `password`, Vault drops every setting except `password_policy`.
  const settings = Object.entries(role.credentialConfig)
  const credentialConfig = Object.fromEntries(
    settings.filter(([name]) => credentialType !== 'password' || name === 'password_policy'),
  )
  return {
    ...statements,
    credential_type: credentialType,
    db_name: dbName,
    default_ttl: defaultTtl,
    max_ttl: maxTtl,
    ...(Object.keys(credentialConfig).length === 0 ? {} : { credential_config: credentialConfig }),
  }
}

const NOTHING_SET: DatabaseRole = {
  dbName: '',
  credentialType: 'password',
  credentialConfig: {},
  defaultTtl: 0,
  maxTtl: 0,
  statements: { creation_statements: [], renew_statements: [], revocation_statements: [], rollback_statements: [] },
}

/** Creates or updates a role. Omitted fields keep their values, and the connection need not exist yet. */
function write(context: PluginContext, name: string): Outcome {
  const before = DATABASE_ROLES.named(context, name) ?? NOTHING_SET
  const given = fieldsOf(context.data, FIELDS)
  const role: DatabaseRole = {
    dbName: given.db_name ?? before.dbName,
    credentialType: given.credential_type ?? before.credentialType,
    credentialConfig: given.credential_config ?? before.credentialConfig,
    defaultTtl: given.default_ttl ?? before.defaultTtl,
    maxTtl: given.max_ttl ?? before.maxTtl,
    statements: {
      creation_statements: given.creation_statements ?? before.statements.creation_statements,
      renew_statements: given.renew_statements ?? before.statements.renew_statements,
      revocation_statements: given.revocation_statements ?? before.statements.revocation_statements,
      rollback_statements: given.rollback_statements ?? before.statements.rollback_statements,
    },
  }
  if (role.dbName === '') return errorOutcome(400, 'database name is required')
  if (!CREDENTIAL_TYPES.has(role.credentialType))
    return errorOutcome(400, `invalid credential_type "${role.credentialType}"`)
  return DATABASE_ROLES.store(context, name, role)
}
