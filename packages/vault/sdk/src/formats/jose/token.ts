/** A JSON Web Token in its compact form: header, claims and signature, with dots between them. */

import { fromBase64Url, fromUtf8, parseJsonObject, utf8, type JsonObject, type RsaPort } from '@fourtwelve/protocol'
import { decodeGoBase64 } from '../go/base64.ts'
import type { PublicKey } from './public-key.ts'
import { isAlgorithm, verifySignature, type Algorithm } from './verify-signature.ts'

export interface SignedToken {
  readonly text: string
  readonly algorithm: Algorithm
  /** The header's `kid`, or an empty string if it has none. */
  readonly keyId: string
  readonly claims: JsonObject
  readonly signed: Uint8Array
  readonly signature: Uint8Array
}

/** Returns null if the token is malformed, or if its algorithm is not a supported public-key algorithm. */
export function parseToken(text: string): SignedToken | null {
  const [header = '', payload = '', signature = '', ...rest] = text.split('.')
  if (rest.length > 0) return null
  const head = objectIn(header)
  const claims = objectIn(payload)
  const bytes = fromBase64Url(signature)
  const algorithm = head?.['alg']
  if (claims === null || bytes === null || !isAlgorithm(algorithm)) return null
  const keyId = typeof head?.['kid'] === 'string' ? head['kid'] : ''
  return { text, algorithm, keyId, claims, signed: utf8(`${header}.${payload}`), signature: bytes }
}

/** Returns go-jose's error for a text that `parseToken` rejects. */
export function describeMalformedToken(text: string): string {
  const parts = text.split('.')
  if (parts.length !== 3) return 'go-jose/go-jose: compact JWS format must have three parts'
  const illegal = parts.map((part) => decodeGoBase64(part, 'url')).find((decoded) => 'error' in decoded)
  return illegal?.error ?? 'go-jose/go-jose: invalid header or claims'
}

/**
 * Caches successful verifications. All jobs of a workload log in with one JWT, and verifying it takes far longer than
 * the rest of a job.
 */
const VERIFIED = new Set<string>()
const VERIFIED_MAX = 64
const VERIFIED_LENGTH_MAX = 16_384

export const isSignedBy = (
  { text, algorithm, signed, signature }: SignedToken,
  keys: readonly PublicKey[],
  rsa?: RsaPort,
): boolean =>
  keys.some((key) => {
    const pair = `${Object.values(key).join(' ')} ${text}`
    if (VERIFIED.has(pair)) return true
    if (!verifySignature(algorithm, key, signed, signature, rsa)) return false
    if (VERIFIED.size >= VERIFIED_MAX) VERIFIED.clear()
    if (pair.length <= VERIFIED_LENGTH_MAX) VERIFIED.add(pair)
    return true
  })

function objectIn(part: string): JsonObject | null {
  const bytes = fromBase64Url(part)
  const text = bytes === null ? null : fromUtf8(bytes)
  return text === null ? null : parseJsonObject(text)
}
