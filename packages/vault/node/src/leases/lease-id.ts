/** How clients name a lease: by its path within its namespace, and by the namespace's id at the end. */

import { pathWithin } from '../mounts/mount.ts'
import { idSuffix, namespaceOver, namespacePathOf } from '../namespaces/namespace.ts'
import type { Lease } from '../records/lease.ts'
import type { NodeState } from '../state/node-state.ts'
import { LEASE_PREFIX } from '../storage/keys.ts'

/** Returns a lease id such as `database/creds/app/<24 characters>` or `auth/token/create/h<salted id>`. */
export const leaseIdOf = (node: NodeState, namespace: string, key: string): string =>
  pathWithin(namespace, key.slice(LEASE_PREFIX.length)) + idSuffix(node, namespace)

export interface FoundLease {
  readonly namespace: string
  readonly key: string
  readonly lease: Lease
}

/** Finds a lease by id. An id that does not end in a namespace's id refers to the root namespace. */
export function findLease(node: NodeState, id: string): FoundLease | undefined {
  const dot = id.lastIndexOf('.')
  const isSuffixed = dot > id.lastIndexOf('/')
  const namespace = namespacePathOf(node, isSuffixed ? id.slice(dot + 1) : '')
  if (namespace === undefined) return undefined
  const path = namespace + (isSuffixed ? id.slice(0, dot) : id)
  // An id that begins with the name of a namespace must not reach into it.
  if (namespaceOver(node, path) !== namespace) return undefined
  const key = LEASE_PREFIX + path
  const lease = node.store.get<Lease>(key)
  return lease === undefined ? undefined : { namespace, key, lease }
}
