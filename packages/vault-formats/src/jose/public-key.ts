/** Public keys in PEM: of the form `PUBLIC KEY`, or in a certificate. */

import { fromBase64 } from '@fourtwelve/protocol'
import { bitLen, bytesToNumberBE } from '@noble/curves/utils.js'
import { BitString, fromBER, Integer, ObjectIdentifier, Sequence, type AsnType } from 'asn1js'

export type PublicKey =
  | { readonly kind: 'rsa'; readonly modulus: bigint; readonly exponent: bigint; readonly bytes: number }
  | { readonly kind: 'ec'; readonly curve: 'P-256' | 'P-384' | 'P-521'; readonly point: Uint8Array }
  | { readonly kind: 'ed25519'; readonly point: Uint8Array }

const PEM = /-----BEGIN ([A-Z ]+)-----([A-Za-z\d+/=\s]+)-----END \1-----/

/** Every login needs the keys of its auth method, and parsing one takes longer than the rest of the login. */
const PARSED = new Map<string, PublicKey | null>()
const PARSED_MAX = 64
const PARSED_LENGTH_MAX = 16_384

/** Null for anything else, such as a private key or another curve. */
export function parsePublicKey(pem: string): PublicKey | null {
  const key = PARSED.get(pem) ?? decodePem(pem)
  if (PARSED.size >= PARSED_MAX) PARSED.clear()
  if (pem.length <= PARSED_LENGTH_MAX) PARSED.set(pem, key)
  return key
}

function decodePem(pem: string): PublicKey | null {
  const [, label = '', body = ''] = PEM.exec(pem) ?? []
  const bytes = fromBase64(body.replaceAll(/\s/g, ''))
  const outer = bytes === null ? [] : decodeSequence(bytes)
  if (label === 'PUBLIC KEY') return readKeyInfo(outer)
  if (label !== 'CERTIFICATE') return null
  // The key follows an optional version, the serial number, the algorithm, the issuer, the validity and the subject.
  const fields = listFields(outer[0])
  return readKeyInfo(listFields(fields[fields[0] instanceof Integer ? 5 : 6]))
}

/** Malformed input has no fields. The library reports most of it in its result, but throws for some. */
function decodeSequence(bytes: Uint8Array): readonly AsnType[] {
  try {
    const { offset, result } = fromBER(bytes)
    return offset === -1 ? [] : listFields(result)
  } catch {
    return []
  }
}

const listFields = (value: AsnType | undefined): readonly AsnType[] =>
  value instanceof Sequence ? value.valueBlock.value : []

const RSA = '1.2.840.113549.1.1.1'
const EC = '1.2.840.10045.2.1'
const ED25519 = '1.3.101.112'
type Curve = Extract<PublicKey, { readonly kind: 'ec' }>['curve']
const CURVES: ReadonlyMap<string, Curve> = new Map([
  ['1.2.840.10045.3.1.7', 'P-256'],
  ['1.3.132.0.34', 'P-384'],
  ['1.3.132.0.35', 'P-521'],
])

/** Both coordinates, after a byte for this form. */
const POINT_BYTES: Readonly<Record<Curve, number>> = { 'P-256': 65, 'P-384': 97, 'P-521': 133 }
const ED25519_POINT_BYTES = 32

/** Algorithm and key (RFC 5280, SubjectPublicKeyInfo). */
function readKeyInfo([algorithm, key]: readonly AsnType[]): PublicKey | null {
  if (!(key instanceof BitString)) return null
  const [name, parameter = ''] = listFields(algorithm).map((id) =>
    id instanceof ObjectIdentifier ? id.getValue() : '',
  )
  const point = key.valueBlock.valueHexView
  if (name === ED25519) return point.length === ED25519_POINT_BYTES ? { kind: 'ed25519', point } : null
  if (name === EC) {
    const curve = CURVES.get(parameter)
    return curve === undefined || point.length !== POINT_BYTES[curve] ? null : { kind: 'ec', curve, point }
  }
  const [modulus, exponent] = (name === RSA ? decodeSequence(point) : []).map((field) =>
    field instanceof Integer ? bytesToNumberBE(field.valueBlock.valueHexView) : undefined,
  )
  if (modulus === undefined || exponent === undefined) return null
  return { kind: 'rsa', modulus, exponent, bytes: Math.ceil(bitLen(modulus) / 8) }
}
