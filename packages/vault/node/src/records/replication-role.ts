/**
 * A cluster's role in performance replication: none, primary, or secondary
 * (docs/vault/replication.md#performance-replication).
 *
 * Invariants:
 * - The role and the position are in the cluster's own log, so its standbys know them as far as they have applied it.
 * - A secondary writes only local storage. All else is a copy of what its primary has written.
 */

import {
  NO_INDEX,
  type ClusterId,
  type ClusterName,
  type NodeId,
  type StorageScope,
  type WalIndex,
} from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import type { Mount } from '../mounts/mount.ts'
import { MOUNT_PREFIX, PRIMARY_POSITION_KEY, REPLICATION_ROLE_KEY, scopeOf } from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'

/** Stored at REPLICATION_ROLE_KEY. `primary` is null for a secondary that follows no cluster yet. */
export type ReplicationRole =
  | { readonly mode: 'primary' }
  | { readonly mode: 'secondary'; readonly primary: ClusterName | null }

/** Stored at PRIMARY_POSITION_KEY: everything that is replicated up to `index` of this log is here. */
export interface PrimaryPosition {
  readonly cluster: ClusterId
  /** Identifies the primary's log, to which `index` refers. See `logName`. */
  readonly log: string
  readonly index: WalIndex
}

export interface OtherCluster {
  readonly name: ClusterName
  readonly nodes: readonly NodeId[]
}

/** The fields of a node that are needed to find its replication role. */
interface Replicated {
  readonly others: readonly OtherCluster[]
  readonly store: Store
}

/** Null without performance replication. */
export const replicationRole = ({ others, store }: Replicated): ReplicationRole | null =>
  others.length === 0 ? null : (store.get<ReplicationRole>(REPLICATION_ROLE_KEY) ?? null)

export const isSecondary = (node: Replicated): boolean => replicationRole(node)?.mode === 'secondary'

/** How far this node has applied the log of its primary; null if it never followed one. */
export const primaryPosition = ({ others, store }: Replicated): PrimaryPosition | null =>
  others.length === 0 ? null : (store.get<PrimaryPosition>(PRIMARY_POSITION_KEY) ?? null)

export function followedPrimary(
  node: Replicated,
): { readonly cluster: ClusterName; readonly applied: WalIndex } | null {
  const role = replicationRole(node)
  const cluster = role?.mode === 'secondary' ? role.primary : null
  return cluster === null ? null : { cluster, applied: primaryIndex(node) }
}

export const primaryIndex = (node: Replicated): WalIndex => primaryPosition(node)?.index ?? NO_INDEX

/** Whether other clusters get a change. A mount with `local: true` stays in its cluster. */
export function scopeOfChange({ store }: Pick<Replicated, 'store'>, { key, value }: KeyChange): StorageScope {
  if (!key.startsWith(MOUNT_PREFIX)) return scopeOf(key)
  const mount = (value ?? store.get(key)) as Mount | undefined
  return mount?.local === true ? 'local' : 'replicated'
}
