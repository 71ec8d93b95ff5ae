/** Applies changes to a node's store, and updates what the node derives from the store. */

import type { StoredValue } from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import type { Lease } from '../records/lease.ts'
import {
  GROUP_PREFIX,
  LEASE_PREFIX,
  LOCKED_USER_PREFIX,
  MOUNT_PREFIX,
  NAMESPACE_PREFIX,
  SEAL_KEY,
  SETTINGS_PREFIX,
} from '../storage/keys.ts'
import { itemOf, type Item } from '../storage/store.ts'
import { forgetFailures } from './forget-failures.ts'
import type { NodeState } from './node-state.ts'

/** Returns the key's previous value, or null if it had none. */
export function applyChange(node: NodeState, { key, value }: KeyChange): StoredValue | null {
  const item = value === null ? itemOf(key, value) : compactItemOf(node, key, value)
  const before = node.store.put(item)
  updateDerived(node, key, item)
  return before
}

function compactItemOf({ compactor }: NodeState, key: string, value: StoredValue): Item {
  const item = itemOf(key, value)
  return compactor === null ? item : compactor.compact(item)
}

function updateDerived(node: NodeState, key: string, item: Item<StoredValue | null>): void {
  const { prefix } = item
  if (prefix === MOUNT_PREFIX) node.mounts = null
  else if (prefix === NAMESPACE_PREFIX) node.namespaces = null
  else if (prefix === GROUP_PREFIX) node.groups = null
  else if (prefix.startsWith(SETTINGS_PREFIX)) node.settings = null
  else if (key === SEAL_KEY) joinInitialized(node)
  else if (item.value === null && prefix.startsWith(LOCKED_USER_PREFIX)) forgetFailures(node, key)
  // Only the active node revokes expired leases.
  else if (node.role === 'active' && prefix.startsWith(LEASE_PREFIX))
    node.expiries.set(item, (item.value as Lease | null)?.expireTime ?? null)
}

/** Changes an uninitialized node to sealed, because it joins a cluster that is initialized. */
export function joinInitialized(node: NodeState): void {
  if (node.condition === 'uninitialized') node.condition = 'sealed'
}

/** Replaces the contents of the store with a snapshot. */
export function replaceStore(node: NodeState, values: Iterable<readonly [string, StoredValue]>): void {
  const wasInitialized = node.store.has(SEAL_KEY)
  node.store.clear()
  for (const [key, value] of values) node.store.put(compactItemOf(node, key, value))
  dropDerived(node)
  if (!wasInitialized && node.store.has(SEAL_KEY)) joinInitialized(node)
}

/** Clears the caches that are derived from the store. Each is rebuilt when it is next needed. */
function dropDerived(node: NodeState): void {
  node.mounts = null
  node.namespaces = null
  node.groups = null
  node.settings = null
}

/** Clears the derived caches, and rebuilds the queue of lease expiries if the node is active. */
export function rebuildDerived(node: NodeState): void {
  dropDerived(node)
  node.expiries.clear()
  if (node.store.has(SEAL_KEY)) joinInitialized(node)
  if (node.role !== 'active') return
  for (const lease of node.store.itemsUnder<Lease>(LEASE_PREFIX))
    if (lease.value.expireTime !== null) node.expiries.add(lease, lease.value.expireTime)
}
