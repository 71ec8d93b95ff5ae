/**
 * The key shares that unseal a cluster (docs/vault/system.md#unseal-keys).
 * Invariant: no share is stored. They are derived from the cluster's signing key and the nonce of its seal.
 */

import { base64, fromBase64, fromHex, hex, utf8, type CryptoPort, type JsonObject } from '@fourtwelve/protocol'
import { errorOutcome, fieldsOf, readString, type ErrorResult, type FieldReader } from '@fourtwelve/vault-sdk'
import type { SealConfig, ShareCollection } from '../../state/key-operations.ts'
import { SEAL_KEY } from '../../storage/keys.ts'
import type { Store } from '../../storage/store.ts'

/** A new cluster has a single key share, as in dev mode. */
export const FIRST_SEAL: SealConfig = { shares: 1, threshold: 1, nonce: '' }

export const sealOf = ({ store }: { readonly store: Store }): SealConfig =>
  store.get<SealConfig>(SEAL_KEY) ?? FIRST_SEAL

/** What `vault server -dev` prints as its unseal key. */
export const firstUnsealKey = (crypto: CryptoPort): string => sharesOf(crypto, FIRST_SEAL).map(base64).join('')

/**
 * Derives the key shares. A single share has 32 bytes. With several, each has one more byte, like the coordinate in
 * Vault's Shamir shares.
 */
export const sharesOf = (crypto: CryptoPort, { shares, nonce }: SealConfig): readonly Uint8Array[] =>
  Array.from({ length: shares }, (_, at) => {
    const share = crypto.mac(utf8(`unseal key ${at + 1} of ${shares}, ${nonce}`))
    return shares === 1 ? share : Uint8Array.of(...share, at + 1)
  })

/** How Vault's responses list new shares. */
export const shareLists = (shares: readonly Uint8Array[]): JsonObject => ({
  keys: shares.map(hex),
  keys_base64: shares.map(base64),
})

/** Why Vault rejects a number of shares; null if it is valid. */
export function sealError({ shares, threshold }: Pick<SealConfig, 'shares' | 'threshold'>): string | null {
  if (shares < 1) return 'shares must be at least one'
  if (threshold < 1) return 'threshold must be at least one'
  if (shares > 1 && threshold === 1) return 'threshold must be greater than one for multiple shares'
  if (shares > 255) return 'shares must be less than 256'
  return threshold > shares ? 'threshold cannot be larger than shares' : null
}

const [KEY_BYTES_MIN, KEY_BYTES_MAX] = [16, 33] as const

/** The fields of a path that takes a key share. */
export const SHARE_FIELDS: Readonly<Record<'key' | 'nonce', FieldReader<string>>> = {
  key: readString,
  nonce: readString,
}

/** The field `key` as hexadecimal text. `missing` is the error when there is none. */
export function readShare(
  data: JsonObject,
  missing = "'key' must be specified in request body as JSON",
): string | ErrorResult {
  const { key: text = '' } = fieldsOf(data, SHARE_FIELDS)
  if (text === '') return errorOutcome(400, missing)
  const decoded = fromHex(text.toLowerCase())
  const isHex = decoded !== null && decoded.length >= KEY_BYTES_MIN && decoded.length <= KEY_BYTES_MAX
  const share = isHex ? decoded : fromBase64(text)
  if (share === null) return errorOutcome(400, "'key' must be a valid hex or base64 string")
  if (share.length < KEY_BYTES_MIN)
    return errorOutcome(400, `invalid key: key is shorter than minimum ${KEY_BYTES_MIN} bytes`)
  if (share.length > KEY_BYTES_MAX)
    return errorOutcome(400, `invalid key: key is longer than maximum ${KEY_BYTES_MAX} bytes`)
  return hex(share)
}

/**
 * Adds a key share. The shares are checked only when the threshold is reached. If one is wrong then, all must be
 * submitted again.
 */
export function addShare(
  crypto: CryptoPort,
  seal: SealConfig,
  { shares }: ShareCollection,
  share: string,
): { readonly state: 'incomplete' | 'complete' | 'wrong'; readonly shares: readonly string[] } {
  const given = [...shares, share]
  if (given.length < seal.threshold) return { state: 'incomplete', shares: given }
  const valid = new Set(sharesOf(crypto, seal).map(hex))
  return { state: given.every((one) => valid.has(one)) ? 'complete' : 'wrong', shares: [] }
}

/** Returns Vault's error for wrong shares. In a rekey, the seal's name is empty. */
export const describeWrongShares = (seal: string): string =>
  `invalid key: failed to decrypt keys from storage: error decrypting seal wrapped value\nerror decrypting using seal ${seal}: cipher: message authentication failed`

export const WRONG_SHARES: string = `unable to retrieve stored keys: ${describeWrongShares('shamir')}`
