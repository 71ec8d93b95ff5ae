/**
 * What serves the requests below a mount: a secrets engine, an auth method, or a part of Vault itself.
 * A new engine or method is a folder that exports one of these, and a line in `catalog.ts`.
 */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import type { Result } from '@fourtwelve/vault-formats'
import type { NodeState } from '../node-state.ts'
import type { Outcome } from '../request/outcome.ts'
import type { Store } from '../storage/store.ts'
import type { TokenEntry } from '../tokens/token-entry.ts'
import type { Mount } from './mount.ts'
import type { PathTable } from './path-table.ts'

/** Vault's `logical.Backend`. */
export interface Backend {
  /** `kv`, `userpass`: the `type` of its mounts. */
  readonly type: string
  readonly paths: (mount: Mount) => PathTable
}

/** Enabled by `sys/mounts`. */
export interface SecretsEngine extends Backend {
  /** Other names that enable it, each with the version that it implies, or null. */
  readonly aliases?: ReadonlyMap<string, string | null>
  /** Of its API: the option `version` chooses. Without them, there is no such option. */
  readonly versions?: readonly string[]
  /** Of a plugin with its own releases; others have Vault's version. */
  readonly pluginVersion?: string
  /** For an engine that leases secrets: the TTLs that a renewal grants, or why there is none. */
  readonly leaseTerms?: (node: NodeState, mount: Mount, internal: JsonObject) => Result<LeaseTerms>
  /** The changes that convert what a mount stores, when it is tuned to a higher version. The error is a 400 text. */
  readonly upgrade?: (store: Store, mount: Mount, now: Micros) => Result<readonly KeyChange[]>
}

export type LeaseTerms = Pick<RenewalTerms, 'ttl' | 'maxTtl'>

/** Enabled by `sys/auth`. */
export interface AuthMethod extends Backend {
  /** What limits the renewal of a token that it issued, or why it is not renewed. */
  readonly renewalTerms: (node: NodeState, mount: Mount, token: TokenEntry) => RenewalTerms | Outcome
}

/** Seconds; 0 is "none". */
export interface RenewalTerms {
  readonly kind: 'terms'
  readonly ttl: number
  readonly maxTtl: number
  readonly period: number
  readonly explicitMaxTtl: number
}
