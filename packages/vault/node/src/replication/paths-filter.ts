/**
 * What a primary hides from a secondary: mounts and namespaces, with everything in them
 * (docs/vault/replication.md#performance-replication).
 */

import type { ClusterName } from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import { allMounts, isTokenStore, type Mount } from '../mounts/mount.ts'
import type { Namespace } from '../namespaces/namespace.ts'
import { scopeOfChange } from '../records/replication-role.ts'
import type { NodeState } from '../state/node-state.ts'
import { MOUNT_PREFIX, mountPrefix, NAMESPACE_PREFIX, namespacePrefix, pathsFilterKey } from '../storage/keys.ts'

/** Stored at `pathsFilterKey`. Paths are of mounts or namespaces, and end in `/`. */
export interface PathsFilter {
  readonly mode: 'allow' | 'deny'
  readonly paths: readonly string[]
}

export const pathsFilterOf = ({ store }: NodeState, secondary: ClusterName): PathsFilter | null =>
  store.get<PathsFilter>(pathsFilterKey(secondary)) ?? null

/**
 * Returns a function that tests whether a secondary gets a change. The filter is resolved once, for use with many
 * changes.
 */
export function changesFor(node: NodeState, secondary: ClusterName): (change: KeyChange) => boolean {
  const filter = pathsFilterOf(node, secondary)
  const isReplicated = (change: KeyChange): boolean => scopeOfChange(node, change) === 'replicated'
  if (filter === null) return isReplicated
  const mounts = allMounts(node).filter((mount) => isHidden(filter, mount))
  const namespaces = hiddenNamespaces(node, filter)
  const prefixes = [...mounts.map((mount) => mountPrefix(mount)), ...namespaces.map(namespacePrefix)]
  return (change) => {
    const { key, value } = change
    if (!isReplicated(change) || prefixes.some((prefix) => key.startsWith(prefix))) return false
    // The deletion of a hidden mount or namespace is sent, because deleting a key that the secondary never had does no
    // harm.
    if (key.startsWith(MOUNT_PREFIX)) return value === null || !isHidden(filter, value as Mount)
    return value === null || !key.startsWith(NAMESPACE_PREFIX) || !namespaces.includes((value as Namespace).path)
  }
}

/** Returns whether the mount is built into every namespace. Such a mount is hidden only together with its namespace. */
const isSystem = (mount: Mount): boolean =>
  isTokenStore(mount) || /^(?:ns_)?(?:system|identity|cubbyhole)$/.test(mount.type)

function isHidden({ mode, paths }: PathsFilter, mount: Mount): boolean {
  const isInNamespace = paths.some((path) => mount.namespace.startsWith(path))
  const isListed = isInNamespace || (!isSystem(mount) && paths.includes(mount.path))
  return mode === 'deny' ? isListed : !isListed && !isSystem(mount)
}

/** An `allow` filter hides no namespace, because an allowed mount may be inside one. */
const hiddenNamespaces = ({ store }: NodeState, { mode, paths }: PathsFilter): readonly string[] =>
  mode === 'allow'
    ? []
    : store
        .list(NAMESPACE_PREFIX)
        .flatMap((id) => store.get<Namespace>(NAMESPACE_PREFIX + id)?.path ?? [])
        .filter((namespace) => paths.some((path) => namespace.startsWith(path)))
