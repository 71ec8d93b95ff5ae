/** Hashes the strings of a log to numbers, which take less memory and do not reveal the original text. */

/**
 * Returns a 53-bit hash of a string, made of two multiplicative hashes. Among a million different strings, the chance
 * of any collision is about 1 in 18,000.
 */
export function digest(text: string): number {
  let [high, low] = [0x81_1c_9d_c5, 0x2f_6b_4a_17]
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at)
    high = Math.imul(high ^ code ^ (high >>> 15), 0x9e_37_79_b1)
    low = Math.imul(low ^ code ^ (low >>> 13), 0x85_eb_ca_6b)
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0)
}

export const NO_TOKEN = 0

export const digestToken = (hash: string): number => (hash === '' ? NO_TOKEN : digest(hash))
