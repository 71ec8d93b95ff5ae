/**
 * Static roles: a fixed user, whose password changes after each period (docs/vault/secrets.md#database).
 * Invariant: no password is stored. It follows from the time of the last rotation, so every node knows it.
 */

import { hex, micros, MICROS_PER_SECOND, utf8, wholeSeconds, type JsonObject, type Micros } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import {
  entriesBelow,
  errorOutcome,
  fieldsOf,
  forName,
  readPairs,
  readSeconds,
  readString,
  readStrings,
  withoutEffect,
  wrappedErrorOutcome,
  type Entries,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import { checkRole, findConnection } from './connections.ts'
import { OF_EACH_KIND, PASSWORD_LENGTH } from './credentials.ts'
import { NO_DATABASE } from './no-database.ts'
import { CREDENTIAL_TYPES, DATABASE_ROLES } from './roles.ts'

interface StaticRole {
  readonly dbName: string
  readonly username: string
  /** The rotation period in seconds. */
  readonly period: number
  readonly statements: readonly string[]
  /** The time of the creation or of a past rotation. Later rotations follow at multiples of the period. */
  readonly rotatedAt: Micros
}

const FIELDS = {
  db_name: readString,
  username: readString,
  rotation_period: readSeconds,
  rotation_schedule: readString,
  rotation_statements: withoutEffect(readStrings, NO_DATABASE),
  credential_type: readString,
  credential_config: withoutEffect(readPairs, { instead: 'passwords have the default form' }),
  rotation_window: withoutEffect(readSeconds, { instead: 'there is no rotation by a schedule' }),
  self_managed_password: withoutEffect(readString, NO_DATABASE),
} as const

const STATIC_ROLES: Entries<StaticRole> = entriesBelow('static-role/', 'any')

export const STATIC_ROLE_PATHS: readonly PathSpec[] = [
  ...STATIC_ROLES.paths({
    path: 'static-roles/:name',
    fields: FIELDS,
    show,
    write,
  }),
  {
    path: 'static-creds/:name',
    fields: { name: readString },
    operations: { read: { on: 'any', handle: forName('name', readCredentials, 'any') } },
  },
  {
    path: 'rotate-role/:name',
    fields: { name: readString },
    operations: { write: { on: 'active', forwardsUntried: true, handle: forName('name', rotate, 'any') } },
  },
]

const lastRotation = ({ period, rotatedAt }: StaticRole, now: Micros): Micros => {
  const length = period * MICROS_PER_SECOND
  return micros(rotatedAt + Math.floor((now - rotatedAt) / length) * length)
}

function show(role: StaticRole, context: PluginContext): JsonObject {
  return {
    credential_type: 'password',
    db_name: role.dbName,
    last_vault_rotation: rfc3339Nano(lastRotation(role, context.now)),
    rotation_period: role.period,
    rotation_statements: role.statements,
    skip_import_rotation: false,
    username: role.username,
  }
}

/** Vault looks for users to rotate this often, in seconds. */
const PERIOD_MIN = 5

function write(context: PluginContext, name: string): Outcome {
  const { now } = context
  const given = fieldsOf(context.data, FIELDS)
  const before = STATIC_ROLES.named(context, name)
  if (DATABASE_ROLES.named(context, name) !== undefined)
    return errorOutcome(400, 'Role and Static Role names must be unique')
  const { db_name: dbName = before?.dbName ?? '', username = '' } = given
  const { rotation_period: period = before?.period } = given
  if (dbName === '') return errorOutcome(400, 'database name is a required field')
  if (username === '' && before === undefined)
    return errorOutcome(400, 'username is a required field to create a static account')
  if (before !== undefined && before.username !== username)
    return errorOutcome(400, 'cannot update static account username')
  if (!CREDENTIAL_TYPES.has(given.credential_type ?? 'password'))
    return errorOutcome(400, `invalid credential_type "${given.credential_type}"`)
  if ((given.rotation_schedule ?? '') !== '' || (given.credential_type ?? 'password') !== 'password')
    return errorOutcome(400, 'static roles are simulated with rotation_period and passwords only')
  if (period === undefined)
    return errorOutcome(400, 'one of rotation_schedule or rotation_period must be provided to create a static account')
  if (period < PERIOD_MIN) return errorOutcome(400, `rotation_period must be ${PERIOD_MIN} seconds or more`)
  const connection = findConnection(context.storage, dbName)
  if ('error' in connection) return wrappedErrorOutcome(500, connection.error)
  const refusal = before === undefined ? checkRole(context.storage, name, dbName) : null
  if (refusal !== null) return wrappedErrorOutcome(500, refusal)
  const role: StaticRole = {
    dbName,
    username,
    period,
    statements: given.rotation_statements ?? before?.statements ?? [],
    rotatedAt: before === undefined ? now : lastRotation(before, now),
  }
  return STATIC_ROLES.store(context, name, role)
}

function readCredentials(context: PluginContext, name: string): Outcome {
  const { now, crypto } = context
  const role = STATIC_ROLES.named(context, name)
  if (role === undefined) return errorOutcome(400, `unknown role: ${name}`)
  const refusal = checkRole(context.storage, name, role.dbName)
  if (refusal !== null) return wrappedErrorOutcome(500, refusal)
  const rotated = lastRotation(role, now)
  const random = hex(crypto.mac(utf8(`password of ${context.mountUuid} ${name} since ${rotated}`)))
  const data: JsonObject = {
    last_vault_rotation: rfc3339Nano(rotated),
    password: (OF_EACH_KIND + random).slice(0, PASSWORD_LENGTH),
    rotation_period: role.period,
    ttl: role.period - wholeSeconds(micros(now - rotated)),
    username: role.username,
  }
  return { kind: 'data', data }
}

const ROTATION_FAILED =
  'unable to finish rotating credentials; retries will continue in the background but it is also safe to retry manually'

function rotate(context: PluginContext, name: string): Outcome {
  const role = STATIC_ROLES.named(context, name)
  if (role === undefined) return errorOutcome(400, 'no static role found for role name')
  const refusal = checkRole(context.storage, name, role.dbName)
  if (refusal !== null) return wrappedErrorOutcome(500, `${ROTATION_FAILED}: ${refusal}`)
  return STATIC_ROLES.store(context, name, { ...role, rotatedAt: context.now })
}
