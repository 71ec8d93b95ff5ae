/**
 * RSA from node:crypto. A search for primes can block a node for seconds, so it runs in Node's thread pool. A request
 * that may create keys waits for it before the node sees the request, as if the network were slow.
 */

import {
  constants,
  createPrivateKey,
  generatePrime,
  generatePrimeSync,
  privateDecrypt,
  sign,
  verify,
} from 'node:crypto'
import { RSA_PRIME_BITS, type RsaPort, type VaultRequest } from '@fourtwelve/protocol'
import type { NodeEvent } from '@fourtwelve/vault-node'

export interface NativeRsa extends RsaPort {
  /**
   * Returns whether the event may need more primes than are in stock. If so, this starts a search, and `onStocked` is
   * called when it has found them.
   */
  mustWait(event: NodeEvent): boolean
}

/**
 * A key needs two primes, and one request creates at most three identity keys, by rotating a named key that has none
 * yet.
 */
const IDENTITY_PRIMES_MAX = 6
/**
 * Writes to these paths may create identity keys. If a path were missing here, the search for primes would block the
 * node's thread.
 */
const IDENTITY_KEY_PATHS = /(?:^|\/)identity\/oidc\/(?:key|role)\//

const mayCreateIdentityKeys = ({ method, path }: VaultRequest): boolean =>
  (method === 'POST' || method === 'PUT') && IDENTITY_KEY_PATHS.test(path)

/** `findKeyBits` returns the size of the key that a plugin would generate for a request, or 0. */
export function createNativeRsa(findKeyBits: (request: VaultRequest) => number, onStocked: () => void): NativeRsa {
  /** The unused primes, by their size in bits. */
  const stock = new Map<number, bigint[]>()
  /** How many primes of a size should be in stock, in the order of the requests. The first entry is being filled. */
  const wanted = new Map<number, number>()
  const countPrimes = (bits: number): number => stock.get(bits)?.length ?? 0
  // Generates the wanted primes one at a time, so that the pool's other threads remain free for disk I/O.
  function search(): void {
    const [bits] = wanted.keys()
    if (bits === undefined) return
    generatePrime(bits, { bigint: true }, (error, prime) => {
      if (error) throw error
      stock.set(bits, [...(stock.get(bits) ?? []), prime])
      const isStocked = countPrimes(bits) >= (wanted.get(bits) ?? 0)
      if (isStocked) wanted.delete(bits)
      search()
      if (isStocked) onStocked()
    })
  }
  function order(bits: number, count: number): boolean {
    if (countPrimes(bits) >= count) return false
    const isSearching = wanted.size > 0
    wanted.set(bits, Math.max(count, wanted.get(bits) ?? 0))
    if (!isSearching) search()
    return true
  }
  return {
    mustWait(event) {
      const carrier = event.kind === 'message' ? event.message : event
      if (carrier.kind !== 'request' && carrier.kind !== 'forward' && carrier.kind !== 'handle') return false
      if (mayCreateIdentityKeys(carrier.request)) return order(RSA_PRIME_BITS, IDENTITY_PRIMES_MAX)
      const bits = findKeyBits(carrier.request)
      return bits > 0 && order(bits / 2, 2)
    },
    takePrime: (bits) => stock.get(bits)?.pop() ?? generatePrimeSync(bits, { bigint: true }),
    applyPrivate: (key, block) =>
      privateDecrypt({ key: createPrivateKey({ key, format: 'jwk' }), padding: constants.RSA_NO_PADDING }, block),
    sign: (algorithm, key, data) => sign(`sha${algorithm.slice(2)}`, data, { key, format: 'jwk' }),
    verify(algorithm, key, data, signature) {
      const padding = algorithm.startsWith('PS') ? constants.RSA_PKCS1_PSS_PADDING : constants.RSA_PKCS1_PADDING
      try {
        return verify(`sha${algorithm.slice(2)}`, data, { key, format: 'jwk', padding }, signature)
      } catch {
        // A user can configure a key that OpenSSL refuses.
        return false
      }
    },
  }
}
