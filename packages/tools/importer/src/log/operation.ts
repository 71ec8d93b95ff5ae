/** Reads from an audit entry what its request does, and on which namespace, mount and path. */

import { asObject, asText, isJsonObject, type JsonObject } from '@fourtwelve/protocol'
import { hideIds, ID } from './safe-text.ts'
import { readUserAgent } from './user-agent.ts'

export type Action =
  | 'login'
  | 'renew'
  | 'revoke'
  | 'lookup'
  | 'child'
  | 'batch-child'
  | 'lease'
  | 'preflight'
  | 'read'
  | 'list'
  | 'create'
  | 'update'
  | 'delete'

export interface Operation {
  readonly action: Action
  /** The path of the namespace. It is empty for the root namespace. */
  readonly namespace: string
  /**
   * The type of the mount, such as `kv` or `approle`. If the log does not show the type, it is guessed from the
   * request, and is empty if that fails.
   */
  readonly engine: string
  /** The mount within the namespace, such as `secret` or `auth/approle`. */
  readonly mount: string
  /** The path below the mount. */
  readonly key: string
  /**
   * Marks a special form of the request that lag affects differently, such as a PATCH or a check-and-set. It is
   * undefined for an ordinary request.
   */
  readonly variant?: Variant | undefined
  /** Whether the client asked for a wrapped response. */
  readonly isWrapped?: boolean | undefined
  /** The token that the request issues can be used this many times. The field is absent if there is no limit. */
  readonly tokenUses?: number | undefined
}

/**
 * A special form of a request that lag affects differently. `patch` changes an existing secret. `cas-new` is a
 * check-and-set that creates a secret, and `cas` is a check-and-set that replaces the current version. `by-id` reads by
 * an ID, such as a serial number, in an engine that is not simulated. `optional` is the KV version check of a Vault
 * Agent template, which continues if a standby refuses the check.
 */
type Variant = 'patch' | 'cas-new' | 'cas' | 'by-id' | 'optional'

export const isRead = (action: Action): boolean => ['lookup', 'preflight', 'read', 'list'].includes(action)
export const isWrite = (action: Action): boolean => action === 'create' || action === 'update'

/**
 * Matches the part of a request path that is probably the mount. It is needed for older versions of Vault, which do not
 * log `mount_point`.
 */
const GUESSED_MOUNT = /^auth\/.+?(?=\/(?:login|oidc\/callback)(?:\/|$))|^auth\/[^/]+|^[^/]*/
const BUILT_IN: Readonly<Record<string, string>> = { 'auth/token': 'token', sys: 'system', cubbyhole: 'cubbyhole' }

/**
 * Returns what the request of an audit entry does, and where. The strings in the result are not sanitized, so they may
 * still contain IDs and unsafe characters from the log.
 */
export function readOperation(entry: JsonObject): Operation {
  const request = asObject(entry['request'])
  const namespace = asText(asObject(request['namespace'])['path'])
  const point = asText(request['mount_point'])
  const within = point.startsWith(namespace) && point !== namespace ? point.slice(namespace.length) : point
  const logged = asText(request['path'])
  const path = namespace !== '' && logged.startsWith(namespace + within) ? logged.slice(namespace.length) : logged
  const mount =
    within !== '' && `${path}/`.startsWith(within) ? within.replace(/\/$/, '') : (GUESSED_MOUNT.exec(path)?.[0] ?? '')
  const key = path.slice(mount.length + 1)
  const engine = Object.hasOwn(BUILT_IN, mount)
    ? asText(BUILT_IN[mount])
    : asText(request['mount_type']) || guessEngine(request, mount, key)
  const action = readAction(entry, engine, key)
  const variant = readVariant(entry, { action, namespace, engine, mount, key })
  const isWrapped = Number(request['wrap_ttl']) > 0 || isJsonObject(asObject(entry['response'])['wrap_info'])
  const uses = Number(asObject(asObject(entry['response'])['auth'])['num_uses'])
  const tokenUses =
    (action === 'login' || action === 'child') && Number.isSafeInteger(uses) && uses > 0 ? uses : undefined
  // A check-and-set of a later version is always an update, but a standby that lacks the secret logs it as `create`.
  return { action: variant === 'cas' ? 'update' : action, namespace, engine, mount, key, variant, isWrapped, tokenUses }
}

