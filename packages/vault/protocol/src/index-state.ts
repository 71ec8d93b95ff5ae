/**
 * The format of X-Vault-Index: base64("v1:cluster:local:replicated:hex(mac)"). The MAC covers everything before the
 * last colon. It is Vault's own format (docs/vault/formats.md#index-header-format), with the Go client's error
 * messages.
 */

import { base64OfText, fromBase64, fromHex, fromUtf8, hex, constantTimeEqual, utf8 } from './bytes.ts'
import type { CryptoPort } from './crypto-port.ts'
import type { Uint64 } from './protobuf.ts'
import type { WalIndex } from './wal.ts'

export interface IndexState {
  readonly version: string
  readonly clusterId: string
  readonly localIndex: Uint64
  readonly replicatedIndex: Uint64
  readonly mac: Uint8Array
  /** What the MAC covers. */
  readonly signed: string
}

export interface IndexStateError {
  readonly error: string
}

export function encodeIndexState(
  crypto: Pick<CryptoPort, 'mac'>,
  clusterId: string,
  local: WalIndex,
  replicated: WalIndex,
): string {
  const signed = `v1:${clusterId}:${local}:${replicated}`
  return base64OfText(`${signed}:${hex(crypto.mac(utf8(signed)))}`)
}

const UINT64_MAX = (1n << 64n) - 1n
/** A number with at most this many digits is exact without a BigInt, which costs ten times as much. */
const SAFE_DIGITS = 15

export function parseUint64(text: string): Uint64 | null {
  if (!/^\d{1,20}$/.test(text)) return null
  if (text.length <= SAFE_DIGITS) return Number(text)
  const value = BigInt(text)
  if (value > UINT64_MAX) return null
  return value <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(value) : value
}

/**
 * The size of the cache of decoded headers. A client compares its index with each new one, and resends it with each
 * retry.
 */
const DECODED_MAX = 256
const DECODED_LENGTH_MAX = 256
const DECODED = new Map<string, IndexState>()

/** Decodes X-Vault-Index without verifying it. Check `hasValidIndexMac` before trusting the result. */
export function decodeIndexState(header: string): IndexState | IndexStateError {
  const known = DECODED.get(header)
  if (known !== undefined) return known
  const bytes = fromBase64(header.trim())
  const raw = bytes === null ? null : fromUtf8(bytes)
  const macAt = raw?.lastIndexOf(':') ?? -1
  if (raw === null || macAt < 0) return { error: 'invalid full state header format' }
  const signed = raw.slice(0, macAt)
  const macText = raw.slice(macAt + 1)
  const mac = fromHex(macText)
  if (mac === null) return { error: `invalid state header HMAC: ${macText}, not lower-case hexadecimal` }
  const parts = signed.split(':')
  const [version, clusterId, local = '', replicated = ''] = parts
  if (parts.length !== 4 || version !== 'v1' || clusterId === undefined || clusterId === '') {
    return { error: 'invalid state header format' }
  }
  const localIndex = parseUint64(local)
  if (localIndex === null) return { error: `invalid local index in state header: ${local}` }
  const replicatedIndex = parseUint64(replicated)
  if (replicatedIndex === null) return { error: `invalid replicated index in state header: ${replicated}` }
  const state = { version, clusterId, localIndex, replicatedIndex, mac, signed }
  if (DECODED.size >= DECODED_MAX) DECODED.clear()
  if (header.length <= DECODED_LENGTH_MAX) DECODED.set(header, state)
  return state
}

export const isIndexStateError = (state: IndexState | IndexStateError): state is IndexStateError => 'error' in state

export const hasValidIndexMac = (crypto: Pick<CryptoPort, 'mac'>, state: IndexState): boolean =>
  constantTimeEqual(state.mac, crypto.mac(utf8(state.signed)))
