/** What a secrets engine or an auth method is to the node. */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import type { Result } from './formats/go/decode.ts'
import type { StorageReader } from './context.ts'
import type { Content } from './outcome.ts'
import type { PathSpec } from './path-spec.ts'

/** Everything that can be enabled. All nodes of a cluster must get the same catalog. */
export interface Catalog {
  readonly secret: readonly SecretsEngine[]
  readonly auth: readonly AuthMethod[]
}

export interface Plugin {
  /** The `type` of the plugin's mounts, such as `kv`. */
  readonly type: string
  /**
   * Returns the API paths of a mount with these options. Equal options must give the same array, because the node
   * compiles each array once.
   */
  readonly paths: (options: Readonly<Record<string, string>> | null) => readonly PathSpec[]
}

/** Enabled by `sys/mounts`. */
export interface SecretsEngine extends Plugin {
  /** Other type names that enable this engine, each with the version that it implies, or null. */
  readonly aliases?: ReadonlyMap<string, string | null>
  /** The API versions that the mount option `version` can select. Without this list, the option is not allowed. */
  readonly versions?: readonly string[]
  /** The version of a plugin that has its own releases. Other plugins report Vault's version. */
  readonly pluginVersion?: string
  /** The engine is part of Vault's core instead of its plugin catalog, so its mounts show no `deprecation_status`. */
  readonly isCore?: true
  /** The types of the event notifications that the engine sends, such as `kv-v1/write`. */
  readonly eventTypes?: readonly string[]
  /** For an engine that leases secrets: the TTLs that a renewal grants, or why there is none. */
  readonly leaseTerms?: (storage: StorageReader, internal: JsonObject) => Result<LeaseTerms>
  /** The changes that convert what a mount stores, when it is tuned to a higher version. The error is a 400 text. */
  readonly upgrade?: (storage: StorageReader, now: Micros) => Result<readonly StorageChange[]>
}

export type StorageChange = { readonly key: string; readonly value: object | null }

export interface IssuedToken {
  readonly meta: Readonly<Record<string, string>> | null
  readonly policies: readonly string[]
  readonly explicitMaxTtl: number
}

export type LeaseTerms = Pick<RenewalTerms, 'ttl' | 'maxTtl'>

/** Enabled by `sys/auth`. */
export interface AuthMethod extends Plugin {
  /** Returns the limits for renewing a token that this method issued, or the response if the token is not renewed. */
  readonly renewalTerms: (storage: StorageReader, token: IssuedToken) => RenewalTerms | Content
}

/** All durations are in seconds, and 0 means that one is not set. */
export interface RenewalTerms {
  readonly kind: 'terms'
  readonly ttl: number
  readonly maxTtl: number
  readonly period: number
  readonly explicitMaxTtl: number
}
