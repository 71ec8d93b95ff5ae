/**
 * The 404 with a warning for paths that a KV version 2 mount does not have, such as those of version 1
 * (docs/vault/secrets.md#kv2-wrong-path).
 */

import type { Outcome, PathSpec, PluginContext } from '@fourtwelve/vault-sdk'

/** A subcommand of `vault kv`. */
type KvCommand = 'get' | 'list' | 'put' | 'patch' | 'delete'

/** Matches every path, so it must be the last one. */
export const INVALID_PATH: PathSpec = {
  path: ':path*',
  operations: {
    read: { on: 'any', handle: (context) => invalidPath(context, 'get') },
    list: { on: 'any', handle: (context) => invalidPath(context, 'list') },
    write: { on: 'any', handle: (context) => invalidPath(context, 'put') },
    patch: { on: 'any', handle: (context) => invalidPath(context, 'patch') },
    delete: { on: 'any', handle: (context) => invalidPath(context, 'delete') },
  },
}

const ROOTS: ReadonlySet<string> = new Set(['metadata', 'data', 'delete', 'undelete', 'destroy'])

function invalidPath(context: PluginContext, command: KvCommand): Outcome {
  const warning = ROOTS.has(context.path)
    ? 'Non-listing operations on the root of a K/V v2 mount are not supported.'
    : `Invalid path for a versioned K/V secrets engine. See the API docs for the appropriate API endpoints to use. If using the Vault CLI, use 'vault kv ${command}' for this operation.`
  return { kind: 'missing', warnings: [warning] }
}

/** `metadata` alone is not a secret, and can only be listed. */
export const unlessRoot =
  (command: KvCommand, handle: (context: PluginContext) => Outcome): ((context: PluginContext) => Outcome) =>
  (context) =>
    ROOTS.has(context.path) ? invalidPath(context, command) : handle(context)
