/**
 * `role/:role_name/secret-id` and what is below it: creates, lists, looks up and destroys secret ids
 * (docs/vault/auth.md#secret-ids).
 */

import { parseJsonObject, randomUuid, type JsonObject } from '@fourtwelve/protocol'
import { areWithin, cidrError, goQuote, type Result } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  forName,
  readInt,
  readSeconds,
  readString,
  readStringList,
  wrappedErrorOutcome,
  type NamedHandler,
  type Outcome,
  type PathSpec,
  type PluginContext,
} from '@fourtwelve/vault-sdk'
import { NAME_FIELD, APPROLE_ROLES, type Role } from './roles.ts'
import {
  accessorsOf,
  createSecretId,
  deleteSecretId,
  findAccessor,
  findSecretId,
  saltSecretId,
  shownSecretId,
  type FoundSecretId,
} from './secret-ids.ts'

const CREATE_FIELDS = {
  metadata: readString,
  cidr_list: readStringList,
  token_bound_cidrs: readStringList,
  num_uses: readInt,
  ttl: readSeconds,
} as const
const SECRET_ID_FIELD = { secret_id: readString } as const
const ACCESSOR_FIELD = { secret_id_accessor: readString } as const

/** Passes on the role's name as the path has it, because Vault's errors quote it so. Storage ignores its case. */
const forRole = (handle: NamedHandler): ((context: PluginContext) => Outcome) => forName('role_name', handle, 'any')

export const SECRET_ID_PATHS: readonly PathSpec[] = [
  {
    path: 'role/:role_name/secret-id',
    fields: { ...NAME_FIELD, ...CREATE_FIELDS },
    operations: {
      list: { on: 'any', handle: forRole(list) },
      write: { on: 'active', handle: forRole((context, name) => create(context, name, null)) },
    },
  },
  {
    path: 'role/:role_name/custom-secret-id',
    fields: { ...NAME_FIELD, ...CREATE_FIELDS, ...SECRET_ID_FIELD },
    operations: { write: { on: 'active', handle: forRole(createCustom) } },
  },
  {
    path: 'role/:role_name/secret-id/lookup',
    fields: { ...NAME_FIELD, ...SECRET_ID_FIELD },
    operations: { write: { on: 'any', handle: forRole(withSecretId(show)) } },
  },
  {
    path: 'role/:role_name/secret-id/destroy',
    fields: { ...NAME_FIELD, ...SECRET_ID_FIELD },
    operations: destroyOperations(withSecretId(destroy)),
  },
  {
    path: 'role/:role_name/secret-id-accessor/lookup',
    fields: { ...NAME_FIELD, ...ACCESSOR_FIELD },
    operations: { write: { on: 'any', handle: forRole(lookUpAccessor) } },
  },
  {
    path: 'role/:role_name/secret-id-accessor/destroy',
    fields: { ...NAME_FIELD, ...ACCESSOR_FIELD },
    operations: destroyOperations(destroyAccessor),
  },
]

function destroyOperations(handler: NamedHandler): PathSpec['operations'] {
  const operation = { on: 'active', handle: forRole(handler) } as const
  return { write: operation, delete: operation }
}

const noRole = (name: string): string => `role ${goQuote(name)} does not exist`

function list(context: PluginContext, name: string): Outcome {
  const role = APPROLE_ROLES.named(context, name)
  return role === undefined ? errorOutcome(400, noRole(name)) : { kind: 'keys', keys: accessorsOf(context, role) }
}

function createCustom(context: PluginContext, name: string): Outcome {
  const { secret_id: secretId = '' } = fieldsOf(context.data, SECRET_ID_FIELD)
  return secretId === '' ? errorOutcome(400, 'missing secret_id') : create(context, name, secretId)
}

/** Creates a secret id, which is random if `custom` is null. The checks are in Vault's order. */
function create(context: PluginContext, name: string, custom: string | null): Outcome {
  const { data } = context
  const role = APPROLE_ROLES.named(context, name)
  if (role === undefined) return errorOutcome(404, noRole(name))
  if (!role.bindSecretId) return errorOutcome(400, 'bind_secret_id is not set on the role')
  const given = fieldsOf(data, CREATE_FIELDS)
  const { cidr_list: cidrList = [], token_bound_cidrs: tokenCidrs = [], num_uses, ttl } = given
  const cidrs =
    blocksError('CIDR blocks', cidrList, role.secretIdBoundCidrs ?? []) ??
    blocksError('token CIDR blocks', tokenCidrs, role.token.boundCidrs)
  if (cidrs !== null) return wrappedErrorOutcome(500, cidrs)
  const limit = limitError(role, num_uses, ttl)
  if (limit !== null) return errorOutcome(400, limit)
  const metadata = parseMetadata(given.metadata ?? '')
  if ('error' in metadata) return errorOutcome(400, `failed to parse metadata: ${metadata.error}`)
  const secretId = custom ?? randomUuid(context.crypto)
  const saltedId = saltSecretId(context, role, secretId)
  if (findSecretId(context, role, saltedId) !== undefined)
    return wrappedErrorOutcome(500, 'failed to store secret_id: SecretID is already registered')
  const { maxTtl } = context.limits
  const limits = { numUses: num_uses ?? role.secretIdNumUses, ttl: ttl ?? role.secretIdTtl }
  const bounds = { metadata: metadata.value, cidrList, tokenBoundCidrs: tokenCidrs }
  const created = createSecretId(context, role, saltedId, { ...limits, ...bounds }, maxTtl)
  const shown: JsonObject = {
    secret_id: secretId,
    secret_id_accessor: created.accessor,
    secret_id_num_uses: created.numUses,
    secret_id_ttl: Math.min(created.ttl, maxTtl),
  }
  return { kind: 'data', data: shown }
}

