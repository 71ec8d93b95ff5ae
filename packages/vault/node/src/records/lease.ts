/**
 * Leases: how long a token or a secret is valid (docs/vault/secrets.md#leases). Both kinds are stored alike, and expire
 * alike.
 *
 * Invariant: a lease is revoked with the token that owns it. TTLs are whole seconds.
 */

import type { JsonObject, Micros } from '@fourtwelve/protocol'

/** Stored at `leaseKey(path, name)`. */
export interface Lease {
  /**
   * The salted id of the owning token. A token owns its own lease. A secret of an orphan batch token has an empty
   * owner.
   */
  readonly owner: string
  readonly issueTime: Micros
  /** This is null if the lease never expires. */
  readonly expireTime: Micros | null
  /** Null before the first renewal. */
  readonly lastRenewal: Micros | null
  readonly renewable: boolean
  /** Uses that a token was created with: the response to a renewal shows them. 0 for a secret. */
  readonly numUses: number
  /** The last granted TTL in seconds. */
  readonly grantedTtl: number
  /** The maximum TTL in seconds that the auth method or secrets engine has set, or 0 for none. */
  readonly maxTtl: number
  /** The lease of a token has no `secret`. */
  readonly secret?: LeasedSecret
}

interface LeasedSecret {
  /** The data that the secrets engine needs for a renewal. Clients never see it. */
  readonly internal: JsonObject
  /** If a batch token requested the secret, this is when that token expires. No renewal extends the lease beyond it. */
  readonly latest: Micros | null
}

/** Stored at `ownedLeasePrefix(owner) + name`, for each secret that a token owns. */
export interface OwnedLease {
  readonly leaseKey: string
}
