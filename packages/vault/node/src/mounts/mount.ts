/**
 * A mounted secrets engine or auth method, and which of them serves a path.
 * Invariant: the longest mount wins. Mounts are derived from the store, so a standby has one when it has applied its
 * entry.
 */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import { MOUNT_PREFIX, mountKey } from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'

/** Stored at `mountKey(path)`. */
export interface Mount {
  /** The path of the mount's namespace, such as `team/`. It is empty for the root namespace. */
  readonly namespace: string
  /** The path includes the namespace and ends in `/`, as in `secret/`, `auth/userpass/` or `team/secret/`. */
  readonly path: string
  /** The type of the backend, such as `kv`. */
  readonly type: string
  readonly accessor: string
  readonly uuid: string
  readonly description: string
  readonly options: Readonly<Record<string, string>> | null
  /** Both TTLs are in seconds, and 0 selects the server's setting. */
  readonly defaultLeaseTtl: number
  readonly maxLeaseTtl: number
  readonly local: boolean
  /** For auth mounts: which type of token they issue (docs/vault/auth.md#login-token-type). */
  readonly tokenType: 'default-service' | 'default-batch' | 'service' | 'batch'
  readonly config?: JsonObject
  /** Absent until `user_lockout_config` is tuned. */
  readonly lockout?: LockoutSettings
}

/** A number that is 0 stands for Vault's default (docs/vault/auth.md#user-lockout). */
export interface LockoutSettings {
  readonly threshold: number
  readonly duration: Micros
  readonly counterReset: Micros
  readonly isDisabled: boolean
}

/** The fields of a node that are needed to look up mounts. */
export interface MountSource {
  readonly store: Store
  /** Longest path first. Derived from `store`; null when it must be derived again. */
  mounts: readonly Mount[] | null
}

/** Returns the mount with the longest path that is a prefix of `path`. `path` must end in `/`. */
export function mountOver(node: MountSource, path: string): Mount | undefined {
  for (const mount of longestFirst(node)) if (path.startsWith(mount.path)) return mount
  return undefined
}

/** An accessor stays the same when its mount is moved. */
export const mountWithAccessor = (node: MountSource, accessor: string): Mount | undefined =>
  longestFirst(node).find((mount) => mount.accessor === accessor)

/** Returns all mounts, longest path first. The result is the same array until a mount changes. */
export function longestFirst(node: MountSource): readonly Mount[] {
  node.store.onRead?.(MOUNT_PREFIX)
  node.mounts ??= allMounts(node).toSorted((a, b) => b.path.length - a.path.length)
  return node.mounts
}

/** The mount at exactly this path, which ends in `/`. */
export const mountAt = ({ store }: Pick<MountSource, 'store'>, path: string): Mount | undefined =>
  store.get<Mount>(mountKey(path))

/** Returns all mounts in the order of their storage keys. */
export const allMounts = ({ store }: Pick<MountSource, 'store'>): readonly Mount[] =>
  store.list(MOUNT_PREFIX).flatMap((name) => store.get<Mount>(MOUNT_PREFIX + name) ?? [])

/** Secrets engines and auth methods are two tables: an auth method is named without its `auth/`. */
export type MountTable = 'secret' | 'auth'

export const AUTH_PREFIX = 'auth/'

export const pathWithin = (namespace: string, path: string): string => path.slice(namespace.length)

export const isAuthMount = ({ namespace, path }: Mount): boolean => path.startsWith(AUTH_PREFIX, namespace.length)

/** Returns whether the mount is `auth/token/`, in any namespace. */
export const isTokenStore = ({ type }: Mount): boolean => type === 'token' || type === 'ns_token'

/** How a table names a mount: `secret/`, and `userpass/` for `auth/userpass/`. */
export const nameIn = (table: MountTable, { namespace, path }: Mount): string =>
  pathWithin(namespace, path).slice(table === 'auth' ? AUTH_PREFIX.length : 0)

export const mountsIn = (node: MountSource, table: MountTable, namespace: string): readonly Mount[] =>
  allMounts(node).filter((mount) => mount.namespace === namespace && isAuthMount(mount) === (table === 'auth'))

/** Normalizes a mount path, so that it has a trailing `/` but no leading one. */
export const sanitizePath = (path: string): string => {
  const bare = path.replace(/^\/+/, '')
  return bare.endsWith('/') ? bare : `${bare}/`
}
