/**
 * A named key, which signs identity tokens (docs/vault/system.md#identity-tokens). Its next key pair is published
 * before a rotation, and the old one stays published for a while afterwards, so that clients can verify tokens
 * throughout.
 */

import { clampMicros, MICROS_PER_SECOND, type CryptoPort, type Micros } from '@fourtwelve/protocol'
import { newSigningKey, type SigningAlgorithm, type SigningKey } from '@fourtwelve/vault-sdk/formats'
import { below, namedEntries, type NamedEntries } from '../../backend/named-entries.ts'

export interface NamedKey {
  /** The rotation period is in seconds. */
  readonly rotationPeriod: number
  /** For how many seconds after a rotation the old key's tokens can be verified. */
  readonly verificationTtl: number
  readonly algorithm: SigningAlgorithm
  /** The entry `*` allows all client ids. */
  readonly allowedClientIds: readonly string[]
  /** The key ring is null until it is needed, because generating keys is slow. */
  readonly ring: KeyRing | null
}

interface KeyRing {
  readonly current: SigningKey
  readonly next: SigningKey
  /** The former keys, newest first. */
  readonly retired: readonly { readonly key: SigningKey; readonly expiresAt: Micros }[]
}

const DAY = 24 * 3600
export const NEW_KEY: NamedKey = {
  rotationPeriod: DAY,
  verificationTtl: DAY,
  algorithm: 'RS256',
  allowedClientIds: [],
  ring: null,
}
/** Every namespace has a key with this name. */
export const DEFAULT_KEY = 'default'

export const NAMED_KEYS: NamedEntries<NamedKey> = namedEntries<NamedKey>(
  below('oidc/key/'),
  new Map([[DEFAULT_KEY, { ...NEW_KEY, allowedClientIds: ['*'] }]]),
)

export const newRing = (crypto: CryptoPort, algorithm: SigningAlgorithm): KeyRing => ({
  current: newSigningKey(crypto, algorithm),
  next: newSigningKey(crypto, algorithm),
  retired: [],
})

/** At most this many retired keys are kept, however often a key is rotated. */
const RETIRED_MAX = 32

/** Returns the key ring after a rotation. The old key's tokens can be verified for another `ttl` seconds. */
export function rotated(crypto: CryptoPort, { ring, algorithm }: NamedKey, ttl: number, now: Micros): KeyRing {
  const { current, next, retired } = ring ?? newRing(crypto, algorithm)
  const last = { key: current, expiresAt: clampMicros(now + ttl * MICROS_PER_SECOND) }
  const kept = [last, ...retired.filter(({ expiresAt }) => expiresAt > now)].slice(0, RETIRED_MAX)
  return { current: next, next: newSigningKey(crypto, algorithm), retired: kept }
}

/** Makes keys of another algorithm. The tokens of the old ones can still be checked. */
export function replaceRing(crypto: CryptoPort, key: NamedKey, algorithm: SigningAlgorithm, now: Micros): KeyRing {
  const expiresAt = clampMicros(now + key.verificationTtl * MICROS_PER_SECOND)
  const { ring } = key
  const retired =
    ring === null ? [] : [{ key: ring.next, expiresAt }, { key: ring.current, expiresAt }, ...ring.retired]
  return { ...newRing(crypto, algorithm), retired: retired.slice(0, RETIRED_MAX) }
}

export function verifyingKeys({ ring }: NamedKey, now: Micros): readonly SigningKey[] {
  if (ring === null) return []
  const { current, next, retired } = ring
  return [current, next, ...retired.filter(({ expiresAt }) => expiresAt > now).map(({ key }) => key)]
}
