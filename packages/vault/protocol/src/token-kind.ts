/** Determines the kind of a token by its form, without a key. */

import { BATCH_PREFIX, readBatchBlob } from './batch-token.ts'
import {
  decodeServiceToken,
  isConsistentToken,
  SERVICE_PREFIX,
  type ServiceToken,
  type TokenError,
} from './service-token.ts'

export type TokenKind =
  | { readonly kind: 'consistent'; readonly token: ServiceToken }
  /** An `hvs.` token that is too short to have an index, such as a root token or the inner form of a service token. */
  | { readonly kind: 'short-service'; readonly inner: string }
  | { readonly kind: 'batch'; readonly keyTerm: number; readonly version: number }
  | { readonly kind: 'recovery' }
  | { readonly kind: 'legacy'; readonly of: 'service' | 'batch' | 'recovery' }
  | { readonly kind: 'broken'; readonly looksLike: 'service' | 'batch'; readonly error: TokenError }
  /** A custom id, or not a token. */
  | { readonly kind: 'other' }

const RECOVERY_PREFIX = 'hvr.'
const LEGACY_PREFIXES: Readonly<Record<string, 'service' | 'batch' | 'recovery'>> = {
  's.': 'service',
  'b.': 'batch',
  'r.': 'recovery',
}

export function tokenKind(token: string): TokenKind {
  if (isConsistentToken(token)) {
    const decoded = decodeServiceToken(token)
    return typeof decoded === 'string'
      ? { kind: 'broken', looksLike: 'service', error: decoded }
      : { kind: 'consistent', token: decoded }
  }
  if (token.startsWith(SERVICE_PREFIX)) return { kind: 'short-service', inner: token }
  if (token.startsWith(BATCH_PREFIX)) {
    const blob = readBatchBlob(token)
    return blob === null
      ? { kind: 'broken', looksLike: 'batch', error: 'not-a-token' }
      : { kind: 'batch', keyTerm: blob.keyTerm, version: blob.version }
  }
  if (token.startsWith(RECOVERY_PREFIX)) return { kind: 'recovery' }
  const legacy = LEGACY_PREFIXES[token.slice(0, 2)]
  return legacy === undefined ? { kind: 'other' } : { kind: 'legacy', of: legacy }
}
