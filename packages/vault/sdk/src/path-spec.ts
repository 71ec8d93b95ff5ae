/** Describes a path of the API, including which nodes handle its operations (docs/vault/requests.md#where-handled). */

import type { CryptoPort, DialectName, JsonObject, KeySource } from '@fourtwelve/protocol'
import type { PluginContext, Servers, StorageReader } from './context.ts'
import type { FieldTable } from './fields.ts'
import type { Outcome } from './outcome.ts'

export interface OperationSpec<Context, Result> {
  /**
   * `any`: every node handles it, on its own state. `active`: it may write, so a standby runs it until it does, and
   * then forwards the request. `shared`: every node checks the request, and a standby calls the active node for what is
   * to be written.
   */
  readonly on: 'any' | 'active' | 'shared'
  /**
   * A standby of these servers checks the token and its policies, and then forwards the request without running the
   * handler. The servers' sources mark such an operation with `ForwardPerformanceStandby`.
   */
  readonly forwardsUntried?: Servers
  /** Makes an operation `active` for a request that has to write, such as the one that creates a missing key. */
  readonly writesIf?: (context: Context) => boolean
  readonly handle: (context: Context) => Result
}

export interface PathSpec<Context = PluginContext, Result = Outcome> extends InputTraits {
  /**
   * A pattern relative to the mount, such as `lookup`, `users/:username` or `data/:path*`. `:name` matches one segment,
   * `:name*` one or more, and `:name?` one or none.
   */
  readonly path: string
  /** Only the servers of this dialect have the path. The others answer as for any unknown path. */
  readonly onlyIn?: DialectName
  /** Paths that the pattern does not take, although they match it. */
  readonly except?: RegExp
  readonly operations: Partial<Readonly<Record<PathOperation, OperationSpec<Context, Result>>>>
  /** Whether a write updates something that exists on this node. Without it, every write is an update. */
  readonly exists?: (context: Context) => boolean
  /** The size of the RSA key that a request may generate, or 0. A live node finds the primes beforehand. */
  readonly newRsaBits?: (request: RequestPreview) => number
  /**
   * Returns where to fetch the public keys that a write needs, or null if no fetch is needed. A live node fetches them
   * beforehand.
   */
  readonly keySource?: (request: RequestPreview, crypto: CryptoPort) => KeySource | null
}

/** A request that has not been checked yet: neither its token nor its fields. */
export interface RequestPreview extends Pick<PluginContext, 'now' | 'params'> {
  readonly storage: StorageReader
  /** The body is null unless the request is a POST or a PUT. */
  readonly body: JsonObject | null
}

/** What a path asks of its requests. */
export interface InputTraits {
  /** The path's fields, whose types are checked before the handler runs. A response may warn of other fields. */
  readonly fields?: FieldTable
  /** The path needs no token. Every login path has this trait. */
  readonly unauthenticated?: true
  /**
   * A standby rejects requests to this path for a second after the mount becomes KV version 2
   * (docs/vault/secrets.md#new-kv2-mount).
   */
  readonly needsUpgrade?: true
  /** The field of a login request that identifies the user for the lockout. */
  readonly aliasField?: string
}

/**
 * The operation that an HTTP method maps to. The path's `exists` decides whether a write needs `create` or `update`.
 */
export type PathOperation = 'read' | 'list' | 'write' | 'delete' | 'patch'

/**
 * Returns whether Vault accepts the text as a name in a path. A `:name` segment of a pattern matches only such a text.
 */
export const isName = (text: string): boolean => /^\w(?:[\w.-]*\w)?$/.test(text)

/** A path as a key prefix: empty, or ending in `/`. Clients list `app` and `app/` alike. */
export const withTrailingSlash = (path: string): string => (path === '' || path.endsWith('/') ? path : `${path}/`)