/** Blocks of a secret id must be within those of its role, if that has any. */
function blocksError(what: string, blocks: readonly string[], ofRole: readonly string[]): string | null {
  const wrong = cidrError(blocks)
  return wrong === null ? outsideError(blocks, ofRole) : `failed to validate ${what}: ${wrong}`
}

/**
 * Returns an error if a block is outside the role's blocks. The `%!w(<nil>)` in the message is a formatting bug of
 * Vault.
 */
export function outsideError(blocks: readonly string[], ofRole: readonly string[]): string | null {
  if (ofRole.length === 0 || areWithin(blocks, ofRole)) return null
  const quoted = (texts: readonly string[]): string => `[${texts.map((text) => goQuote(text)).join(' ')}]`
  const role = quoted(ofRole.map((block) => (block.includes('/') ? block : `${block}/32`)))
  return `failed to verify subset relationship between CIDR blocks on the role ${role} and CIDR blocks on the secret ID ${quoted(blocks)}: %!w(<nil>)`
}

/** A secret id may not last longer, or be used more often, than its role says. */
function limitError(role: Role, numUses: number | undefined, ttl: number | undefined): string | null {
  const exceeds = (given: number | undefined, max: number): boolean =>
    given !== undefined && max > 0 && (given === 0 || given > max)
  if (numUses !== undefined && numUses < 0) return 'num_uses cannot be negative'
  if (exceeds(numUses, role.secretIdNumUses)) return "num_uses cannot be higher than the role's secret_id_num_uses"
  return exceeds(ttl, role.secretIdTtl) ? "ttl cannot be longer than the role's secret_id_ttl" : null
}

/** A JSON object of texts, or `key=value,key=value`. */
function parseMetadata(text: string): Result<Readonly<Record<string, string>>> {
  if (text.trim() === '') return { value: {} }
  const object = parseJsonObject(text)
  if (object !== null && Object.values(object).every((value) => typeof value === 'string'))
    return { value: object as Readonly<Record<string, string>> }
  const pairs = text.split(',').map((pair) => pair.split('=').map((part) => part.trim()))
  if (pairs.some(({ length }) => length !== 2))
    return { error: 'failed to parse the input: invalid <key,value> format' }
  const empty = pairs.find(([key, value]) => key === '' || value === '')
  if (empty === undefined) return { value: Object.fromEntries(pairs) as Readonly<Record<string, string>> }
  const [key = '', value = ''] = empty
  return { error: `failed to parse the input: invalid <key,value> pair: key: ${goQuote(key)} value: ${goQuote(value)}` }
}

type SecretIdHandler = (context: PluginContext, role: Role, found: FoundSecretId) => Outcome

/** Passes on the secret id that the request names. An unknown one is a 204. */
function withSecretId(handle: SecretIdHandler): NamedHandler {
  return (context, name) => {
    const { secret_id: given = '' } = fieldsOf(context.data, SECRET_ID_FIELD)
    if (given === '') return errorOutcome(400, 'missing secret_id')
    const role = APPROLE_ROLES.named(context, name)
    if (role === undefined) return wrappedErrorOutcome(500, noRole(name))
    const saltedId = saltSecretId(context, role, given)
    const secretId = findSecretId(context, role, saltedId)
    return secretId === undefined ? { kind: 'done' } : handle(context, role, { saltedId, secretId })
  }
}

function show(_context: PluginContext, _role: Role, { secretId }: FoundSecretId): Outcome {
  return { kind: 'data', data: shownSecretId(secretId) }
}

function destroy(context: PluginContext, role: Role, found: FoundSecretId): Outcome {
  deleteSecretId(context, role, found)
  return { kind: 'done' }
}

function lookUpAccessor(context: PluginContext, name: string): Outcome {
  return forAccessor(context, name, (role, accessor) => {
    const found = findAccessor(context, role, accessor)
    if (found === undefined) return { kind: 'missing', data: { error: noAccessor(accessor) } }
    const secretId = findSecretId(context, role, found.saltedId)
    // If the secret id is not found, it has expired or belongs to another role.
    return secretId === undefined ? { kind: 'done' } : { kind: 'data', data: shownSecretId(secretId) }
  })
}

function destroyAccessor(context: PluginContext, name: string): Outcome {
  return forAccessor(context, name, (role, accessor) => {
    const found = findAccessor(context, role, accessor)
    if (found === undefined) return wrappedErrorOutcome(500, noAccessor(accessor))
    const secretId = findSecretId(context, role, found.saltedId)
    if (secretId === undefined) return errorOutcome(403, 'invalid secret id accessor')
    return destroy(context, role, { saltedId: found.saltedId, secretId })
  })
}

const noAccessor = (accessor: string): string =>
  `failed to find accessor entry for secret_id_accessor: ${goQuote(accessor)}`

function forAccessor(context: PluginContext, name: string, handle: (role: Role, accessor: string) => Outcome): Outcome {
  const { secret_id_accessor: accessor = '' } = fieldsOf(context.data, ACCESSOR_FIELD)
  if (accessor === '') return errorOutcome(400, 'missing secret_id_accessor')
  const role = APPROLE_ROLES.named(context, name)
  return role === undefined ? wrappedErrorOutcome(500, noRole(name)) : handle(role, accessor)
}
