/** Paths with the name of a user, a role or similar: `users/:username`. */

import type { JsonObject } from '@fourtwelve/protocol'
import type { PluginContext, Storage, StorageKey, StorageReader } from './context.ts'
import { readString, type FieldTable } from './fields.ts'
import type { Content, Outcome } from './outcome.ts'
import type { OperationSpec, PathSpec } from './path-spec.ts'

export type NamedHandler<Context = PluginContext, Result = Outcome> = (context: Context, name: string) => Result

type Captured = Pick<PluginContext, 'params'>

/** Whether names are converted to lower case, as most auth methods do. */
type NameCase = 'lower' | 'any'

const inCase = (name: string, nameCase: NameCase): string => (nameCase === 'lower' ? name.toLowerCase() : name)

/** Passes on the name that a path captured as `param`. */
export function forName<Context extends Captured, Result>(
  param: string,
  handle: NamedHandler<Context, Result>,
  nameCase: NameCase = 'lower',
): (context: Context) => Result {
  return (context) => handle(context, inCase(context.params[param] ?? '', nameCase))
}

/** What a mount stores by name: its users, its roles or its connections. */
export interface Entries<T extends object, Context = PluginContext, Result = Outcome> {
  readonly key: (name: string) => StorageKey<T>
  readonly get: (storage: StorageReader, name: string) => T | undefined
  /** Returns the entry with this name from the request's mount. */
  readonly named: (context: Context, name: string) => T | undefined
  /** Null deletes the entry. */
  readonly store: (context: Context, name: string, entry: T | null) => Content
  readonly paths: (paths: EntryPaths<T, Context, Result>) => readonly PathSpec<Context, Result | Content>[]
}

export interface EntryPaths<T, Context, Result> {
  /** A pattern such as `role/:name`. A LIST of the part before the name returns all names. */
  readonly path: `${string}/:${string}`
  readonly fields: FieldTable
  /** Returns the `data` of the response to a read. */
  readonly show: (entry: T, context: Context, name: string) => JsonObject
  readonly write: NamedHandler<Context, Result | Content>
  /** Says which standbys forward a write of an entry without trying it. */
  readonly writeTraits?: Pick<OperationSpec<Context, Result>, 'forwardsUntried'>
  /** By default, deletes the entry and nothing else. */
  readonly remove?: NamedHandler<Context, Result | Content>
}

/** Declares the entries in a directory of a plugin's storage, such as `role/`. */
export const entriesBelow = <T extends object>(directory: `${string}/`, nameCase: NameCase = 'lower'): Entries<T> =>
  defineEntries<T, PluginContext, Outcome>(({ storage }) => storage, directory, nameCase)

/** Declares entries for any kind of context. `builtIn` has the entries that exist before they are stored. */
export function defineEntries<T extends object, Context extends Captured, Result>(
  open: (context: Context) => Storage,
  prefix: string,
  nameCase: NameCase,
  builtIn?: ReadonlyMap<string, T>,
): Entries<T, Context, Result> {
  const entries: Entries<T, Context, Result> = {
    key: (name) => prefix + inCase(name, nameCase),
    get: (storage, name) => storage.get(entries.key(name)) ?? builtIn?.get(name),
    named: (context, name) => entries.get(open(context), name),
    store(context, name, entry) {
      open(context).put(entries.key(name), entry)
      return { kind: 'done' }
    },
    paths({ path, fields, show, write, writeTraits, remove = (context, name) => entries.store(context, name, null) }) {
      const [directory = '', param = ''] = path.split('/:')
      const read: NamedHandler<Context, Content> = (context, name) => {
        const entry = entries.named(context, name)
        return entry === undefined ? { kind: 'missing' } : { kind: 'data', data: show(entry, context, name) }
      }
      const list = (context: Context): Content => {
        const stored = open(context).list(prefix)
        return {
          kind: 'keys',
          keys: builtIn === undefined ? stored : [...new Set([...builtIn.keys(), ...stored])].sort(),
        }
      }
      return [
        {
          path: directory,
          operations: {
            list: { on: 'any', handle: list },
          },
        },
        {
          path,
          fields: { [param]: readString, ...fields },
          exists: (context) => open(context).has(entries.key(context.params[param] ?? '')),
          operations: {
            read: { on: 'any', handle: forName(param, read, nameCase) },
            write: { on: 'active', ...writeTraits, handle: forName(param, write, nameCase) },
            delete: { on: 'active', handle: forName(param, remove, nameCase) },
          },
        },
      ]
    },
  }
  return entries
}
