/**
 * Encodes service tokens compactly for log rows, checkpoints and the history. A token is written as one value instead
 * of three or four keys, and omits what it shares with the previous token. This takes a sixth of the bytes.
 */

import {
  WAL_FORMAT,
  walIndex,
  type ClusterId,
  type Micros,
  type Term,
  type WalEntry,
  type WalIndex,
} from '@fourtwelve/protocol'
import {
  countTokenKeys,
  findCreatedToken,
  listTokenChanges,
  type TokenModel,
  type WholeToken,
} from '@fourtwelve/vault-node'

/** `model` holds the fields that tokens can share, and is null if they are the same as in the previous token. */
export type PackedToken = readonly [saltedId: string, accessor: string, creationTime: Micros, model: TokenModel | null]

/** The entries that create a token, with a digest for each. */
export type PackedCreation = readonly [token: PackedToken, term: Term, request: string, digests: readonly number[]]

/** Packs or unpacks tokens that are stored together, in their order. */
export class TokenPacker {
  #model: TokenModel | null = null

  pack({ saltedId, accessor, creationTime, model }: WholeToken): PackedToken {
    const isNew = model !== this.#model
    this.#model = model
    return [saltedId, accessor, creationTime, isNew ? model : null]
  }

  unpack([saltedId, accessor, creationTime, own]: PackedToken): WholeToken {
    const model = own ?? this.#model
    if (model === null) throw new Error('the first token must have a model')
    this.#model = model
    return { model, saltedId, accessor, creationTime }
  }

  /** Packs the entries from position `at`, or returns null unless they create a token that fits the compact form. */
  packCreation(entries: readonly WalEntry[], at: number): PackedCreation | null {
    const first = entries[at]
    const token = findCreatedToken(entries, at, this.#model)
    if (first === undefined || token === null) return null
    const digests = entries.slice(at, at + countTokenKeys(token)).map(({ digest }) => digest)
    return [this.pack(token), first.term, first.request, digests]
  }

  unpackCreation([packed, term, request, digests]: PackedCreation, cluster: ClusterId, first: WalIndex): WalEntry[] {
    const token = this.unpack(packed)
    return listTokenChanges(token).map((change, at) => ({
      format: WAL_FORMAT,
      cluster,
      term,
      index: walIndex(first + at),
      time: token.creationTime,
      request,
      changes: [change],
      digest: digests[at] ?? 0,
    }))
  }
}
