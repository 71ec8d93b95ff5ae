/**
 * Enables and disables secrets engines and auth methods (docs/vault/system.md#mounts).
 * Invariant: no mount is inside another. A disabled mount is deleted first, so that no request reaches it. Then its
 * keys are deleted and the tokens that it issued are revoked, before the response leaves. Batch tokens stay valid, as
 * in Vault.
 */

import { randomUuid, type JsonObject } from '@fourtwelve/protocol'
import type { Result } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  readBool,
  readMap,
  readPairs,
  readString,
  withoutEffect,
  withoutEffectIn,
  type Catalog,
  type FieldTable,
} from '@fourtwelve/vault-sdk'
import { put, putAll, type RequestContext } from '../backend/context.ts'
import type { Outcome } from '../messages/outcome.ts'
import { newAccessor } from '../mounts/default-mounts.ts'
import { AUTH_PREFIX, mountsIn, nameIn, type Mount, type MountTable } from '../mounts/mount.ts'
import { unsupportedPlugin, type UnsupportedMount } from '../mounts/unsupported.ts'
import { namespacesBelow } from '../namespaces/namespace.ts'
import type { NodeState } from '../state/node-state.ts'
import { canRevoke, createCleanupJob, leasesUnder, TOO_MANY_REVOCATIONS } from '../state/revoke-job.ts'
import { mountKey, mountPrefix, unsupportedMountKey } from '../storage/keys.ts'
import { startJob } from '../tokens/revoke-tree.ts'
import {
  BUILT_IN_ONLY,
  CONFIG_WITHOUT_EFFECT,
  hasRightTypes,
  NO_HSM,
  readNewTtls,
  readShownSettings,
  readTokenType,
  withoutEmpty,
} from './mount-settings.ts'
import { movedQuotas } from './quotas.ts'

export const PROTECTED_PATHS: readonly string[] = ['audit/', 'auth/', 'sys/', 'cubbyhole/', 'identity/']

/** These types are always mounted, and cannot be mounted a second time. */
const SINGLETONS: ReadonlySet<string> = new Set(['cubbyhole', 'system', 'token', 'identity'])

interface Plugin {
  readonly type: string
  /** Empty if the option `version` is not allowed. */
  readonly versions: readonly string[]
  /** The version that an alias such as `kv-v2` implies, if any. */
  readonly version: string | null
}

/** Null for a name that is not in the catalog. */
function findPlugin(catalog: Catalog, table: MountTable, name: string): Plugin | null {
  if (table === 'auth') {
    const method = catalog.auth.find(({ type }) => type === name)
    return method === undefined ? null : { type: method.type, versions: [], version: null }
  }
  for (const { type, aliases, versions = [] } of catalog.secret) {
    if (type === name) return { type, versions, version: null }
    const version = aliases?.get(name)
    if (version !== undefined) return { type, versions, version }
  }
  return null
}

const FIELDS = {
  path: readString,
  type: readString,
  description: readString,
  local: readBool,
  seal_wrap: withoutEffect(readBool, NO_HSM),
  external_entropy_access: withoutEffect(readBool, NO_HSM),
  config: withoutEffectIn(readMap, CONFIG_WITHOUT_EFFECT),
  options: readPairs,
  plugin_name: withoutEffect(readString, BUILT_IN_ONLY),
  plugin_version: withoutEffect(readString, BUILT_IN_ONLY),
} as const

export const MOUNT_FIELDS: FieldTable = FIELDS

/** `name` is the mount's path without its namespace and without `auth/`, and ends in `/`. */
export function enableMount(context: RequestContext, table: MountTable, name: string): Outcome {
  const mount = readMount(context, table, name)
  if ('error' in mount) return errorOutcome(400, mount.error)
  if ('plugin' in mount.value) {
    put(context, unsupportedMountKey(mount.value.path), mount.value)
    return errorOutcome(400, notInCatalog(mount.value.plugin.replace(AUTH_PREFIX, '')))
  }
  put(context, mountKey(mount.value.path), mount.value)
  return { kind: 'done' }
}

