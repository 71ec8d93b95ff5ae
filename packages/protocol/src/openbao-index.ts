/** Where OpenBao puts its Raft index: in X-Vault-Index, and in a token (docs/vault/formats.md#openbao-formats). */

import { fromBase64, fromUtf8 } from './bytes.ts'
import { parseUint64 } from './index-state.ts'
import { bytesField, readFields, type Uint64 } from './protobuf.ts'
import type { ServiceToken } from './service-token.ts'

export interface OpenBaoIndex {
  readonly clusterId: string
  readonly index: Uint64
}

const HEADER = /^\{"cluster":"([\w-]+)","value":"(\d+)"\}$/
const TOKEN_INDEX_FIELD = 50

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
