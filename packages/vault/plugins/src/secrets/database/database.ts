/**
 * The database secrets engine: a new user for each client, with a lease (docs/vault/secrets.md#database).
 *
 * Invariant: no database is contacted. A user exists only in the response and in its lease, so revoking a user only
 * deletes the lease.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { goQuote, type Result } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  readString,
  wrappedErrorOutcome,
  type LeaseTerms,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type SecretsEngine,
  type StorageReader,
} from '@fourtwelve/vault-sdk'
import { CONNECTION_PATHS, checkRole, findConnection } from './connections.ts'
import { newPassword, newUsername } from './credentials.ts'
import { DATABASE_ROLE_PATHS, DATABASE_ROLES } from './roles.ts'
import { STATIC_ROLE_PATHS } from './static-roles.ts'

const CREDS: PathSpec = {
  path: 'creds/:name',
  fields: { name: readString },
  operations: { read: { on: 'shared', handle: createUser } },
}

const PATHS = [...CONNECTION_PATHS, ...DATABASE_ROLE_PATHS, ...STATIC_ROLE_PATHS, CREDS]

export const database: SecretsEngine = { type: 'database', isCore: true, paths: () => PATHS, leaseTerms }

function createUser(context: PluginContext): Outcome {
  const { params, crypto, now } = context
  const name = params['name'] ?? ''
  const role = DATABASE_ROLES.named(context, name)
  if (role === undefined) return errorOutcome(400, `unknown role: ${name}`)
  const refusal = checkRole(context.storage, name, role.dbName)
  if (refusal !== null) return wrappedErrorOutcome(500, refusal)
  if (role.credentialType !== 'password')
    return errorOutcome(400, `unsupported credential_type: ${goQuote(role.credentialType)}`)
  const username = newUsername(crypto, now, context.displayName, name)
  return {
    kind: 'lease',
    data: { password: newPassword(crypto), username },
    internal: { db_name: role.dbName, role: name, username },
    ttl: role.defaultTtl,
    maxTtl: role.maxTtl,
  }
}

/** The role's settings are read again at each renewal. */
function leaseTerms(storage: StorageReader, { role: stored }: JsonObject): Result<LeaseTerms> {
  const name = typeof stored === 'string' ? stored : ''
  const role = DATABASE_ROLES.get(storage, name)
  if (role === undefined) return { error: `error during renew: could not find role with name ${goQuote(name)}` }
  const connection = findConnection(storage, role.dbName)
  return 'error' in connection ? connection : { value: { ttl: role.defaultTtl, maxTtl: role.maxTtl } }
}
