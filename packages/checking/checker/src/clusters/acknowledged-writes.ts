/** The most recent writes of secrets that a cluster has acknowledged to clients, in the order of their replies. */

import type { CallRecord, ReplyRecord } from '@fourtwelve/protocol'

/** At least this many recent writes are kept, which is many more than a secondary usually lags behind. */
const WRITES_KEPT = 4096

export interface AcknowledgedWrite {
  /** The storage key of the secret's metadata. */
  readonly key: string
  readonly version: number
  /** The log index of the write's last entry. */
  readonly index: number
  readonly call: CallRecord
  readonly reply: ReplyRecord
}

export class AcknowledgedWrites {
  #writes: AcknowledgedWrite[] = []

  add(write: AcknowledgedWrite): void {
    if (this.#writes.length >= 2 * WRITES_KEPT) this.#writes = this.#writes.slice(WRITES_KEPT)
    this.#writes.push(write)
  }

  clear(): void {
    this.#writes = []
  }

  all(): readonly AcknowledgedWrite[] {
    return this.#writes
  }
}
