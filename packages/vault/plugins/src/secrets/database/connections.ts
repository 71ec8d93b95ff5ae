/**
 * `config/:name`: how to reach a database (docs/vault/secrets.md#database). Nothing is connected to: the details are
 * only kept.
 *
 * Invariant: responses omit the fields `password` and `private_key`.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { goQuote, matchesGlob, validateVersion, type Result } from '@fourtwelve/vault-sdk/formats'
import {
  entriesBelow,
  errorOutcome,
  fieldsOf,
  forName,
  readBool,
  readSeconds,
  readString,
  readStringList,
  readStrings,
  withoutEffect,
  wrappedErrorOutcome,
  type Entries,
  type Outcome,
  type PathSpec,
  type PluginContext,
  type StorageReader,
} from '@fourtwelve/vault-sdk'
import { newPassword } from './credentials.ts'
import { NO_DATABASE } from './no-database.ts'

export interface Connection {
  readonly pluginName: string
  readonly pluginVersion: string
  readonly allowedRoles: readonly string[]
  readonly rootRotationStatements: readonly string[]
  readonly passwordPolicy: string
  /** The value of `verify_connection`. Older data lacks it, which counts as true. */
  readonly isVerified?: boolean
  /** Whatever else was sent: `connection_url`, `username`, `password`. */
  readonly details: JsonObject
}

const FIELDS = {
  name: readString,
  plugin_name: withoutEffect(readString, NO_DATABASE),
  plugin_version: withoutEffect(readString, NO_DATABASE),
  verify_connection: withoutEffect(readBool, NO_DATABASE),
  allowed_roles: readStringList,
  root_rotation_statements: withoutEffect(readStrings, NO_DATABASE),
  password_policy: withoutEffect(readString, { instead: 'passwords have the default form' }),
} as const

const NO_ROTATION = { instead: 'the root password rotates only on request' }

/** These fields are stored in `Connection.details`. */
const DETAIL_FIELDS = {
  username_template: withoutEffect(readString, { instead: 'user names have the default form' }),
  rotation_period: withoutEffect(readSeconds, NO_ROTATION),
  rotation_schedule: withoutEffect(readString, NO_ROTATION),
  rotation_window: withoutEffect(readSeconds, NO_ROTATION),
  disable_automated_rotation: withoutEffect(readBool, NO_ROTATION),
} as const

const CONNECTIONS: Entries<Connection> = entriesBelow('config/', 'any')

export function findConnection(storage: StorageReader, name: string): Result<Connection> {
  const value = CONNECTIONS.get(storage, name)
  return value === undefined ? { error: `failed to find entry for connection with name: ${goQuote(name)}` } : { value }
}

/** Returns the error for a role whose connection is missing or does not allow it, or null. */
export function checkRole(storage: StorageReader, role: string, dbName: string): string | null {
  const connection = findConnection(storage, dbName)
  if ('error' in connection) return connection.error
  return matchesGlob(connection.value.allowedRoles, role) ? null : `${goQuote(role)} is not an allowed role`
}

export const CONNECTION_PATHS: readonly PathSpec[] = [
  ...CONNECTIONS.paths({
    path: 'config/:name',
    fields: { ...FIELDS, ...DETAIL_FIELDS },
    show,
    write,
    writeTraits: { forwardsUntried: [1, 19, 1] },
  }),
  {
    path: 'reset/:name',
    fields: { name: readString },
    operations: { write: { on: 'active', handle: forName('name', reset, 'any') } },
  },
  {
    path: 'rotate-root/:name',
    fields: { name: readString },
    operations: { write: { on: 'active', forwardsUntried: true, handle: forName('name', rotate, 'any') } },
  },
]

function show(connection: Connection): JsonObject {
  const { pluginName, pluginVersion, allowedRoles, rootRotationStatements, passwordPolicy, details } = connection
  const { password: _, private_key: __, ...shown } = details
  const url = shown['connection_url']
  return {
    plugin_name: pluginName,
    plugin_version: pluginVersion,
    connection_details: typeof url === 'string' ? { ...shown, connection_url: redacted(url) } : shown,
    allowed_roles: allowedRoles,
    root_credentials_rotate_statements: rootRotationStatements,
    password_policy: passwordPolicy,
    verify_connection: connection.isVerified ?? true,
    // Automatic rotation of the root password is not simulated.
    disable_automated_rotation: false,
    rotation_period: 0,
    rotation_schedule: '',
    rotation_window: 0,
    skip_static_role_import_rotation: false,
  }
}

/** Matches the password in a URL. A template such as `{{password}}` does not match, because such a URL is not valid. */
const URL_PASSWORD = /^([a-z][a-z0-9+.-]*:\/\/[^/?#:@{]*:)([^/?#@{]+)@/i

const redacted = (url: string): string => url.replace(URL_PASSWORD, '$1xxxxx@')

/** Creates or updates a connection. Omitted fields keep their values. */
function write(context: PluginContext, name: string): Outcome {
  const before = CONNECTIONS.named(context, name) ?? NOTHING_SET
  const given = fieldsOf(context.data, FIELDS)
  const details = Object.fromEntries(Object.entries(context.body).filter(([field]) => !Object.hasOwn(FIELDS, field)))
  const connection: Connection = {
    pluginName: given.plugin_name ?? before.pluginName,
    pluginVersion: given.plugin_version ?? before.pluginVersion,
    allowedRoles: given.allowed_roles ?? before.allowedRoles,
    rootRotationStatements: given.root_rotation_statements ?? before.rootRotationStatements,
    passwordPolicy: given.password_policy ?? before.passwordPolicy,
    isVerified: given.verify_connection ?? before.isVerified ?? true,
    details: { ...before.details, ...details },
  }
  if (connection.pluginName === '') return errorOutcome(400, 'empty plugin name')
  const invalid = (given.plugin_version ?? '') === '' ? null : validateVersion(connection.pluginVersion)
  if (invalid !== null) return errorOutcome(400, invalid)
  CONNECTIONS.store(context, name, connection)
  const url = connection.details['connection_url']
  const isShown = typeof url === 'string' && URL_PASSWORD.test(url)
  return isShown ? { kind: 'done', warnings: [PASSWORD_IN_URL] } : { kind: 'done' }
}

const NOTHING_SET: Connection = {
  pluginName: '',
  pluginVersion: '',
  allowedRoles: [],
  rootRotationStatements: [],
  passwordPolicy: '',
  details: {},
}

const PASSWORD_IN_URL =
  'Password found in connection_url, use a templated url to enable root rotation and prevent read access to password information.'

/** Only checks that the connection exists. Vault would reconnect to the database. */
function reset(context: PluginContext, name: string): Outcome {
  const found = findConnection(context.storage, name)
  return 'error' in found ? wrappedErrorOutcome(500, found.error) : { kind: 'done' }
}

/** Replaces the root password with a random one that no response reveals. */
function rotate(context: PluginContext, name: string): Outcome {
  const found = findConnection(context.storage, name)
  if ('error' in found) return wrappedErrorOutcome(500, found.error)
  const { details } = found.value
  const missing = ['username', 'password'].find((field) => typeof details[field] !== 'string' || details[field] === '')
  if (missing !== undefined)
    return wrappedErrorOutcome(500, `unable to rotate root credentials: no ${missing} in configuration`)
  const password = newPassword(context.crypto)
  return CONNECTIONS.store(context, name, { ...found.value, details: { ...details, password } })
}