function readVariant(entry: JsonObject, operation: Operation): Variant | undefined {
  const request = asObject(entry['request'])
  const { action, key } = operation
  if (action === 'preflight') return readUserAgent(entry).startsWith('Vault Agent Templating/') ? 'optional' : undefined
  if (action === 'read') return makesOwnIds(operation) && hideIds(key) !== key ? 'by-id' : undefined
  if (!isWrite(action) || !isVersionedData(operation)) return undefined
  if (request['operation'] === 'patch') return 'patch'
  const cas = asObject(asObject(request['data'])['options'])['cas']
  if (cas == null) return undefined
  // The log hashes a `cas` value that was sent as a string. In that case, only the action shows whether it was 0.
  return (Number.isNaN(Number(cas)) ? action === 'create' : Number(cas) === 0) ? 'cas-new' : 'cas'
}

/**
 * Whether the operation's engine may store a write under an ID that it generates, as PKI does with the serial number of
 * a certificate. The log hashes such an ID in the response, so the importer cannot see it.
 */
const makesOwnIds = (operation: Operation): boolean =>
  !isKv(operation) && !['transit', 'cubbyhole', 'token', 'system'].includes(operation.engine)

/**
 * The path that represents everything that an engine stores under generated IDs, such as all certificates of a PKI
 * mount. Each read by ID is thus treated as depending on any write to the mount.
 */
const ANY_ID = '*'

/** Whether the result of a request depends on what is stored at its path. */
export const consultsPath = ({ action, variant }: Operation): boolean =>
  action === 'read' || action === 'list' || variant === 'patch' || variant === 'cas'

/**
 * Whether a request can depend on the given write to its path. A PATCH depends only on the write that created the
 * secret, but any other request can depend on any write.
 */
export const needsWrite = ({ variant }: Operation, write: Operation): boolean =>
  variant !== 'patch' || write.action === 'create'

export const isUnwrap = ({ engine, key }: Pick<Operation, 'engine' | 'key'>): boolean =>
  engine === 'system' && key === 'wrapping/unwrap'

/** Returns the name of the policy in a request's path, or null if the path has none. */
export const findNamedPolicy = ({ engine, key }: Operation): string | null =>
  engine === 'system' ? (/^(?:policy|policies\/acl)\/(.+)/.exec(key)?.[1]?.toLowerCase() ?? null) : null

/** Returns the name of the policy that a request writes, or null if it writes no policy. */
export const findChangedPolicy = (operation: Operation): string | null =>
  isWrite(operation.action) ? findNamedPolicy(operation) : null

/** Returns the path of the secrets engine or auth method that a request enables, or null if it enables none. */
export const findEnabledMount = ({ action, engine, key }: Operation): string | null =>
  engine === 'system' && isWrite(action) && !key.endsWith('/tune')
    ? (/^(?:mounts\/|(?=auth\/))(.+)/.exec(key)?.[1] ?? null)
    : null

/**
 * Patterns that guess the type of a mount from its name, for logs without `mount_type`. Most mounts are named after
 * their type.
 */
const TYPE_IN_NAME = {
  auth: /(?<![a-z])(?:approle|userpass|kubernetes|jwt|oidc|ldap|aws|azure|gcp|github|cert|okta|radius)(?![a-z])/,
  secret: /(?<![a-z])(?:kv|transit|transform|pki|ssh|totp|database|identity)(?![a-z])/,
}
const ONLY_IN_TRANSIT = /^(?:(?:encrypt|decrypt|rewrap|hmac|datakey\/\w+)\/[^/]+|keys\/[^/]+\/rotate)$/

/** Guesses the type of a mount from its name and the request. Returns the empty string if neither gives a hint. */
function guessEngine(request: JsonObject, mount: string, key: string): string {
  if (mount.startsWith('auth/')) {
    if ('role_id' in asObject(request['data']) || key.endsWith('/secret-id')) return 'approle'
    return TYPE_IN_NAME.auth.exec(mount.replace('k8s', 'kubernetes'))?.[0] ?? ''
  }
  if (mount === 'secret' || VERSIONED_KEY.test(key)) return 'kv'
  return TYPE_IN_NAME.secret.exec(mount)?.[0] ?? (ONLY_IN_TRANSIT.test(key) ? 'transit' : '')
}

/** Matches the prefix of a KV version 2 path below its mount, such as `data/` or `metadata/`, and the path `config`. */
export const VERSIONED_KEY: RegExp =
  /^(?:data|metadata|detailed-metadata|subkeys|delete|undelete|destroy)(?:\/|$)|^config$/

export const isKv = ({ engine, mount }: Operation): boolean =>
  engine === 'kv' || engine === 'generic' || (engine === '' && !mount.startsWith('auth/'))

