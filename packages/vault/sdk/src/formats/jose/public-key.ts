/** Public keys in PEM: of the form `PUBLIC KEY`, or in a certificate. */

import { fromBase64, hex } from '@fourtwelve/protocol'
import { DER } from '@noble/curves/abstract/der.js'
import { bitLen, bytesToNumberBE } from '@noble/curves/utils.js'

export type PublicKey =
  | { readonly kind: 'rsa'; readonly modulus: bigint; readonly exponent: bigint; readonly bytes: number }
  | { readonly kind: 'ec'; readonly curve: 'P-256' | 'P-384' | 'P-521'; readonly point: Uint8Array }
  | { readonly kind: 'ed25519'; readonly point: Uint8Array }

const PEM = /-----BEGIN ([A-Z ]+)-----([A-Za-z\d+/=\s]+)-----END \1-----/

/**
 * Parses a PEM public key or certificate. Returns null for anything else, such as a private key or an unsupported
 * curve.
 */
export function parsePublicKey(pem: string): PublicKey | null {
  const [, label = '', body = ''] = PEM.exec(pem) ?? []
  if (label === 'PUBLIC KEY') return readDer(body, readKeyInfo)
  return label === 'CERTIFICATE' ? readDer(body, (bytes) => readKeyInfo(findKeyInfo(bytes))) : null
}

/** Whether the text has a certificate with a key of any algorithm. Go accepts a list of CAs if one of them parses. */
export const hasCertificate = (pem: string): boolean =>
  [...pem.matchAll(new RegExp(PEM, 'g'))].some(
    ([, label, body = '']) => label === 'CERTIFICATE' && readDer(body, findKeyInfo) !== null,
  )

/** Reads the body of a PEM block. Returns null if the body is not base64, or not the DER that `read` expects. */
function readDer<T>(body: string, read: (bytes: Uint8Array) => T): T | null {
  const bytes = fromBase64(body.replaceAll(/\s/g, ''))
  try {
    return bytes === null ? null : read(bytes)
  } catch (error) {
    if (error instanceof DER.Err) return null
    throw error
  }
}

/**
 * Returns the bytes of a certificate from its public key on. The key follows an optional version, the serial number,
 * the algorithm, the issuer, the validity and the subject.
 */
function findKeyInfo(certificate: Uint8Array): Uint8Array {
  let fields = decode(TAG.sequence, decode(TAG.sequence, certificate).v).v
  if (fields[0] === TAG.version) fields = decode(TAG.version, fields).l
  for (const tag of [TAG.integer, TAG.sequence, TAG.sequence, TAG.sequence, TAG.sequence])
    fields = decode(tag, fields).l
  return fields
}

/** Returns the value `v` of the first element and the bytes `l` that are left. It throws for another tag. */
const decode = (tag: number, bytes: Uint8Array): { v: Uint8Array; l: Uint8Array } => DER._tlv.decode(tag, bytes)
const TAG = { integer: 0x02, bitString: 0x03, objectId: 0x06, sequence: 0x30, version: 0xa0 } as const

// Object identifiers are compared in their encoded form.
const RSA = '2a864886f70d010101'
const EC = '2a8648ce3d0201'
const ED25519 = '2b6570'
type Curve = Extract<PublicKey, { readonly kind: 'ec' }>['curve']
const CURVES: ReadonlyMap<string, Curve> = new Map([
  ['2a8648ce3d030107', 'P-256'],
  ['2b81040022', 'P-384'],
  ['2b81040023', 'P-521'],
])

/** The length of an uncompressed point, which is one format byte followed by both coordinates. */
const POINT_BYTES: Readonly<Record<Curve, number>> = { 'P-256': 65, 'P-384': 97, 'P-521': 133 }
const ED25519_POINT_BYTES = 32

/** Reads a SubjectPublicKeyInfo (RFC 5280), which holds the algorithm and the key. */
function readKeyInfo(info: Uint8Array): PublicKey | null {
  const { v: algorithm, l: key } = decode(TAG.sequence, decode(TAG.sequence, info).v)
  const { v: id, l: parameter } = decode(TAG.objectId, algorithm)
  const name = hex(id)
  // The first byte counts the unused bits, and a key has none.
  const point = decode(TAG.bitString, key).v.subarray(1)
  if (name === ED25519) return point.length === ED25519_POINT_BYTES ? { kind: 'ed25519', point } : null
  if (name === EC) {
    const curve = CURVES.get(hex(decode(TAG.objectId, parameter).v))
    return curve === undefined || point.length !== POINT_BYTES[curve] ? null : { kind: 'ec', curve, point }
  }
  if (name !== RSA) return null
  const { v: first, l: second } = decode(TAG.integer, decode(TAG.sequence, point).v)
  const [modulus, exponent] = [bytesToNumberBE(first), bytesToNumberBE(decode(TAG.integer, second).v)]
  return { kind: 'rsa', modulus, exponent, bytes: Math.ceil(bitLen(modulus) / 8) }
}
