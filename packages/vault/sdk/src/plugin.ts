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
  /** The `type` of its mounts, such as `kv`. */
  readonly type: string
  /** Returns a constant list for the options of a mount, because the node compiles each list once. */
  readonly paths: (options: Readonly<Record<string, string>> | null) => readonly PathSpec[]
}

/** Enabled by `sys/mounts`. */
export interface SecretsEngine extends Plugin {
  /** Other names that enable it, each with the version that it implies, or null. */
  readonly aliases?: ReadonlyMap<string, string | null>
  /** Of its API: the option `version` chooses. Without them, there is no such option. */
  readonly versions?: readonly string[]
  /** Of a plugin with its own releases; others have Vault's version. */
  readonly pluginVersion?: string
  /** Vault has it in its core, not in its catalog, so its mounts show no `deprecation_status`. */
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
  /** What limits the renewal of a token that it issued, or why it is not renewed. */
  readonly renewalTerms: (storage: StorageReader, token: IssuedToken) => RenewalTerms | Content
}

/** Seconds; 0 is "none". */
export interface RenewalTerms {
  readonly kind: 'terms'
  readonly ttl: number
  readonly maxTtl: number
  readonly period: number
  readonly explicitMaxTtl: number
}