/** Whether an operation is on the `data/` path of a KV version 2 secret. */
export const isVersionedData = (operation: Operation): boolean => isKv(operation) && operation.key.startsWith('data/')

/** Whether an operation deletes or destroys data, so that a later read may correctly find nothing. */
export const isDeletion = (operation: Operation): boolean =>
  operation.action === 'delete' ||
  (isWrite(operation.action) && isKv(operation) && /^(?:delete|destroy)\//.test(operation.key))

export const isUndeletion = (operation: Operation): boolean =>
  isWrite(operation.action) && isKv(operation) && operation.key.startsWith('undelete/')

/**
 * Matches a word that looks randomly generated. That is six or more hexadecimal characters with a digit among them
 * (`3fa9c1`), eight or more hexadecimal characters, or eight or more characters in which a letter follows a digit
 * (`x7kq2mzp`).
 */
const RANDOM_WORD = /(?<![a-z\d])(?:(?=[a-f]*\d|[a-f]{8})[\da-f]{6,}|(?=[a-z]*\d+[a-z])[a-z\d]{8,})(?![a-z\d])/gi

/**
 * Replaces the numbers, IDs and random names in a path with `#`, so that the paths of jobs that do the same thing
 * become equal. For example, `builds/42` becomes `builds/#`.
 */
export const maskKey = (key: string): string => key.replaceAll(RANDOM_WORD, '0').replaceAll(/(?:ID|\d)+/g, '#')

/**
 * Returns a path that is unique to each simulated job, by appending `-${session}` in place of any number or ID that
 * follows the last name. For example, `builds/run-42` becomes `builds/run-${session}`. A random word elsewhere in the
 * path becomes `ID`.
 */
export function nameAfterSession(path: string): string {
  const stem = path.replaceAll(RANDOM_WORD, 'ID').replace(/(?<=[^/])(?:[-_.]?(?:\d+|ID))+$/, '')
  return `${stem}-\${session}`
}

/**
 * Whether an operation is a login, successful or not. A refused login must be recognized by its path, because only a
 * response with a token gets the action `login`.
 */
export const isLoginAttempt = ({ action, engine, mount, key }: Operation): boolean =>
  action === 'login' ||
  (engine !== 'token' && mount.startsWith('auth/') && /^(?:login|oidc\/callback)(?:\/|$)/.test(key))

/**
 * Returns an operation's key without the user name of a rejected login, because that name may be a password that was
 * typed into the wrong field. If the server did not know the login's namespace, `auth/` is a part of the key.
 */
export function hideRejectedName(operation: Operation): string {
  const { action, engine, key } = operation
  if (action === 'login') return key
  if (isLoginAttempt(operation)) return key.replace(/^login\/.+/s, `login/${ID}`)
  return engine === '' ? key.replace(/((?:^|\/)auth\/.{1,200}?\/login\/).+/s, `$1${ID}`) : key
}

/**
 * Whether the response to an operation may contain a secret ID, because it creates one in AppRole or unwraps a
 * response.
 */
export const canGiveSecretId = ({ engine, key }: Operation): boolean =>
  engine === 'approle' ? key.endsWith('secret-id') : isUnwrap({ engine, key })

/**
 * Returns the logged hash of the secret ID that a request receives or logs in with, or the empty string if there is
 * none.
 */
export function readSecretId(entry: JsonObject, operation: Operation): string {
  const isLogin = isLoginAttempt(operation)
  if (!isLogin && !canGiveSecretId(operation)) return ''
  return asText(asObject(asObject(entry[isLogin ? 'request' : 'response'])['data'])['secret_id'])
}

const TRANSIT_KEY_PATH =
  /^(?:(encrypt|decrypt|rewrap|sign|verify|hmac|datakey)\/(?:(?<=datakey\/)(?:plaintext|wrapped)\/)?([^/]+)(?:\/[^/]+)?|keys\/([^/]+)(\/rotate)?)\/?$/

export interface TransitRequest {
  /**
   * What the request does with the key, such as `encrypt` or `rotate`. The verb is `keys` for the path `keys/NAME`
   * itself.
   */
  readonly verb: string
  readonly name: string
}

/** Returns the verb and the key name of a transit request, or null unless its path matches TRANSIT_KEY_PATH. */
export function readTransitRequest({ engine, key }: Operation): TransitRequest | null {
  const [, verb, used, managed, rotates] = (engine === 'transit' ? TRANSIT_KEY_PATH.exec(key) : null) ?? []
  const name = used ?? managed
  return name === undefined ? null : { verb: verb ?? (rotates === undefined ? 'keys' : 'rotate'), name }
}

/**
 * Returns the path below the mount of the data that a request reads or writes, so that reads can be matched with
 * writes. For example, `data/db` and `metadata/db` in KV both give `db`, and `encrypt/app` in transit gives `keys/app`.
 * A listing gives its folder with a trailing slash, or the empty string for the top folder. A read by a generated ID
 * gives ANY_ID.
 */
export function findStoredPath(operation: Operation): string {
  const transit = readTransitRequest(operation)
  if (transit !== null) return `keys/${transit.name}`
  if (operation.variant === 'by-id') return ANY_ID
  const path = isKv(operation) ? operation.key.replace(VERSIONED_KEY, '') : operation.key
  return operation.action === 'list' ? path.replace(/(?<=[^/])$/, '/') : path
}

/**
 * Returns up to two other paths whose reads a write affects. Creating or deleting a secret changes the listings of
 * its folder and of the folder above. A write to an engine that generates IDs, such as PKI, also changes ANY_ID.
 */
export function listAlsoChanged(operation: Operation): readonly string[] {
  const folders = listChangedFolders(operation).slice(0, 2)
  return isWrite(operation.action) && makesOwnIds(operation) ? [ANY_ID, ...folders.slice(0, 1)] : folders
}

/** Lists the folders whose listings a creation or a deletion may change, from the innermost to the mount's root. */
export function listChangedFolders(operation: Operation): readonly string[] {
  if (operation.action !== 'create' && !isDeletion(operation)) return []
  const parts = findStoredPath(operation).replace(/\/$/, '').split('/')
  return parts.map((_, depth) => (depth === 0 ? '' : `${parts.slice(0, depth).join('/')}/`)).toReversed()
}

/**
 * The paths of each engine that are requested with POST but store nothing. They count as reads, because a standby
 * handles them itself.
 */
const ONLY_COMPUTING: Readonly<Record<string, RegExp>> = {
  transit: /^(?:encrypt|decrypt|rewrap|datakey|sign|verify|hmac|cmac|hash|random)\b/,
  transform: /^(?:encode|decode)\//,
  ssh: /^(?:sign|issue)\//,
  totp: /^code\//,
  identity: /^(?:lookup|oidc\/introspect)/,
  token: /^lookup/,
  system: /^(?:capabilities|tools\/|audit-hash|leases\/lookup|wrapping\/lookup)/,
}

function readAction(entry: JsonObject, engine: string, key: string): Action {
  const [request, response] = [asObject(entry['request']), asObject(entry['response'])]
  const issued = asObject(response['auth'])
  const named = asObject(request['data'])['token']
  const isOwn =
    named !== undefined && (named === request['client_token'] || named === asObject(entry['auth'])['client_token'])
  if (engine === 'token') {
    const [, verb, self] = /^(renew|revoke|lookup)(-self)?\/?$/.exec(key) ?? []
    if (self !== undefined || (verb !== undefined && isOwn)) return verb as Action
  }
  const unwrapsToken = isUnwrap({ engine, key }) && isJsonObject(response['auth'])
  if (unwrapsToken || (engine === 'token' && key.startsWith('create')))
    return issued['token_type'] === 'batch' ? 'batch-child' : 'child'
  const isLogin = engine === 'system' ? key.startsWith('mfa/') : engine !== 'token'
  if (issued['client_token'] !== undefined && isLogin) return 'login'
  if (engine === 'system' && key.startsWith('internal/ui/mounts/')) return 'preflight'
  if (engine !== 'system' && asText(asObject(response['secret'])['lease_id']) !== '') return 'lease'
  const operation = asText(request['operation'])
  if (operation === 'list' || operation === 'scan') return 'list'
  // Encrypting with a transit key that does not exist creates the key, so that request is a write.
  if (engine === 'transit' && operation === 'create') return 'create'
  if (Object.hasOwn(ONLY_COMPUTING, engine) && ONLY_COMPUTING[engine]?.test(key) === true) return 'read'
  if (operation === 'create' || operation === 'delete') return operation
  return operation === 'update' || operation === 'patch' ? 'update' : 'read'
}

/**
 * Whether a token of the namespace `own` can send requests to `namespace` in a scenario, which is true for its own
 * namespace and those below it. A real token may also reach other namespaces through a group.
 */
export const canReach = (own: string, namespace: string): boolean => own === '' || `${namespace}/`.startsWith(`${own}/`)