/** The checks are in Vault's order. */
function readMount(context: RequestContext, table: MountTable, name: string): Result<Mount | UnsupportedMount> {
  const given = fieldsOf(context.data, FIELDS)
  const config = given.config ?? {}
  const { turn } = context
  if (!hasRightTypes(config))
    return { error: `unable to convert given ${table === 'auth' ? 'auth' : 'mount'} config information` }
  const ttls = readNewTtls(config, turn.node.config)
  if ('error' in ttls) return ttls
  const tokenType = table === 'auth' ? readTokenType(config) : { value: undefined }
  if ('error' in tokenType) return tokenType
  const type = given.type ?? ''
  if (type === '') return { error: 'backend type must be specified as a string' }
  const { options } = given
  const version = options?.['version'] ?? ''
  const plugin = findPlugin(context.turn.node.catalog, table, type)
  if (version !== '' && (plugin === null || plugin.versions.length === 0)) return { error: noVersions(table, type) }
  const settings = readShownSettings(config)
  if ('error' in settings) return settings
  const { namespace } = context.mount
  const ownPath = table === 'auth' ? AUTH_PREFIX + name : name
  const conflict = conflictOf(context, table, name, type)
  if (conflict !== null) return { error: conflict }
  if (plugin === null) {
    const unsupported = unsupportedPlugin(context.turn.node.catalog, table, type)
    return unsupported === null
      ? { error: notInCatalog(type) }
      : { value: { path: namespace + ownPath, plugin: unsupported } }
  }
  const chosen = plugin.version ?? version
  if (chosen !== '' && !plugin.versions.includes(chosen))
    return { error: `nil backend of type "${plugin.type}" returned from factory` }
  const flags: JsonObject = {
    ...(given.external_entropy_access === true ? { external_entropy_access: true } : {}),
    ...(given.seal_wrap === true ? { seal_wrap: true } : {}),
    ...(table === 'secret' && config['force_no_cache'] === true ? { force_no_cache: true } : {}),
  }
  const mount: Mount = {
    namespace,
    path: namespace + ownPath,
    type: plugin.type,
    accessor: newAccessor(turn.crypto, ownPath, plugin.type),
    uuid: randomUuid(turn.crypto),
    description: given.description ?? '',
    options: plugin.version === null ? (options === undefined ? {} : options) : { ...options, version: plugin.version },
    ...ttls.value,
    local: given.local ?? false,
    tokenType: tokenType.value ?? 'default-service',
    config: withoutEmpty({ ...settings.value, ...flags }),
  }
  return { value: mount }
}

const notInCatalog = (type: string): string => `plugin not found in the catalog: ${type}`

/** Why this type cannot be mounted there; null when it can. */
function conflictOf(context: RequestContext, table: MountTable, name: string, type: string): string | null {
  if (table === 'secret' && PROTECTED_PATHS.some((path) => name.startsWith(path))) return `cannot mount "${name}"`
  if (table === 'secret' && SINGLETONS.has(type)) return `mount type of "${type}" is not mountable`
  const taken = pathInUse(context.turn.node, table, context.mount.namespace, name)
  if (taken !== undefined) return `path is already in use at ${taken}`
  return table === 'auth' && type === 'token' ? 'token credential backend cannot be instantiated' : null
}

/** Returns the path of a mount or namespace that would contain the new mount, or be contained in it. */
export function pathInUse(node: NodeState, table: MountTable, namespace: string, name: string): string | undefined {
  const below = table === 'secret' ? namespacesBelow(node, namespace) : []
  return [...mountsIn(node, table, namespace).map((one) => nameIn(table, one)), ...below].find(
    (path) => path.startsWith(name) || name.startsWith(path),
  )
}

const noVersions = (table: MountTable, type: string): string =>
  `${table === 'auth' ? 'auth method' : 'secrets engine'} "${type}" does not allow setting a version`

/**
 * Disabling a path without a mount succeeds, as in Vault. It also forgets a failed attempt to enable an unsupported
 * type there.
 */
export function disableNothing(context: RequestContext, path: string): Outcome {
  const key = unsupportedMountKey(context.mount.namespace + path)
  if (context.turn.node.store.has(key)) put(context, key, null)
  return { kind: 'done' }
}

export function disableMount(context: RequestContext, mount: Mount): Outcome {
  const { turn, request } = context
  const { node, now } = turn
  if (!canRevoke(node)) return TOO_MANY_REVOCATIONS
  putAll(context, [[mountKey(mount.path), null], ...movedQuotas(node, mount.path, null)])
  startJob(turn, createCleanupJob([mountPrefix(mount)], leasesUnder(node.store, mount.path, now), request))
  return { kind: 'later' }
}
