/**
 * Values of X-Vault-Index: which ones the servers have issued, and which local index each names.
 *
 * Invariants:
 * - A value counts as issued only if it is identical, so no key is needed to detect a forged one.
 * - Values that were not used for long are forgotten, and then look as if never issued. Invariants must allow for that.
 * - When the log is renumbered, values from before mean nothing, unless the same value is issued again.
 */

import {
  base64,
  readOpenBaoHeader,
  utf8,
  type CallRecord,
  type ClusterId,
  type Dialect,
  type ReplyRecord,
} from '@fourtwelve/protocol'
import { LruMap } from '../memory/lru-map.ts'
import type { Slot } from './call-memory.ts'

/**
 * The size of the ring buffer that holds recent values by their local index, which is faster than a map. It must be a
 * power of two.
 */
const RING = 16_384
/** The capacity of the map for values that are not in the ring, because they are older or in an unknown format. */
const OTHERS_MAX = 16_384

/** The two indexes in an `X-Vault-Index` value. */
interface NamedIndexes {
  readonly local: number
  /** The replicated index is 0 if it cannot be parsed. */
  readonly replicated: number
}

export interface IssuedIndex {
  readonly value: string
  /** The value's local index, or null if the value is not in the dialect's format or names another cluster. */
  readonly local: number | null
  /** The value's replicated index, or 0 if it is unknown. */
  readonly replicated: number
  readonly call: CallRecord
  readonly reply: ReplyRecord
  /** The first reply with this value since the log was renumbered, or null if the log was never renumbered. */
  readonly firstReply: ReplyRecord | null
  /** How many times the log had been renumbered when the value was issued. */
  readonly renumberings: number
}

/** Caches the value that a session last received or sent, because the session usually sends it again. */
interface LastValue {
  readonly issued: IssuedIndex
  /** The `rounds` of `#others` when the value was cached. The cache is valid only while that number is unchanged. */
  readonly rounds: number
}

const UNREADABLE = { local: null, replicated: 0 } as const

export class IssuedIndexes {
  readonly #ring: (IssuedIndex | undefined)[] = []
  readonly #others = new LruMap<string, IssuedIndex>(OTHERS_MAX)
  readonly #ofSession: Slot<LastValue>
  #read: (value: string) => NamedIndexes | null = () => null
  #cluster = ''
  #renumberings = 0
  #lastQuery: string | null = null
  #lastFound: IssuedIndex | undefined = undefined

  constructor(ofSession: Slot<LastValue>) {
    this.#ofSession = ofSession
  }

  /** Sets the cluster and dialect whose `X-Vault-Index` values this object parses. */
  of(cluster: ClusterId, dialect: Dialect): void {
    this.#cluster = cluster
    this.#read =
      dialect.name === 'vault'
        ? indexParser(cluster)
        : (value) => {
            const local = this.readUnsigned(value)
            return typeof local === 'number' ? { local, replicated: 0 } : null
          }
  }

