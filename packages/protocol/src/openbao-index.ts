/** Where OpenBao puts its Raft index: in X-Vault-Index, and in a token (docs/vault/formats.md#openbao-formats). */

import { base64OfText, fromBase64, fromUtf8, utf8 } from './bytes.ts'
import type { CryptoPort } from './crypto-port.ts'
import { parseUint64 } from './index-state.ts'
import { bytesField, pushBytesField, readFields, type Uint64 } from './protobuf.ts'
import { signServiceToken, type ServiceToken } from './service-token.ts'
import type { WalIndex } from './wal.ts'

export interface OpenBaoIndex {
  readonly clusterId: string
  readonly index: Uint64
}

const HEADER = /^\{"cluster":"([\w-]+)","value":"(\d+)"\}$/
const TOKEN_INDEX_FIELD = 50

export const encodeOpenBaoIndex = (clusterId: string, index: WalIndex): string =>
  base64OfText(`{"cluster":"${clusterId}","value":"${index}"}`)

export function encodeOpenBaoToken(crypto: CryptoPort, inner: string, index: WalIndex): string {
  const fields: number[] = []
  pushBytesField(fields, 1, utf8(inner))
  pushBytesField(fields, TOKEN_INDEX_FIELD, utf8(String(index)))
  return signServiceToken(crypto, new Uint8Array(fields))
}

/** Null if the header is not one that OpenBao writes. */
export function decodeOpenBaoIndex(header: string): OpenBaoIndex | null {
  const bytes = fromBase64(header)
  const [, clusterId, digits = ''] = HEADER.exec((bytes === null ? null : fromUtf8(bytes)) ?? '') ?? []
  const index = parseUint64(digits)
  return clusterId === undefined || index === null ? null : { clusterId, index }
}

/** Null for a token of Vault, which has no such field. */
export const readOpenBaoTokenIndex = ({ signed }: ServiceToken): Uint64 | null =>
  parseUint64(fromUtf8(bytesField(readFields(signed) ?? [], TOKEN_INDEX_FIELD)) ?? '')
