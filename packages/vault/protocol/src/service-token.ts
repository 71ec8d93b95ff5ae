/**
 * The format of server-side consistent tokens: `hvs.` + base64url(SignedToken{version, hmac, Token{random, index,
 * epoch}}). It is Vault's own format (docs/vault/formats.md#service-token-format). A token with one changed bit does
 * not decode, or its MAC is invalid.
 */

import { base64Url, fromBase64Url, fromUtf8, constantTimeEqual, utf8 } from './bytes.ts'
import type { CryptoPort } from './crypto-port.ts'
import { parseUint64 } from './index-state.ts'
import {
  bytesField,
  numberField,
  pushBytesField,
  pushBytesHeader,
  pushNumberField,
  readFields,
  type ProtoField,
  type Uint64,
} from './protobuf.ts'
import type { Epoch, WalIndex } from './wal.ts'

export const SERVICE_PREFIX = 'hvs.'
export const LEGACY_SERVICE_PREFIX = 's.'
/** Vault's own test for a token with an index: longer than 5 + 24 + 4 (docs/vault/formats.md#service-token-format). */
const CONSISTENT_TOKEN_LENGTH_OVER = 33
const TOKEN_VERSION = 1

export const isConsistentToken = (token: string): boolean =>
  token.length > CONSISTENT_TOKEN_LENGTH_OVER && token.startsWith(SERVICE_PREFIX)

/** The contents of an `hvs.` token. Check `hasValidMac` before using them. */
export interface ServiceToken {
  readonly version: Uint64
  readonly mac: Uint8Array
  /** What the MAC covers. */
  readonly signed: Uint8Array
  /** The inner id, with its prefix and namespace suffix. */
  readonly inner: string
  readonly localIndex: Uint64
  readonly indexEpoch: Uint64
}

/** Why a text is not a consistent token. Vault treats `not-base64` as an unknown id, and rejects `not-a-token`. */
export type TokenError = 'not-base64' | 'not-a-token'

export function encodeServiceToken(crypto: CryptoPort, inner: string, index: WalIndex, indexEpoch: Epoch): string {
  const token: number[] = []
  pushBytesField(token, 1, utf8(inner))
  pushNumberField(token, 2, index)
  pushNumberField(token, 3, indexEpoch)
  return signServiceToken(crypto, new Uint8Array(token))
}

/** Builds an `hvs.` token from `signed`, the encoded inner message, and its MAC. */
export function signServiceToken(crypto: CryptoPort, signed: Uint8Array): string {
  const mac = crypto.mac(signed)
  const beforeMac: number[] = []
  pushNumberField(beforeMac, 1, TOKEN_VERSION)
  pushBytesHeader(beforeMac, 2, mac.length)
  const beforeSigned: number[] = []
  pushBytesHeader(beforeSigned, 3, signed.length)
  return SERVICE_PREFIX + base64Url(new Uint8Array(beforeMac), mac, new Uint8Array(beforeSigned), signed)
}

/** Decodes a token without verifying its MAC. */
export function decodeServiceToken(token: string): ServiceToken | TokenError {
  const bytes = fromBase64Url(token.slice(SERVICE_PREFIX.length))
  if (bytes === null) return 'not-base64'
  const outer = readFields(bytes)
  if (outer === null) return 'not-a-token'
  const signed = bytesField(outer, 3)
  const fields = readFields(signed)
  const inner = fields === null ? null : fromUtf8(bytesField(fields, 1))
  if (fields === null || inner === null || inner === '') return 'not-a-token'
  return {
    version: numberField(outer, 1),
    mac: bytesField(outer, 2),
    signed,
    inner,
    localIndex: numberField(fields, 2) || (readDecimalIndex(fields) ?? 0),
    indexEpoch: numberField(fields, 3),
  }
}

/** The protobuf field in which OpenBao stores a token's index as decimal text. Vault uses a numeric field. */
export const DECIMAL_INDEX_FIELD = 50

export const readDecimalIndex = (fields: readonly ProtoField[]): Uint64 | null =>
  parseUint64(fromUtf8(bytesField(fields, DECIMAL_INDEX_FIELD)) ?? '')

/** Whether the token was signed with this cluster's key. The MAC does not cover the version, so it is compared too. */
export const hasValidMac = (crypto: CryptoPort, token: ServiceToken): boolean =>
  token.version === TOKEN_VERSION && constantTimeEqual(token.mac, crypto.mac(token.signed))

/** The namespace id in an inner id: what follows its second dot. Empty for the root namespace. */
export const namespaceOf = (inner: string): string => inner.split('.')[2] ?? ''
