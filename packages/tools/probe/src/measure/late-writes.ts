/** Counts the writes of the probe's key that the server may still apply, and that would then create the key again. */

/**
 * A write counts as lost once the cluster has gone on to accept other writes for this long, which is the default of
 * `max_request_duration` (docs/reference/scenario-format.md). Without this limit, one failover would leave a probe of
 * several days in doubt.
 */
const LOST_AFTER_MS = 90_000
/** At most this many late writes are recognized by their position. Further ones are only counted. */
const POSITIONS_MAX = 1_000

export class LateWrites {
  readonly #unseenPositions = new Set<number>()
  #count = 0
  #seenByPosition = 0
  /** The version that the key would have if none of the counted writes had been applied. */
  #expectedVersion = 0
  #version = 0
  /** The time of the first confirmed write after the last late one, or null if there is none yet. */
  #resumedAt: number | null = null

  /** Records a write with an unknown outcome. */
  add(position: number): void {
    this.#count += 1
    this.#resumedAt = null
    if (this.#unseenPositions.size < POSITIONS_MAX) this.#unseenPositions.add(position)
  }

  /** Records a confirmed write. `version` is the key's new version, or 0 in KV version 1. */
  confirm(version: number, now: number): void {
    this.#expectedVersion += 1
    this.seeVersion(version)
    this.#resumedAt ??= now
    if (this.isPending() && now < this.#resumedAt + LOST_AFTER_MS) return
    this.#unseenPositions.clear()
    this.#count = 0
    this.#seenByPosition = 0
    this.#expectedVersion = this.#version
  }

  seePosition(position: number): void {
    if (this.#unseenPositions.delete(position)) this.#seenByPosition += 1
  }

  /**
   * Records a version of the key. Call it only while no write is in flight, because the version of such a write would
   * be taken for that of a late write.
   */
  seeVersion(version: number): void {
    this.#version = Math.max(this.#version, version)
  }

  isPending(): boolean {
    return Math.max(this.#seenByPosition, this.#version - this.#expectedVersion) < this.#count
  }
}
