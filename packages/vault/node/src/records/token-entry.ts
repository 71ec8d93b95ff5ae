/**
 * What is stored for a token. Its lease is stored separately (`lease.ts`).
 *
 * Invariant: the entry has only the salted form of the token's id. Durations are whole seconds, as in Vault.
 */

import { clampMicros, MICROS_PER_SECOND, type Micros } from '@fourtwelve/protocol'
import { isInBlocks } from '@fourtwelve/vault-sdk/formats'
import type { Lease } from './lease.ts'

export type TokenType = 'service' | 'batch'

export interface TokenEntry {
  readonly type: TokenType
  /** The path of the token's namespace, which is empty for the root namespace. */
  readonly namespace: string
  /**
   * The salted id is empty for a batch token, which is not stored. Vault also keeps the inner id in a token's encrypted
   * entry, whereas fourtwelve stores it nowhere.
   */
  readonly saltedId: string
  /** 24 base62 characters, followed by the namespace's `idSuffix`. The accessor of a batch token is empty. */
  readonly accessor: string
  /** Salted id of the parent; empty for an orphan. */
  readonly parent: string
  readonly policies: readonly string[]
  /** The path that created the token, including its namespace, such as `team/auth/userpass/login/bob`. */
  readonly path: string
  readonly meta: Readonly<Record<string, string>> | null
  readonly displayName: string
  /** The number of remaining uses. 0 means no limit, and REVOCATION_PENDING means that none is left. */
  readonly numUses: number
  readonly creationTime: Micros
  /** The TTL at creation, in seconds. A token with a TTL of 0 never expires. */
  readonly ttl: number
  readonly explicitMaxTtl: number
  readonly period: number
  readonly entityId: string
  /** Where the token may be used from; empty for everywhere (docs/vault/auth.md#bound-cidrs). */
  readonly boundCidrs: readonly string[]
  /** The token role with which the token was created, or an empty string. */
  readonly role: string
}

/** Stored at `accessorKey(accessor)`. */
export interface AccessorEntry {
  readonly saltedId: string
}

/** Stored at `childPrefix(parent) + saltedId`: the parent index has keys only. */
export const CHILD_ENTRY: object = {}

/**
 * The `numUses` of a token that is being revoked or has no use left. Only a lookup with `tainted` finds such a token
 * (Vault 1.14.8, `lookupInternal`).
 */
export const REVOCATION_PENDING = -1

export const isRoot = (entry: TokenEntry): boolean => entry.policies.includes('root')

/**
 * A root token that never expires is valid without a lease. Those from `sys/init` and `sys/generate-root` have none.
 */
export const isNonExpiringRoot = (entry: TokenEntry): boolean =>
  entry.ttl === 0 && entry.policies.length === 1 && entry.policies[0] === 'root'

/** Whether a client at this address may use the token (docs/vault/auth.md#bound-cidrs). */
export const isUsableFrom = ({ boundCidrs, ttl }: TokenEntry, address: string): boolean =>
  boundCidrs.length === 0 || ttl === 0 || isInBlocks(address, boundCidrs)

/** Returns when a token expires if it is never renewed. Batch tokens cannot be renewed. */
export const expireTimeOf = (entry: TokenEntry): Micros =>
  clampMicros(entry.creationTime + entry.ttl * MICROS_PER_SECOND)

/** A token that a client sent, and what this node has of it. */
export interface PresentedToken {
  /**
   * The token as the client sent it, which responses show instead of the inner id. It is empty after a lookup by
   * accessor.
   */
  readonly presented: string
  readonly entry: TokenEntry
  /** Null if the token has no stored lease, such as a batch token or the root token from `sys/init`. */
  readonly lease: Lease | null
}

export interface NewToken extends Omit<TokenEntry, 'saltedId' | 'accessor' | 'creationTime'> {
  /** An id that the client chose; null for a random one. Batch tokens ignore it. */
  readonly customId: string | null
  /** The auth method's maximum TTL for renewals in seconds, or 0 for none. */
  readonly maxTtl: number
  readonly renewable: boolean
  /** Whether the token gets a lease. Batch tokens and generated root tokens do not (see `mintRootToken`). */
  readonly leased: boolean
}
