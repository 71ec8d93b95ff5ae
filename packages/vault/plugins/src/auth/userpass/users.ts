/**
 * The users of a userpass mount: who may log in, and which token a login gives (docs/vault/auth.md#userpass).
 * Invariant: only a keyed hash of the password is stored, which differs by mount and user. Names are in lower case.
 */

import {
  entriesBelow,
  errorOutcome,
  fieldsOf,
  forName,
  readString,
  wrappedErrorOutcome,
  type Entries,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import {
  eitherNameFields,
  NO_PARAMETERS,
  parameterFields,
  readParameters,
  shownParameters,
  withEitherName,
  type NamedParameters,
} from '../older-names.ts'

export interface User extends NamedParameters {
  readonly passwordHash: string
}

export const USERS: Entries<User> = entriesBelow('user/')

export const hashPassword = ({ crypto, mountUuid }: PluginContext, name: string, password: string): string =>
  crypto.saltedId(`password:${mountUuid}:${name}:${password}`)

const PASSWORD_FIELDS = { username: readString, password: readString, password_hash: readString } as const
const OLDER_NAMES = ['policies', 'ttl', 'max_ttl', 'bound_cidrs'] as const

export const USERS_PATHS: readonly PathSpec[] = [
  ...USERS.paths({
    path: 'users/:username',
    fields: { ...PASSWORD_FIELDS, ...parameterFields(OLDER_NAMES) },
    show: shownParameters,
    write,
  }),
  {
    path: 'users/:username/password',
    fields: PASSWORD_FIELDS,
    operations: { write: { on: 'active', handle: forName('username', writePassword) } },
  },
  {
    path: 'users/:username/policies',
    fields: { username: readString, ...eitherNameFields('policies') },
    operations: { write: { on: 'active', handle: forName('username', writePolicies) } },
  },
]

function write(context: PluginContext, name: string): Outcome {
  const before = USERS.named(context, name)
  const { password = '', password_hash = '' } = fieldsOf(context.data, PASSWORD_FIELDS)
  if (password_hash !== '') return NO_PASSWORD_HASHES
  if (before === undefined && password === '') return refuseNoPassword(context)
  const read = readParameters(context.data, OLDER_NAMES, before ?? NO_PARAMETERS)
  if ('error' in read) return errorOutcome(400, read.error)
  const passwordHash = password === '' ? (before?.passwordHash ?? '') : hashPassword(context, name, password)
  return USERS.store(context, name, { ...read.value.named, passwordHash })
}

const refuseNoPassword = ({ isAmong }: PluginContext): Outcome =>
  errorOutcome(
    400,
    isAmong('openbao')
      ? 'must provide either password or password_hash'
      : '"password" or "password_hash" must be supplied',
  )

const NO_PASSWORD_HASHES = errorOutcome(400, 'password_hash is not simulated: give the password itself')

function writePassword(context: PluginContext, name: string): Outcome {
  const user = USERS.named(context, name)
  if (user === undefined) return wrappedErrorOutcome(500, 'username does not exist')
  const { password = '', password_hash = '' } = fieldsOf(context.data, PASSWORD_FIELDS)
  if (password_hash !== '') return NO_PASSWORD_HASHES
  if (password === '') return refuseNoPassword(context)
  const passwordHash = hashPassword(context, name, password)
  return USERS.store(context, name, { ...user, passwordHash })
}

function writePolicies(context: PluginContext, name: string): Outcome {
  const user = USERS.named(context, name)
  if (user === undefined) return wrappedErrorOutcome(500, 'username does not exist')
  // Vault writes the user even when nothing was given.
  return USERS.store(context, name, { ...user, ...withEitherName(context.data, 'policies', user) })
}
