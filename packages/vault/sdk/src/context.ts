/** Everything that a plugin can reach: its own storage, time, cryptography and the request. */

import type { CryptoPort, DialectName, JsonObject, Micros } from '@fourtwelve/protocol'
import type { PublicKey } from './formats/jose/public-key.ts'
import type { ErrorResult } from './outcome.ts'

type Version = readonly [major: number, minor: number, patch?: number]
/** The servers that follow a rule: all, those of one dialect, Vault from a version on, or Vault before a version. */
export type Servers = true | DialectName | Version | { readonly before: Version }

/** A key relative to the mount. It is a plain string, whose type also says what is stored there. */
export type StorageKey<T> = string & { readonly valueType?: T }

/** What this node has applied of one mount. Nodes share the values, so never change one. */
export interface StorageReader {
  get<T extends object>(key: StorageKey<T>): T | undefined
  has(key: string): boolean
  /**
   * Returns the names directly below a prefix, sorted. A name with more below it ends in `/`. `limit` applies before
   * the sorting.
   */
  list(prefix: string, limit?: number): readonly string[]
  /** Returns keys at any depth below a prefix. */
  keysUnder(prefix: string, limit: number): readonly string[]
}

export interface Storage extends StorageReader {
  /** Writes one entry of the log; null deletes. It throws where the node may not write: do not catch that. */
  put<T extends object>(key: StorageKey<T>, value: NoInfer<T> | null): void
}

export interface PluginContext {
  readonly storage: Storage
  readonly now: Micros
  readonly crypto: CryptoPort
  /** The path is relative to the mount, and keeps a `/` at its end. */
  readonly path: string
  /** What the pattern of the path captured. */
  readonly params: Readonly<Record<string, string>>
  /** The query of a read or the body of a write. Values in `params` override its fields. */
  readonly data: JsonObject
  readonly body: JsonObject
  readonly remoteAddress: string
  /** The display name of the client's token, which is empty on a path that needs no token. */
  readonly displayName: string
  readonly mountUuid: string
  readonly limits: TtlLimits
  readonly isActive: boolean
  /** Whether the server is one of those that follow a rule. */
  readonly isAmong: (servers: Servers) => boolean
  readonly isEnterprise: boolean
  /** A login must call this before it writes to storage itself. Returns the error of an overloaded node, or null. */
  readonly admitLogin: () => ErrorResult | null
  readonly isLockoutEnabled: boolean
  readonly isLocked: (alias: string) => boolean
  /**
   * Returns the identity token keys that this cluster publishes at a URL, or null if it does not publish keys there.
   */
  readonly keysPublishedAt: (url: string) => readonly PublicKey[] | null
  /** Notifies subscribers once the request's writes are committed. Call it after the last `storage.put`. */
  readonly sendEvent: (event: PluginEvent) => void
}

/** An event notification about a write. Its paths are relative to the mount. */
export interface PluginEvent {
  /** One of the engine's `eventTypes`. */
  readonly type: string
  readonly path: string
  /** Where a subscriber can read what was written. */
  readonly dataPath: string | undefined
  readonly metadata: Readonly<Record<string, string>>
}

/** A mount's TTL limits in seconds. The server's limits apply where the mount sets none. */
export interface TtlLimits {
  readonly defaultTtl: number
  readonly maxTtl: number
}
