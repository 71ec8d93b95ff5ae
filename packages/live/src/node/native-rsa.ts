/**
 * RSA from node:crypto. A search for primes can outlast the leader's lease, so it runs in Node's thread pool. A request
 * that may create keys waits for it before the node sees the request, as if the network were slow.
 */

import { constants, generatePrime, generatePrimeSync, sign, verify } from 'node:crypto'
import { RSA_PRIME_BITS, type RsaPort } from '@fourtwelve/protocol'
import type { NodeEvent } from '@fourtwelve/vault-node'

export interface NativeRsa extends RsaPort {
  /** Whether the event may need more primes than are in stock. If so, a search runs, and `onStocked` follows. */
  mustWait(event: NodeEvent): boolean
}

/** One request creates at most three keys: it rotates a named key that has none yet. */
const PRIMES_MAX = 6
/** Writes to these paths may create keys. On a path that is missing here, the node's own thread would search. */
const KEY_PATHS = /(?:^|\/)identity\/oidc\/(?:key|role)\//

function mayCreateKeys(event: NodeEvent): boolean {
  const carrier = event.kind === 'message' ? event.message : event
  if (carrier.kind !== 'request' && carrier.kind !== 'forward' && carrier.kind !== 'handle') return false
  const { method, path } = carrier.request
  return (method === 'POST' || method === 'PUT') && KEY_PATHS.test(path)
}

export function createNativeRsa(onStocked: () => void): NativeRsa {
  const primes: bigint[] = []
  let isSearching = false
  // One search at a time leaves the other threads of the pool to the disk.
  function search(): void {
    isSearching = primes.length < PRIMES_MAX
    if (!isSearching) return onStocked()
    generatePrime(RSA_PRIME_BITS, { bigint: true }, (error, prime) => {
      if (error) throw error
      primes.push(prime)
      search()
    })
  }
  return {
    mustWait(event) {
      if (primes.length === PRIMES_MAX || !mayCreateKeys(event)) return false
      if (!isSearching) search()
      return true
    },
    takePrime: () => primes.pop() ?? generatePrimeSync(RSA_PRIME_BITS, { bigint: true }),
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
