/** RSA keys, and their two operations on a padded block (RFC 8017). */

import { base64Url, fromBase64Url, type CryptoPort, type RsaPort } from '@fourtwelve/protocol'
import { invert, mod, pow } from '@noble/curves/abstract/modular.js'
import { bitLen, bytesToNumberBE, numberToBytesBE, numberToVarBytesBE } from '@noble/curves/utils.js'

/** A JSON Web Key (RFC 7518, 6.3). */
export type RsaJwk = Readonly<Record<string, string>>

export const PUBLIC_EXPONENT = 65_537n

export const encodeRsaJwk = (numbers: Readonly<Record<string, bigint>>): RsaJwk => ({
  kty: 'RSA',
  ...Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, base64Url(numberToVarBytesBE(value))])),
})

export const readRsaNumber = (key: RsaJwk, name: string): bigint =>
  bytesToNumberBE(fromBase64Url(key[name] ?? '') ?? new Uint8Array())

/** Computes the numbers that make the private operation fast. */
export const completeRsaKey = (p: bigint, q: bigint, e: bigint, d: bigint): RsaJwk =>
  encodeRsaJwk({ n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: invert(q, p) })

/** Without `crypto.rsa`, the search for primes takes some tenths of a second for 2048 bits, and seconds for 4096. */
export function generateRsaKey(crypto: CryptoPort, bits: number): RsaJwk {
  const [p, q] = [randomPrime(crypto, bits / 2), randomPrime(crypto, bits / 2)]
  return completeRsaKey(p, q, PUBLIC_EXPONENT, invert(PUBLIC_EXPONENT, (p - 1n) * (q - 1n)))
}

/** Encrypts a block, or opens a signature. Null unless the block has the length of the modulus and is below it. */
export function applyRsaPublic(key: RsaJwk, block: Uint8Array): Uint8Array | null {
  const n = readRsaNumber(key, 'n')
  return fits(block, n) ? numberToBytesBE(pow(bytesToNumberBE(block), readRsaNumber(key, 'e'), n), block.length) : null
}

/** Decrypts or signs a block. Returns null unless the block has the length of the modulus and is below it. */
export function applyRsaPrivate(key: RsaJwk, block: Uint8Array, rsa?: RsaPort): Uint8Array | null {
  if (!fits(block, readRsaNumber(key, 'n'))) return null
  if (rsa !== undefined) return rsa.applyPrivate(key, block)
  const [value, p, q] = [bytesToNumberBE(block), readRsaNumber(key, 'p'), readRsaNumber(key, 'q')]
  const [inP, inQ] = [pow(value % p, readRsaNumber(key, 'dp'), p), pow(value % q, readRsaNumber(key, 'dq'), q)]
  return numberToBytesBE(inQ + q * mod((inP - inQ) * readRsaNumber(key, 'qi'), p), block.length)
}

const fits = (block: Uint8Array, n: bigint): boolean =>
  block.length === Math.ceil(bitLen(n) / 8) && bytesToNumberBE(block) < n

/** The average distance between primes of 2048 bits is 1,420. */
const PRIME_DISTANCE_MAX = 1_000_000

/** Returns a random prime. Its highest two bits are set, so that a product of two has full length. */
function randomPrime(crypto: CryptoPort, bits: number): bigint {
  const highBits = 3n << BigInt(bits - 2)
  const ready = crypto.rsa?.takePrime(bits)
  if (ready !== undefined && ready > highBits && ready % PUBLIC_EXPONENT !== 1n) return ready
  const start = bytesToNumberBE(crypto.random(bits / 8)) | highBits | 1n
  const remainders = listSmallPrimes().map((small) => Number(start % BigInt(small)))
  for (let distance = 0; distance < PRIME_DISTANCE_MAX; distance += 2) {
    if (listSmallPrimes().some((small, at) => ((remainders[at] ?? 0) + distance) % small === 0)) continue
    const candidate = start + BigInt(distance)
    // One Fermat test: hardly any composite number of this size passes it.
    if (candidate % PUBLIC_EXPONENT !== 1n && pow(2n, candidate - 1n, candidate) === 1n) return candidate
  }
  throw new Error(`no prime within ${PRIME_DISTANCE_MAX} of a random number`)
}

/** Dividing by small primes rules out most candidates cheaply. */
const listSmallPrimes = (): readonly number[] => (smallPrimes ??= primesBelow(6_000))
/** The list is computed on first use, so that it does not slow down every start. */
let smallPrimes: readonly number[] | undefined

function primesBelow(limit: number): readonly number[] {
  const primes: number[] = []
  for (let candidate = 3; candidate < limit; candidate += 2)
    if (primes.every((prime) => candidate % prime !== 0)) primes.push(candidate)
  return primes
}
