/** Determines for each stale read which write it missed, and whether that harmed its job. */

import { missesWrite, StaleReads, type StorageAccess } from '@fourtwelve/protocol'
import type { FinishedJob } from '@fourtwelve/scenario'
import type { MissedWrite } from './recording.ts'

/**
 * The maximum number of a job's own writes that a stale read is compared with. If the job has more, only the newest are
 * used.
 */
const OWN_WRITES_MAX = 100

interface Response {
  readonly operation: number
  readonly access: StorageAccess
  readonly status: number
  /** When the request began. Like `ended`, it is in microseconds on the clock of the recorded history. */
  readonly began: number
  readonly ended: number
}

export class MissedWrites {
  readonly #staleReads = new StaleReads()
  readonly #writers = new WeakMap<StorageAccess, number>()
  /** Maps the operation number of each write and each stale read to the storage keys that it accessed. */
  readonly #accesses = new Map<number, StorageAccess>()
  readonly #missed = new Map<number, MissedWrite>()
  count = 0

  /**
   * Records a response, and returns whether it is a stale read. Responses must be added in the order in which they
   * arrived.
   */
  add({ operation, access, status, began, ended }: Response): boolean {
    const isStale = this.#staleReads.add(access, status, began, ended)
    if (access.lastWritten > 0) this.#writers.set(access, operation)
    if (isStale || access.lastWritten > 0) this.#accesses.set(operation, access)
    else this.#accesses.delete(operation)
    if (!isStale) return false
    const newest = this.#staleReads.listMissed(access, began).reduce((a, b) => (b.lastWritten > a.lastWritten ? b : a))
    this.#missed.set(operation, { operation: this.#writers.get(newest) ?? 0, kind: 'unknown' })
    this.count += 1
    return true
  }

  /**
   * Classifies the stale reads of a finished job. A job reconstructed from a history has no client name, and its
   * dependencies on other jobs stay `unknown`.
   */
  judge({ client, outcome, operations }: FinishedJob): void {
    const own: StorageAccess[] = []
    for (const operation of operations) {
      const access = this.#accesses.get(operation)
      if (access !== undefined && access.lastWritten > 0 && own.push(access) > OWN_WRITES_MAX) own.shift()
      const missed = this.#missed.get(operation)
      if (missed === undefined) continue
      const write =
        outcome === 'right' || access === undefined ? undefined : own.findLast((one) => missesWrite(access, one))
      if (write !== undefined) this.#missed.set(operation, { operation: this.#writers.get(write) ?? 0, kind: 'own' })
      else if (client !== '') this.#missed.set(operation, { ...missed, kind: OF_OTHERS[outcome] })
    }
  }

  find(operation: number): MissedWrite | undefined {
    return this.#missed.get(operation)
  }

  forget(operation: number): void {
    this.#accesses.delete(operation)
    this.#missed.delete(operation)
  }

  /** Forgets the writes seen so far. Call this when the cluster's log restarts from index 1. */
  clear(): void {
    this.#staleReads.clear()
  }
}

/** Maps the outcome of a job to the classification of a stale read in it that missed another job's write. */
const OF_OTHERS: Readonly<Record<FinishedJob['outcome'], MissedWrite['kind']>> = {
  right: 'harmless',
  'old-value': 'harmless',
  'missed-hand-over': 'hand-over',
  failed: 'unknown',
}
