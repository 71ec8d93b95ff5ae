/**
 * Groups log entries by the request that wrote them, ignoring what a former leader appends after a newer one has
 * written.
 * Live nodes assign their own request ids, which differ from the ids of calls. Such a request is found through the
 * index in its reply instead.
 */

import type { EntryFact, EntryRecord, HistoryRecord } from '@fourtwelve/protocol'
import { LruMap } from '../memory/lru-map.ts'

const REQUESTS_MAX = 16_384
/** The number of recent entries that can be looked up by index. It must be a power of two. */
const ENTRIES_KEPT = 16_384

/** The request id of entries that no client caused: those of the bootstrap, and those that a node writes by itself. */
const NO_REQUEST = '0'

export const isOfRequest = ({ request }: EntryRecord): boolean => request !== NO_REQUEST

export interface RequestWrite {
  readonly request: string
  readonly first: EntryRecord
  last: EntryRecord
  /** The first entry that does more than count a use of the request's token. */
  effect: EntryRecord | null
  /** The salted id of the last token that the request created. */
  token: string | null
  /** The last entry that stored `token` or its lease. */
  tokenEntry: EntryRecord | null
  /** The number of tokens that the request created. */
  tokens: number
  /** The last secret that the request wrote. */
  secret: Extract<EntryFact, { readonly what: 'secret' }> | null
}

export class RequestWrites {
  readonly #writes = new LruMap<number, RequestWrite>(REQUESTS_MAX)
  readonly #byIndex: (RequestWrite | undefined)[] = []
  #term = 0
  #last: RequestWrite | null = null

  observe(record: HistoryRecord): void {
    if (record.kind === 'entry') this.#add(record)
    else if (record.kind === 'renumber') {
      this.#byIndex.length = 0
      this.#last = null
      this.#term = 0
    }
  }

  /** Finds a request's writes by an index that it wrote, or else by its id. Pass 0 if no index is known. */
  find(index: number, request: number): RequestWrite | undefined {
    return (index > 0 ? this.at(index) : undefined) ?? this.#writes.get(request)
  }

  /** Returns the writes of the request that wrote the entry at `index`. */
  at(index: number): RequestWrite | undefined {
    const write = this.#byIndex[index & (ENTRIES_KEPT - 1)]
    return write !== undefined && write.first.index <= index && write.last.index >= index ? write : undefined
  }

  #add(entry: EntryRecord): void {
    const { request, index, term, facts } = entry
    if (term < this.#term) return
    this.#term = term
    const at = index & (ENTRIES_KEPT - 1)
    if (request === NO_REQUEST) {
      this.#byIndex[at] = undefined
      return
    }
    // The entries of a request mostly follow each other.
    const write = this.#last?.request === request ? this.#last : this.#writeOf(entry)
    this.#last = write
    this.#byIndex[at] = write
    write.last = entry
    if (!onlyCountsUse(entry, write.token)) write.effect ??= entry
    if (facts === undefined) return
    for (const fact of facts) {
      if (fact.what === 'accessor') {
        write.token = fact.id
        write.tokens++
      } else if (fact.what === 'secret') write.secret = fact
      else if ((fact.what === 'lease' || fact.what === 'token') && fact.id === write.token) write.tokenEntry = entry
    }
  }

  #writeOf(entry: EntryRecord): RequestWrite {
    const { request } = entry
    const number = Number(request)
    const known = this.#writes.get(number)
    if (known?.request === request) return known
    const write: RequestWrite = {
      request,
      first: entry,
      last: entry,
      effect: null,
      token: null,
      tokenEntry: null,
      tokens: 0,
      secret: null,
    }
    this.#writes.set(number, write)
    return write
  }
}

/**
 * Returns whether an entry only counts a use of a token. A revocation's first entry looks the same, but further entries
 * follow it.
 */
const onlyCountsUse = ({ facts, keys }: EntryRecord, created: string | null): boolean => {
  const fact = keys === 1 ? facts?.[0] : undefined
  return fact?.what === 'token' && fact.id !== created
}
