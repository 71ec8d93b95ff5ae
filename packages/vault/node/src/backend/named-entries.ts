/** The named entries of built-in backends, which the node also reads outside a request. */

import { defineEntries, type Entries, type Storage } from '@fourtwelve/vault-sdk'
import type { Outcome } from '../messages/outcome.ts'
import type { Mount } from '../mounts/mount.ts'
import { mountPrefix } from '../storage/keys.ts'
import { Store } from '../storage/store.ts'
import type { RequestContext } from './context.ts'
import { StorageView, WritableView } from './storage-view.ts'

/** Returns a function that gives the storage prefix of a directory, such as `role/`, within a mount. */
export const below =
  (directory: `${string}/`) =>
  (mount: Mount): string =>
    mountPrefix(mount) + directory

type Source = { readonly store: Store }

export interface NamedEntries<T extends object> extends Entries<T, RequestContext, Outcome> {
  readonly find: (node: Source, mount: Mount, name: string) => T | undefined
  readonly names: (node: Source, mount: Mount) => readonly string[]
}

/**
 * Defines a collection of entries with case-sensitive names. `builtIn` has the entries that exist without being stored.
 */
export function namedEntries<T extends object>(
  prefix: (mount: Mount) => string,
  builtIn?: ReadonlyMap<string, T>,
): NamedEntries<T> {
  const open = (context: RequestContext): Storage => new WritableView(context, prefix(context.mount))
  const entries = defineEntries<T, RequestContext, Outcome>(open, '', 'any', builtIn)
  return {
    ...entries,
    find: ({ store }, mount, name) => entries.get(new StorageView(store, prefix(mount)), name),
    names: ({ store }, mount) => store.list(prefix(mount)),
  }
}
