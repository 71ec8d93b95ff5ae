/**
 * Real cryptography for scenarios with `crypto: real`.
 * The keys are derived from the seed, so that runs are deterministic. They are not secret.
 */

import { createRealCrypto } from '@fourtwelve/live'
import { randomUuid, type CryptoPort } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { createRandomStreams, createFakeCrypto, type RandomStream } from '@fourtwelve/simulation'

const KEY_BYTES = 32

/** Returns a factory for one run's cryptography, or null for `crypto: fake`. Call this again for each run. */
export async function realCryptoFor(scenario: Scenario): Promise<((random: RandomStream) => CryptoPort) | null> {
  if (scenario.crypto === 'fake') return null
  const keys = createRandomStreams(scenario.seed).stream('keys of the cluster')
  // The simulation provides the stream after this port is created.
  let source: RandomStream | null = null
  const port = createRealCrypto(
    {
      indexKey: randomUuid(createFakeCrypto(scenario.name, keys)),
      sealKey: keys.bytes(KEY_BYTES),
      saltKey: keys.bytes(KEY_BYTES),
    },
    (length) => {
      if (source === null) throw new Error('random bytes were requested before the simulation started')
      return source.bytes(length)
    },
  )
  return (random) => {
    source = random
    return port
  }
}
