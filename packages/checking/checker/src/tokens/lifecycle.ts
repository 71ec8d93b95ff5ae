/** One token, according to the committed log: its leases, its uses, its parent, and when it was revoked. */

import { clampMicros, micros, type EntryFact, type EntryRecord, type Micros } from '@fourtwelve/protocol'

/**
 * The number of a token's most recent leases that are kept. A lagging node is rarely more than a few renewals behind.
 */
const LEASES_KEPT = 16

export interface Lease {
  readonly entry: EntryRecord
  /** When the lease ends, assuming that no clock is skewed. It is null if the lease never ends. */
  readonly ends: Micros | null
}

export class TokenLifecycle {
  /** The token's salted id. */
  readonly id: string
  /** `entry` has created the token, or has restored it from a snapshot. */
  readonly entry: EntryRecord
  readonly createdAt: Micros
  /** When the token's explicit max TTL ends, or null if it has none. */
  readonly maxExpiry: Micros | null
  /** The number of uses that the token was created with, or 0 for unlimited. */
  readonly initialUses: number
  uses: number
  /** The parent's salted id, or an empty string for an orphan. */
  parent: string
  /** The number of children that are not revoked. */
  liveChildren = 0
  hasLease = false
  /** The number of secret leases that the token owns. */
  secretLeases = 0
  /** The first entry of the token's revocation. From then on, the token is not accepted. */
  revokedBy: EntryRecord | null = null
  /** The last entry of the token's revocation. Until then, `auth/token/lookup` finds the token. */
  deletedBy: EntryRecord | null = null
  #leases: Lease[] = []

  constructor(fact: Extract<EntryFact, { readonly what: 'token' }>, entry: EntryRecord) {
    this.id = fact.id
    this.entry = entry
    this.createdAt = micros(entry.t - fact.age)
    this.maxExpiry = fact.maxTtl === 0 ? null : clampMicros(this.createdAt + fact.maxTtl)
    this.initialUses = fact.uses
    this.uses = fact.uses
    this.parent = fact.parent
  }

  setLease({ ttl }: Extract<EntryFact, { readonly what: 'lease' }>, entry: EntryRecord): void {
    this.hasLease = true
    if (this.#leases.length === LEASES_KEPT) this.#leases.shift()
    this.#leases.push({ entry, ends: ttl === null ? null : micros(entry.t + ttl) })
  }

  /** Takes over the children and the leases of the token that this one replaces when a snapshot is restored. */
  inherit(replaced: TokenLifecycle): void {
    this.liveChildren = replaced.liveChildren
    this.secretLeases = replaced.secretLeases
    this.hasLease = replaced.hasLease
    if (this.hasLease) this.#leases = replaced.#leases.slice(-1).map(({ ends }) => ({ entry: this.entry, ends }))
  }

  /**
   * Returns the last lease that was written up to entry `index`, or undefined if there is none or it is no longer kept.
   */
  leaseAt(index: number): Lease | undefined {
    let at = this.#leases.length - 1
    while (at >= 0 && (this.#leases[at]?.entry.index ?? 0) > index) at--
    return this.#leases[at]
  }

  /** The index from which both the token and its oldest kept lease exist. */
  get completeAt(): number {
    return this.#leases[0]?.entry.index ?? this.entry.index
  }

  isRevokedAt(index: number): boolean {
    return this.revokedBy !== null && this.revokedBy.index <= index
  }
}