  /**
   * Parses a value as OpenBao does. Its values are unsigned, so any value that names this cluster counts, even if no
   * server issued it.
   */
  readUnsigned(value: string): ReturnType<typeof readOpenBaoHeader> {
    return readOpenBaoHeader(value, this.#cluster)
  }

  add(value: string, call: CallRecord, reply: ReplyRecord): void {
    const { local, replicated } = this.#read(value) ?? UNREADABLE
    const firstReply = this.#renumberings === 0 ? null : (this.#findFirstReply(value) ?? reply)
    const issued = { value, local, replicated, call, reply, firstReply, renumberings: this.#renumberings }
    if (local === null) this.#others.set(value, issued)
    else {
      const before = this.#ring[local & (RING - 1)]
      if (before !== undefined && before.value !== value) this.#others.set(before.value, before)
      this.#ring[local & (RING - 1)] = issued
    }
    this.#lastQuery = value
    this.#lastFound = issued
    this.#ofSession.set({ issued, rounds: this.#others.rounds })
  }

  #findFirstReply(value: string): ReplyRecord | null {
    const earlier = this.find(value)
    return earlier !== undefined && this.isCurrent(earlier) ? earlier.firstReply : null
  }

  /** Marks all values so far as outdated, because the log was renumbered. */
  renumber(): void {
    this.#renumberings++
  }

  /** Whether a value was issued since the log was last renumbered. */
  isCurrent(issued: IssuedIndex): boolean {
    return issued.renumberings === this.#renumberings
  }

  find(value: string): IssuedIndex | undefined {
    // Cache the last result, because several invariants look up the same value in turn.
    if (value !== this.#lastQuery) {
      this.#lastFound = this.#lookUp(value)
      this.#lastQuery = value
    }
    return this.#lastFound
  }

  /**
   * Returns a value's local index, without checking its signature or that it was issued. Returns null if the value is
   * missing, malformed or of another cluster.
   */
  localOf(value: string | null): number | null {
    if (value === null || value === '') return null
    const issued = this.find(value)
    return (issued ?? this.#read(value.trim()) ?? UNREADABLE).local
  }

  #lookUp(value: string): IssuedIndex | undefined {
    const last = this.#ofSession.get()
    if (
      last?.issued.value === value &&
      last.issued.renumberings === this.#renumberings &&
      last.rounds === this.#others.rounds
    )
      return last.issued
    const { local } = this.#read(value) ?? UNREADABLE
    const inRing = local === null ? undefined : this.#ring[local & (RING - 1)]
    const issued = inRing?.value === value ? inRing : this.#others.get(value)
    if (issued !== undefined) this.#ofSession.set({ issued, rounds: this.#others.rounds })
    return issued
  }
}

const COLON = 0x3a
const DIGIT_0 = 0x30
/**
 * The number of base64 characters to decode. They cover the end of the prefix, and two indexes of up to 20 digits with
 * their colons.
 */
const INDEX_WINDOW = 60
const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'
const NO_LETTER = 64
const SEXTETS = new Uint8Array(128).fill(NO_LETTER)
for (let sextet = 0; sextet < LETTERS.length; sextet++) SEXTETS[LETTERS.charCodeAt(sextet)] = sextet

/**
 * Returns a parser for the cluster's `X-Vault-Index` headers, which are `base64("v1:cluster:local:replicated:mac")`
 * (docs/vault/formats.md#index-header-format). The parser decodes only the part with the two indexes, because the
 * header is long and many replies have it.
 */
function indexParser(cluster: ClusterId): (value: string) => NamedIndexes | null {
  const prefix = utf8(`v1:${cluster}:`)
  const wholeGroups = Math.floor(prefix.length / 3)
  const prefixLetters = base64(prefix.subarray(0, 3 * wholeGroups))
  const prefixRest = prefix.subarray(3 * wholeGroups)
  return (value) => {
    const start = prefixLetters.length
    // Avoid `startsWith`, which compares character by character and takes longer than the rest of this function.
    if (value.slice(0, start) !== prefixLetters) return null
    const end = Math.min(value.length, start + INDEX_WINDOW)
    let local: number | null = null
    let [bits, held, byteAt, index, digits] = [0, 0, 0, 0, 0]
    for (let at = start; at < end; at++) {
      const sextet = SEXTETS[value.charCodeAt(at)] ?? NO_LETTER
      if (sextet === NO_LETTER) break
      bits = ((bits << 6) | sextet) & 0xffff
      held += 6
      if (held < 8) continue
      held -= 8
      const byte = (bits >> held) & 255
      if (byteAt < prefixRest.length) {
        if (byte !== prefixRest[byteAt++]) break
      } else if (byte >= DIGIT_0 && byte <= DIGIT_0 + 9) {
        index = index * 10 + (byte - DIGIT_0)
        digits++
      } else {
        if (byte !== COLON || digits === 0 || !Number.isSafeInteger(index)) break
        if (local !== null) return { local, replicated: index }
        local = index
        index = 0
        digits = 0
      }
    }
    return local === null ? null : { local, replicated: 0 }
  }
}
