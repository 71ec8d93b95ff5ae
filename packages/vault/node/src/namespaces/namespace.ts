/**
 * Namespaces: each has its own mounts, policies and tokens (docs/vault/system.md#namespaces).
 * Invariant: code refers to a namespace by its path, which never changes.
 */

import { namespaceKey, NAMESPACE_PREFIX } from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'

/** Stored at `namespaceKey(id)`. The root namespace is not stored. */
export interface Namespace {
  /** The id has five characters. A namespace that is created again at the same path gets a new id. */
  readonly id: string
  /** The full path with a trailing `/`, such as `team/app/`. */
  readonly path: string
  readonly customMetadata: Readonly<Record<string, string>>
}

export interface NamespaceSource {
  readonly store: Store
  /** Derived from `store`; null when it must be derived again. */
  namespaces: readonly Namespace[] | null
}

/** Returns all namespaces except the root, sorted by path. */
export function allNamespaces(node: NamespaceSource): readonly Namespace[] {
  node.store.onRead?.(NAMESPACE_PREFIX)
  node.namespaces ??= node.store
    .list(NAMESPACE_PREFIX)
    .flatMap((id) => node.store.get<Namespace>(namespaceKey(id)) ?? [])
    .toSorted((a, b) => (a.path < b.path ? -1 : 1))
  return node.namespaces
}

export const namespaceAt = (node: NamespaceSource, path: string): Namespace | undefined =>
  allNamespaces(node).find((namespace) => namespace.path === path)

/** The path of the namespace that a request is in: the longest one that its path begins with. */
export const namespaceOver = (node: NamespaceSource, path: string): string =>
  allNamespaces(node).findLast((namespace) => path.startsWith(namespace.path))?.path ?? ''

/** Returns the names of the namespaces directly below `parent`, such as `app/`. */
export const namespacesBelow = (node: NamespaceSource, parent: string): readonly string[] =>
  allNamespaces(node)
    .filter(({ path }) => path.startsWith(parent))
    .map(({ path }) => path.slice(parent.length))
    .filter((name) => name !== '' && name.indexOf('/') === name.length - 1)

/** Returns an empty string for the root namespace. */
export const namespaceIdOf = (node: NamespaceSource, path: string): string => namespaceAt(node, path)?.id ?? ''

/** Returns a namespace's id as responses show it, which is `root` for the root namespace. */
export const shownNamespaceId = (node: NamespaceSource, path: string): string =>
  path === '' ? 'root' : namespaceIdOf(node, path)

export const namespacePathOf = (node: NamespaceSource, id: string): string | undefined =>
  id === '' ? '' : node.store.get<Namespace>(namespaceKey(id))?.path

/** What ids of tokens and accessors end in: `.a1b2C`, or nothing in the root namespace. */
export const idSuffix = (node: NamespaceSource, path: string): string =>
  path === '' ? '' : `.${namespaceIdOf(node, path)}`
