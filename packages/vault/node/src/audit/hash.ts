/** How an audit device hides secrets (docs/vault/system.md#audit). */

import { hex, utf8, type CryptoPort, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { AuditDevice } from '../records/audit-device.ts'

export type Hash = (text: string) => string

/** Returns `hmac-sha256:` followed by 64 hexadecimal digits. */
export const auditHash = (crypto: CryptoPort, { salt }: AuditDevice, text: string): string =>
  `hmac-sha256:${hex(crypto.mac(utf8(`audit ${salt} ${text}`)))}`

/**
 * Returns a device's hash functions for data, tokens and accessors. Only the function for data hashes an empty string.
 */
export function hashesOf(
  crypto: CryptoPort,
  device: AuditDevice,
): Readonly<Record<'data' | 'secret' | 'accessor', Hash>> {
  const { log_raw = '', hmac_accessor = '' } = device.options
  const data: Hash = TRUE.has(log_raw) ? asIs : (text) => auditHash(crypto, device, text)
  const secret: Hash = (text) => (text === '' ? '' : data(text))
  return { data, secret, accessor: FALSE.has(hmac_accessor) ? asIs : secret }
}

const asIs: Hash = (text) => text
/** The texts of Go's `strconv.ParseBool`. */
export const TRUE: ReadonlySet<string> = new Set(['1', 't', 'T', 'true', 'TRUE', 'True'])
export const FALSE: ReadonlySet<string> = new Set(['0', 'f', 'F', 'false', 'FALSE', 'False'])

export const hashFields = (fields: JsonObject, hashes: Readonly<Record<string, Hash>>): JsonObject =>
  Object.fromEntries(
    Object.entries(fields).map(([name, value]) => {
      const hash = hashes[name]
      return [name, hash !== undefined && typeof value === 'string' ? hash(value) : value]
    }),
  )

interface DataHashing {
  readonly hash: Hash
  /** The values of these keys are written as they are. */
  readonly plainKeys: readonly string[]
  /** Vault keeps the numbers of a request as texts, so it hashes them. */
  readonly hashesNumbers: boolean
}

export function hashData(value: JsonValue, how: DataHashing): JsonValue {
  if (typeof value === 'string' || (typeof value === 'number' && how.hashesNumbers)) return how.hash(String(value))
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map((item) => hashData(item, how))
  const entries = Object.entries(value)
  return Object.fromEntries(
    entries.map(([key, item]) => [key, how.plainKeys.includes(key) ? item : hashData(item, how)]),
  )
}
