/** Where OpenBao puts its Raft index: in X-Vault-Index, and in a token (docs/vault/formats.md#openbao-formats). */

import { base64OfText, fromBase64, fromUtf8, utf8 } from './bytes.ts'
import type { CryptoPort } from './crypto-port.ts'
import { parseUint64 } from './index-state.ts'
import { parseJsonObject, type JsonObject } from './json.ts'
import { pushBytesField, pushNumberField, readFields, type Uint64 } from './protobuf.ts'
import { DECIMAL_INDEX_FIELD, readDecimalIndex, signServiceToken, type ServiceToken } from './service-token.ts'
import type { Epoch, WalIndex } from './wal.ts'

export interface OpenBaoIndex {
  readonly clusterId: string
  readonly index: Uint64
}

const HEADER = /^\{"cluster":"([\w-]+)","value":"(\d+)"\}$/

export const encodeOpenBaoIndex = (clusterId: string, index: WalIndex): string =>
  base64OfText(`{"cluster":"${clusterId}","value":"${index}"}`)

export function encodeOpenBaoToken(crypto: CryptoPort, inner: string, index: WalIndex, epoch: Epoch): string {
  const fields: number[] = []
  pushBytesField(fields, 1, utf8(inner))
  pushNumberField(fields, 3, epoch)
  pushBytesField(fields, DECIMAL_INDEX_FIELD, utf8(String(index)))
  return signServiceToken(crypto, new Uint8Array(fields))
}

/** Null if the header is not one that OpenBao writes. */
export function decodeOpenBaoIndex(header: string): OpenBaoIndex | null {
  const bytes = fromBase64(header)
  const [, clusterId, digits = ''] = HEADER.exec((bytes === null ? null : fromUtf8(bytes)) ?? '') ?? []
  const index = parseUint64(digits)
  return clusterId === undefined || index === null ? null : { clusterId, index }
}

/** Reads X-Vault-Index as an OpenBao server does. Returns `none` if the index is empty or from another cluster. */
export function readOpenBaoHeader(header: string, clusterId: string): number | 'none' | 'unreadable' | 'malformed' {
  if (header === '') return 'none'
  const fields = parseFields(header)
  const [cluster, value] = [fields?.['cluster'] ?? '', fields?.['value'] ?? '']
  if (fields === null || typeof cluster !== 'string' || typeof value !== 'string') return 'malformed'
  if (cluster !== clusterId || value === '') return 'none'
  const index = parseUint64(value)
  return index === null ? 'unreadable' : Number(index)
}

function parseFields(header: string): JsonObject | null {
  const bytes = fromBase64(header)
  return parseJsonObject((bytes === null ? null : fromUtf8(bytes)) ?? '')
}

/** Returns the index in an OpenBao token, or null for a Vault token, which lacks OpenBao's field. */
export const readOpenBaoTokenIndex = ({ signed }: ServiceToken): Uint64 | null =>
  readDecimalIndex(readFields(signed) ?? [])
