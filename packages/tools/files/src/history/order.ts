/**
 * Checks the order of the records in a run: time does not decrease, and each call has a unique id and at most one
 * reply. To bound memory, only the last CALLS_TRACKED to 2 * CALLS_TRACKED calls are checked. A history can start in
 * the middle of a run, so a reply without a call is not an error. Such replies are counted.
 */

import type { HistoryRecord } from '@fourtwelve/protocol'

export const CALLS_TRACKED = 65_536

type State = 'open' | 'done' | 'reply-only'

export class HistoryOrder {
  #time = 0
  #highest = -1
  #recent = new Map<number, State>()
  #older = new Map<number, State>()
  #hasDropped = false
  #unmatchedReplies = 0

  get unmatchedReplies(): number {
    return this.#unmatchedReplies
  }

  /** Whether calls were dropped from memory, in which case an unmatched reply may have a call after all. */
  get hasDropped(): boolean {
    return this.#hasDropped
  }

  /** Checks the next record. Returns an error, or null. */
  validate(record: HistoryRecord): string | null {
    const { t } = record
    if (t < this.#time) return `\`t\` decreases from ${this.#time} to ${t}: records must be in order of time`
    this.#time = t
    if (record.kind === 'call') return this.#call(record.id)
    if (record.kind === 'reply') return this.#reply(record.id)
    return null
  }

  #call(id: number): string | null {
    // IDs mostly increase, and an ID above all earlier ones needs no lookup.
    const state = id > this.#highest ? undefined : this.#stateOf(id)
    if (state === 'reply-only') return `call ${id} comes after its reply`
    if (state !== undefined) return `duplicate call ${id}: each attempt needs its own id`
    this.#set(id, 'open')
    return null
  }

  #reply(id: number): string | null {
    const state = this.#stateOf(id)
    if (state === 'done' || state === 'reply-only') return `second reply to call ${id}`
    if (state === undefined) this.#unmatchedReplies++
    this.#set(id, state === undefined ? 'reply-only' : 'done')
    return null
  }

  #stateOf(id: number): State | undefined {
    return this.#recent.get(id) ?? this.#older.get(id)
  }

  /** Stores the state of a call. States are kept in two maps, because dropping the whole older map is cheap. */
  #set(id: number, state: State): void {
    if (this.#recent.size >= CALLS_TRACKED) {
      this.#hasDropped ||= this.#older.size > 0
      this.#older = this.#recent
      this.#recent = new Map()
    }
    this.#recent.set(id, state)
    if (id > this.#highest) this.#highest = id
  }
}
