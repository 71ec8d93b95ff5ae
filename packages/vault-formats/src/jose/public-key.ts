/** Public keys in PEM: of the form `PUBLIC KEY`, or in a certificate. */

import { fromBase64 } from '@fourtwelve/protocol'

export type PublicKey =
  | { readonly kind: 'rsa'; readonly modulus: bigint; readonly exponent: bigint; readonly bytes: number }
  | { readonly kind: 'ec'; readonly curve: 'P-256' | 'P-384' | 'P-521'; readonly point: Uint8Array }
  | { readonly kind: 'ed25519'; readonly point: Uint8Array }

const PEM = /-----BEGIN ([A-Z ]+)-----([A-Za-z\d+/=\s]+)-----END \1-----/

/** Null for anything else, such as a private key or another curve. */
export function parsePublicKey(pem: string): PublicKey | null {
  const [, label = '', body = ''] = PEM.exec(pem) ?? []
  const bytes = fromBase64(body.replaceAll(/\s/g, ''))
  const outer = bytes === null ? null : readElement(bytes, 0)
  if (outer === null) return null
  if (label === 'PUBLIC KEY') return keyIn(outer)
  const info = label === 'CERTIFICATE' ? keyInfoOf(outer) : null
  return info === null ? null : keyIn(info)
}

/** An element of DER, the encoding of keys and certificates. */
interface Element {
  readonly tag: number
  readonly content: Uint8Array
  /** Where the next one begins. */
  readonly end: number
}

const SEQUENCE = 0x30
const CERTIFICATE_VERSION = 0xa0
/** Lengths up to 127 have one byte; longer ones say how many follow. */
const LONG_LENGTH = 0x80
const LENGTH_BYTES_MAX = 3

function readElement(bytes: Uint8Array, at: number): Element | null {
  const tag = bytes[at]
  const first = bytes[at + 1]
  if (tag === undefined || first === undefined) return null
  const count = first < LONG_LENGTH ? 0 : first - LONG_LENGTH
  if (count > LENGTH_BYTES_MAX) return null
  const start = at + 2 + count
  const length = count === 0 ? first : Number(numberOf(bytes.subarray(at + 2, start)))
  const end = start + length
  return end > bytes.length ? null : { tag, content: bytes.subarray(start, end), end }
}

/** What is in a sequence; empty if it is malformed. */
function elementsIn({ tag, content }: Element): readonly Element[] {
  const elements: Element[] = []
  for (let at = 0; tag === SEQUENCE && at < content.length;) {
    const element = readElement(content, at)
    if (element === null) return []
    elements.push(element)
    at = element.end
  }
  return elements
}

/** The key of a certificate: after version, serial number, algorithm, issuer, validity and subject. */
function keyInfoOf(certificate: Element): Element | null {
  const [signed] = elementsIn(certificate)
  const fields = signed === undefined ? [] : elementsIn(signed)
  return fields[fields[0]?.tag === CERTIFICATE_VERSION ? 6 : 5] ?? null
}

const oid = (...codes: readonly number[]): string => codes.join(' ')
const RSA = oid(0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x01)
const EC = oid(0x2a, 0x86, 0x48, 0xce, 0x3d, 0x02, 0x01)
const ED25519 = oid(0x2b, 0x65, 0x70)
type Curve = Extract<PublicKey, { readonly kind: 'ec' }>['curve']
const CURVES: ReadonlyMap<string, Curve> = new Map([
  [oid(0x2a, 0x86, 0x48, 0xce, 0x3d, 0x03, 0x01, 0x07), 'P-256'],
  [oid(0x2b, 0x81, 0x04, 0x00, 0x22), 'P-384'],
  [oid(0x2b, 0x81, 0x04, 0x00, 0x23), 'P-521'],
])

/** Both coordinates, after a byte for this form. */
const POINT_BYTES: Readonly<Record<Curve, number>> = { 'P-256': 65, 'P-384': 97, 'P-521': 133 }
const ED25519_POINT_BYTES = 32

/** Algorithm and key (RFC 5280, SubjectPublicKeyInfo). */
function keyIn(info: Element): PublicKey | null {
  const [algorithm, key] = elementsIn(info)
  if (algorithm === undefined || key === undefined) return null
  const [name = '', parameter = ''] = elementsIn(algorithm).map(({ content }) => oid(...content))
  // The first byte counts unused bits: none.
  const point = key.content.subarray(1)
  if (name === ED25519) return point.length === ED25519_POINT_BYTES ? { kind: 'ed25519', point } : null
  if (name === EC) {
    const curve = CURVES.get(parameter)
    return curve === undefined || point.length !== POINT_BYTES[curve] ? null : { kind: 'ec', curve, point }
  }
  const numbers = name === RSA ? readElement(point, 0) : null
  const [modulus, exponent] = numbers === null ? [] : elementsIn(numbers)
  if (modulus === undefined || exponent === undefined) return null
  const value = numberOf(modulus.content)
  return { kind: 'rsa', modulus: value, exponent: numberOf(exponent.content), bytes: Math.ceil(bitsOf(value) / 8) }
}

/** Big-endian. */
export const numberOf = (bytes: Uint8Array): bigint => bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n)

const bitsOf = (value: bigint): number => value.toString(2).length
