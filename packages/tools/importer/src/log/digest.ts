/** Hashes the strings of a log to numbers, which take less memory and do not reveal the original text. */

/**
 * Returns a 53-bit hash of a string, made of two multiplicative hashes. Among a million different strings, the chance
 * of any collision is about 1 in 18,000.
 */
export function digest(text: string, seed: number = 0): number {
  let [high, low] = [0x81_1c_9d_c5 ^ seed, 0x2f_6b_4a_17 ^ seed]
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at)
    high = Math.imul(high ^ code ^ (high >>> 15), 0x9e_37_79_b1)
    low = Math.imul(low ^ code ^ (low >>> 13), 0x85_eb_ca_6b)
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0)
}

export const NO_TOKEN = 0

export const digestToken = (hash: string): number => (hash === '' ? NO_TOKEN : digest(hash))

/** Values that are nested more deeply than this do not change the digest of a body. */
const BODY_DEPTH_MAX = 16
/** Digests stay below this number, so that the sum of two digests is still an exact integer. */
const BODY_DIGESTS = 2 ** 52

/** Returns a digest of the keys and values of a request's body. The order of an object's keys does not change it. */
export function digestBody(value: unknown, place: number = 0, depth: number = 0): number {
  if (typeof value !== 'object' || value === null) return digest(String(value), place) % BODY_DIGESTS
  if (depth === BODY_DEPTH_MAX) return 0
  let sum = 0
  for (const [key, inner] of Object.entries(value))
    sum = (sum + digestBody(inner, digest(key, place), depth + 1)) % BODY_DIGESTS
  return sum
}
